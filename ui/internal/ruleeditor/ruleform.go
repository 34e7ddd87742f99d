package ruleeditor

import (
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var (
	patternNames = []widgets.Option[patternKind]{
		{Value: patternEach, Name: "When an event occurs"}, {Value: patternCount, Name: "When events repeat"}, {Value: patternAbsence, Name: "When no event occurs"},
	}
	unitNames = []widgets.Option[byte]{
		{Value: 'S', Name: "seconds"},
		{Value: 'M', Name: "minutes"},
		{Value: 'H', Name: "hours"},
		{Value: 'D', Name: "days"},
	}
	actionNames = []widgets.Option[string]{
		{Value: actionNotify, Name: "Notify me"},
		{Value: actionWebhook, Name: "Call a webhook"},
		{Value: actionPublish, Name: "Publish an event"},
	}
	cooldownNames = []widgets.Option[period]{
		{Value: period{}, Name: "Every time"},
		{Value: period{1, 'M'}, Name: "At most once a minute"},
		{Value: period{10, 'M'}, Name: "At most once in 10 minutes"},
		{Value: period{1, 'H'}, Name: "At most once an hour"},
		{Value: period{1, 'D'}, Name: "At most once a day"},
	}

	// paramHints holds the label and placeholder of each action parameter.
	paramHints = map[string]map[string][2]string{
		actionNotify:  {"title": {"Title", "Notification title"}, "text": {"Text", "Insert event fields like {{event.service}}"}},
		actionWebhook: {"url": {"URL", "https://…"}},
		actionPublish: {"type": {"Event type", "alarm.raised"}, "message": {"Message", "Insert event fields like {{event.service}}"}},
	}
)

// ruleForm edits a simpleRule.
type ruleForm struct {
	onChange func()
	updating bool // suppresses callbacks during programmatic changes

	name, times, within, groupBy *widgets.Entry
	types, streams               *widgets.SuggestEntry
	pattern, unit, action        *widget.Select
	cooldown                     *widget.Select
	fromSave                     *widget.Check
	cooldowns                    []widgets.Option[period] // current options
	params                       map[string]map[string]*widgets.Entry

	timesRow, withinRow *fyne.Container
	actionFields        map[string]*fyne.Container // by action
	content             *fyne.Container
}

func newRuleForm(onChange func()) *ruleForm {
	f := &ruleForm{
		onChange:     onChange,
		cooldowns:    cooldownNames,
		params:       make(map[string]map[string]*widgets.Entry),
		actionFields: make(map[string]*fyne.Container),
	}
	f.name, f.times, f.within, f.groupBy = f.entry("Unique name"), f.entry(""), f.entry(""), f.entry("Optional, such as service")
	f.types, f.streams = widgets.NewSuggestEntry("service.error"), widgets.NewSuggestEntry("Stream name")
	f.types.OnChanged = widgets.GuardArg(func(string) { f.onEdit() })
	f.streams.OnChanged = widgets.GuardArg(func(string) { f.onEdit() })
	dropDown := func(names []string) *widget.Select { return widgets.NewSelect(names, func(string) { f.onEdit() }) }
	f.pattern, f.unit, f.action = dropDown(widgets.OptionNames(patternNames)), dropDown(widgets.OptionNames(unitNames)), dropDown(widgets.OptionNames(actionNames))
	f.cooldown = dropDown(widgets.OptionNames(cooldownNames))
	f.fromSave = widgets.NewCheck("Even if it never occurred", func(bool) { f.onEdit() })
	f.timesRow = labelled("Number of events", container.NewBorder(nil, nil, widgets.FixedWidth(64, f.times), nil))
	f.withinRow = labelled("Within", container.NewBorder(nil, nil,
		widgets.FixedWidth(64, f.within),
		nil,
		widgets.NewContainer(widgets.LeftMargin(style.SmallGap), widgets.Outlined(f.unit)),
	))
	then := widgets.VBox(style.SmallGap, widgets.Outlined(f.action))
	for _, action := range actionNames {
		f.params[action.Value] = make(map[string]*widgets.Entry)
		f.actionFields[action.Value] = widgets.VBox(style.SmallGap)
		for _, name := range paramNames[action.Value] {
			hint := paramHints[action.Value][name]
			e := f.entry(hint[1])
			f.params[action.Value][name] = e
			f.actionFields[action.Value].Add(labelled(hint[0], e))
		}
		then.Add(f.actionFields[action.Value])
	}
	then.Add(labelled("How often", widgets.Outlined(f.cooldown)))
	f.content = widgets.VBox(style.Gap,
		widgets.VBox(style.SmallGap,
			widgets.Outlined(f.pattern),
			labelled("Event type", f.types),
			labelled("Stream", f.streams),
			f.timesRow, f.withinRow, f.fromSave,
			labelled("Group by field", f.groupBy),
		),
		then,
		labelled("Rule name", f.name),
	)
	return f
}

// labelled puts a caption above o.
func labelled(title string, o fyne.CanvasObject) *fyne.Container {
	return widgets.VBox(3, widgets.Caption(title), o)
}

func (f *ruleForm) entry(hint string) *widgets.Entry {
	e := widgets.NewEntry()
	e.SetPlaceHolder(hint)
	e.OnChanged = widgets.GuardArg(func(string) { f.onEdit() })
	return e
}

func (f *ruleForm) onEdit() {
	if !f.updating {
		f.updateFields()
		f.onChange()
	}
}

// updateFields shows only the fields of the selected pattern and action.
func (f *ruleForm) updateFields() {
	pattern := widgets.SelectedValue(patternNames, f.pattern)
	f.timesRow.Hidden = pattern != patternCount
	f.withinRow.Hidden = pattern == patternEach
	f.fromSave.Hidden = pattern != patternAbsence || strings.TrimSpace(f.groupBy.Text) != ""
	action := widgets.SelectedValue(actionNames, f.action)
	for name, fields := range f.actionFields {
		fields.Hidden = name != action
	}
	f.content.Refresh()
}

// show fills the form without reporting a change.
func (f *ruleForm) show(space string, o simpleRule) {
	f.updating = true
	defer func() { f.updating = false }()
	f.cooldowns = cooldownNames
	if widgets.OptionName(cooldownNames, o.cooldown, "") == "" { // the source can specify any period
		f.cooldowns = append(
			slices.Clone(cooldownNames),
			widgets.Option[period]{Value: o.cooldown, Name: "At most once in " + periodLabel(o.cooldown)},
		)
	}
	f.cooldown.SetOptions(widgets.OptionNames(f.cooldowns))
	f.cooldown.SetSelected(widgets.OptionName(f.cooldowns, o.cooldown, ""))
	f.pattern.SetSelected(widgets.OptionName(patternNames, o.pattern, ""))
	f.action.SetSelected(widgets.OptionName(actionNames, o.action, ""))
	f.fromSave.SetChecked(o.fromSave)
	within := o.within
	if within == (period{}) {
		within = period{5, 'M'} // default for patterns that need a period
	}
	f.unit.SetSelected(widgets.OptionName(unitNames, within.unit, ""))
	for e, text := range map[*widgets.Entry]string{
		f.name: o.name, f.groupBy: o.groupBy, f.times: strconv.Itoa(max(o.times, 1)), f.within: strconv.Itoa(within.count),
	} {
		e.SetText(text)
	}
	f.types.SetText(strings.Join(o.types, ", "))
	f.streams.SetText(format.StreamList(space, o.streams))
	for name, e := range f.params[o.action] {
		e.SetText(o.params[name])
	}
	f.updateFields()
}

func periodLabel(p period) string {
	return strconv.Itoa(p.count) + " " + widgets.OptionName(unitNames, p.unit, "")
}

// value returns the form's space and rule. Validation is left to the relay.
func (f *ruleForm) value() (space string, o simpleRule) {
	o = simpleRule{
		name:     strings.TrimSpace(f.name.Text),
		types:    splitNames(f.types.Text),
		pattern:  widgets.SelectedValue(patternNames, f.pattern),
		fromSave: f.fromSave.Checked && !f.fromSave.Hidden,
		groupBy:  strings.TrimSpace(f.groupBy.Text),
		cooldown: widgets.SelectedValue(f.cooldowns, f.cooldown),
		action:   widgets.SelectedValue(actionNames, f.action),
		params:   make(map[string]string),
	}
	space, o.streams = parseStreamList(f.streams.Text)
	if o.pattern == patternCount {
		o.times = parseCount(f.times)
	}
	if o.pattern != patternEach {
		o.within = period{parseCount(f.within), widgets.SelectedValue(unitNames, f.unit)}
	}
	for name, e := range f.params[o.action] {
		o.params[name] = e.Text
	}
	return space, o
}

// parseCount returns the number in e, or 0 if it is invalid.
func parseCount(e *widgets.Entry) int {
	n, err := strconv.ParseUint(strings.TrimSpace(e.Text), 10, 31)
	if err != nil {
		return 0
	}
	return int(n)
}

// splitNames splits a comma-separated list.
func splitNames(text string) []string {
	var list []string
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			list = append(list, name)
		}
	}
	return list
}

// parseStreamList is the inverse of format.StreamList.
func parseStreamList(text string) (space string, streams []string) {
	space, rest, ok := strings.Cut(text, " / ")
	if !ok {
		space, rest = format.DefaultSpace, text
	}
	streams = splitNames(rest)
	for i, name := range streams {
		if name == format.SystemStreamTitle {
			streams[i] = console.RelayStream
		}
	}
	return strings.TrimSpace(space), streams
}
