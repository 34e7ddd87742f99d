package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// rowHeight is 28 with the gap. Fyne's float32 coordinates place maxCompactRows such rows
	// exactly; a longer log gets higher rows. See widgets.MaxRows.
	rowHeight      = 27
	maxCompactRows = 1 << 21
)

// row is a record without its data.
type row struct {
	browse.Record
	content []widgets.Segment
	cells   []browse.Cell // one for each field that has a column
	fields  fieldNames
	mark    widgets.RowMark
}

var severityMarks = map[browse.Severity]widgets.RowMark{browse.Warning: widgets.WarningMark, browse.Failure: widgets.ErrorMark}

// newRow formats a match of q, and highlights what the search found. The content omits the fields
// that are columns, and the group field, if any. It parses the record, so call it in the background.
func newRow(r browse.Record, q browse.Query, columns []string, group, charted string) row {
	r = r.WithJournalText()

	var content []widgets.Segment
	for i, span := range r.ChartedRow(charted, q.Search, append(slices.Clip(columns), group)...) {
		segment := widgets.Segment{Text: span.Text, Color: theme.ColorNameForeground, StartsField: i == 0 || span.StartsField}
		switch {
		case span.Match:
			segment.Fill = style.ColorMatch
		case r.State == browse.Unreadable:
			segment.Color = theme.ColorNameError
		case span.Dim:
			segment.Color = style.ColorMuted
		}
		content = append(content, segment)
	}

	cells := r.Cells(columns, q.Search)
	fields := newFieldNames(r, q)
	mark := severityMarks[r.Severity()]
	r.Data, r.Content = nil, nil
	return row{Record: r, content: content, cells: cells, fields: fields, mark: mark}
}

// logRows implements widgets.RowModel.
type logRows View

func (v *logRows) Count() int {
	switch {
	case v.listing == nil:
		return 0
	case v.listing.groups != nil:
		return len(v.listing.groups.shown.rows)
	default:
		return v.listing.count()
	}
}

// position returns the position of the entry in row i.
func (v *logRows) position(i int) uint64 {
	if groups := v.listing.groups; groups != nil {
		return groups.shown.rows[i].Newest
	}
	return v.listing.position(i)
}

func (v *logRows) Row(i int) widgets.RowState {
	if i >= v.Count() { // an index from before the search changed
		return widgets.RowState{}
	}
	if v.listing.groups != nil {
		return v.groupRow(v.listing.groups.shown.rows[i])
	}

	position := v.listing.position(i)
	r, ok := v.listing.row(position)
	if !ok {
		return widgets.RowState{Cells: []string{numberColumn: format.Number(position), timeColumn: "…"}}
	}

	state := v.entryRow(r)
	if q := &v.listing.selection; q.Changes != "" {
		state.Cells[statsColumn] = q.Change(r.Time, v.listing.ends[position], v.env.Now()).String()
	}
	return state
}

func (v *logRows) groupRow(g groupRow) widgets.RowState {
	state := v.entryRow(*g.newest)
	groups := v.listing.groups
	names := groups.shown.names
	if v.kind == Events && groups.field == typeField { // includes the types that the filter hides
		names = &v.columns.sample.typeNames
	}

	state.Cells[numberColumn] = format.Number(g.Count)
	state.Cells[valueColumn] = g.Value
	if groups.per == "" {
		state.Cells[valueColumn] = v.columns.label(valueColumn, names, groupLabel(g.Group, groups.field))
	}
	if v.state.showsNumbers() {
		numbers := g.numbers()
		copy(state.Cells[statsColumn:], numbers[:])
	}

	if g.Key == browse.NoValue {
		state.Colors[valueColumn] = style.ColorMuted
	}
	if i := slices.Index(groups.shown.columns, g.earlier); i >= 0 {
		state.Colors[fieldColumn+i] = style.ColorMuted
	}
	return state
}

func (v *logRows) entryRow(r row) widgets.RowState {
	state := widgets.RowState{
		Cells: []string{
			numberColumn: format.Number(r.Position),
			timeColumn:   r.Time.Local().Format(v.columns.timeLayout),
			writerColumn: writerName(v.env, r.Record),
		},
		Colors:   make([]fyne.ThemeColorName, columnCount),
		Segments: r.content,
		Mark:     r.mark,
	}
	for i, cell := range r.cells {
		state.Cells[fieldColumn+i] = cell.Text
		if cell.Match {
			state.Colors[fieldColumn+i] = theme.ColorNamePrimary
		}
	}

	switch {
	case v.kind != Events:
		state.Cells[typeColumn] = format.Number(r.Epoch)
		state.GroupLine = v.batchLine(r)
	case !v.columns.List[typeColumn].Hidden:
		state.Cells[typeColumn] = v.columns.label(typeColumn, &v.columns.sample.typeNames, nameLabel(r.Type))
	}
	return state
}

// batchLine joins the entries of a batch, unless a search leaves gaps between the rows.
func (v *logRows) batchLine(r row) widgets.GroupLine {
	if v.listing.search != nil {
		return widgets.GroupLine{}
	}
	older, known := v.listing.cached(r.Position - 1)
	return widgets.GroupLine{Above: !r.EndsBatch, Results: known && !older.EndsBatch}
}

func (v *logRows) SelectedRow() int {
	switch {
	case v.listing == nil:
		return -1
	case v.listing.groups != nil:
		return v.listing.groups.index(v.pane.position)
	default:
		return v.listing.index(v.pane.position)
	}
}

func (v *logRows) SelectRow(i int) {
	v.motion.moved()
	v.goTo.cancel()
	if groups := v.listing.groups; groups != nil {
		groups.selected = groups.shown.rows[i].Key
	}
	(*View)(v).openEntry(v.position(i), v.list.ScrollTo)
}
