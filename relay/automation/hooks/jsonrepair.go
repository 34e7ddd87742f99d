package hooks

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"slices"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/automation/jsonscan"
)

// maxRepairDepth bounds the recursion of a repair. An event cannot hold deeper data.
const maxRepairDepth = 63

// nonFinite matches how C, Arduino, Python and JavaScript print a number that JSON lacks.
var nonFinite = lazyregexp.New(`^(?i)[+-]?(nan|inf|infinity)$`)

// finishRepair returns the result of repairTokens as valid JSON, in which the last of duplicate
// members wins. It returns nil if value has other mistakes.
func finishRepair(value jsontext.Value) jsontext.Value {
	if value.IsValid() {
		return value
	}
	if !value.IsValid(jsontext.AllowDuplicateNames(true)) {
		return nil
	}
	return dropDuplicates(jsontext.NewDecoder(bytes.NewBuffer(value), jsontext.AllowDuplicateNames(true)))
}

// checkDepth refuses JSON that an event cannot hold. The parser and the repair give up on deep JSON,
// which would then pass for text. Broken JSON needs repairTokens first.
func checkDepth(value jsontext.Value) error {
	if jsonscan.NestsDeeper(value, maxRepairDepth) {
		return invalid("the body's nesting exceeds %d levels", maxRepairDepth)
	}
	return nil
}

// repairTokens corrects the mistakes of firmware and templates: NaN and infinities become null,
// and control characters in strings are escaped.
func repairTokens(text []byte) jsontext.Value {
	out := make([]byte, 0, len(text))
	for len(text) > 0 {
		n := bytes.IndexAny(text, "\"{}[],: \t\r\n")
		if n < 0 {
			n = len(text)
		}

		switch {
		case text[0] == '"':
			out, n = appendString(out, text)
		case n == 0:
			n = 1
			out = append(out, text[0])
		case nonFinite().Match(text[:n]):
			out = append(out, "null"...)
		default:
			out = append(out, text[:n]...)
		}
		text = text[n:]
	}
	return out
}

// appendString appends the JSON string at the start of text, with its control characters
// escaped. It also returns the number of bytes read.
func appendString(out, text []byte) (_ []byte, n int) {
	out = append(out, '"')
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			return append(out, c), i + 1
		case c == '\\' && i+1 < len(text):
			i++
			out = append(out, c, text[i])
		case c < ' ':
			out = escape.AppendUnicode(out, rune(c))
		default:
			out = append(out, c)
		}
	}
	return out, len(text)
}

// dropDuplicates reads a value and keeps the last member of each name, at the place of the
// first. It returns nil if the value exceeds maxRepairDepth or an object exceeds maxFields.
func dropDuplicates(d *jsontext.Decoder) []byte {
	kind := d.PeekKind()
	if kind != '{' && kind != '[' {
		value, _ := d.ReadValue() // already validated, as are the tokens below
		return bytes.Clone(value)
	}
	if d.StackDepth() == maxRepairDepth {
		return nil
	}

	var values [][]byte
	indexes := make(map[string]int)
	_, _ = d.ReadToken()
	for d.PeekKind() != '}' && d.PeekKind() != ']' {
		i := len(values)
		var prefix []byte
		if kind == '{' {
			token, _ := d.ReadToken()
			name := token.String()
			if first, ok := indexes[name]; ok {
				i = first
			}
			indexes[name] = i
			prefix = append(quote(name), ':')
		}

		value := dropDuplicates(d)
		if value == nil || len(indexes) > maxFields {
			return nil
		}
		if i == len(values) {
			values = append(values, nil)
		}
		values[i] = slices.Concat(prefix, value)
	}

	end, _ := d.ReadToken()
	return fmt.Appendf(nil, "%c%s%s", kind, bytes.Join(values, []byte(",")), end)
}
