package input

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

var encodings = []encoding.Encoding{
	unicode.UTF8, unicode.UTF8BOM,
	unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
}

func FuzzText(f *testing.F) {
	for _, text := range []string{"", "Küche 😀\r\n\ufeff", "\xff\xfe\x00"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, _ := Text([]byte(text)); !utf8.Valid(got) {
			t.Errorf("Text returned %q", got)
		}
		want := "{" + text
		if !IsText([]byte(want)) {
			return
		}
		for _, e := range encodings {
			saved, _ := e.NewEncoder().String(want)
			if got, err := Text([]byte(saved)); string(got) != want || err != nil {
				t.Errorf("%v: Text = %q, %v", e, got, err)
			}
			if got, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(saved)))); string(got) != want || err != nil {
				t.Errorf("%v: read %q, %v", e, got, err)
			}
		}
	})
}

func TestTextRejectsOtherEncodings(t *testing.T) {
	for data, want := range map[string]string{
		"a\nK\xfcche\n":                 "line 2: ",
		"a\nb\nc\x00\n\x00":             "line 3: ",
		"\xff\xfe\x00\x00a\x00\x00\x00": "line 1: ",
		"a\x00\n\x00":                   "line 1: ",
		"\x00a\x00\n":                   "line 1: ",
		"\ufeffa\nhas\xb3o":             "line 2: ",
		"\xff\xfea\x00b":                "unsupported",
	} {
		if _, err := Text([]byte(data)); !errors.Is(err, ErrEncoding) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("Text(%q): %v, want %q", data, err, want)
		}
	}
}

func TestDecodeKeepsInvalidBytes(t *testing.T) {
	for _, mark := range []string{"", "\ufeff", "\ufeff\ufeff"} {
		if got := Decode([]byte(mark + "has\xb3o\r\n")); string(got) != "has\xb3o\r\n" {
			t.Errorf("mark %q: got %q", mark, got)
		}
	}
}

func TestReaderDoesNotWaitForMoreInput(t *testing.T) {
	for _, e := range encodings {
		r, w := io.Pipe()
		saved, _ := e.NewEncoder().String("{}\n")
		go io.WriteString(w, saved)
		got := make([]byte, 3)
		if _, err := io.ReadFull(NewReader(r), got); string(got) != "{}\n" || err != nil {
			t.Errorf("%v: read %q, %v", e, got, err)
		}
	}
}
