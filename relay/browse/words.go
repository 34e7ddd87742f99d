package browse

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// MaxSearch limits the text of a search, in characters. It fits a few rows.
const MaxSearch = 1000

// minIDPart is the length in bytes from which a word finds a part of an event's ID. Shorter
// words, such as "bed" or "17", occur in random IDs by chance.
const minIDPart = 8

// punctuation lists the characters that end a word, for a class of a regular expression.
const punctuation = `\pZ\p{Cc}{}\[\](),·…\x{FFFD}`

// separators matches white space and the notation that a row or a pane puts around names and
// values: quotes with their escapes, CBOR's indefinite lengths, and punctuation.
var separators = lazyregexp.New(`\\*"|[\[{(]_|[` + punctuation + `]`)

// A row escapes only invisible characters. JSON also escapes white space and backslashes.
var (
	rowEscapes  = lazyregexp.New(`(\\u[[:xdigit:]]{4})+`)
	jsonEscapes = lazyregexp.New(`(\\u[[:xdigit:]]{4}|\\["\\/bfnrt])+`)
)

// splitWords returns the words of a search. Text that has only punctuation is taken literally.
func splitWords(text string) []string {
	if words := splitAtSeparators(text); len(words) > 0 {
		return words
	}
	return strings.Fields(text)
}

func splitAtSeparators(text string) []string {
	var words []string
	for _, word := range separators().Split(text, -1) {
		word = strings.Trim(word, ":")
		if word != "" {
			words = append(words, word)
		}
	}
	return words
}

// word holds the folded readings of a word, of which a match needs one. Only a word with a
// backslash has several: `C:\temp` can be a path, or JSON with a tab.
type word [][]byte

// newWord reads text as it is typed, as a row shows text, and as the pane shows JSON.
func newWord(typed string) word {
	fromRow := rowEscapes().ReplaceAllStringFunc(typed, unescape)
	fromJSON := jsonEscapes().ReplaceAllStringFunc(typed, unescape)

	var w word
	for _, reading := range slices.Compact([]string{typed, fromRow, fromJSON}) {
		w = append(w, appendFolded(nil, []byte(reading)))
	}
	return w
}

func newWords(typed []string) []word {
	var words []word
	for _, text := range typed {
		words = append(words, newWord(text))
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

// mayOccurIn reports whether folded text contains the word, or the first word of a phrase.
func (w word) mayOccurIn(text []byte) bool {
	return slices.ContainsFunc(w, func(reading []byte) bool {
		first, _, _ := bytes.Cut(reading, []byte(" "))
		return bytes.Contains(text, first)
	})
}

// isShownIn reports whether text, which need not be folded, contains the word or phrase.
func (w word) isShownIn(text string) bool { return len(findWords([]byte(text), 1, w)) > 0 }

// equals reports whether folded text is the word.
func (w word) equals(text []byte) bool {
	return slices.ContainsFunc(w, func(reading []byte) bool { return bytes.Equal(text, reading) })
}

// findsID reports whether the word is an event's folded ID, or a long part of it.
func (w word) findsID(id []byte) bool { return len(w[0]) >= min(minIDPart, len(id)) && w.occursIn(id) }

// alwaysContains reports whether every reading of the word contains part.
func (w word) alwaysContains(part []byte) bool {
	return !slices.ContainsFunc(w, func(reading []byte) bool { return !bytes.Contains(reading, part) })
}
