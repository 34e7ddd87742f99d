package escape_test

import (
	"regexp"
	"testing"

	"hearth/internal/base/escape"
)

func TestStripColors(t *testing.T) {
	for text, want := range map[string]string{
		"":                                   "",
		"\x1b[36mport\x1b[0m=8080":           "port=8080",
		"\x1b[01;31m\x1b[Kgrep\x1b[m\x1b[K":  "grep",
		"\x1b[38:2::255:0:0mred\x1b(B\x1b[m": "red",
		"\x1b[2J\x1b]0;title\a[31m":          "\x1b[2J\x1b]0;title\a[31m",
		"\x1b\x1b[1mcut\x1b[3":               "\x1bcut\x1b[3",
		"end\x1b":                            "end\x1b",
	} {
		data := []byte(text)
		if got := escape.StripColors(data); string(got) != want || string(data) != text {
			t.Errorf("StripColors(%q) = %q and leaves %q, want %q", text, got, data, want)
		}
	}
}

func FuzzStripColors(f *testing.F) {
	f.Add("\x1b[01;38:2m\x1b[Kred\x1b(B\x1b\x1b[2J\x1b[3")
	code := regexp.MustCompile(`\x1b(\[[\d;:]*[mK]|\(B)`)

	f.Fuzz(func(t *testing.T, text string) {
		want := code.ReplaceAllString(text, "")
		if got := escape.StripColors([]byte(text)); string(got) != want {
			t.Errorf("StripColors(%q) = %q, want %q", text, got, want)
		}
	})
}
