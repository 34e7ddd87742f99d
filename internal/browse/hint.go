package browse

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hearth/internal/escape"
	"hearth/internal/lazyregexp"
)

// HasQuotedName reports whether text has a quoted name with a colon, as in `"room": "attic"`.
// [Query.Search] then tests that field, while [Query.Text] only finds the words.
func HasQuotedName(text string) bool {
	return slices.ContainsFunc(parseSearch(text).terms, func(t term) bool { return t.member })
}

// SearchWarning returns advice for a [Query.Search] with a test that lacks a value, or that compares
// a field with neither a number nor a date, or else "". The advice is safe to display.
func SearchWarning(search string) string {
	s := parseSearch(search)
	if s.unfinished != "" {
		term := escape.TerminalLine(escape.Abbreviate(s.unfinished, maxNameLen))
		return fmt.Sprintf("%s has no value, so only its name is searched.", term)
	}
	return s.incomparable()
}

// incomparable returns advice for the first term that orders by neither a number nor a date, or "".
func (s search) incomparable() string {
	for _, t := range s.terms {
		if t.orders() && !newCondition(t).comparable() {
			return fmt.Sprintf("%q is not a number: compare with a number such as 21.5, without a comma or unit, or with a date such as 2027-01-31.",
				escape.Abbreviate(t.value, maxNameLen))
		}
	}
	return ""
}

// slip is a spelling from another search language. In its advice, $1 is the whole slip, and
// further numbers are its parts.
type slip struct {
	syntax func() *regexp.Regexp
	advice string
}

// Parts of a slip. A name starts with a letter, or 15:30 would look like room:attic.
const (
	slipName  = `[\pL_][\pL\pN_.-]*`
	slipValue = `(?:` + quotedPattern + `|[^\s"]+)`
)

func newSlip(pattern, advice string) slip {
	return slip{lazyregexp.New(`^(` + pattern + `)(?:\s|$)`), advice}
}

var slips = []slip{
	newSlip(`AND|and|&&?`, `Leave out $1, which is searched as a word: an entry must match all terms anyway.`),
	newSlip(`OR|or|\|\|?`, `$1 is searched as a word, and an entry must match all terms: search for each alternative by itself.`),
	newSlip(`(?:[-!]|NOT\s+|not\s+)(`+slipName+`)[=:](`+slipValue+`)`, `Instead of $1, write $2!=$3.`),
	newSlip(`(?:[-!]|NOT\s+)(\pL\S*)`, `Instead of $1, name the field that must not have this value, as in room!=$2.`),
	newSlip(`\$?\.(`+slipName+`\s*[!=<>]+\s*`+slipValue+`)`, `Instead of $1, write $2.`),
	newSlip(`(`+slipName+`):\s*([<>]=?)(`+slipValue+`)`, `Instead of $1, write $2$3$4.`),
	newSlip(`(`+slipName+`):\s*(`+quotedPattern+`|[^\s"/\\][^\s"]*)`, `Instead of $1, write $2=$3.`),
	newSlip(`(`+slipName+`)\s*=([<>])\s*(`+slipValue+`)`, `Instead of $1, write $2$3=$4.`),
	newSlip(`(`+slipName+`)\s*(?:<>|!==)\s*(`+slipValue+`)`, `Instead of $1, write $2!=$3.`),
	newSlip(`(`+slipName+`)\s*===\s*(`+slipValue+`)`, `Instead of $1, write $2=$3.`),
	newSlip(`(`+slipName+`\s*!?==?\s*)?['‘“„]([^'’“”"]*)['’“”]`, `Instead of $1, write $2"$3".`),
	newSlip(`(`+slipName+`=)\[\s*("[^"]*"|[^\s,\]]+)[^\]]*\]`, `Instead of $1, test each element by itself, as in $2$3.`),
	newSlip(`(?:`+slipName+`=)?\*?([^\s"*=]+)\*`, `There are no wildcards: instead of $1, search for the word $2.`),
}

// spacedValue is the least likely slip, because a word may well follow a test.
var spacedValue = newSlip(`(`+slipName+`=)(\pL[^\s"]*(?: [\pL\pN]+)+)`, `If $1 is one value, write $2"$3".`)

// termStart matches the text up to the next term. It passes over text in quotes.
var termStart = lazyregexp.New(`(?s)^(?:` + quotedPattern + `|\S)*\s*`)

// SearchHint returns advice for a [Query.Search] without matches: a likely slip and its right
// spelling, or else "". The advice is safe to display.
func SearchHint(search string) string {
	text := strings.ReplaceAll(escape.Truncate(search, maxText), partSeparator, "\n")
	for _, s := range slips {
		if advice := s.find(text); advice != "" {
			return advice
		}
	}
	if advice := parseSearch(search).incomparable(); advice != "" {
		return advice
	}
	return spacedValue.find(text)
}

// find returns the advice for the first term that has the slip, or "".
func (s slip) find(search string) string {
	for rest := search; rest != ""; rest = rest[len(termStart().FindString(rest)):] {
		if match := s.syntax().FindStringSubmatchIndex(rest); match != nil {
			return escape.TerminalLine(string(s.syntax().ExpandString(nil, s.advice, rest, match)))
		}
	}
	return ""
}
