package browse

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
)

// excerptContext is the number of bytes that an excerpt keeps before its match.
const excerptContext = 24

// Range is a part of a text, in bytes. End is exclusive.
type Range struct{ Start, End int }

// marker finds what a [Query.Search] has matched in one document.
type marker struct {
	words  []word // and phrases; a space stands for any white space
	passed []int  // the sorted indexes of the fields that pass a test

	charted string // the whole path of a field that a row shows early, or ""
}

func newMarker(search string, d document) marker {
	s := parseSearch(search)
	m := marker{words: newWords(s.words())}
	for _, t := range s.terms {
		c := newCondition(t)
		fields, found := c.passingFields(d)
		m.passed = append(m.passed, fields...)
		if !found {
			m.words = append(m.words, c.phrase.readings)
		}
		if pair := c.passingPair(d); pair != nil {
			m.words = append(m.words, word{appendFolded(nil, pair[:min(len(pair), maxTermValue)])})
		}
	}
	slices.Sort(m.passed)

	for _, w := range m.words {
		for i, reading := range w {
			w[i] = bytes.TrimSpace(collapseSpace(reading))
		}
	}
	return m
}

func (m marker) passes(index int) bool {
	_, ok := slices.BinarySearch(m.passed, index)
	return ok
}

// appendFolded appends the field's path and value, for a quick test with word.mayOccurIn.
func (f field) appendFolded(dst []byte) []byte {
	dst = appendFolded(dst, f.recentPath())
	return appendFolded(dst, escape.StripColors(f.value))
}

// findWords returns the sorted places of words in text, at most limit for each reading.
func findWords(text []byte, limit int, words ...word) []Range {
	if len(words) == 0 {
		return nil
	}

	folded := appendFolded(nil, text)
	var found []Range
	for _, reading := range slices.Concat(words...) {
		found = append(found, findReading(folded, reading, limit)...)
	}
	return unfold(text, mergeRanges(found))
}

func findReading(folded, reading []byte, limit int) (found []Range) {
	first, rest, _ := bytes.Cut(reading, []byte(" "))
	for start := 0; len(first) > 0 && len(found) < limit; {
		i := bytes.Index(folded[start:], first)
		if i < 0 {
			break
		}

		start += i
		after, ok := cutWords(folded[start+len(first):], rest)
		if !ok {
			start++
			continue
		}
		end := len(folded) - len(after)
		found = append(found, Range{start, end})
		start = end
	}
	return found
}

// cutWords removes the words of a phrase from the start of text. White space must precede each word.
func cutWords(text, phrase []byte) (after []byte, ok bool) {
	for word := range bytes.FieldsSeq(phrase) {
		trimmed := bytes.TrimLeftFunc(text, unicode.IsSpace)
		if len(trimmed) == len(text) || !bytes.HasPrefix(trimmed, word) {
			return nil, false
		}
		text = trimmed[len(word):]
	}
	return text, true
}

// mergeRanges sorts ranges, and joins those that overlap or touch.
func mergeRanges(ranges []Range) []Range {
	slices.SortFunc(ranges, func(a, b Range) int { return a.Start - b.Start })

	var merged []Range
	for _, r := range ranges {
		if last := len(merged) - 1; last >= 0 && r.Start <= merged[last].End {
			merged[last].End = max(merged[last].End, r.End)
			continue
		}
		merged = append(merged, r)
	}
	return merged
}

// unfold turns sorted ranges of the folded text into ranges of text. Folding changes the size of some
// letters, and joins letters and their accents.
func unfold(text []byte, ranges []Range) []Range {
	var at, foldedAt, last int // last is the start of the character before at
	var buffer []byte
	advance := func(to int) {
		for foldedAt < to && at < len(text) {
			last = at
			size, foldedSize := 1, 1
			if text[at]|text[min(at+1, len(text)-1)] >= utf8.RuneSelf {
				size = max(1, norm.NFC.NextBoundary(text[at:], true))
				buffer = appendFolded(buffer[:0], text[at:at+size])
				foldedSize = len(buffer)
			}
			at += size
			foldedAt += foldedSize
		}
	}

	for i, r := range ranges {
		advance(r.Start + 1)
		start := last
		advance(r.End)
		ranges[i] = Range{start, at}
	}
	return mergeRanges(ranges)
}

// cutAround formats text as a line of about limit characters that shows a match. It omits the start
// of text, unless the match ends within the first keep bytes.
func cutAround(text []byte, match Range, keep, limit int) (shown string, cut bool) {
	start := match.Start - excerptContext
	if match.End <= keep || start <= 0 {
		return line(text, max(limit, match.End)), false
	}

	start += 1 + bytes.IndexFunc(text[start:match.Start], func(r rune) bool { return r == ' ' || r == '\n' })
	for start < match.Start && !utf8.RuneStart(text[start]) {
		start++
	}
	return "…" + line(text[start:], max(limit, match.End-start)), true
}

// wordExcerpt is like cutAround for the first place of any of the words. It returns "" if there is none.
func wordExcerpt(text []byte, keep, limit int, words ...word) (shown string, cut bool) {
	text = escape.StripColors(text)
	found := findWords(text, 1, words...)
	if len(found) == 0 {
		return "", false
	}
	return cutAround(text, found[0], keep, limit)
}
