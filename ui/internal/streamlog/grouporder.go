package streamlog

import (
	"cmp"
	"slices"

	"hearth/internal/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// unsorted is the sort column until the user clicks a heading. The groups that fill the most columns
// then come first, so that a new column does not look empty.
const unsorted = -1

// sortKeys returns the key of each column by which the groups can be sorted.
func (v *View) sortKeys() []string {
	keys := []string{valueColumn: valueKey, numberColumn: matchesKey, timeColumn: timeKey, columnCount - 1: ""}
	fieldKeys := keys[fieldColumn:contentColumn]
	for i, field := range v.listing.fields {
		fieldKeys[i] = fieldKey(field)
	}
	if v.columnMenu.shows(contentKey) {
		keys[contentColumn] = contentKey
	}
	return keys
}

// onSort applies a click on a heading.
func (v *View) onSort(o widgets.SortOrder) {
	v.order = shell.GroupOrder{Column: v.sortKeys()[o.Column], Descending: o.Descending}
	v.applyOrder()
	v.list.ScrollToTop()
	v.keepView()
	v.render()
}

// applyOrder sorts the groups, if there are any. An order ends with its column or its grouping.
func (v *View) applyOrder() {
	groups := v.listing.groups
	column := slices.Index(v.sortKeys(), v.order.Column)
	ungrouped := groups == nil && v.back.Group == ""
	if v.order.Column == "" || column < 0 || ungrouped {
		v.order = shell.GroupOrder{}
		column = unsorted
	}
	if groups == nil {
		v.header.Disable()
		return
	}

	groups.order = widgets.SortOrder{Column: column, Descending: v.order.Descending}
	groups.sort(groups.shown.rows)
	groups.sort(groups.latest.rows)
	v.header.Order = groups.order
	v.header.Enable()
}

// sort puts rows into the table's order. Blank cells are last in both directions.
func (t *groupTable) sort(rows []groupRow) {
	slices.SortFunc(rows, func(a, b groupRow) int {
		if order := a.compare(b, t.order); order != 0 {
			return order
		}
		return a.compare(b, widgets.SortOrder{Column: valueColumn})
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
