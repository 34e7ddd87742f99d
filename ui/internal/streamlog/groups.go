package streamlog

import (
	"slices"

	"hearth/internal/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

const noGroups = "No groups"

// groupTable holds one row for each value of a field among the matches of a scan.
type groupTable struct {
	field   string
	columns []string // the fields that have a cell in each row
	query   browse.Query
	onRows  func([]row) // receives the new rows of each step

	// Only the steps use these, in the background.
	groups *browse.Groups
	newest map[string]*row // by key
	names  *format.NameSet // of the values; replaced when a value is new

	shown, latest groupSnapshot // differ while the log is paused
	order         widgets.SortOrder
	valueWidth    float32 // of the widest value that was measured
}

// groupSnapshot is the table after a step. Only the order of its rows changes.
type groupSnapshot struct {
	rows    []groupRow
	names   *format.NameSet
	times   timeRange
	values  int
	matches int
}

type groupRow struct {
	browse.Group
	newest *row
}

func newGroupTable(field string, columns []string, q browse.Query, onRows func([]row)) *groupTable {
	return &groupTable{field: field, columns: columns, query: q, onRows: onRows, groups: browse.NewGroups(field), newest: map[string]*row{}}
}

// groupLabel returns the value of a group, or says that its matches have none.
func groupLabel(g browse.Group, field string) string {
	if g.Key == "" {
		return "no " + nameLabel(field)
	}
	return g.Value
}

func groupNames(groups []browse.Group) *format.NameSet {
	names := new(format.NameSet)
	for _, g := range groups {
		names.Add(g.Value)
	}
	return names
}

// newStep counts the matches of a step apart, so that a failed step leaves no trace.
func (t *groupTable) newStep(backward bool) step {
	groups := browse.NewGroups(t.field)
	records := map[string]browse.Record{} // the newest match of each key

	visit := func(r browse.Record) error {
		g, err := groups.Add(r)
		if err == nil && g.Newest == r.Position {
			records[g.Key] = r
		}
		return err
	}
	finish := func() (func(), error) {
		if err := t.groups.Merge(groups); err != nil {
			return nil, err
		}

		snapshot, added := t.snapshot(records)
		return func() { t.apply(snapshot, added, backward) }, nil
	}
	return step{visit, finish}
}

// snapshot formats the records that are the newest of their group. It also returns these rows, of
// which the first have their fields.
func (t *groupTable) snapshot(records map[string]browse.Record) (s groupSnapshot, added []row) {
	groups := t.groups.Sorted()
	if len(groups) != len(t.newest) {
		t.names = groupNames(groups)
	}
	s.names = t.names

	for _, g := range groups {
		if record := records[g.Key]; record.Position == g.Newest {
			r := newRow(record, t.query, t.columns, t.field)
			if len(added) >= pageRows {
				r.fields = fieldNames{}
			}
			added = append(added, r)
			r.fields = fieldNames{}
			t.newest[g.Key] = &r
		}

		s.rows = append(s.rows, groupRow{g, t.newest[g.Key]})
		s.times.add(t.newest[g.Key].Time)
		s.matches += int(g.Count)
		if g.Key != "" {
			s.values++
		}
	}
	return s, added
}

// apply takes the result of a step. Older matches appear at once, and new matches wait for follow.
func (t *groupTable) apply(s groupSnapshot, added []row, backward bool) {
	t.sort(s.rows)
	t.latest = s
	if backward {
		t.follow()
	}

	t.onRows(added)
	for _, r := range s.rows[:min(len(s.rows), pageRows)] {
		t.valueWidth = max(t.valueWidth, labelWidth(groupLabel(r.Group, t.field)))
	}
}

func (t *groupTable) follow() { t.shown = t.latest }

// clear drops the rows.
func (t *groupTable) clear() {
	t.latest = groupSnapshot{}
	t.follow()
}

// index returns the row whose newest match has a position, or -1.
func (t *groupTable) index(position uint64) int {
	if position == 0 {
		return -1
	}
	return slices.IndexFunc(t.shown.rows, func(r groupRow) bool { return r.Newest == position })
}

// summary is as in "4 values of room in 114 matches".
func (t *groupTable) summary() string {
	values := format.Plural(t.shown.values, "value", "values")
	return values + " of " + shortLabel(t.field) + " in " + format.Plural(t.shown.matches, "match", "matches")
}

// regroup applies the chosen group field. It closes the open entry, which would pause the groups.
func (v *View) regroup() {
	v.back = shell.Grouping{}
	if v.groupBy.field != "" {
		v.closeEntry()
	}
	v.restart()
}

// openGroup lists the matches of the group in row i. A group without a term stays selected, so the
// pane shows its newest match.
func (v *View) openGroup(i int) {
	if v.listing.groups == nil {
		return
	}
	search := v.filter.text.Text
	term := v.listing.groups.shown.rows[i].Term
	if term == "" || !v.addTerm(term) {
		return
	}

	v.closeEntry()
	v.leaveGroups(search)
}
