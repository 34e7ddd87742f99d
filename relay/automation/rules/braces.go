package rules

import "strings"

// Delimiters of an expression in the parameters of an action, as in "{{ event.door }} is open".
const (
	ExpressionStart = "{{"
	ExpressionEnd   = "}}"
)

// CutExpression slices s, which follows an opening delimiter, around the first closing delimiter
// outside quotes and braces.
func CutExpression(s string) (expression, rest string, found bool) {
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
		case strings.HasPrefix(s[i:], ExpressionEnd):
			return s[:i], s[i+len(ExpressionEnd):], true
		}
	}
	return "", "", false
}

// withoutExpressions returns the literal text of a string with expressions.
func withoutExpressions(s string) string {
	var literal strings.Builder
	for s != "" {
		before, rest, _ := strings.Cut(s, ExpressionStart)
		literal.WriteString(before)
		_, s, _ = CutExpression(rest)
	}
	return literal.String()
}
