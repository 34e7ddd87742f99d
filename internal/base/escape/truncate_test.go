package escape

import "testing"

func TestTruncateAndAbbreviate(t *testing.T) {
	const limit = 3
	for _, tt := range []struct{ in, truncated, abbreviated string }{
		{"", "", ""},
		{"abc", "abc", "abc"},
		{"abcd", "abc", "abc…"},
		{"aäb", "aä", "aä…"},
		{"abä", "ab", "ab…"},
		{"a\xffb", "ab", "a\xffb"},
		{"a\xffbc", "ab", "ab…"},
	} {
		if got := Truncate(tt.in, limit); got != tt.truncated {
			t.Errorf("Truncate(%q) = %q, want %q", tt.in, got, tt.truncated)
		}
		if got := Abbreviate(tt.in, limit); got != tt.abbreviated {
			t.Errorf("Abbreviate(%q) = %q, want %q", tt.in, got, tt.abbreviated)
		}
	}
}
