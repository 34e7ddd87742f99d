package pairing

import (
	"strings"
	"testing"
)

const (
	exampleID   = "00443214c74254b635cf84653a56d7c675be77df000000000000000000000000"
	exampleCode = "0123-4567-89AB-CDEF-GHJK-MNPQ-RSTV"
)

func TestParseCode(t *testing.T) {
	for _, text := range []string{
		exampleCode, "0123456789abcdefghjkmnpqrstv", " oI23 4567\t89ab–cdef\u00a0GHJK−MNPQ\u200bRSTV\r\n", "Ol" + exampleCode[2:],
	} {
		c, err := ParseCode(text)
		if err != nil || c.String() != exampleCode || c.Pin() != exampleID[:25] || c.Secret() != "MNPQRSTV" {
			t.Errorf("ParseCode(%q) = %v, pin %s, %v", text, c, c.Pin(), err)
		}
	}
	for text, want := range map[string]string{
		"": "found 0", exampleCode[1:]: "found 27", exampleCode + "0": "found 29", "U" + exampleCode[1:]: "character 'U'",
		exampleCode + "\xff": "character", exampleCode + strings.Repeat(" ", 256): "longer than",
	} {
		if _, err := ParseCode(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "RSTV") {
			t.Errorf("ParseCode(%q): %v, want %q", text, err, want)
		}
	}
}

func TestNewCode(t *testing.T) {
	a, err := NewCode(exampleID)
	b, _ := NewCode(exampleID)
	if err != nil || a.String()[:25] != exampleCode[:25] || a.Secret() == b.Secret() {
		t.Errorf("codes %v and %v, %v", a, b, err)
	}
	if !a.Matches(exampleID) || a.Matches(exampleID[:24]+"2"+exampleID[25:]) || a.Matches("") || (Code{}).Matches(exampleID) {
		t.Error("a code must match exactly the IDs with its 100 bits")
	}
	if _, err := NewCode("abcd"); err == nil {
		t.Error("accepted a short ID")
	}
}

func FuzzParseCode(f *testing.F) {
	f.Add(exampleCode)
	f.Add("oil – \xff")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCode(text)
		if err != nil {
			return
		}
		again, err := ParseCode(c.String())
		fromPin, _ := NewCode(c.Pin() + "f")
		if err != nil || again != c || fromPin.pin != c.pin {
			t.Errorf("%v became %v and %v: %v", c, again, fromPin, err)
		}
	})
}
