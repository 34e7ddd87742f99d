package streamlog

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"hearth/internal/base/input"
	"hearth/internal/series"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// state holds the user's choices for the open stream. A handler changes them and calls changed,
// and [View.update] does the rest. Lists are replaced instead of changed, because queries share them.
type state struct {
	shell.StreamView // without the stream's ID

	bounds period           // of Period
	lifted shell.StreamView // the choices before lift; zero unless a filter is lifted

	now     func() time.Time
	changed func()
}

// set replaces all choices. It does not call changed.
func (s *state) set(view shell.StreamView) {
	s.StreamView = view
	s.StreamID = shell.StreamID{}
	s.lifted = shell.StreamView{}
	s.setPeriod(view.Period)
}

// setPeriod computes a named period for the present, and drops an unknown name.
func (s *state) setPeriod(p shell.ViewPeriod) {
	s.bounds = presetPeriod(p.Name, s.now())
	s.Period = shell.ViewPeriod{Name: p.Name}
	if s.bounds == (period{}) {
		s.bounds = period{since: p.Since, until: p.Until, first: p.First, last: p.Last}
		s.Period = s.bounds.saved()
	}
}

// normalize drops the choices that cannot apply. Someone may have edited a kept view, and an order
// ends with its column or its grouping.
func (s *state) normalize() {
	named := slices.DeleteFunc(slices.Clone(s.Columns), func(field string) bool { return field == "" })
	s.Columns = firstDistinct(named, maxChosenColumns)
	s.Lines = firstDistinct(s.Lines, browse.MaxLines)

	if !slices.Contains(series.Units, s.Per) || s.Group != "" || s.OnlyChanges {
		s.Per = ""
	}
	if !s.hasGrouping() {
		s.ChartLines = shell.ChartLines{}
	}

	if s.sortColumn() == unsorted || !s.hasGrouping() {
		s.Sort = shell.GroupOrder{}
	}
}

// firstDistinct returns up to n different values of a list. An empty result is nil.
func firstDistinct[T comparable](list []T, n int) (values []T) {
	for _, value := range list {
		if len(values) < n && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// hasGrouping reports whether the view shows groups, or leads back to groups.
func (s *state) hasGrouping() bool { return s.Group != "" || s.Per != "" || s.Back != shell.Grouping{} }

// showsGroups reports whether the rows are groups or periods. Changes are a log, also within groups.
func (s *state) showsGroups() bool { return s.Per != "" || s.Group != "" && s.changedField() == "" }

// showsNumbers reports whether groups get columns for the numbers of the charted field.
func (s *state) showsNumbers() bool { return s.Chart != "" && (s.Per != "" || s.shows(numbersKey)) }

// changedField returns the field whose repeats the log omits, or "".
func (s *state) changedField() string {
	if !s.OnlyChanges {
		return ""
	}
	return s.Chart
}

// query returns the query for the matches and their groups within a period.
func (s *state) query(p period) browse.Query {
	q := browse.Query{
		Search: strings.TrimSpace(s.Search), Types: s.Types, Actor: s.Writer, UserData: s.HideRelayEvents,
		Since: p.since, Until: input.EndOfSecond(p.until), LatestBy: s.Group, Per: s.Per, Changes: s.changedField(),
	}
	if p.last != 0 {
		q.After, q.Before = p.first-1, p.last+1
	}
	return q
}

func (s *state) choosePeriod(p shell.ViewPeriod) {
	s.setPeriod(p)
	s.changed()
}

// chooseChart draws a field, or none for "", and gives it a column.
func (s *state) chooseChart(field string) {
	s.Chart = field
	s.OnlyChanges = s.OnlyChanges && field != ""
	s.setShown(chartKey, true)
	s.changed()
}

func (s *state) toggleChanges() {
	s.OnlyChanges = !s.OnlyChanges
	s.changed()
}

// choosePer groups by hour, day or month.
func (s *state) choosePer(unit series.Unit) {
	s.Per = unit
	s.Group = ""
	s.OnlyChanges = false
	s.Back = shell.Grouping{}
	s.changed()
}

// chooseGroup groups by a field, or by none for "".
func (s *state) chooseGroup(field string) {
	if field != cmp.Or(s.Group, s.Back.Group) {
		s.ChartLines = shell.ChartLines{}
	}
	s.Group = field
	s.Per = ""
	s.Back = shell.Grouping{}
	s.changed()
}

// leaveGroups ends the grouping, and notes the way back to the groups of a search. It does
// not call changed.
func (s *state) leaveGroups(search string) {
	s.Back = shell.Grouping{Group: s.Group, Search: search}
	if s.Per != "" {
		s.Back.Per = s.Per
		s.Back.Period = s.Period
	}
	s.Group = ""
	s.Per = ""
}

// addTerm extends the search. It does not call changed.
func (s *state) addTerm(term string) error {
	search := browse.AddTerm(s.Search, term)
	if utf8.RuneCountInString(search) > browse.MaxSearch {
		return fmt.Errorf("cannot add the term, because a search has at most %s characters; remove another term first", format.Number(browse.MaxSearch))
	}

	s.Search = search + " " // ready for the next term
	return nil
}

// clearFilter ends the search. The columns, the group, the chart and the hidden events stay, because
// they choose the view and not the matches. It does not call changed.
func (s *state) clearFilter() {
	s.Search = ""
	s.Types = nil
	s.Writer = ""
	s.setPeriod(shell.ViewPeriod{})
}

// lift lists all entries for now. The kept view stays as it is.
func (s *state) lift() {
	s.lifted = s.kept()
	s.clearFilter()
	s.HideRelayEvents = false
	s.OnlyChanges = false
	s.Group = ""
	s.Per = ""
	s.Back = shell.Grouping{}
	s.changed()
}

// kept returns the choices for the next visit. They include each lifted choice that the user has not replaced.
func (s *state) kept() shell.StreamView {
	view := s.StreamView
	view.Search = cmp.Or(view.Search, s.lifted.Search)
	view.Writer = cmp.Or(view.Writer, s.lifted.Writer)
	view.Period = cmp.Or(view.Period, s.lifted.Period)
	view.HideRelayEvents = view.HideRelayEvents || s.lifted.HideRelayEvents
	view.OnlyChanges = view.OnlyChanges || s.lifted.OnlyChanges && s.Per == ""
	if view.Types == nil {
		view.Types = s.lifted.Types
	}
	if !s.hasGrouping() {
		view.Group = s.lifted.Group
		view.Per = s.lifted.Per
		view.Sort = s.lifted.Sort
		view.Back = s.lifted.Back
		view.ChartLines = s.lifted.ChartLines
	}
	return view
}

// backLabel names the place to which goBack leads, or returns "".
func (s *state) backLabel() string {
	switch {
	case s.Back != shell.Grouping{}:
		return "‹ Groups"
	case !reflect.DeepEqual(s.kept(), s.StreamView):
		return "‹ Back"
	default:
		return ""
	}
}

// goBack undoes leaveGroups, or else lift.
func (s *state) goBack() {
	if s.Back == (shell.Grouping{}) {
		s.set(s.kept())
		s.changed()
		return
	}

	s.Search = s.Back.Search
	if s.Back.Per != "" {
		s.setPeriod(s.Back.Period)
		s.choosePer(s.Back.Per)
		return
	}
	s.OnlyChanges = false
	s.chooseGroup(s.Back.Group)
}

// shows reports whether the user has left the column with a key visible.
func (s *state) shows(key string) bool { return !slices.Contains(s.Hidden, key) }

func (s *state) setShown(key string, shown bool) {
	if s.shows(key) != shown {
		s.Hidden = toggled(s.Hidden, key)
	}
}

// fields returns the fields that have a column: the charted field, and then the chosen fields.
func (s *state) fields() []string {
	if s.Per != "" {
		return nil
	}
	if s.Chart == "" || !s.shows(chartKey) || slices.Contains(s.Columns, s.Chart) {
		return s.Columns
	}
	return append([]string{s.Chart}, s.Columns...)
}
