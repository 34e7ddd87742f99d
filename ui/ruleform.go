package ui

import (
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

var (
	patternNames = []option[patternKind]{
		{patternEach, "When an event occurs"}, {patternCount, "When events repeat"}, {patternAbsence, "When no event occurs"},
	}
	unitNames     = []option[byte]{{'S', "seconds"}, {'M', "minutes"}, {'H', "hours"}, {'D', "days"}}
	actionNames   = []option[string]{{actionNotify, "Notify me"}, {actionWebhook, "Call a webhook"}, {actionPublish, "Publish an event"}}
	cooldownNames = []option[period]{
		{period{}, "Every time"},
		{period{1, 'M'}, "At most once a minute"},
		{period{10, 'M'}, "At most once in 10 minutes"},
		{period{1, 'H'}, "At most once an hour"},
		{period{1, 'D'}, "At most once a day"},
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

	name, times, within, groupBy *entry
	types, streams               *suggestEntry
	pattern, unit, action        *widget.Select
	cooldown                     *widget.Select
	cooldowns                    []option[period] // current options
	params                       map[string]map[string]*entry

	timesRow, withinRow *fyne.Container
	actionFields        map[string]*fyne.Container // by action
	content             *fyne.Container
}

func newRuleForm(onChange func()) *ruleForm {
	f := &ruleForm{onChange: onChange, cooldowns: cooldownNames, params: make(map[string]map[string]*entry), actionFields: make(map[string]*fyne.Container)}
	f.name, f.times, f.within, f.groupBy = f.entry("Unique name"), f.entry(""), f.entry(""), f.entry("Optional, such as service")
	f.types, f.streams = newSuggestEntry("service.error"), newSuggestEntry("Stream name")
	f.types.OnChanged = guardArg(func(string) { f.onEdit() })
	f.streams.OnChanged = guardArg(func(string) { f.onEdit() })
	dropDown := func(names []string) *widget.Select { return newSelect(names, func(string) { f.onEdit() }) }
	f.pattern, f.unit, f.action = dropDown(optionNames(patternNames)), dropDown(optionNames(unitNames)), dropDown(optionNames(actionNames))
	f.cooldown = dropDown(optionNames(cooldownNames))
	f.timesRow = labelled("Number of events", container.NewBorder(nil, nil, fixedWidth(64, f.times), nil))
	f.withinRow = labelled("Within", container.NewBorder(nil, nil, fixedWidth(64, f.within), nil, newContainer(leftMargin(smallGap), outlined(f.unit))))
	then := vBox(smallGap, outlined(f.action))
	for _, action := range actionNames {
		f.params[action.value] = make(map[string]*entry)
		f.actionFields[action.value] = vBox(smallGap)
		for _, name := range paramNames[action.value] {
			hint := paramHints[action.value][name]
			e := f.entry(hint[1])
			f.params[action.value][name] = e
			f.actionFields[action.value].Add(labelled(hint[0], e))
		}
		then.Add(f.actionFields[action.value])
	}
	then.Add(labelled("How often", outlined(f.cooldown)))
	f.content = vBox(gap,
		vBox(smallGap, outlined(f.pattern), labelled("Event type", f.types), labelled("Stream", f.streams), f.timesRow, f.withinRow, labelled("Group by field", f.groupBy)),
		then,
		labelled("Rule name", f.name),
	)
	return f
}

// labelled puts a caption above o.
func labelled(title string, o fyne.CanvasObject) *fyne.Container {
	return vBox(3, caption(title), o)
}

func (f *ruleForm) entry(hint string) *entry {
	e := newEntry()
	e.SetPlaceHolder(hint)
	e.OnChanged = guardArg(func(string) { f.onEdit() })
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
	pattern := selectedValue(patternNames, f.pattern)
	f.timesRow.Hidden = pattern != patternCount
	f.withinRow.Hidden = pattern == patternEach
	action := selectedValue(actionNames, f.action)
	for name, fields := range f.actionFields {
		fields.Hidden = name != action
	}
	f.content.Refresh()
}

// selectedValue returns the value selected in s, or the first one.
func selectedValue[T comparable](list []option[T], s *widget.Select) T {
	return list[max(0, s.SelectedIndex())].value
}

// show fills the form without reporting a change.
func (f *ruleForm) show(space string, o simpleRule) {
	f.updating = true
	defer func() { f.updating = false }()
	f.cooldowns = cooldownNames
	if optionName(cooldownNames, o.cooldown, "") == "" { // the source can specify any period
		f.cooldowns = append(slices.Clone(cooldownNames), option[period]{o.cooldown, "At most once in " + periodLabel(o.cooldown)})
	}
	f.cooldown.SetOptions(optionNames(f.cooldowns))
	f.cooldown.SetSelected(optionName(f.cooldowns, o.cooldown, ""))
	f.pattern.SetSelected(optionName(patternNames, o.pattern, ""))
	f.action.SetSelected(optionName(actionNames, o.action, ""))
	within := o.within
	if within == (period{}) {
		within = period{5, 'M'} // default for patterns that need a period
	}
	f.unit.SetSelected(optionName(unitNames, within.unit, ""))
	for e, text := range map[*entry]string{
		f.name: o.name, f.groupBy: o.groupBy, f.times: strconv.Itoa(max(o.times, 1)), f.within: strconv.Itoa(within.count),
	} {
		e.SetText(text)
	}
	f.types.SetText(strings.Join(o.types, ", "))
	f.streams.SetText(streamList(space, o.streams))
	for name, e := range f.params[o.action] {
		e.SetText(o.params[name])
	}
	f.updateFields()
}

func periodLabel(p period) string {
	return strconv.Itoa(p.count) + " " + optionName(unitNames, p.unit, "")
}

// value returns the form's space and rule. Validation is left to the relay.
func (f *ruleForm) value() (space string, o simpleRule) {
	o = simpleRule{
		name: strings.TrimSpace(f.name.Text), types: splitNames(f.types.Text), pattern: selectedValue(patternNames, f.pattern),
		groupBy: strings.TrimSpace(f.groupBy.Text), cooldown: selectedValue(f.cooldowns, f.cooldown), action: selectedValue(actionNames, f.action), params: make(map[string]string),
	}
	space, o.streams = parseStreamList(f.streams.Text)
	if o.pattern == patternCount {
		o.times = parseCount(f.times)
	}
	if o.pattern != patternEach {
		o.within = period{parseCount(f.within), selectedValue(unitNames, f.unit)}
	}
	for name, e := range f.params[o.action] {
		o.params[name] = e.Text
	}
	return space, o
}

// parseCount returns the number in e, or 0 if it is invalid.
func parseCount(e *entry) int {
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

// streamList formats streams as a comma-separated list, with their space unless it is the default.
func streamList(space string, streams []string) string {
	names := make([]string, len(streams))
	for i, name := range streams {
		names[i] = streamName(console.StreamRef{Name: name})
	}
	return withSpace(space, strings.Join(names, ", "))
}

// parseStreamList is the inverse of format.StreamList.
func parseStreamList(text string) (space string, streams []string) {
	space, rest, ok := strings.Cut(text, " / ")
	if !ok {
		space, rest = defaultSpace, text
	}
	streams = splitNames(rest)
	for i, name := range streams {
		if name == systemStreamTitle {
			streams[i] = console.RelayStream
		}
	}
	return strings.TrimSpace(space), streams
}
