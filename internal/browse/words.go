package browse

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"hearth/internal/lazyregexp"
)

// maxText limits the text of a search, in characters. It fits a few rows.
const maxText = 1000

// separators matches white space and the notation that a row or a pane puts around names and
// values: quotes with their escapes, CBOR's indefinite lengths, and punctuation.
var separators = lazyregexp.New(`\\*"|[\[{(]_|[\pZ\p{Cc}{}\[\](),·…\x{FFFD}]`)

// A row escapes only invisible characters. JSON also escapes white space and backslashes.
var (
	rowEscapes  = lazyregexp.New(`(\\u[[:xdigit:]]{4})+`)
	jsonEscapes = lazyregexp.New(`(\\u[[:xdigit:]]{4}|\\["\\/bfnrt])+`)
)

// tags matches CBOR's tags, and captures the start of their value. It spares "404(not found)".
var tags = lazyregexp.New(`(?:\b\d+\()+(\PL|$|h'|(?:true|false|null|undefined|NaN|Infinity)\)|simple\()`)

// splitWords returns the words of a search. Text that has only punctuation is taken literally.
func splitWords(text string) []string {
	var words []string
	untagged := tags().ReplaceAllString(text, "($1")
	for _, word := range separators().Split(untagged, -1) {
		word = strings.Trim(word, ":")
		if word != "" {
			words = append(words, word)
		}
	}

	if len(words) == 0 {
		return strings.Fields(text)
	}
	return words
}

// word holds the folded readings of a word, of which a match needs one. Only a word with a
// backslash has several: `C:\temp` can be a path, or JSON with a tab.
type word [][]byte

// parseWords returns the words of a search. It reads each as it is typed, as a row shows text, and
// as the pane shows JSON.
func parseWords(text string) []word {
	var words []word
	for _, typed := range splitWords(text) {
		fromRow := rowEscapes().ReplaceAllStringFunc(typed, unescape)
		fromJSON := jsonEscapes().ReplaceAllStringFunc(typed, unescape)

		var w word
		for _, reading := range slices.Compact([]string{typed, fromRow, fromJSON}) {
			w = append(w, appendFolded(nil, []byte(reading)))
		}
		words = append(words, w)
	}
	return words
}

// unescape decodes a sequence of JSON's escapes.
func unescape(escapes string) string {
	text, _ := jsontext.AppendUnquote(nil, `"`+escapes+`"`) // half a surrogate pair becomes U+FFFD, as in an entry
	return string(text)
}

// occursIn reports whether folded text contains the word.
func (w word) occursIn(text []byte) bool {
	return slices.ContainsFunc(w, func(reading []byte) bool { return bytes.Contains(text, reading) })
}

// alwaysContains reports whether every reading of the word contains part.
func (w word) alwaysContains(part []byte) bool {
	return !slices.ContainsFunc(w, func(reading []byte) bool { return !bytes.Contains(reading, part) })
}

// Highlights returns the byte ranges of a [Row]'s text that hold words of a search, sorted and merged.
func Highlights(text, search string) [][2]int {
	words := slices.Concat(parseWords(search)...)

	// A row is already composed. Its lower case has the same number of characters, but not their sizes.
	var ranges [][2]int
	folded, _ := appendLower(nil, []byte(text))
	remaining := 0 // characters of the current match
	for start := range text {
		for _, word := range words {
			if bytes.HasPrefix(folded, word) {
				remaining = max(remaining, utf8.RuneCount(word))
			}
		}
		_, size := utf8.DecodeRune(folded)
		folded = folded[size:]
		if remaining == 0 {
			continue
		}

		remaining--
		if len(ranges) == 0 || ranges[len(ranges)-1][1] < start {
			ranges = append(ranges, [2]int{start, start})
		}
		_, size = utf8.DecodeRuneInString(text[start:])
		ranges[len(ranges)-1][1] += size
	}
	return ranges
}
