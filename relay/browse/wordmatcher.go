package browse

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/lazyregexp"
)

// tagSyntax matches what may be the start of a tag in CBOR's diagnostic notation.
var tagSyntax = lazyregexp.New(`\b\d+\(`)

// wordMatcher tests whether words occur in the paths or values of a document.
// It is not safe for concurrent use.
type wordMatcher struct {
	words   []word
	tags    [][]byte
	overlap int    // the most bytes that a word can take before folding
	members []byte // the search as compact JSON, if it looks like members of an object

	walker     walker
	normalizer normalizer
	missing    []word
}

// newWordMatcher returns a matcher for a part of a search.
func newWordMatcher(text plainText, search string) *wordMatcher {
	m := &wordMatcher{words: newWords(text.words), tags: tagSyntax().FindAll([]byte(text.typed), -1), normalizer: newNormalizer(text.typed)}
	for _, reading := range slices.Concat(m.words...) {
		m.overlap = max(m.overlap, utf8.UTFMax*len(reading))
	}

	if strings.Contains(search, `":`) {
		m.members = compact([]byte(search))
	}
	return m
}

// compact removes the white space between the tokens of a JSON fragment.
func compact(fragment []byte) []byte {
	var out []byte
	for rest := trimSpace(fragment); len(rest) > 0; {
		n := tokenLen(rest)
		out = append(out, rest[:n]...)
		rest = trimSpace(rest[n:])
	}
	return out
}

// match tests the content and an event's ID. The rest of the envelope counts only for copied
// JSON, or the stream's name and most numbers would match every event.
func (m *wordMatcher) match(e *candidate) bool {
	if len(m.words) == 0 || m.members != nil && bytes.Contains(e.envelope, m.members) {
		return true
	}

	m.missing = append(m.missing[:0], m.words...)
	m.remove([]byte(e.id), word.findsID)
	for _, tag := range m.tags { // the walker skips them
		if e.content.syntax == syntaxCBOR && bytes.Contains(e.content.source, tag) {
			m.remove(tag[:len(tag)-1], word.equals)
		}
	}

	m.walker.walk(e.content, func(f field) bool {
		if f.shared < len(f.path) { // searching each whole path would take quadratic time
			m.remove(tail(f.path, f.shared-m.overlap), word.occursIn)
		}
		m.remove(f.value, word.occursIn)
		return len(m.missing) > 0
	})
	return len(m.missing) == 0
}

// remove drops the missing words that are found in text.
func (m *wordMatcher) remove(text []byte, found func(word, []byte) bool) {
	m.normalizer.test(text, func(folded []byte) bool {
		m.missing = slices.DeleteFunc(m.missing, func(w word) bool { return found(w, folded) })
		return len(m.missing) == 0
	})
}

// tail returns text from an offset, or from a little earlier if an accent would lose its letter.
func tail(text []byte, offset int) []byte {
	if offset > 0 && text[offset] >= utf8.RuneSelf {
		offset = norm.NFC.LastBoundary(text[:offset])
	}
	return text[max(0, offset):]
}
