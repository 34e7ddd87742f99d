package backups

import (
	"fmt"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/input"
	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const presetWidth = 150

var intervals = []widgets.Option[time.Duration]{
	{Value: 0, Name: "Off"},
	{Value: time.Hour, Name: "Every hour"},
	{Value: 6 * time.Hour, Name: "Every 6 hours"},
	{Value: format.Day, Name: "Every day"},
	{Value: 7 * format.Day, Name: "Every week"},
}

var policies = []retention.Policy{
	{Keep: 7, Weekly: 4, Monthly: 36}, retention.Recommended, {Keep: 7, Weekly: 4}, {Keep: 30}, {Keep: 7}, {Keep: 3}, {Keep: 1},
}

// scheduleForm edits when one destination gets backups, and which of them stay.
type scheduleForm struct {
	env    *shell.Env
	window fyne.Window
	save   func(admin.OffsiteChange)

	plan admin.Backups

	every   *presetList[time.Duration]
	at      *presetList[string]
	keep    *presetList[retention.Policy]
	atSlot  *fyne.Container
	about   *widgets.Paragraph
	content fyne.CanvasObject
}

// newScheduleForm returns a form that passes changes of the schedule and the retention to save.
func newScheduleForm(env *shell.Env, w fyne.Window, save func(admin.OffsiteChange)) *scheduleForm {
	f := &scheduleForm{env: env, window: w, save: save, about: widgets.SmallPrint("")}
	f.every = newPresetList(intervals, func(d time.Duration) { save(admin.OffsiteChange{Every: &d}) })
	f.keep = newPresetList(presets(keepLabel, policies...), f.changePolicy)

	times := []string{""}
	for hour := range 24 {
		times = append(times, fmt.Sprintf("%02d:00", hour))
	}
	f.at = newPresetList(presets(atLabel, times...), func(at string) { save(admin.OffsiteChange{At: &at}) })
	f.atSlot = widgets.FixedWidth(presetWidth, f.at.DropDown)

	const keepWidth = 2*presetWidth + style.SmallGap
	f.content = widgets.VBox(0,
		shell.FormRow("Schedule", "By the relay's clock", widgets.HBoxLeft(widgets.FixedWidth(presetWidth, f.every.DropDown), f.atSlot)),
		widget.NewSeparator(),
		shell.FormRow("Retention", "Other backups are deleted", widgets.HBoxLeft(widgets.FixedWidth(keepWidth, f.keep.DropDown)), f.about),
	)
	return f
}

func everyLabel(d time.Duration) string { return "Every " + input.FormatDuration(d) }

func keepLabel(p retention.Policy) string { return "Keep " + p.String() }

func atLabel(at string) string {
	if at == "" {
		return "At any time"
	}
	return "At " + at
}

func describePolicy(p retention.Policy) string {
	if p.Periodic() {
		return "One backup of each period stays, and the newest " + format.Number(p.Keep) + "."
	}
	return "A mistake that is older than these cannot be undone."
}

// show displays a plan.
func (f *scheduleForm) show(plan admin.Backups) {
	f.plan = plan
	f.reset()
}

// reset discards a choice that was not saved.
func (f *scheduleForm) reset() {
	policy := admin.RetentionOf(f.plan)
	f.every.show(f.plan.Every, everyLabel)
	f.at.show(f.plan.At, atLabel)
	f.keep.show(policy, keepLabel)
	f.about.Set(describePolicy(policy))

	wholeDays := f.plan.Every > 0 && f.plan.Every%format.Day == 0
	f.atSlot.Hidden = !wholeDays
}

// changePolicy asks first if p deletes backups that the current policy keeps.
func (f *scheduleForm) changePolicy(p retention.Policy) {
	change := admin.OffsiteChange{Keep: &p.Keep, KeepWeekly: &p.Weekly, KeepMonthly: &p.Monthly}

	loss := admin.DescribeLoss(p, f.plan, f.env.Now(), format.Date)
	if loss == "" {
		f.save(change)
		return
	}

	// The list shows the saved policy until the user has answered.
	f.reset()
	shell.Confirm(f.window, keepLabel(p)+"?", loss+" You cannot get them back.", "Keep fewer", func() { f.save(change) })
}

func presets[T comparable](label func(T) string, values ...T) (list []widgets.Option[T]) {
	for _, v := range values {
		list = append(list, widgets.Option[T]{Value: v, Name: label(v)})
	}
	return list
}

// presetList is a drop-down list that can also show any value from the settings file.
type presetList[T comparable] struct {
	*widgets.DropDown
	options []widgets.Option[T]
}

func newPresetList[T comparable](options []widgets.Option[T], onChange func(T)) *presetList[T] {
	l := &presetList[T]{options: slices.Clone(options)}
	l.DropDown = widgets.NewDropDown(nil, func(string) { onChange(widgets.SelectedValue(l.options, l)) })
	return l
}

// show selects value without reporting a change. The label applies if it is not a preset.
func (l *presetList[T]) show(value T, label func(T) string) {
	if widgets.OptionName(l.options, value, "") == "" {
		l.options = append(l.options, widgets.Option[T]{Value: value, Name: label(value)})
	}

	name, names := widgets.OptionName(l.options, value, ""), widgets.OptionNames(l.options)
	if l.Selected != name || !slices.Equal(l.Options, names) {
		l.Selected = name
		l.SetOptions(names)
	}
}
