package browse

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/relay/store"
)

// candidate is an entry or event that has passed the prefilter.
type candidate struct {
	content document
	data    []byte // the content as it is stored

	// Only events have these fields.
	id       string
	envelope []byte
}

// matcher tests entries and events against [Query.Text] and [Query.Search].
// It is not safe for concurrent use.
type matcher struct {
	prefilter
	numbers []numberFilter

	text       *wordMatcher
	words      *wordMatcher
	conditions []*condition
	copied     *copyMatcher // nil if the search cannot be mistaken
}

// newMatcher returns nil if both text and search are blank.
func newMatcher(text, search string) (*matcher, error) {
	if max(utf8.RuneCountInString(text), utf8.RuneCountInString(search)) > maxText {
		return nil, fmt.Errorf("the search is longer than %d characters", maxText)
	}
	if strings.TrimSpace(text+search) == "" {
		return nil, nil
	}

	s := parseSearch(search)
	m := &matcher{text: newWordMatcher(splitWords(text), text), words: newWordMatcher(s.words, search)}
	m.text.normalizer.colors = true // scripts may select lines by their color
	m.prefilter = newPrefilter(slices.Concat(m.text.words, newWords(s.required())))

	for _, t := range s.terms {
		c := newCondition(t, s.fragment)
		m.conditions = append(m.conditions, c)
		if f, ok := newNumberFilter(c); ok {
			m.numbers = append(m.numbers, f)
		}
	}
	if len(s.terms) > 0 && len(strings.Fields(search)) > 1 {
		m.copied = newCopyMatcher(strings.TrimSpace(search), len(s.words) > 0)
	}
	return m, nil
}

// mayHaveNumbers applies the number filters to bytes that hold any number of envelopes.
func (m *matcher) mayHaveNumbers(data []byte) bool {
	return !slices.ContainsFunc(m.numbers, func(f numberFilter) bool { return !f.mayContain(data) })
}

// matchEntry tests the content of an entry.
func (m *matcher) matchEntry(content []byte) bool {
	// CBOR does not hold its numbers as text, and a color code can split a word.
	isPlainText := isText(content) && bytes.IndexByte(content, '\x1b') < 0
	if isPlainText && !m.mayMatch(content) {
		return false
	}
	return m.match(&candidate{content: parse(content), data: content})
}

// matchEvent tests an event, whose envelope is data.
func (m *matcher) matchEvent(e store.Envelope, data []byte) bool {
	return m.match(&candidate{content: document{syntaxJSON, e.Event}, data: e.Event, id: e.ID, envelope: data})
}

func (m *matcher) match(e *candidate) bool {
	if !m.text.match(e) {
		return false
	}

	for _, c := range m.conditions {
		if !c.holds(e) {
			return m.copied != nil && m.copied.match(e)
		}
	}
	return m.words.match(e)
}

// copyMatcher finds the entry from which a search was copied, if the copy only looks like terms.
// The row "level info · message set level=debug" contradicts its own entry.
type copyMatcher struct {
	signs    string  // the search's quotes and operators
	fields   string  // the search as whole fields of a row
	sentence *phrase // the search as a part of one value; nil if it has only terms
}

func newCopyMatcher(search string, hasWords bool) *copyMatcher {
	m := &copyMatcher{fields: fieldSeparator + search + fieldSeparator}
	for _, sign := range `"=<>` {
		if strings.ContainsRune(search, sign) {
			m.signs += string(sign)
		}
	}
	if hasWords {
		m.sentence = newPhrase(true, search)
	}
	return m
}

func (m *copyMatcher) match(e *candidate) bool {
	if !m.hasSign(e.content) {
		return false
	}
	if m.sentence != nil && m.sentence.occursIn(e.content) {
		return true
	}

	row := Record{ID: e.id, Content: e.data}.Row()
	return strings.Contains(fieldSeparator+row.String()+fieldSeparator, m.fields)
}

// hasSign reports whether a name or value of d may have one of the signs. That spares most
// entries the formatting of their row.
func (m *copyMatcher) hasSign(d document) bool {
	for _, sign := range []byte(m.signs) {
		isSyntax := sign == '"' && d.syntax != syntaxText
		if !isSyntax && bytes.IndexByte(d.source, sign) >= 0 {
			return true
		}
	}
	return bytes.IndexByte(d.source, '\\') >= 0
}
