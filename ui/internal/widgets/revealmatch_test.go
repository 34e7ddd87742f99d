package widgets

import (
	"strings"
	"testing"
	"unicode/utf8"

	"hearth/ui/internal/style"
)

// parseSegments reads fields that "|" divides, with matches between asterisks.
func parseSegments(line string) (segments []Segment) {
	for i, field := range strings.Split(line, "|") {
		if i > 0 {
			field = " · " + field
		}
		for j, text := range strings.Split(field, "*") {
			s := Segment{Text: text, StartsField: j == 0}
			if j%2 == 1 {
				s.Fill = style.ColorMatch
			}
			segments = append(segments, s)
		}
	}
	return segments
}

func TestRowIsCutOnlyForAHiddenMatch(t *testing.T) {
	const (
		climate = "room garden|celsius -2|humidity 63|*battery* *7*|link 73"
		note    = "für the risotto we need rice, stock and "
	)
	measure := func(text string) float32 { return 6 * float32(utf8.RuneCountInString(text)) }

	for _, c := range []struct {
		line  string
		width float32 // in characters
		want  string
	}{
		{climate, 50, "room garden · celsius -2 · humidity 63 · battery 7 · link 73"},
		{climate, 49, "room garden … · humidity 63 · battery 7 · link 73"},
		{climate, 38, "room garden … · battery 7 · link 73"},
		{climate, 5, "room garden … · battery 7 · link 73"},
		{"room garden|celsius -2|humidity 63", 12, "room garden · celsius -2 · humidity 63"},
		{"*room a*|b 1234|*c 2*|d 1234|*e 3*", 22, "room a … · c 2 … · e 3"},
		{note + "*saffron*", 47, note + "saffron"},
		{note + "*saffron*", 21, "… stock and saffron"},
		{"*Rice* first|" + note + "*rice*", 21, "Rice first · " + note + "rice"},
		{note + "|*id 7*", 23, "für the risotto… · id 7"},
	} {
		var got strings.Builder
		for _, s := range revealMatch(parseSegments(c.line), 6*c.width, measure) {
			got.WriteString(s.Text)
		}
		if got.String() != c.want {
			t.Errorf("%q in %v characters is %q, want %q", c.line, c.width, &got, c.want)
		}
	}
}

// The selection in an entry's pane is filled too.
func TestLineWithoutFieldsIsNotCut(t *testing.T) {
	line := []Segment{{Text: strings.Repeat("word ", 50)}, {Text: "selected", Fill: style.ColorTint}}
	if got := revealMatch(line, 100, func(text string) float32 { return float32(len(text)) }); got[0] != line[0] {
		t.Errorf("the line starts with %q", got[0].Text)
	}
}
