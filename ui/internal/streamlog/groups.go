package streamlog

import (
	"context"
	"slices"

	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const noGroups = "No groups"

// groupTable holds one row for each value of a field among the matches of a pass, or for each period.
type groupTable struct {
	field   string
	per     series.Unit // replaces field
	columns []string    // the fields that have a cell in each row
	query   browse.Query
	onRows  func([]row) // receives the new rows of each step

	// Only the steps use these, in the background.
	newest    map[admin.GroupKey]*row
	last      lastValues
	formatted []string        // the columns of the rows in newest
	names     *format.NameSet // of the values; replaced when a value is new
	named     []browse.Group  // the groups in names

	shown, latest groupSnapshot // differ while the log is paused
	provisional   bool          // the shown rows lack the cells of a new column
	order         widgets.SortOrder
	selected      admin.GroupKey // of the last row that the user has selected
	valueWidth    float32        // of the widest value that was measured
}

// groupSnapshot is the table after a step. Only the order of its rows changes.
type groupSnapshot struct {
	rows      []groupRow
	columns   []string // the fields of the rows' cells
	names     *format.NameSet
	times     timeRange
	values    int
	matches   int
	hasNumber bool // some value is not a state
	skips     bool // some group has a skipped value

	longestValue   string
	longestNewest  string // of a period
	longestNumbers [numberColumns]string
}

func (s *groupSnapshot) add(g groupRow) {
	s.rows = append(s.rows, g)
	s.times.add(g.newest.Time)
	if g.Key != browse.NoValue {
		s.values++
	}

	s.hasNumber = s.hasNumber || g.Numbers.HasNumber
	s.skips = s.skips || g.Numbers.Skipped > 0
	if len(g.Value) > len(s.longestValue) {
		s.longestValue = g.Value
	}
	for i, text := range g.numbers() {
		if len(text) > len(s.longestNumbers[i]) {
			s.longestNumbers[i] = text
		}
	}
}

type groupRow struct {
	browse.Group
	newest  *row
	earlier string // the field whose cell is from an earlier match, if any
}

// hasNumbers reports whether the group has the charted field, or a value that lasts into the period.
func (g groupRow) hasNumbers() bool { return g.Numbers.Newest != 0 }

// numbers returns the cells for the charted field's numbers.
func (g groupRow) numbers() (cells [numberColumns]string) {
	if !g.hasNumbers() {
		return cells
	}
	return browse.StatsTexts(g.Numbers)
}

func newGroupTable(field string, columns []string, q browse.Query, onRows func([]row)) *groupTable {
	return &groupTable{field: field, columns: columns, query: q, onRows: onRows, newest: map[admin.GroupKey]*row{}, last: lastValues{}}
}

// groupLabel returns the value of a group, or says that its matches have none.
func groupLabel(g browse.Group, field string) string {
	if g.Key == browse.NoValue {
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

// newConsumer returns the table's part of a step of p.
func (t *groupTable) newConsumer(p *pass, backward bool) consumer {
	columns := t.columns
	charted := slices.Index(columns, p.chartField())
	reader := p.listing.reader
	return consumer{finish: func(ctx context.Context, summary *browse.Summary) (_ func(), err error) {
		done := true
		if charted >= 0 {
			done, err = t.last.read(ctx, reader, summary.Groups(), columns[charted])
			if err != nil {
				return nil, err
			}
		}
		added, err := t.formatRows(ctx, summary, columns)
		if err != nil {
			return nil, err
		}

		snapshot := t.snapshot(summary.Groups())
		if charted >= 0 {
			added = append(added, t.last.fill(snapshot, charted)...)
		}
		return func() {
			t.apply(snapshot, added, backward)
			p.stale = p.stale || !done
		}, nil
	}}
}

// formatRows brings t.newest up to date. It returns the new rows, of which the first have their fields.
func (t *groupTable) formatRows(ctx context.Context, summary *browse.Summary, columns []string) (added []row, err error) {
	if !slices.Equal(columns, t.formatted) {
		clear(t.newest)
		t.formatted = columns
	}

	for _, g := range summary.Groups() {
		if r := t.newest[g.Key]; r != nil && r.Position == g.Newest {
			continue
		}
		record, err := summary.Newest(ctx, g.Key)
		if err != nil {
			return nil, err
		}

		r := newRow(record, t.query, columns, t.field, "")
		if len(added) >= pageRows {
			r.fields = fieldNames{}
		}
		added = append(added, r)
		r.fields = fieldNames{}
		t.newest[g.Key] = &r
	}
	return added, nil
}

func (t *groupTable) snapshot(groups []browse.Group) groupSnapshot {
	if !slices.EqualFunc(groups, t.named, func(a, b browse.Group) bool { return a.Value == b.Value }) {
		t.names = groupNames(groups)
		t.named = groups
	}

	s := groupSnapshot{columns: t.formatted, names: t.names}
	for _, g := range groups {
		s.add(groupRow{Group: g, newest: t.newest[g.Key]})
		s.matches += int(g.Count)
	}
	return s
}

// setColumns moves the cells of the rows. A new column stays blank until the next step.
func (t *groupTable) setColumns(columns []string) {
	t.columns = columns
	t.latest = t.latest.withColumns(columns)
	t.provisional = true
	t.follow()
}

func (s groupSnapshot) withColumns(columns []string) groupSnapshot {
	s.rows = slices.Clone(s.rows)
	for i, g := range s.rows {
		moved := *g.newest
		moved.cells = make([]browse.Cell, len(columns))
		for to, name := range columns {
			if from := slices.Index(s.columns, name); from >= 0 {
				moved.cells[to] = g.newest.cells[from]
			}
		}
		s.rows[i].newest = &moved
	}
	s.columns = columns
	return s
}

// apply takes the result of a step. Older matches and new cells appear at once, and new matches
// wait for follow.
func (t *groupTable) apply(s groupSnapshot, added []row, backward bool) {
	outdated := !slices.Equal(s.columns, t.columns) // another step follows
	if outdated {
		s = s.withColumns(t.columns)
		added = nil
	}

	t.sort(s.rows)
	t.latest = s
	if backward || t.provisional {
		t.follow()
	}
	t.provisional = outdated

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

	// A value can last into several periods.
	selected := slices.IndexFunc(t.shown.rows, func(r groupRow) bool { return r.Newest == position && r.Key == t.selected })
	if selected >= 0 {
		return selected
	}
	return slices.IndexFunc(t.shown.rows, func(r groupRow) bool { return r.Newest == position })
}

// summary is as in "4 values of room in 114 matches", or "13 types in 114 matches".
func (t *groupTable) summary() string {
	values := format.Plural(t.shown.values, "value", "values") + " of " + shortLabel(t.field)
	if t.field == typeField {
		values = format.Plural(t.shown.values, "type", "types")
	}
	if t.per != "" {
		values = format.Plural(t.shown.values, string(t.per), string(t.per)+"s")
	}
	return values + " in " + format.Plural(t.shown.matches, "match", "matches")
}
