package browse

import "slices"

// Row returns the record's text or fields, or else a description with its size. It starts with the
// fields that match a [Query.Search], and marks the words and the fields that pass a test. The row
// leaves out the fields with the whole paths in omit, which have their own columns.
func (r Record) Row(search string, omit ...string) Row { return r.ChartedRow("", search, omit...) }

// ChartedRow is like [Record.Row], and puts the field with the whole path charted right after the matches.
func (r Record) ChartedRow(charted, search string, omit ...string) Row {
	r = r.preview()
	d := r.document()
	m := newMarker(search, d)
	m.charted = charted

	leads, complete := r.leadFields(d, m.words)
	row := r.format(d, leads, m, omit)
	row = row.mark(findWords([]byte(row.String()), maxRowLen, m.words...))

	if r.Partial && !complete {
		row = slices.Insert(row, 0, Span{Text: "open to see the match" + fieldSeparator, Dim: true})
	}
	return row
}

// mark splits the spans of a row so that the sorted ranges of its text are matches.
func (r Row) mark(ranges []Range) Row {
	var marked Row
	at := 0
	for _, span := range r {
		for span.Text != "" {
			for len(ranges) > 0 && ranges[0].End <= at {
				ranges = ranges[1:]
			}

			part := span
			switch {
			case len(ranges) == 0:
			case ranges[0].Start <= at:
				part.Match = true
				part.Text = span.Text[:min(len(span.Text), ranges[0].End-at)]
			default:
				part.Text = span.Text[:min(len(span.Text), ranges[0].Start-at)]
			}
			marked = append(marked, part)

			span.Text = span.Text[len(part.Text):]
			span.StartsField = false
			at += len(part.Text)
		}
	}
	return marked
}
