package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Values of UnmatchedTest.Part, apart from the steps of a sequence.
const (
	partFilter = "filter"
	partIs     = "is"
	partUntil  = "until"
)

// filterTally counts the events that reach and pass a filter. For All and Any, it has a child for each
// of their filters. Any other filter is a leaf, which also collects the values of its field.
type filterTally struct {
	part     string
	filter   Filter
	children []*filterTally

	reached, passed int
	newest          uint64 // position of the last event that passed
	lastReached     time.Time

	field    string // empty unless a leaf reads exactly one field
	values   valueTally
	unseen   List              // the filter's literals that no event has had
	variants map[string]string // for such a literal, an event's value that differs only in case
}

func newFilterTally(part string, f Filter) *filterTally {
	if _, ok := f.(Where); ok && f.types() != nil {
		f = On{Types: f.types().sorted()}
	}

	t := &filterTally{part: part, filter: f}
	var children []Filter
	switch f := f.(type) {
	case All:
		children = typesFirst(conjuncts(f))
	case Any:
		children = f.Of
	default:
		t.field = inputsOf(f).onlyField()
		t.unseen = slices.Clone(literals(f))
		t.variants = make(map[string]string)
	}

	for _, child := range children {
		t.children = append(t.children, newFilterTally(part, child))
	}
	return t
}

// typesFirst moves the filters that select types to the front, as the evaluation does.
func typesFirst(filters []Filter) []Filter {
	var first, rest []Filter
	for _, f := range filters {
		if f.types() != nil {
			first = append(first, f)
		} else {
			rest = append(rest, f)
		}
	}
	return append(first, rest...)
}

// add counts an event and returns its result. A failure counts as unknown.
func (t *filterTally) add(e *Envelope) truth {
	e.searchCost, e.expressionCost = 0, 0
	return t.count(e)
}

// count is like add for a part of a test, which shares the budget of the whole test.
func (t *filterTally) count(e *Envelope) (result truth) {
	switch t.filter.(type) {
	case All:
		for _, child := range t.children {
			result = child.count(e)
			if result != isTrue {
				break
			}
		}
	case Any:
		result = isFalse
		for i, child := range t.children {
			result = max(result, child.count(e))
			if result == isTrue {
				countAlsoPassed(t.children[i+1:], *e)
				break
			}
		}
	default:
		if _, byType := t.filter.(On); !byType && e.Event == nil {
			return isFalse
		}
		result = t.evaluate(e)
		t.collect(e)
	}

	t.reached++
	t.lastReached = e.Time()
	if result == isTrue {
		t.passed++
		t.newest = e.Seq
	}
	return result
}

// countAlsoPassed counts an event for the alternatives that the rule does not need to try, but that
// the event would pass too. e is a copy, so that they do not use up the rule's budget.
func countAlsoPassed(alternatives []*filterTally, e Envelope) {
	for _, t := range alternatives {
		if e.Event != nil && t.evaluate(&e) == isTrue {
			t.count(&e)
		}
	}
}

func (t *filterTally) evaluate(e *Envelope) truth {
	if t.part == partIs || t.part == partUntil {
		result, err := t.filter.test(e)
		if err != nil {
			return isUnknown
		}
		return result
	}
	ok, _ := t.filter.matches(e) // the outcome has the failure
	return truthOf(ok)
}

// collect records the value of the field, for as long as the test may turn out unmatched.
func (t *filterTally) collect(e *Envelope) {
	if t.field == "" || t.passed > 0 && len(t.unseen) == 0 {
		return
	}

	var v any = e.Type
	if t.field != "type" {
		var found bool
		if v, found, _ = e.Event.field(t.field); !found {
			t.values.missing++
			return
		}
	}
	t.values.add(v)

	t.unseen = slices.DeleteFunc(t.unseen, func(literal any) bool { return equalsLiteral(v, literal) })
	if text, ok := v.(string); ok {
		t.noteVariant(text)
	}
}

// noteVariant records text if it differs from an unseen literal only in case.
func (t *filterTally) noteVariant(text string) {
	for _, literal := range t.unseen {
		wanted, ok := literal.(string)
		if ok && strings.EqualFold(wanted, text) {
			t.variants[wanted] = text
		}
	}
}

// caseWarning describes a literal that events have only in another letter case, or returns "".
// It skips a spelling that one of the leaves accepts in the same part of the rule.
func (t *filterTally) caseWarning(leaves []*filterTally) string {
	for _, literal := range t.unseen {
		variant := t.variants[plainText(literal)]
		hasVariant := func(other *filterTally) bool {
			return other.part == t.part && other.field == t.field && contains(literals(other.filter), variant)
		}
		if variant != "" && !slices.ContainsFunc(leaves, hasVariant) {
			return fmt.Sprintf("%s was never %s, but it was %s; upper and lower case must match", t.field, formatValue(literal), formatValue(variant))
		}
	}
	return ""
}

func (t *filterTally) leaves() (all []*filterTally) {
	if t.children == nil {
		return []*filterTally{t}
	}
	for _, child := range t.children {
		all = append(all, child.leaves()...)
	}
	return all
}

// isUnmatched reports whether events have reached a leaf, and none has passed it. Each value of a
// list is a test of its own, because one misspelled door among three is a mistake too.
func (t *filterTally) isUnmatched() bool {
	return t.reached > 0 && (t.passed == 0 || t.isList() && len(t.unseen) > 0)
}

func (t *filterTally) isList() bool {
	_, byType := t.filter.(On)
	w, _ := t.filter.(Where)
	return byType || w.Op == "in"
}

// describe says what no event has fulfilled, as in "data.id is 7".
func (t *filterTally) describe() string {
	if t.isList() {
		return t.field + " is " + formatAlternatives(t.unseen)
	}
	return describeTest(t.filter)
}

func describeTest(f Filter) string {
	switch f := f.(type) {
	case On:
		return "type is " + formatAlternatives(stringList(f.Types))
	case Where:
		return f.Field + " is " + f.expected()
	case CEL:
		return excerpt(f.Expression)
	case Not:
		return "not (" + describeTest(f.Filter) + ")"
	}
	return "…" // All or Any below Not
}
