package streamlog

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest/screentest"
)

func wrapped(text string, width int) (lines []string) {
	for _, line := range wrapText(text, width, func(int) bool { return false }) {
		lines = append(lines, text[line.offset:][:len(line.text)])
	}
	return lines
}

// displayWidth returns the number of columns that s occupies.
func displayWidth(s string) int {
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
}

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
		{"\tx", 10, []string{"\tx"}},
		{"\t\txyz", 10, []string{"\t\txy", "z"}},
		{"日本語日本語", 6, []string{"日本語", "日本語"}},
		{"日本", 0, []string{"日", "本"}},
	} {
		if diff := cmp.Diff(test.want, wrapped(test.text, test.width)); diff != "" {
			t.Errorf("%q in %d (-want +got):\n%s", test.text, test.width, diff)
		}
	}
}

// Wrapping preserves the text and respects the width.
func TestWrapTextLosesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.RuneFrom([]rune("ab é日🔥"))).Draw(t, "text")
		width := rapid.IntRange(2, 20).Draw(t, "width")
		lines := wrapped(text, width)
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

func TestDumpFitsTheWidth(t *testing.T) {
	for width, count := range map[int]int{40: 3, 70: 3, 71: 2} {
		lines := wrapped(dump([]byte(strings.Repeat("x", 17)), dumpWidth(width)), width)
		if len(lines) != count || !strings.HasPrefix(lines[count-1], "0010  78    ") {
			t.Errorf("width %d: got %q", width, lines)
		}
	}
}

func TestNamesAreTinted(t *testing.T) {
	for line, want := range map[string]string{`  "a": "b: c",`: `  "a"`, `"a\": b": 1`: `"a\": b"`, `"15:00",`: "", `1: 2`: "1", `"cut\`: ""} {
		if got := line[:nameLen(line)]; got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestSelectedTextFindsItsEntry(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", `{"room":"hall"}`, `{"room":"Küche"}`)
	s := openLog(h)
	s.click(0)

	drag := &fyne.DragEvent{Dragged: fyne.NewDelta(400, 0)}
	drag.Position = fyne.NewPos(style.Gap+textWidth("  ")+400, 1.5*lineHeight)
	s.pane.text.Dragged(drag)
	s.pane.text.DragEnd()
	s.Canvas.Focused().(fyne.Shortcutable).TypedShortcut(&fyne.ShortcutCopy{})
	copied := fyne.CurrentApp().Clipboard().Content()
	if copied != `"room": "Küche"` {
		t.Fatalf("copied %q", copied)
	}

	s.search(copied)
	s.wantRows(2)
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
