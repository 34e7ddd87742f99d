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
	unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
	unicode.UTF16(unicode.BigEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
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
		"\xff\xfea\x00b":                "unsupported",
	} {
		if _, err := Text([]byte(data)); !errors.Is(err, ErrEncoding) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("Text(%q): %v, want %q", data, err, want)
		}
	}
}

func TestLegacyText(t *testing.T) {
	if got := LegacyText([]byte("\ufeffK\xfcche \x80 Tür")); string(got) != "Küche € Tür" {
		t.Errorf("got %q", got)
	}
}

func TestReaderDoesNotWaitForMoreInput(t *testing.T) {
	for _, e := range encodings {
		r, w := io.Pipe()
		saved, _ := e.NewEncoder().String("{}")
		go io.WriteString(w, saved)
		got := make([]byte, 2)
		if _, err := io.ReadFull(NewReader(r), got); string(got) != "{}" || err != nil {
			t.Errorf("%v: read %q, %v", e, got, err)
		}
	}
}
