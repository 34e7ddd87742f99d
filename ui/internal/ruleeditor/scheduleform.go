package ruleeditor

import (
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var (
	tickNames = []widgets.Option[tickKind]{
		{Value: ticksDaily, Name: "At a time of day"}, {Value: ticksEvery, Name: "At an interval"}, {Value: ticksCron, Name: "Cron expression"},
	}
	catchUpNames = []widgets.Option[string]{
		{Value: catchUpLatest, Name: "Send only the latest"},
		{Value: catchUpAll, Name: "Send all"},
	}
	dayNames = []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}
)

// workdays is the number of days in the first row.
const workdays = 5

// scheduleForm edits a simpleSchedule.
type scheduleForm struct {
	onChange func()
	updating bool // suppresses callbacks during programmatic changes

	kind, unit, catchUp      *widget.Select
	clock, count, cron, name *widgets.Entry
	zone, streams            *widgets.SuggestEntry
	weekdays                 []int // selected days, sorted
	days                     []*widgets.Tab
	errorText                *widgets.Paragraph // invalid time or days

	kindFields map[tickKind]*fyne.Container
	zoneRow    *fyne.Container
	content    *fyne.Container
}

func newScheduleForm(onChange func()) *scheduleForm {
	f := &scheduleForm{onChange: onChange, errorText: widgets.NewMessage(theme.ColorNameError)}
	edited := func(string) { f.onEdit() }
	f.kind, f.unit, f.catchUp = widgets.NewSelect(widgets.OptionNames(tickNames), edited), widgets.NewSelect(widgets.OptionNames(unitNames), edited), widgets.NewSelect(widgets.OptionNames(catchUpNames), edited)
	f.clock, f.count, f.cron, f.name = widgets.NewEntry(), widgets.NewEntry(), widgets.NewEntry(), widgets.NewEntry()
	f.cron.SetPlaceHolder("minute hour day month weekday")
	f.name.SetPlaceHolder("Unique name")
	f.zone, f.streams = widgets.NewSuggestEntry("UTC"), widgets.NewSuggestEntry("Stream name")
	f.zone.Suggest(slices.Compact([]string{localZone(), "UTC"}))
	for _, e := range []*widget.Entry{&f.clock.Entry, &f.count.Entry, &f.cron.Entry, &f.name.Entry, &f.zone.Entry, &f.streams.Entry} {
		e.OnChanged = widgets.GuardArg(edited)
	}
	for i, name := range dayNames {
		f.days = append(f.days, widgets.NewTab(name, func() { f.toggleDay(i + 1) }))
	}
	line := func(days []*widgets.Tab) fyne.CanvasObject {
		l := widgets.HBox(2)
		for _, d := range days {
			l.Add(d.Clickable)
		}
		return l
	}
	short := func(e *widgets.Entry) *fyne.Container { return widgets.FixedWidth(64, e) }
	f.kindFields = map[tickKind]*fyne.Container{
		ticksDaily: widgets.VBox(style.SmallGap,
			labelled("Time", container.NewBorder(nil, nil, short(f.clock), nil)),
			labelled("Days", widgets.VBox(0, line(f.days[:workdays]), line(f.days[workdays:]))), f.errorText),
		ticksEvery: labelled("Every", container.NewBorder(nil, nil,
			short(f.count), nil,
			widgets.NewContainer(widgets.LeftMargin(style.SmallGap), widgets.Outlined(f.unit)),
		)),
		ticksCron: labelled("Minute, hour, day, month and weekday", f.cron),
	}
	f.zoneRow = labelled("Time zone", f.zone)
	when := widgets.VBox(style.SmallGap, widgets.Outlined(f.kind))
	for _, kind := range tickNames {
		when.Add(f.kindFields[kind.Value])
	}
	when.Add(f.zoneRow)
	f.content = widgets.VBox(style.Gap, when,
		widgets.VBox(style.SmallGap, labelled("Stream", f.streams), labelled("Missed ticks", widgets.Outlined(f.catchUp))),
		labelled("Schedule name", f.name),
	)
	return f
}

func (f *scheduleForm) toggleDay(day int) {
	at, selected := slices.BinarySearch(f.weekdays, day)
	if selected {
		f.weekdays = slices.Delete(slices.Clone(f.weekdays), at, at+1)
	} else {
		f.weekdays = slices.Insert(slices.Clone(f.weekdays), at, day)
	}
	f.onEdit()
}

func (f *scheduleForm) onEdit() {
	if f.updating {
		return
	}
	f.updateFields()
	f.onChange()
}

// updateFields shows only the fields of the selected kind and validates them.
func (f *scheduleForm) updateFields() {
	kind := widgets.SelectedValue(tickNames, f.kind)
	for k, fields := range f.kindFields {
		fields.Hidden = k != kind
	}
	f.zoneRow.Hidden = kind == ticksEvery
	for i, d := range f.days {
		d.SetSelected(slices.Contains(f.weekdays, i+1))
	}
	f.errorText.SetOrHide("")
	if kind == ticksDaily {
		_, t := f.value()
		cron, problem := t.daily()
		f.errorText.SetOrHide(problem)
		f.update(func() { f.cron.SetText(cron) }) // a starting point if the user switches to cron
	}
	f.content.Refresh()
}

// show fills the form without reporting a change. Fields of the other kinds get defaults.
func (f *scheduleForm) show(space string, t simpleSchedule) {
	if t.kind != ticksDaily {
		t.clock, t.weekdays = "07:00", everyWeekday
	}
	if t.kind != ticksEvery {
		t.every = period{15, 'M'}
	}
	f.weekdays = t.weekdays
	f.update(func() {
		f.kind.SetSelected(widgets.OptionName(tickNames, t.kind, ""))
		f.unit.SetSelected(widgets.OptionName(unitNames, t.every.unit, ""))
		f.catchUp.SetSelected(widgets.OptionName(catchUpNames, t.catchUp, ""))
		f.clock.SetText(t.clock)
		f.count.SetText(strconv.Itoa(t.every.count))
		f.cron.SetText(t.cron)
		f.zone.SetText(t.zone)
		f.streams.SetText(format.StreamList(space, t.streams))
		f.name.SetText(t.name)
	})
	f.updateFields()
}

// update calls set with change callbacks suppressed.
func (f *scheduleForm) update(set func()) {
	f.updating = true
	defer func() { f.updating = false }()
	set()
}

// value returns the form's space and schedule. Validation is left to the relay.
func (f *scheduleForm) value() (space string, t simpleSchedule) {
	t = simpleSchedule{
		name:     strings.TrimSpace(f.name.Text),
		kind:     widgets.SelectedValue(tickNames, f.kind),
		every:    period{parseCount(f.count), widgets.SelectedValue(unitNames, f.unit)},
		clock:    strings.TrimSpace(f.clock.Text),
		weekdays: f.weekdays,
		cron:     strings.TrimSpace(f.cron.Text),
		zone:     strings.TrimSpace(f.zone.Text),
		catchUp:  widgets.SelectedValue(catchUpNames, f.catchUp),
	}
	space, t.streams = parseStreamList(f.streams.Text)
	return space, t
}
