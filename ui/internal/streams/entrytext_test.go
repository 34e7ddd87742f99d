package streams

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/console/render"
	"hearth/ui/internal/shell"
)

func TestWrapText(t *testing.T) {
	for _, test := range []struct {
		text  string
		width int
		want  []string
	}{
		{"", 10, nil},
		{"short", 10, []string{"short"}},
		{"a line that is too long", 10, []string{"a line ", "that is ", "too long"}},
		{"supercalifragilistic", 10, []string{"supercalif", "ragilistic"}},
		{"a supercalifragilistic", 10, []string{"a supercal", "ifragilist", "ic"}},
		{"one\n\ntwo\n", 10, []string{"one", "", "two"}},
		{"\tx", 10, []string{"    x"}},
		{"日本語日本語", 6, []string{"日本語", "日本語"}},
		{"日本", 0, []string{"日", "本"}},
	} {
		if diff := cmp.Diff(test.want, wrapText(test.text, test.width)); diff != "" {
			t.Errorf("%q in %d (-want +got):\n%s", test.text, test.width, diff)
		}
	}
}

// Wrapping preserves the text and respects the width.
func TestWrapTextLosesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.RuneFrom([]rune("ab é日🔥"))).Draw(t, "text")
		width := rapid.IntRange(2, 20).Draw(t, "width")
		lines := wrapText(text, width)
		if got := strings.Join(lines, ""); got != text {
			t.Fatalf("%q became %q", text, got)
		}
		for _, line := range lines {
			if displayWidth(line) > width {
				t.Errorf("%q is longer than %d", line, width)
			}
		}
	})
}

func TestEntryText(t *testing.T) {
	r := entryText{size: 100, data: []byte(strings.Repeat("x", 17)), kind: shell.KindHex}
	for _, test := range []struct {
		letters, count int
		last           string
	}{
		{40, 3, "0010  78    "}, {70, 3, "0010  78    "}, {71, 2, "0010  78    "},
	} {
		r.setWidth(test.letters)
		if got := r.Row(r.Count() - 1).Cells[0]; r.Count() != test.count || !strings.HasPrefix(got, test.last) {
			t.Errorf("width %d: got %d lines ending in %q", test.letters, r.Count(), got)
		}
	}
	if !r.truncated() {
		t.Error("17 of 100 bytes are not reported as truncated")
	}
	if got := r.clipboardText(); got != strings.Repeat("78", 17) {
		t.Errorf("copied as %q", got)
	}
	r.views = []render.View{{Kind: render.KindText, Text: "abc def", Cut: true}}
	r.setWidth(5)
	r.setKind(render.KindText)
	if diff := cmp.Diff([]string{"abc ", "def"}, r.lines); diff != "" || !r.truncated() || r.clipboardText() != "abc def" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDump(t *testing.T) {
	for _, test := range []struct {
		offset int
		data   string
		want   string
	}{
		{0, "S\x01notes\n", "0000  53 01 6e 6f 74 65 73 0a  S.notes."},
		{0x10, "é", "0010  c3 a9                    .."},
		{0xfff8, " ~\x7f", "fff8  20 7e 7f                  ~."},
	} {
		if got := dumpLine(test.offset, 8, []byte(test.data)); got != test.want {
			t.Errorf("got  %q\nwant %q", got, test.want)
		}
	}
}
