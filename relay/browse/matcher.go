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
	numbers   []numberFilter
	testsNull bool // a term can find NaN, whose bytes the prefilter would rule out

	text       *wordMatcher
	words      []*wordMatcher
	conditions []*condition
}

// newMatcher returns nil if both text and search are blank.
func newMatcher(text, search string) (*matcher, error) {
	if max(utf8.RuneCountInString(text), utf8.RuneCountInString(search)) > MaxSearch {
		return nil, fmt.Errorf("the search is longer than %d characters", MaxSearch)
	}
	if strings.TrimSpace(text+search) == "" {
		return nil, nil
	}

	s := parseSearch(search)
	m := &matcher{text: newWordMatcher(plainText{text, splitWords(text)}, text)}
	m.text.normalizer.colors = true // scripts may select lines by their color
	m.prefilter = newPrefilter(slices.Concat(m.text.words, newWords(s.required())))

	for _, plain := range s.plain {
		m.words = append(m.words, newWordMatcher(plain, search))
	}
	for _, t := range s.terms {
		c := newCondition(t)
		m.conditions = append(m.conditions, c)
		m.testsNull = m.testsNull || c.values.equals(nullWord)
		if f, ok := newNumberFilter(c); ok {
			m.numbers = append(m.numbers, f)
		}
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
	if isPlainText && !m.testsNull && !m.mayMatch(content) {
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
			return false
		}
	}
	return !slices.ContainsFunc(m.words, func(w *wordMatcher) bool { return !w.match(e) })
}
