package streamlog

import (
	"cmp"
	"slices"

	"hearth/relay/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// unsorted is the sort column until the user clicks a heading. The groups that fill the most columns
// then come first, so that a new column does not look empty.
const unsorted = -1

// sortKeys returns the key of each column by which the groups can be sorted.
func (s *state) sortKeys() []string {
	keys := []string{valueColumn: valueKey, numberColumn: matchesKey, timeColumn: timeKey, columnCount - 1: ""}
	fieldKeys := keys[fieldColumn:statsColumn]
	for i, field := range s.fields() {
		fieldKeys[i] = fieldKey(field)
	}
	if s.Per != "" && s.Chart != "" {
		fieldKeys[0] = fieldKey(s.Chart)
	}
	if s.shows(contentKey) {
		keys[contentColumn] = contentKey
	}
	if s.showsNumbers() {
		copy(keys[statsColumn:], []string{"count", "min", "max", "mean", "time_mean", "skipped"})
	}
	return keys
}

// sortColumn returns the index of the column that sorts the groups, or unsorted.
func (s *state) sortColumn() int {
	column := slices.Index(s.sortKeys(), s.Sort.Column)
	if s.Sort.Column == "" || column < 0 {
		return unsorted
	}
	return column
}

// onSort applies a click on a heading.
func (v *View) onSort(o widgets.SortOrder) {
	v.list.ScrollToTop()
	v.state.Sort = shell.GroupOrder{Column: v.state.sortKeys()[o.Column], Descending: o.Descending}
	v.state.changed()
}

// applyOrder sorts the groups, if there are any.
func (v *View) applyOrder() {
	header := v.columns.header
	groups := v.listing.groups
	if groups == nil {
		header.Disable()
		return
	}

	groups.order = widgets.SortOrder{Column: v.state.sortColumn(), Descending: v.state.Sort.Descending}
	groups.sort(groups.shown.rows)
	groups.sort(groups.latest.rows)
	header.Order = groups.order
	header.Enable()
}

// sort puts rows into the table's order. Blank cells are last in both directions. Periods start with the newest.
func (t *groupTable) sort(rows []groupRow) {
	byValue := widgets.SortOrder{Column: valueColumn, Descending: t.per != ""}
	chosen := t.order
	if t.per != "" && chosen.Column == unsorted {
		chosen = byValue
	}

	slices.SortFunc(rows, func(a, b groupRow) int {
		if order := a.compare(b, chosen); order != 0 {
			return order
		}
		return a.compare(b, byValue)
	})
}

func (g groupRow) compare(other groupRow, o widgets.SortOrder) int {
	var order int
	var blank, otherBlank bool
	switch o.Column {
	case unsorted:
		order = g.blankCells() - other.blankCells()
		blank, otherBlank = g.Key == browse.NoValue, other.Key == browse.NoValue
	case valueColumn:
		order = g.Compare(other.Group)
		blank, otherBlank = g.Key == browse.NoValue, other.Key == browse.NoValue
	case numberColumn:
		order = cmp.Compare(g.Count, other.Count)
	case timeColumn:
		order = cmp.Compare(g.Newest, other.Newest)
	case contentColumn:
		order = slices.CompareFunc(g.newest.content, other.newest.content, func(a, b widgets.Segment) int { return cmp.Compare(a.Text, b.Text) })
	case statsColumn, statsColumn + 1, statsColumn + 2, statsColumn + 3, statsColumn + 4, statsColumn + 5:
		a, hasA := browse.StatsValue(g.Numbers, o.Column-statsColumn)
		b, hasB := browse.StatsValue(other.Numbers, o.Column-statsColumn)
		order = cmp.Compare(a, b)
		blank, otherBlank = !hasA || !g.hasNumbers(), !hasB || !other.hasNumbers()
	default:
		a, b := g.newest.cells[o.Column-fieldColumn], other.newest.cells[o.Column-fieldColumn]
		order = a.Compare(b)
		blank, otherBlank = a.Text == "", b.Text == ""
	}

	switch {
	case blank && !otherBlank:
		return 1
	case otherBlank && !blank:
		return -1
	case o.Descending:
		return -order
	default:
		return order
	}
}

func (g groupRow) blankCells() (n int) {
	for _, c := range g.newest.cells {
		if c.Text == "" {
			n++
		}
	}
	return n
}
