package escape

import "strings"

// Truncate returns the first limit bytes of s without invalid UTF-8, such as a character
// that the cut splits.
func Truncate(s string, limit int) string {
	return strings.ToValidUTF8(s[:min(len(s), limit)], "")
}

// Abbreviate returns s unchanged if it has at most limit bytes. Otherwise it truncates s
// and appends an ellipsis, which does not count toward the limit.
func Abbreviate(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return Truncate(s, limit) + "…"
}
