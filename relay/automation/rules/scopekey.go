package rules

import (
	"encoding/json"
	"fmt"
	"strings"

	"hearth/internal/base/escape"
)

// UnscopedKey is the scope key of a rule without scope fields.
const UnscopedKey = "[]"

// FormatScope returns the values of a key, separated by commas. The caller escapes the result.
func FormatScope(key string) string {
	var values []json.RawMessage
	if json.Unmarshal([]byte(key), &values) != nil {
		return key
	}

	texts := make([]string, len(values))
	for i, v := range values {
		if v[0] != '"' || json.Unmarshal(v, &texts[i]) != nil {
			texts[i] = string(v)
		}
	}
	return strings.Join(texts, ", ")
}

// DescribeActiveScopes describes the active scopes of a state rule, as in
// `active for "front", "garage"`. The keys are the first of count scopes.
func DescribeActiveScopes(keys []string, count int) string {
	if len(keys) == 1 && keys[0] == UnscopedKey {
		return "active"
	}
	return "active for " + ListScopes(keys, count)
}

// ListScopes names the first of count scopes, as in `"front", "garage" and 3 more`.
func ListScopes(keys []string, count int) string {
	const maxName = 80 // bytes

	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = escape.Quote(escape.Abbreviate(FormatScope(key), maxName))
	}
	text := strings.Join(names, ", ")
	if more := count - len(keys); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
