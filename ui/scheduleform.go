package ui

import (
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

var (
	tickNames = []option[tickKind]{
		{ticksDaily, "At a time of day"}, {ticksEvery, "At an interval"}, {ticksCron, "Cron expression"},
	}
	catchUpNames = []option[string]{{catchUpLatest, "Send only the latest"}, {catchUpAll, "Send all"}}
	dayNames     = []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}
)

// workdays is the number of days in the first row.
const workdays = 5

// scheduleForm edits a simpleSchedule.
type scheduleForm struct {
	onChange func()
	updating bool // suppresses callbacks during programmatic changes

	kind, unit, catchUp      *widget.Select
	clock, count, cron, name *entry
	zone, streams            *suggestEntry
	weekdays                 []int // selected days, sorted
	days                     []*tab
	errorText                *paragraph // invalid time or days

	kindFields map[tickKind]*fyne.Container
	zoneRow    *fyne.Container
	content    *fyne.Container
}

func newScheduleForm(onChange func()) *scheduleForm {
	f := &scheduleForm{onChange: onChange, errorText: newMessage(theme.ColorNameError)}
	edited := func(string) { f.onEdit() }
	f.kind, f.unit, f.catchUp = newSelect(optionNames(tickNames), edited), newSelect(optionNames(unitNames), edited), newSelect(optionNames(catchUpNames), edited)
	f.clock, f.count, f.cron, f.name = newEntry(), newEntry(), newEntry(), newEntry()
	f.cron.SetPlaceHolder("minute hour day month weekday")
	f.name.SetPlaceHolder("Unique name")
	f.zone, f.streams = newSuggestEntry("UTC"), newSuggestEntry("Stream name")
	f.zone.suggest(slices.Compact([]string{localZone(), "UTC"}))
	for _, e := range []*widget.Entry{&f.clock.Entry, &f.count.Entry, &f.cron.Entry, &f.name.Entry, &f.zone.Entry, &f.streams.Entry} {
		e.OnChanged = guardArg(edited)
	}
	for i, name := range dayNames {
		f.days = append(f.days, newTab(name, func() { f.toggleDay(i + 1) }))
	}
	line := func(days []*tab) fyne.CanvasObject {
		l := hBox(2)
		for _, d := range days {
			l.Add(d.clickable)
		}
		return l
	}
	short := func(e *entry) *fyne.Container { return fixedWidth(64, e) }
	f.kindFields = map[tickKind]*fyne.Container{
		ticksDaily: vBox(smallGap,
			labelled("Time", container.NewBorder(nil, nil, short(f.clock), nil)),
			labelled("Days", vBox(0, line(f.days[:workdays]), line(f.days[workdays:]))), f.errorText),
		ticksEvery: labelled("Every", container.NewBorder(nil, nil, short(f.count), nil, newContainer(leftMargin(smallGap), outlined(f.unit)))),
		ticksCron:  labelled("Minute, hour, day, month and weekday", f.cron),
	}
	f.zoneRow = labelled("Time zone", f.zone)
	when := vBox(smallGap, outlined(f.kind))
	for _, kind := range tickNames {
		when.Add(f.kindFields[kind.value])
	}
	when.Add(f.zoneRow)
	f.content = vBox(gap, when,
		vBox(smallGap, labelled("Stream", f.streams), labelled("Missed ticks", outlined(f.catchUp))),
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
	kind := selectedValue(tickNames, f.kind)
	for k, fields := range f.kindFields {
		fields.Hidden = k != kind
	}
	f.zoneRow.Hidden = kind == ticksEvery
	for i, d := range f.days {
		d.setSelected(slices.Contains(f.weekdays, i+1))
	}
	f.errorText.setOrHide("")
	if kind == ticksDaily {
		_, t := f.value()
		cron, problem := t.daily()
		f.errorText.setOrHide(problem)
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
		f.kind.SetSelected(optionName(tickNames, t.kind, ""))
		f.unit.SetSelected(optionName(unitNames, t.every.unit, ""))
		f.catchUp.SetSelected(optionName(catchUpNames, t.catchUp, ""))
		f.clock.SetText(t.clock)
		f.count.SetText(strconv.Itoa(t.every.count))
		f.cron.SetText(t.cron)
		f.zone.SetText(t.zone)
		f.streams.SetText(streamList(space, t.streams))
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
		name: strings.TrimSpace(f.name.Text), kind: selectedValue(tickNames, f.kind), every: period{parseCount(f.count), selectedValue(unitNames, f.unit)},
		clock: strings.TrimSpace(f.clock.Text), weekdays: f.weekdays, cron: strings.TrimSpace(f.cron.Text),
		zone: strings.TrimSpace(f.zone.Text), catchUp: selectedValue(catchUpNames, f.catchUp),
	}
	space, t.streams = parseStreamList(f.streams.Text)
	return space, t
}
