package eventscmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"hearth/internal/input"
)

func collectLines(from io.Reader) (lines []string, last int, err error) {
	err = batchLines(from, func(b lineBatch) error {
		for line := range b.entries.All() {
			lines = append(lines, string(line))
		}
		last = b.lastLine
		return nil
	})
	return lines, last, err
}

func TestBatchLines(t *testing.T) {
	longest := strings.Repeat("x", maxLineBytes)
	for text, want := range map[string]string{
		"a\n\n b":                          `["a" " b"] 3 EOF`,
		"\ufeffa\r\n\r\n\ufeffb\r\n\r\n":   `["a" "b"] 3 EOF`,
		"a\rb\r":                           `["a" "b"] 2 EOF`,
		"\xff\xfe\xfc\x00\r\x00\n\x00":     `["ü"] 1 EOF`,
		"a\r\n\xfc\r\nb\r\n":               `["a"] 1 line 2: ` + input.ErrEncoding.Error(),
		longest + "\r\n" + longest + "x\n": `["xxx"] 1 line 2 is longer than 4 MiB`,
	} {
		lines, last, err := collectLines(strings.NewReader(text))
		if got := fmt.Sprintf("%.3q %d %v", lines, last, err); got != want {
			t.Errorf("%.30q: got %s, want %s", text, got, want)
		}
	}
}

func TestReadErrorDropsThePartialLine(t *testing.T) {
	lines, _, err := collectLines(io.MultiReader(strings.NewReader("whole\npart"), iotest.ErrReader(io.ErrClosedPipe)))
	if !slices.Equal(lines, []string{"whole"}) || !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %q, %v", lines, err)
	}
}

func FuzzBatchLines(f *testing.F) {
	f.Add("a\r\n\nb\rc")
	f.Fuzz(func(t *testing.T, text string) {
		lines, last, _ := collectLines(strings.NewReader(text))
		slowLines, slowLast, _ := collectLines(iotest.OneByteReader(strings.NewReader(text)))
		if !slices.Equal(lines, slowLines) || last != slowLast {
			t.Errorf("at once: %q up to %d; byte by byte: %q up to %d", lines, last, slowLines, slowLast)
		}

		want := strings.FieldsFunc(text, func(r rune) bool { return r == '\r' || r == '\n' })
		if input.IsText([]byte(text)) && !strings.Contains(text, "\ufeff") && !slices.Equal(lines, want) {
			t.Errorf("got %q, want %q", lines, want)
		}
	})
}
