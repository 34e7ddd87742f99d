package rules

import (
	"strings"

	"hearth/internal/base/input"
)

// Forms and queries carry only text. This file decides when such text counts as a number or a
// boolean. The search in a stream's log decides alike.

// operand returns the field value v as f compares it.
func (f Where) operand(v any) any {
	text, isText := v.(string)
	switch {
	case !isText || kindOf(f.Value) == kindText:
	case f.Op == "eq" || f.Op == "ne" || f.Op == "in":
		if spelled, ok := parseSpelling(text); ok && f.prefers(spelled, text) {
			return spelled
		}
	case f.orders() && kindOf(f.Value) == kindNumber:
		if n, ok := parseDecimalText(text); ok {
			return n
		}
	}
	return v
}

// prefers reports whether the equality test f compares the value that text spells, and not text itself.
func (f Where) prefers(spelled any, text string) bool {
	values := literals(f)
	switch {
	case contains(values, text):
		return false
	case contains(values, spelled):
		return !mayBeVersion(text)
	}
	return f.accepts(spelled) || !f.accepts(text)
}

// parseSpelling returns the number or boolean that text spells. It is stricter than
// parseDecimalText, because "007" can be a name.
func parseSpelling(text string) (v any, ok bool) {
	switch {
	case len(text) > maxDecimalText:
		return nil, false
	case strings.EqualFold(text, "true"):
		return true, true
	case strings.EqualFold(text, "false"):
		return false, true
	}

	number, ok := input.PlainNumber(text)
	if !ok {
		return nil, false
	}
	return parseNumber(number), true
}

// mayBeVersion reports whether text has a fraction with a trailing zero, as in "1.10". Such text
// differs from 1.2 in any case, but it may or may not mean 1.1.
func mayBeVersion(text string) bool {
	number, _ := input.PlainNumber(text)
	return strings.Contains(number, ".") && strings.HasSuffix(number, "0")
}

// equalsLiteral reports whether the field value v passes eq with the given value.
func equalsLiteral(v, literal any) bool {
	f := Where{Op: "eq", Value: literal}
	return f.passes(f.operand(v))
}

// compareDecimalTexts orders two texts as numbers, if both are decimal.
func compareDecimalTexts(a, b string) (order int, ok bool) {
	y, ok := parseDecimalText(b)
	if !ok {
		return 0, false
	}

	x, ok := parseDecimalText(a)
	return x.compare(y), ok
}
