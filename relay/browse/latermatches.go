package browse

import (
	"slices"

	"hearth/internal/base/escape"
)

// maxLaterMatches limits the excerpts that follow a view that is cut.
const maxLaterMatches = 100

// addLaterMatches adds a line for each match that lies beyond the view.
func (b *displayBuilder) addLaterMatches() {
	b.out = append(b.out, "\n…"...)

	var folded []byte
	index, room := -1, maxLaterMatches
	w := walker{indexes: true}
	w.walk(b.whole, func(f field) bool {
		index++
		if index < b.lastIndex {
			return true
		}

		folded = f.appendFolded(folded[:0])
		mayMatch := b.passes(index) || slices.ContainsFunc(b.words, func(w word) bool { return w.mayOccurIn(folded) })
		if !mayMatch {
			return true
		}

		for _, text := range b.laterExcerpts(f, index, room) {
			b.addExcerpt(f, index, text)
			room--
		}
		b.More = b.More || room == 0
		return !b.More
	})
}

// laterExcerpts returns at most limit parts of a field's value, which show its matches beyond the view.
func (b *displayBuilder) laterExcerpts(f field, index, limit int) (excerpts []string) {
	text := f.value
	if index == b.lastIndex {
		start := b.lastLen - b.longestWord() + 1 // the view may end within a word
		text = tail(text, min(start, len(text)-1))
	}
	text = escape.StripColors(text)

	shown := 0
	matches := findWords(text, limit, b.words...)
	b.More = len(matches) >= limit
	for _, match := range matches {
		if match.End > shown && len(excerpts) < limit {
			part, _ := cutAround(text, match, 0, maxValueLen)
			excerpts = append(excerpts, part)
			shown = match.Start + maxValueLen - 2*excerptContext
		}
	}

	isInName := slices.ContainsFunc(b.words, func(w word) bool { return w.isShownIn(string(f.recentPath())) })
	if excerpts == nil && index > b.lastIndex && (isInName || b.passes(index)) {
		return []string{f.label(maxValueLen)}
	}
	return excerpts
}

func (b *displayBuilder) longestWord() int {
	longest := 1
	for _, reading := range slices.Concat(b.words...) {
		longest = max(longest, len(reading))
	}
	return longest
}

// addExcerpt adds a line with the path of a field and a part of its value.
func (b *displayBuilder) addExcerpt(f field, index int, text string) {
	b.out = append(b.out, '\n')
	start := len(b.out)
	if len(f.path) > 0 {
		b.out = append(b.out, line(f.path, maxPathLen)+": "...)
	}
	b.out = append(b.out, text...)

	end := len(b.out)
	if b.whole.syntax != syntaxText {
		b.Values = append(b.Values, Value{Range: Range{end - len(text), end}, Member: Range{start, end}, index: index})
	}
	if b.passes(index) {
		b.Matches = append(b.Matches, Range{start, end})
	}
}
