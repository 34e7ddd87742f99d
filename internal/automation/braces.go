package automation

import "strings"

// Delimiters of an expression.
const (
	Open  = "{{"
	Close = "}}"
)

// Cut slices s, which follows an opening delimiter, around the first closing delimiter outside
// quotes and braces.
func Cut(s string) (expression, rest string, found bool) {
	depth, quote := 0, byte(0)
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == '{':
			depth++
		case c == '}' && depth > 0:
			depth--
		case strings.HasPrefix(s[i:], Close):
			return s[:i], s[i+len(Close):], true
		}
	}
	return "", "", false
}
