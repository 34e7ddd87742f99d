package widgets

import (
	"slices"
	"sort"
	"strings"

	"hearth/ui/internal/style"
)

// minCutWidth is the width that a shortened segment keeps, about two words.
const minCutWidth = 72

var omission = Segment{Text: " …", Color: style.ColorMuted}

// A matchLine is the start of a line, up to the end of the match that must come into view.
type matchLine struct {
	segments []Segment
	width    float32 // available
	measure  func(text string) float32
}

// revealMatch makes room for the first match that would not fit the width. A match is a filled
// segment. The line keeps its first field, and loses the fewest whole fields after it. If that is
// not enough, long texts are shortened.
func revealMatch(segments []Segment, width float32, measure func(string) float32) []Segment {
	hasFields := slices.ContainsFunc(segments, func(s Segment) bool { return s.StartsField })
	if !hasFields || !slices.ContainsFunc(segments, isMatch) {
		return segments
	}

	end := hiddenMatchEnd(segments, width, measure)
	if end == 0 {
		return segments
	}

	l := matchLine{segments: slices.Clone(segments[:end]), width: width, measure: measure}
	l.omitFields()
	l.shortenTexts()
	return append(l.segments, segments[end:]...)
}

func isMatch(s Segment) bool { return s.Fill != "" }

// hiddenMatchEnd returns the index after the first match that ends beyond the width, or 0. A word that
// the line has shown before does not count.
func hiddenMatchEnd(segments []Segment, width float32, measure func(string) float32) int {
	end := 0
	for i, s := range segments {
		continues := isMatch(s) || strings.TrimSpace(s.Text) == "" // as between a name and its value
		if end > 0 && !continues {
			break
		}
		if width >= 0 {
			width -= measure(s.Text)
		}
		if width >= 0 || !isMatch(s) {
			continue
		}

		isSame := func(earlier Segment) bool { return isMatch(earlier) && strings.EqualFold(earlier.Text, s.Text) }
		if end > 0 || !slices.ContainsFunc(segments[:i], isSame) {
			end = i + 1
		}
	}
	return end
}

// excess returns the width that does not fit.
func (l *matchLine) excess() float32 {
	excess := -l.width
	for _, s := range l.segments {
		excess += l.measure(s.Text)
	}
	return excess
}

// nextField returns the index of the first field that starts after index i, or the line's length.
func (l *matchLine) nextField(i int) int {
	for i++; i < len(l.segments); i++ {
		if l.segments[i].StartsField {
			return i
		}
	}
	return len(l.segments)
}

// omitFields removes fields without a match from the left, but not the first field.
func (l *matchLine) omitFields() {
	excess := l.excess()
	start := l.nextField(l.nextField(-1))
	for start < len(l.segments) && excess > 0 {
		end := l.nextField(start)
		field := l.segments[start:end]
		if slices.ContainsFunc(field, isMatch) {
			start = end
			continue
		}

		for _, s := range field {
			excess -= l.measure(s.Text)
		}
		l.segments = slices.Delete(l.segments, start, end)
		if l.segments[start-1] != omission {
			l.segments = slices.Insert(l.segments, start, omission)
			excess += l.measure(omission.Text)
			start++
		}
	}
}

// shortenTexts cuts long segments from right to left. The text before a match keeps its end.
func (l *matchLine) shortenTexts() {
	excess := l.excess()
	for i := len(l.segments) - 2; i >= 0 && excess > 0; i-- {
		s := &l.segments[i]
		width := l.measure(s.Text)
		if isMatch(*s) || width <= minCutWidth {
			continue
		}

		next := l.segments[i+1]
		keepEnd := isMatch(next) && !next.StartsField
		s.Text = l.cut(s.Text, max(minCutWidth, width-excess), keepEnd)
		excess -= width - l.measure(s.Text)
	}
}

// cut replaces the end of text with an ellipsis, or its first words, so that it fits a width.
func (l *matchLine) cut(text string, width float32, keepEnd bool) string {
	runes := []rune(text)
	without := func(count int) string {
		if keepEnd {
			rest := string(runes[count:])
			return "… " + rest[strings.IndexByte(rest, ' ')+1:]
		}
		return string(runes[:len(runes)-count]) + "…"
	}
	return without(sort.Search(len(runes), func(count int) bool { return l.measure(without(count)) <= width }))
}
