package browse

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// prefilter rules out most text and JSON that lacks a word, without parsing it. It never rules
// out a match.
type prefilter struct {
	needles [][]byte // parts of the words that the source of every match has, longest first
	anchors [][]byte // the parts of the needles that are ASCII in every letter case
	folded  []byte
}

func newPrefilter(words []word) prefilter {
	var parts [][]byte
	for _, w := range words {
		for _, part := range splitAll(w, mayDifferInSource) {
			if w.alwaysContains(part) {
				parts = append(parts, part)
			}
		}
	}
	needles := splitAll(parts, mayDifferInSource)

	// The Turkish İ and ı fold to i.
	anchors := splitAll(needles, func(r rune) bool { return r >= utf8.RuneSelf || r == 'i' })
	return prefilter{needles: needles, anchors: anchors}
}

// mayDifferInSource reports whether folded JSON can lack a character of its paths or values. It has
// no dots between nested names, it has escapes, and an accent can join the letter of an escape.
func mayDifferInSource(r rune) bool {
	return r < ' ' || strings.ContainsRune(`./"\`, r) || unicode.IsMark(r)
}

// splitAll returns the parts of all words, longest first.
func splitAll(words [][]byte, isSeparator func(rune) bool) [][]byte {
	parts := bytes.FieldsFunc(bytes.Join(words, []byte{0}), func(r rune) bool { return r == 0 || isSeparator(r) })
	slices.SortFunc(parts, func(a, b []byte) int { return len(b) - len(a) })
	return parts
}

// mayContain tests bytes that hold any number of sources, such as a segment. It copies nothing.
func (p *prefilter) mayContain(data []byte) bool {
	for _, anchor := range p.anchors {
		if indexASCII(data, anchor) < 0 {
			return bytes.Contains(data, []byte(`\u00`)) // may be an escape of ASCII
		}
	}
	return true
}

// mayMatch tests one source. It is slower and more selective than mayContain.
func (p *prefilter) mayMatch(source []byte) bool {
	if !p.mayContain(source) {
		return false
	}

	p.folded = appendFolded(p.folded[:0], source)
	for _, needle := range p.needles {
		if !bytes.Contains(p.folded, needle) {
			return bytes.Contains(source, []byte(`\u`))
		}
	}
	return true
}

// indexASCII returns the offset of an ASCII word in any letter case in data, or -1.
func indexASCII(data, word []byte) int {
	for rest := data; len(rest) >= len(word); {
		rest = rest[skipBlocks(rest, word):]
		for i := 0; i < 8 && len(rest) >= len(word); i++ {
			if rest[0]|caseBit == word[0]|caseBit && bytes.EqualFold(rest[:len(word)], word) {
				return len(data) - len(rest)
			}
			rest = rest[1:]
		}
	}
	return -1
}

// skipBlocks returns an offset before which word does not start in data. It compares the word's
// first, middle and last byte at eight offsets at once.
func skipBlocks(data, word []byte) int {
	first := ones * uint64(word[0])
	middle := ones * uint64(word[len(word)/2])
	last := ones * uint64(word[len(word)-1])

	lasts := data[len(word)-1:]
	n := len(lasts)
	firsts := data[:n:n]
	middles := data[len(word)/2:][:n:n]

	i := 0
	for ; i < n-8; i += 8 {
		diff := binary.LittleEndian.Uint64(firsts[i:i+8]) ^ first
		diff |= binary.LittleEndian.Uint64(middles[i:i+8]) ^ middle
		diff |= binary.LittleEndian.Uint64(lasts[i:i+8]) ^ last
		diff &^= caseBit * ones
		if (diff-ones)&^diff&highBits != 0 { // a byte is zero
			break
		}
	}
	return i
}
