package eventscmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"hearth/internal/base/input"
)

func collectLines(from io.Reader) (lines []string, last linePosition, err error) {
	err = batchLines(from, func(b lineBatch) error {
		for line := range b.entries.All() {
			lines = append(lines, string(line))
		}
		last = b.end
		return nil
	})
	return lines, last, err
}

func TestBatchLines(t *testing.T) {
	longest := strings.Repeat("x", maxLineBytes)
	binary := "[] line 0 " + errBinary.Error()
	for text, want := range map[string]string{
		"a\n\n b":                          `["a" " b"] line 3 EOF`,
		"\ufeffa\r\n\r\n\ufeffb\r\n\r\n":   `["a" "b"] line 3 EOF`,
		"a\rb\r":                           `["a" "b"] carriage return 2 in line 1 EOF`,
		"1%\r5%\rok\nb\n":                  `["1%" "5%" "ok" "b"] line 2 EOF`,
		longest + "\r\n" + longest + "x\n": `["xxx"] carriage return 1 in line 1 line 2 is longer than 4 MiB`, // the LF is in the next read
		longest + "\n" + longest + "x\n":   `["xxx"] line 1 line 2 is longer than 4 MiB`,

		// UTF-16.
		"\xff\xfe\xfc\x00\r\x00\n\x00": `["ü"] line 1 EOF`,
		"\xfe\xff\x00a\x4e\x2d\x00\n":  `["a中"] line 1 EOF`,
		"a\x00\x2d\x4e\n\x00":          binary, // without a mark
		"\x00m\x00i\x00l\x00k":         binary,

		// Stray bytes.
		"a\r\n\xfc\r\nb\r\n": `["a" "\xfc" "b"] line 3 EOF`,
		"\x1b\xe9\na\x00b\n": `["\x1b\xe9" "a\x00b"] line 2 EOF`,
		"\x00\x00a\n":        `["\x00\x00a"] line 1 EOF`,
		"\x00ab\n":           `["\x00ab"] line 1 EOF`,
		"a\x01b\n":           `["a\x01b"] line 1 EOF`,

		// Binary files.
		".\x00./notes.txt\x00":     binary,
		".\x00./a\x00./b\x00":      binary,
		".\x00":                    binary,
		"\x89PNG\r\n\x1a\n":        binary,
		"%PDF-1.7\n":               binary,
		"\x19\x03\xe8":             binary,
		"\x00\x00\x00\x18ftyp\x00": binary,
	} {
		lines, last, err := collectLines(strings.NewReader(text))
		if got := fmt.Sprintf("%.3q %v %v", lines, last, err); got != want {
			t.Errorf("%.30q: got %s, want %s", text, got, want)
		}
	}
}

func TestBatchesOfAFileAreLarge(t *testing.T) {
	const reads = 4
	text := strings.Repeat(strings.Repeat("x", 1023)+"\n", reads*lineBufferBytes/1024)

	batches := 0
	err := batchLines(strings.NewReader(text), func(lineBatch) error {
		batches++
		return nil
	})
	if batches != reads || !errors.Is(err, io.EOF) {
		t.Errorf("got %d batches, %v; want %d", batches, err, reads)
	}
}

func TestReadWholeLimits(t *testing.T) {
	for size, valid := range map[int]bool{0: false, 1: true, maxLineBytes: true, maxLineBytes + 1: false} {
		text := strings.Repeat("\n", size)
		data, err := readWhole(strings.NewReader(text))
		if (err == nil) != valid || valid && string(data) != text {
			t.Errorf("%d bytes: got %d, %v", size, len(data), err)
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
	for _, seed := range []string{"a\r\n\nb\rc", "\xff\xfea\x00\n\x00", "\x00a\x00\r\x00\n\x00b", "a\x00b\x00c\x00d\x00", "\x00\x00a\n\xfc\x01\n", "%PDF-1\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, last, err := collectLines(strings.NewReader(text))
		if errors.Is(err, errBinary) && len(lines) == 0 { // the guess uses all input that has arrived
			return
		}

		slowLines, slowLast, _ := collectLines(iotest.OneByteReader(strings.NewReader(text)))
		if !slices.Equal(lines, slowLines) || last.line != slowLast.line {
			t.Errorf("at once: %q up to %v; byte by byte: %q up to %v", lines, last, slowLines, slowLast)
		}

		want := strings.FieldsFunc(text, func(r rune) bool { return r == '\r' || r == '\n' })
		if input.IsText([]byte(text)) && !strings.Contains(text, "\ufeff") && !slices.Equal(lines, want) {
			t.Errorf("got %q, want %q", lines, want)
		}
	})
}
