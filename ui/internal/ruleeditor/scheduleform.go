package ruleeditor

import (
	"cmp"
	"slices"

	"hearth/relay/automation/rules"
	"hearth/ui/internal/widgets"
)

var (
	tickNames = []widgets.Option[tickKind]{
		{Value: ticksDaily, Name: "At a time of day"}, {Value: ticksEvery, Name: "At an interval"}, {Value: ticksCron, Name: "Cron expression"},
	}
	catchUpNames = []widgets.Option[string]{
		{Value: catchUpLatest, Name: "Catch up once"}, {Value: catchUpAll, Name: "Catch up on every missed time"},
	}
	dayNames = []string{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}
)

// addSchedule adds the rows for all of a schedule but its name, and returns the stream field.
func (f *form) addSchedule(s *simpleSchedule, applies func() bool) *widgets.SuggestEntry {
	is := func(kinds ...tickKind) func() bool {
		return func() bool { return applies() && slices.Contains(kinds, s.kind) }
	}
	addChoice(f.add("Repeat", "", applies), &s.kind, tickNames)
	f.add("Time", "cron", is(ticksDaily)).entry(&s.clock, "07:30").shorten()
	f.add("Days", "weekdays", is(ticksDaily)).weekdays(&s.weekdays)
	f.add("Every", "every", is(ticksEvery)).duration(&s.every, "")
	f.add("Expression", "cron", is(ticksCron)).entry(&s.cron, "minute hour day month weekday")
	zones := slices.Compact([]string{cmp.Or(rules.LocalZone(), "UTC"), "UTC"})
	f.add("Time zone", "timezone", is(ticksDaily, ticksCron)).suggestEntry(&s.zone, "Such as Europe/Berlin", zones...)
	addChoice(f.add("If missed", "catch_up", applies), &s.catchUp, catchUpNames)
	return f.add("Stream", "streams", applies).suggestEntry(&s.streams, "Receives the tick events")
}

// weekdays adds a toggle for each day of the week.
func (r *row) weekdays(days *[]int) {
	line := widgets.HBox(2)
	for i, name := range dayNames {
		var tab *widgets.Tab
		tab = widgets.NewTab(name, func() {
			*days = toggle(*days, i+1)
			slices.Sort(*days)
			tab.SetSelected(slices.Contains(*days, i+1))
			r.onEdit()
		})
		tab.SetSelected(slices.Contains(*days, i+1))
		line.Add(tab.Clickable)
	}
	r.control.Add(line)
}

// toggle returns a copy of list with item removed, or appended if it was absent.
func toggle[T comparable](list []T, item T) []T {
	rest := slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == item })
	if len(rest) == len(list) {
		return append(rest, item)
	}
	return rest
}
