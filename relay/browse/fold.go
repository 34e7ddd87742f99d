package browse

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
)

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

// firstAccent is the first character that normalization can change or combine.
const firstAccent = '\u0300'

// asciiTwins are the characters that normalization would turn into ASCII. They stay, so that the
// prefilter can search for ASCII as bytes.
const asciiTwins = "\u037e\u1fef\u212a"

// compose joins letters and their accents, as in Unicode's form NFC. It may return text itself.
func compose(text []byte) []byte {
	if norm.NFC.QuickSpan(text) == len(text) {
		return text
	}

	var composed []byte
	for {
		i := bytes.IndexAny(text, asciiTwins)
		if i < 0 {
			return append(composed, norm.NFC.Bytes(text)...)
		}

		twin, size := utf8.DecodeRune(text[i:])
		composed = append(composed, norm.NFC.Bytes(text[:i])...)
		composed = utf8.AppendRune(composed, twin)
		text = text[i+size:]
	}
}

// appendFolded appends text in the form in which a search compares it: composed, and in one case.
func appendFolded(dst, text []byte) []byte {
	folded, highest := appendLower(dst, text)
	if highest < firstAccent {
		return folded
	}

	composed := compose(text)
	if !bytes.Equal(composed, text) {
		folded, _ = appendLower(folded[:len(dst)], composed)
	}
	return folded
}

// appendLower appends text with all letters in one case. It copies invalid UTF-8. It also returns
// the highest character of text, if that is not ASCII.
func appendLower(dst, text []byte) (lower []byte, highest rune) {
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
			highest = max(highest, r)
		}
		text = text[size:]
	}
	return dst, highest
}

// normalizer folds the names and values of entries into a buffer that it reuses.
type normalizer struct {
	colors bool // color codes can be searched too
	buffer []byte
}

// newNormalizer returns a normalizer that skips color codes, unless the search has some, as JSON that is
// copied from the pane may.
func newNormalizer(search string) normalizer {
	return normalizer{colors: strings.Contains(search, "\x1b") || strings.Contains(strings.ToLower(search), `\u001b`)}
}

// test reports whether accept is true for the folded text, which accept may overwrite.
func (f *normalizer) test(text []byte, accept func(folded []byte) bool) bool {
	plain := escape.StripColors(text)
	f.buffer = appendFolded(f.buffer[:0], plain)
	if accept(f.buffer) {
		return true
	}
	if !f.colors || len(plain) == len(text) {
		return false
	}

	f.buffer = appendFolded(f.buffer[:0], text)
	return accept(f.buffer)
}
