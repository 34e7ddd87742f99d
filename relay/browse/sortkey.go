package browse

import (
	"cmp"
	"fmt"
	"strings"

	"hearth/internal/base/lazyregexp"
)

var digitRun = lazyregexp.New(`\d+`)

// sortKey orders values: numbers come first, and then texts in any letter case.
type sortKey struct {
	isNumber bool
	number   decimal
	text     string
}

func newSortKey(value string) sortKey {
	var k sortKey
	k.number, k.isNumber = parseDecimal([]byte(value))

	// Its length precedes each number, so that "room 2" comes before "room 10".
	folded := string(appendFolded(nil, []byte(value)))
	k.text = digitRun().ReplaceAllStringFunc(folded, func(n string) string { return fmt.Sprintf("%03d%s", len(n), n) })
	return k
}

func (k sortKey) compare(other sortKey) int {
	switch {
	case k.isNumber == other.isNumber:
		return cmp.Or(k.number.compare(other.number), strings.Compare(k.text, other.text))
	case k.isNumber:
		return -1
	default:
		return 1
	}
}
