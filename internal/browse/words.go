package browse

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"hearth/internal/lazyregexp"
)

// MaxText limits the text of a search, in characters. It fits a few rows.
const MaxText = 1000

// separators matches white space and the notation that a row or a pane puts around names and
// values: escapes, CBOR's indefinite lengths, and punctuation.
var separators = lazyregexp.New(`\\+(u[[:xdigit:]]{4}|[bfnrt])?|[\[{(]_|[\pZ\p{Cc}"{}\[\](),·…\x{FFFD}]`)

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

// These masks treat a uint64 as eight bytes.
const (
	ones     = 0x0101010101010101
	highBits = 0x80 * ones
)

// caseBit is the difference between the two cases of an ASCII letter.
const caseBit = 'a' - 'A'

// foldRune maps all cases of a letter to one. The Kelvin sign and the long s stay, so that the
// prefilter can search for k and s as bytes.
func foldRune(r rune) rune {
	if r == '\u212a' || r == 'ſ' {
		return r
	}
	return unicode.ToLower(unicode.ToUpper(r))
}

// appendFolded appends text with all letters in one case. It copies invalid UTF-8.
func appendFolded(dst, text []byte) []byte {
	dst = slices.Grow(dst, len(text))
	for len(text) > 0 {
		// Fold eight ASCII bytes at once. Each sum sets a byte's high bit from one bound upward.
		for len(text) >= 8 {
			x := binary.LittleEndian.Uint64(text)
			if x&highBits != 0 {
				break
			}
			upper := (x + (0x80-'A')*ones) &^ (x + (0x7f-'Z')*ones) & highBits
			dst = binary.LittleEndian.AppendUint64(dst, x|upper>>2)
			text = text[8:]
		}

		r, size := utf8.DecodeRune(text)
		switch {
		case size == 1 && (r < 'A' || r > 'Z'):
			dst = append(dst, text[0])
		case size > 0:
			dst = utf8.AppendRune(dst, foldRune(r))
		}
		text = text[size:]
	}
	return dst
}

// Highlights returns the byte ranges of text that hold words of a search, sorted and merged.
func Highlights(text, search string) [][2]int {
	var words [][]byte
	for _, word := range splitWords(search) {
		words = append(words, appendFolded(nil, []byte(word)))
	}

	// Folding keeps the number of characters, but not their sizes.
	var ranges [][2]int
	folded := appendFolded(nil, []byte(text))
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
