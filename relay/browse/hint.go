package browse

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
)

// HasQuotedName reports whether text has a quoted name with a colon, as in `"room": "attic"`.
// [Query.Search] then tests that field, while [Query.Text] only finds the words.
func HasQuotedName(text string) bool {
	return slices.ContainsFunc(parseSearch(text).terms, func(t term) bool { return t.member })
}

// SearchWarning returns advice for a [Query.Search] that is very likely mistaken, or else "".
// The advice is safe to display.
func SearchWarning(search string) string {
	for _, t := range parseSearch(search).terms {
		if t.orders() && !newCondition(t).comparable() {
			return fmt.Sprintf("%q is not a number or a date: write 21.5 without a comma or unit, or 2027-01-31.", escape.Abbreviate(t.value, maxNameLen))
		}
	}
	return MatchWarning(search)
}

// MatchWarning is the part of [SearchWarning] that says why matches can be wrong.
func MatchWarning(search string) string { return findSlip(misleadingSlips, search) }

// SearchHint returns advice for a [Query.Search] without matches: a likely slip and its right
// spelling, or else "". The advice is safe to display.
func SearchHint(search string) string {
	return cmp.Or(findSlip(foreignSlips, search), SearchWarning(search), findSlip(possibleSlips, search))
}

// UnfinishedTerm returns the first test in a [Query.Search] that ends without its value, or "".
// Only the name of such a test is searched.
func UnfinishedTerm(search string) string { return parseSearch(search).unfinished }

// slip is a mistaken spelling. In its advice, $1 is the whole slip, and further numbers are its parts.
type slip struct {
	syntax func() *regexp.Regexp
	advice string
}

func newSlip(pattern, advice string) slip {
	return slip{lazyregexp.New(`^(` + pattern + `)(?:\s|$)`), advice}
}

// Parts of a slip. A name starts with a letter, or 15:30 would look like room:attic.
const (
	slipName  = `[\pL_][\pL\pN_.-]*`
	slipValue = `(?:` + quotedPattern + `|[^\s"]+)`
	slipDay   = `\d{4}-\d\d-\d\d`
)

// foreignSlips are the spellings of other search languages.
var foreignSlips = []slip{
	newSlip(`AND|and|&&?`, `Leave out $1, which is searched as a word: an entry must match all terms anyway.`),
	newSlip(`OR|or|\|\|?|`+slipName+`=[^\s"|]+\|\S+`, `A search has no alternatives, so "$1" does not work: search for each alternative by itself.`),
	newSlip(`(?:[-!]|NOT\s+|not\s+)(`+slipName+`)[=:](`+slipValue+`)`, `Instead of $1, write $2!=$3.`),
	newSlip(`(?:[-!]|NOT\s+)(\pL\S*)`, `$1 excludes nothing: a search can only exclude a value, as in room!=$2.`),
	newSlip(`\$?\.(`+slipName+`\s*=+\s*`+slipValue+`)`, `Instead of $1, write $2.`),
	newSlip(`\$?\.(`+slipName+`\s*[!=<>]+\s*`+slipValue+`)`, `Instead of $1, write $2.`),
	newSlip(`(`+slipName+`):\s*([<>]=?)(`+slipValue+`)`, `Instead of $1, write $2$3$4.`),
	newSlip(`(`+slipName+`):\s*(`+quotedPattern+`|[^\s":/\\]+)`, `If $1 is meant to test a field, write $2=$3.`),
	newSlip(`(`+slipName+`)\s*=([<>])\s*(`+slipValue+`)`, `Instead of $1, write $2$3=$4.`),
	newSlip(`(`+slipName+`)\s*<>\s*(`+slipValue+`)`, `Instead of $1, write $2!=$3.`),
	newSlip(`(`+slipName+`\s*!?==?\s*)?['‘“„]([^'’“”"]*)['’“”]`, `Instead of $1, write $2"$3".`),
	newSlip(`(?:`+slipName+`=)?\*?([^\s"*=]+)\*`, `There are no wildcards: instead of $1, search for the word $2.`),
}

// misleadingSlips can have matches, but not the wanted matches.
var misleadingSlips = []slip{
	newSlip(`(`+slipName+`\s*[<>]=?\s*`+slipDay+`) (\d\d:\d\d\S*)`, `Instead of $1, write ${2}T$3.`),
	newSlip(`(`+slipName+`!=)`+slipList, `If $1 is meant to test a list, test each element by itself, as in $2$3.`),
}

const slipList = `\[\s*("[^"]*"|[^\s,\]]+)[^\]]*\]`

// possibleSlips may well be what the user means.
var possibleSlips = []slip{
	newSlip(`(`+slipName+`=)`+slipList, `If $1 is meant to test a list, test each element by itself, as in $2$3.`),
	newSlip(`(`+slipName+`=-?\d+),(\d+)`, `If $1 is meant as a decimal, write $2.$3.`),
	newSlip(`(`+slipName+`)=(`+slipDay+`)`, `If $2 also holds a time, write $2>=$3 $2<=$3 instead of $1.`),
	newSlip(`(`+slipName+`=)(\pL[^\s"]*(?: [\pL\pN]+)+)`, `If $1 is one value, write $2"$3".`),
	newSlip(`(?:`+quotedPattern+`|\S)*,\s*(`+quotedPattern+`:\s*(?:`+quotedPattern+`|[^\s",\[\]{}]+))\s*$`, `If $2 is from a nested object, add a comma after it.`),
}

// termStart matches the text up to the next term. It passes over text in quotes.
var termStart = lazyregexp.New(`(?s)^(?:` + quotedPattern + `|\S)*\s*`)

// findSlip returns the advice for the first of the slips that starts a term, or "".
func findSlip(slips []slip, search string) string {
	search = strings.ReplaceAll(escape.Truncate(search, MaxSearch), partSeparator, "\n")
	for _, s := range slips {
		for rest := search; rest != ""; rest = rest[len(termStart().FindString(rest)):] {
			if match := s.syntax().FindStringSubmatchIndex(rest); match != nil {
				return escape.TerminalLine(string(s.syntax().ExpandString(nil, s.advice, rest, match)))
			}
		}
	}
	return ""
}
