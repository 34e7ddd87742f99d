package browse

import (
	"fmt"
	"slices"

	"hearth/internal/escape"
)

// HasQuotedName reports whether text has a quoted name with a colon, as in `"room": "attic"`.
// [Query.Search] then tests that field, while [Query.Text] only finds the words.
func HasQuotedName(text string) bool {
	return slices.ContainsFunc(parseSearch(text).terms, func(t term) bool { return t.member })
}

// SearchHint returns advice for a [Query.Search] that compares a field with something that is no
// number, or else "". The advice is safe to display.
func SearchHint(search string) string {
	for _, t := range parseSearch(search).terms {
		if _, ok := t.number(); t.orders() && !ok {
			value := escape.Abbreviate(t.value, maxNameLen)
			return fmt.Sprintf("%q is not a number: compare with a number such as 21.5, without a comma or unit.", value)
		}
	}
	return ""
}
