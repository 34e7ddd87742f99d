package browse

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// Row returns the record's text or fields, or else a description with its size. It marks the words
// of a [Query.Search] and the fields that pass its tests. If the first such field lies beyond the
// row's end, an ellipsis replaces earlier fields. The row leaves out the fields with the whole paths
// in omit, which have their own columns.
func (r Record) Row(search string, omit ...string) Row {
	s := parseSearch(search)
	d := r.preview().document()

	words := newWords(s.words())
	var passed []int
	for _, t := range s.terms {
		c := newCondition(t)
		fields, found := c.passingFields(d)
		passed = append(passed, fields...)
		if !found {
			words = append(words, c.phrase.readings)
		}
	}
	slices.Sort(passed)

	row := r.format(d, passed, omit)
	return row.mark(findWords(row.String(), slices.Concat(words...)))
}

// findWords reports for each byte of a row's text whether it belongs to one of the folded words.
func findWords(text string, words [][]byte) []bool {
	found := make([]bool, len(text))

	// A row is already composed. Its lower case has the same number of characters, but not their sizes.
	folded, _ := appendLower(nil, []byte(text))
	remaining := 0 // characters of the current match
	for start := range text {
		for _, word := range words {
			if bytes.HasPrefix(folded, word) {
				remaining = max(remaining, utf8.RuneCount(word))
			}
		}
		_, size := utf8.DecodeRune(folded)
		folded = folded[size:]
		if remaining == 0 {
			continue
		}

		remaining--
		_, size = utf8.DecodeRuneInString(text[start:])
		for i := range size {
			found[start+i] = true
		}
	}
	return found
}

// mark splits the spans of a row so that the found bytes are matches.
func (r Row) mark(found []bool) Row {
	var marked Row
	for _, span := range r {
		for span.Text != "" {
			n := slices.Index(found[:len(span.Text)], !found[0])
			if n < 0 {
				n = len(span.Text)
			}

			part := span
			part.Text = span.Text[:n]
			part.Match = span.Match || found[0]
			marked = append(marked, part)

			span.Text = span.Text[n:]
			span.StartsField = false
			found = found[n:]
		}
	}
	return marked
}
