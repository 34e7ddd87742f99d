package streamlog

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/browse"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// rowHeight is 28 with the gap. Fyne's float32 coordinates place maxCompactRows such rows
	// exactly; a longer log gets higher rows. See widgets.MaxRows.
	rowHeight      = 27
	maxCompactRows = 1 << 21

	// A match that starts after visibleLen characters may be outside its column. Its row then starts
	// at most contextLen characters before it.
	visibleLen = 32
	contextLen = 16
)

// row is a record without its data.
type row struct {
	browse.Record
	content []widgets.Segment
	numbers []string // the fields that a chart can show
}

// newRow formats a record, and highlights the words of a search. It parses the record, so call it
// in the background.
func newRow(r browse.Record, search string) row {
	var content []widgets.Segment
	text := startNearMatch(r.Row(), search)
	for _, span := range text {
		color := theme.ColorNameForeground
		switch {
		case r.State == browse.Unreadable:
			color = theme.ColorNameError
		case span.Dim:
			color = style.ColorMuted
		}
		content = append(content, widgets.Segment{Text: span.Text, Color: color})
	}
	for _, word := range browse.Highlights(text.String(), search) {
		content = widgets.Highlight(content, word[0], word[1], style.ColorMatch)
	}

	numbers := r.NumericFields()
	r.Data, r.Content = nil, nil
	return row{Record: r, content: content, numbers: numbers}
}

// startNearMatch replaces the start of a row with an ellipsis if that brings the first match into view.
func startNearMatch(text browse.Row, search string) browse.Row {
	matches := browse.Highlights(text.String(), search)
	if len(matches) == 0 {
		return text
	}
	before := text.String()[:matches[0][0]]
	length := utf8.RuneCountInString(before)
	if length <= visibleLen {
		return text
	}

	kept := string([]rune(before)[length-contextLen:])
	kept = kept[strings.IndexByte(kept, ' ')+1:] // starts at a word
	skip := len(before) - len(kept)
	for skip >= len(text[0].Text) {
		skip -= len(text[0].Text)
		text = text[1:]
	}

	text[0].Text = text[0].Text[skip:]
	return slices.Insert(text, 0, browse.Span{Text: "… ", Dim: true})
}

// logRows implements widgets.RowModel.
type logRows View

func (v *logRows) Count() int {
	if v.listing == nil {
		return 0
	}
	return v.listing.count()
}

func (v *logRows) Row(i int) widgets.RowState {
	if i >= v.Count() { // an index from before the search changed
		return widgets.RowState{}
	}
	position := v.listing.position(i)
	r, ok := v.listing.row(position)
	if !ok {
		return widgets.RowState{Cells: []string{format.Number(position), "…"}}
	}

	state := widgets.RowState{
		Cells:    []string{format.Number(position), format.LogTime(r.Time, v.env.Now()), "", "", writerName(v.env, r.Record)},
		Segments: r.content,
	}
	switch {
	case v.kind != Events:
		state.Cells[typeColumn] = format.Number(r.Epoch)
		state.GroupLine = v.batchLine(r)
	case v.columns.Shows(typeColumn, v.list.Size().Width):
		state.Cells[typeColumn] = render.Line(r.Type, format.MaxLineLen)
		state.Colors = []fyne.ThemeColorName{typeColumn: theme.ColorNameForeground}
	default:
		eventType := widgets.Segment{Text: render.Line(r.Type, format.MaxLineLen) + "  ", Color: theme.ColorNameForeground}
		state.Segments = append([]widgets.Segment{eventType}, r.content...)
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
	if v.listing == nil {
		return -1
	}
	return v.listing.index(v.pane.position)
}

func (v *logRows) SelectRow(i int) {
	v.motion.moved()
	(*View)(v).cancelGoTo()
	(*View)(v).openEntry(v.listing.position(i), v.list.ScrollTo)
}
