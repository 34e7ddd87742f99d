package browse

import "slices"

// Cell is the value of a field in a column.
type Cell struct {
	Text     string // shortened; safe to display; empty if the field is missing or null
	IsNumber bool   // also for text such as "21.5"
	Match    bool   // it has a word of the search

	sortKey sortKey
}

// Compare orders two cells that have a value, as [Group.Compare] does.
func (c Cell) Compare(other Cell) int { return c.sortKey.compare(other.sortKey) }

// Cells returns a cell for each [Field.Name] in names. A long text is cut around a word of the search.
// If the record is partial, a field that may be in the rest gets an ellipsis.
func (r Record) Cells(names []string, search string) []Cell {
	if len(names) == 0 {
		return nil
	}

	var words []word
	if search != "" {
		words = newMarker(search, r.preview().document()).words
	}

	cells := make([]Cell, len(names))
	last := -1 // the cell of the last field, which a preview may have cut
	r.walkIndexed(func(f field) bool {
		last = f.indexIn(names)
		if last >= 0 && cells[last].Text == "" && !f.null {
			cells[last] = newCell(f.label(maxRowLen))
			if text, _ := wordExcerpt(f.value, maxKeptStart, maxRowLen, words...); text != "" {
				cells[last].Match = true
				cells[last].Text = text
			}
		}
		return true
	})

	for i, c := range cells {
		if r.Partial && (c.Text == "" || c.IsNumber && i == last) {
			cells[i] = newCell("…")
		}
	}
	return cells
}

// indexIn returns the index of the field's name, or -1.
func (f field) indexIn(names []string) int {
	return slices.IndexFunc(names, func(name string) bool { return name == string(f.name()) })
}

func newCell(text string) Cell {
	key := newSortKey(text)
	return Cell{Text: text, IsNumber: key.isNumber, sortKey: key}
}
