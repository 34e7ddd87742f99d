package browse

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/relay/store"
)

// minIDPart is the length in bytes from which a word finds a part of an event's ID. Shorter
// words, such as "bed" or "17", occur in random IDs by chance.
const minIDPart = 8

// matcher tests whether all words of a search occur in the paths or values of a document.
// It is not safe for concurrent use.
type matcher struct {
	prefilter
	words   []word
	overlap int    // the most bytes that a word can take before folding
	members []byte // the search as compact JSON, if it looks like members of an object

	walker  walker
	scratch []byte
	missing []word
}

// newMatcher returns nil for a search without words.
func newMatcher(text string) (*matcher, error) {
	if utf8.RuneCountInString(text) > maxText {
		return nil, fmt.Errorf("the search is longer than %d characters", maxText)
	}
	if strings.TrimSpace(text) == "" {
		return nil, nil
	}

	m := &matcher{words: parseWords(text)}
	for _, reading := range slices.Concat(m.words...) {
		m.overlap = max(m.overlap, utf8.UTFMax*len(reading))
	}
	m.prefilter = newPrefilter(m.words)

	if strings.Contains(text, `":`) {
		m.members = compact([]byte(text))
	}
	return m, nil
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

// matchEntry tests the content of an entry.
func (m *matcher) matchEntry(content []byte) bool {
	// CBOR does not hold its numbers as text, so only text can be ruled out.
	if isText(content) && !m.mayMatch(content) {
		return false
	}

	m.missing = append(m.missing[:0], m.words...)
	return m.findMissing(parse(content))
}

// matchEvent tests an event and its ID. The rest of the envelope, which is data, counts only
// for copied JSON, or the stream's name and most numbers would match every event.
func (m *matcher) matchEvent(e store.Envelope, data []byte) bool {
	if m.members != nil && bytes.Contains(data, m.members) {
		return true
	}

	m.scratch = appendFolded(m.scratch[:0], []byte(e.ID))
	m.missing = m.missing[:0]
	for _, word := range m.words {
		inID := len(word[0]) >= min(minIDPart, len(m.scratch)) && word.occursIn(m.scratch)
		if !inID {
			m.missing = append(m.missing, word)
		}
	}
	return m.findMissing(document{syntaxJSON, e.Event})
}

// findMissing reports whether d has all missing words.
func (m *matcher) findMissing(d document) bool {
	m.walker.walk(d, func(f field) bool {
		if f.shared < len(f.path) { // searching each whole path would take quadratic time
			m.removeFound(tail(f.path, f.shared-m.overlap))
		}
		m.removeFound(f.value)
		return len(m.missing) > 0
	})
	return len(m.missing) == 0
}

// tail returns text from an offset, or from a little earlier if an accent would lose its letter.
func tail(text []byte, offset int) []byte {
	if offset > 0 && text[offset] >= utf8.RuneSelf {
		offset = norm.NFC.LastBoundary(text[:offset])
	}
	return text[max(0, offset):]
}

func (m *matcher) removeFound(text []byte) {
	m.scratch = appendFolded(m.scratch[:0], text)
	m.missing = slices.DeleteFunc(m.missing, func(w word) bool { return w.occursIn(m.scratch) })
}
