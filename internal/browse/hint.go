package browse

import (
	"fmt"

	"hearth/internal/lazyregexp"
)

var (
	quotedName  = lazyregexp.New(`"[^"]+"\s*:`)
	comparisons = lazyregexp.New(`\w\s*[<>]=?\s*([^\s=]+)`)
)

// HasQuotedName reports whether text has a quoted name with a colon, as in `"room": "attic"`.
// [Query.Search] then tests that field, while [Query.Text] only finds the words.
func HasQuotedName(text string) bool { return quotedName().MatchString(text) }

// SearchHint returns advice for a [Query.Search] that compares a field with something that is no
// number, or else "". The advice is safe to display.
func SearchHint(search string) string {
	for _, match := range comparisons().FindAllStringSubmatch(search, -1) {
		if _, ok := parseNumber([]byte(match[1])); !ok {
			return fmt.Sprintf("%q is not a number: compare with a number such as 21.5, without a comma or unit.", match[1])
		}
	}
	return ""
}
