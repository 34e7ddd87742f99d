package rules

import (
	"slices"
	"strings"
)

// A bridge replaces the value of a sensor that it cannot reach by a word such as "unavailable". A test
// of text takes that word for a reading, so a wet leak sensor that goes offline would count as dry.
// With StatePattern.IgnoreOffline, the result of such a test is unknown, as it is for a test of a number.

var offlineWords = List{"unavailable", "unknown"}

var defaultIgnoreOffline = Default{"ignore_offline", true, `a report of "unavailable" or "unknown" ends no state, unless the rule names that word`}

// isOffline reports whether v is one of offlineWords.
func isOffline(v any) bool { return hasWord(offlineWords, v) }

// hasWord reports whether v is a text that a list has in any letter case.
func hasWord(list List, v any) bool {
	text, isText := v.(string)
	return isText && slices.ContainsFunc(list, func(element any) bool {
		word, isWord := element.(string)
		return isWord && strings.EqualFold(word, text)
	})
}

// completeOffline sets IgnoreOffline if the rule omits it and it has an effect. A stored rule on which
// it has an effect keeps its value, because it may stop a pump on purpose when a sensor goes offline.
func (r *Rule) completeOffline(old *Rule) (chosen []Default) {
	marked := r.markOffline()
	if !marked.hasEffect || marked.pattern.IgnoreOffline != nil {
		return nil
	}

	pattern := r.When.Pattern.(StatePattern)
	pattern.IgnoreOffline = new(true)
	if old != nil {
		if before := old.markOffline(); before.hasEffect {
			pattern.IgnoreOffline = before.pattern.IgnoreOffline
		}
	}

	r.When.Pattern = pattern
	r.applyIgnoreOffline()
	if isSet(pattern.IgnoreOffline) {
		return []Default{defaultIgnoreOffline}
	}
	return nil
}

// applyIgnoreOffline marks the tests of a state pattern that has IgnoreOffline.
func (r *Rule) applyIgnoreOffline() {
	if p, _ := r.When.Pattern.(StatePattern); isSet(p.IgnoreOffline) {
		r.When.Pattern = r.markOffline().pattern
	}
}

// endsWhenOffline reports whether a word for "offline" can end the state of a stored rule, although
// the rule neither names that word nor sets IgnoreOffline.
func (r *Rule) endsWhenOffline() bool {
	marked := r.markOffline()
	return marked.canEnd && marked.pattern.IgnoreOffline == nil
}

// offlineMarks is a state pattern whose tests ignore the words for "offline".
type offlineMarks struct {
	pattern   StatePattern
	hasEffect bool // a test ignores a word
	canEnd    bool // such a word would otherwise end the state
}

// markOffline marks the tests of the rule's state pattern, and returns the zero value for another
// pattern. A word that passes a test of Is, such as "is not ok", stays a reading, because it ends nothing.
func (r *Rule) markOffline() (m offlineMarks) {
	pattern, isState := r.When.Pattern.(StatePattern)
	if !isState {
		return m
	}

	mark := func(f Filter, isEnd bool) Filter {
		return mapTests(f, false, func(w Where, negated bool) Where {
			w.ignored = nil
			for _, word := range offlineWords {
				holds := w.passesWord(word) != negated
				if (isEnd || !holds) && r.takesForReading(w, word) {
					w.ignored = append(w.ignored, word)
					m.hasEffect = true
					m.canEnd = m.canEnd || holds || pattern.Until == nil
				}
			}
			return w
		})
	}

	m.pattern = pattern
	m.pattern.Is = mark(pattern.Is, false)
	m.pattern.Until = mark(pattern.Until, true)
	if pattern.Until == nil && pattern.UntilFor != 0 { // a word that passes Is would cancel the wait for the end
		canEnd := m.canEnd
		m.pattern.isWhileActive = mark(pattern.Is, true)
		m.canEnd = canEnd
	}
	return m
}

// takesForReading reports whether a word can reach w and get a known result, although the rule does
// not name the word for that field.
func (r *Rule) takesForReading(w Where, word any) bool {
	isNamed := false
	combine(Any{Of: r.When.filters()}, func(test Filter) truth {
		if other, _ := test.(Where); other.Field == w.Field && other.names(word) {
			isNamed = true
		}
		return isUnknown
	})

	passesFilter := combine(r.When.Filter, func(test Filter) truth {
		if other, _ := test.(Where); other.Field == w.Field {
			return truthOf(other.passesWord(word))
		}
		return isUnknown
	})

	isCompared := w.Field != "type" && (w.Op == "exists" || w.accepts(word))
	return isCompared && !isNamed && passesFilter != isFalse
}

// names reports whether f's value is a word, has it as an element, or is a pattern with it.
func (f Where) names(word any) bool {
	inPattern := f.Op == "matches" && strings.Contains(strings.ToLower(plainText(f.Value)), plainText(word))
	return inPattern || hasWord(append(List{f.Value}, literals(f)...), word)
}

// passesWord reports whether f passes an event whose field has a short text.
func (f Where) passesWord(word any) bool {
	if f.Op == "exists" {
		return f.Value == true
	}
	ok, _ := f.matchesValue(new(Envelope), word) // a word is within the limits
	return ok
}

// mapTests returns a copy of f in which replace has changed each [Where]. negated reports whether f
// is below an odd number of [Not].
func mapTests(f Filter, negated bool, replace func(w Where, negated bool) Where) Filter {
	mapAll := func(filters []Filter) (parts []Filter) {
		for _, part := range filters {
			parts = append(parts, mapTests(part, negated, replace))
		}
		return parts
	}

	switch f := f.(type) {
	case All:
		return All{Of: mapAll(f.Of)}
	case Any:
		return Any{Of: mapAll(f.Of)}
	case Not:
		return Not{Filter: mapTests(f.Filter, !negated, replace)}
	case Where:
		return replace(f, negated)
	}
	return f
}
