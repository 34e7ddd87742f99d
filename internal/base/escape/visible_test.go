package escape

import "testing"

func TestQuote(t *testing.T) {
	for _, name := range []string{"", "Документы", "نامه\u200cها.txt", "👨\u200d👩\u200d👧", "🏳\ufe0f\u200d🌈", "山田\u3000写真"} {
		if got := Quote(name); got != `"`+name+`"` {
			t.Errorf("Quote(%q) = %s, want the name as it is", name, got)
		}
	}

	for name, want := range map[string]string{
		"a\"b\\c\n\x1b\xff":                   `"a\"b\\c\n\x1b\xff"`,
		"я\u202eя\u2066я\u200fя\u200bя\u0085": `"я\u202eя\u2066я\u200fя\u200bя\u0085"`,
		"\u200dpay\u200cment":                 `"\u200dpay\u200cment"`,
		"я\u200d\u200d":                       "\"я\u200d\\u200d\"",
	} {
		if got := Quote(name); got != want {
			t.Errorf("Quote(%q) = %s, want %s", name, got, want)
		}
	}
}
