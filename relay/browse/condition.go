package browse

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/escape"
)

// nullWord is the value of a term that finds null, and so also NaN.
var nullWord = []byte("null")

// condition evaluates a term. It is not safe for concurrent use.
type condition struct {
	term
	names, values word
	operand       decimal
	numeric       bool // operand is valid
	date          date
	isDate        bool    // the term orders by date
	emptyValue    string  // [] or {} if the term's value is an empty list or object
	phrase        *phrase // the term itself, or its meaning for an entry without the field

	normalizer normalizer
	walker     walker
	choice     choice // of visitValue
	wholePath  bool   // for a column or a group, the name fits only its exact path
}

// newCondition prepares a term.
func newCondition(t term) *condition {
	c := &condition{term: t, names: newWord(t.name), values: newWord(t.value)}
	if t.operator == "" {
		c.phrase = newPhrase(false, t.value)
		return c
	}

	c.phrase = newPhrase(true, t.typed, t.unspaced)
	c.operand, c.numeric = t.number()
	if t.orders() {
		c.date, c.isDate = parseDate([]byte(t.value))
	}
	c.emptyValue = t.empty()
	c.normalizer = newNormalizer(t.name + t.value)
	c.walker.indexes = !t.member && strings.Contains(t.name, "[")
	return c
}

// comparable reports whether the term's value is a number, or a date after < or >.
func (c *condition) comparable() bool { return c.numeric || c.isDate }

// holds tests a candidate. Only JSON is also looked up in an event's envelope.
func (c *condition) holds(e *candidate) bool {
	inEnvelope := c.member && e.envelope != nil
	envelope := document{syntaxJSON, e.envelope}
	if c.operator == "" {
		if inEnvelope {
			return c.phrase.occursIn(envelope)
		}
		return c.phrase.occursIn(e.content) || c.normalizer.test([]byte(e.id), c.values.findsID)
	}

	result := c.lookUp(e.content)
	mayBeElsewhere := !result.found || c.anyDepth
	switch {
	case c.operator == "!=" && (result.found || c.namesObject(e.content)):
		return !result.accepted
	case result.accepted:
		return true
	case inEnvelope && mayBeElsewhere && c.lookUp(envelope).accepted:
		return true
	default:
		return !result.found && c.phrase.occursIn(e.content) && !c.namesObject(e.content)
	}
}

// passingFields returns the indexes of the fields that pass the test, and whether d has the field.
func (c *condition) passingFields(d document) (indexes []int, found bool) {
	if c.operator == "" || d.syntax == syntaxBinary {
		return nil, false
	}

	result := c.lookUp(d)
	i := 0
	c.walker.walk(d, func(f field) bool {
		if c.passes(f, result) {
			indexes = append(indexes, i)
		}
		i++
		return true
	})
	return indexes, result.found
}

// passingPair returns the first name=value of a text that passes the test, as it is written, or nil.
func (c *condition) passingPair(d document) (pair []byte) {
	if c.operator == "" || d.syntax != syntaxText {
		return nil
	}

	result := c.lookUp(d)
	c.walker.walkPairs(d.source, func(f field, written []byte) bool {
		if c.passes(f, result) {
			pair = written
		}
		return pair == nil
	})
	return pair
}

// passes reports whether a field counts for the result of a lookup, and passes the test.
func (c *condition) passes(f field, result lookup) bool {
	named, whole := c.isNamed(f)
	if !whole && (!named || result.whole) {
		return false
	}

	accepted, _ := c.accepts(f)
	return accepted != (c.operator == "!=")
}

// lookup is the result of testing the fields of one name.
type lookup struct {
	found    bool
	accepted bool // some value passes the test, which for != is equality
	whole    bool // only fields whose whole path is the name count
}

// lookUp tests the field whose whole path is the name, or else all fields whose paths end with it.
// For a term with a number, a whole path that holds a word does not hide the others: a Tasmota
// plug reports both "POWER": "ON" and ENERGY.Power.
func (c *condition) lookUp(d document) lookup {
	if d.syntax == syntaxBinary {
		return lookup{}
	}

	var all, whole lookup
	test := func(f field, _ []byte) bool {
		if c.emptyValue != "" && c.containsPath(f) { // a list of objects has no field of its own
			whole = lookup{found: true, whole: true}
		}

		named, isWhole := c.isNamed(f)
		if !named {
			return true
		}

		accepted, sameKind := c.accepts(f)
		all = lookup{found: true, accepted: all.accepted || accepted}
		if isWhole && (sameKind || f.null) {
			whole = lookup{found: true, accepted: accepted, whole: true}
		}
		return !whole.accepted
	}
	c.walker.walk(d, func(f field) bool { return test(f, nil) })
	if d.syntax == syntaxText {
		c.walker.walkPairs(d.source, test)
	}

	if whole.found && !c.anyDepth {
		return whole
	}
	return all
}

// isNamed reports whether the term's name is the end of a field's path, or even the whole path.
func (c *condition) isNamed(f field) (named, whole bool) {
	if len(f.path) == 0 { // a bare number has the name that the chart gives it
		if c.names.equals(bareName) {
			_, _, named = chartValue(f.value)
		}
		return named, named
	}
	if !c.mayName(f.path) {
		return false, false
	}

	end := f.path
	if len(end) > maxPathLen { // folding each whole path would take quadratic time
		end = tail(end, len(end)-utf8.UTFMax*(len(c.name)+1))
	}
	named = c.normalizer.test(end, func(path []byte) bool {
		whole = c.names.equals(path)
		return whole || slices.ContainsFunc(c.names, func(name []byte) bool {
			parent, ok := bytes.CutSuffix(path, name)
			return ok && bytes.HasSuffix(parent, []byte("."))
		})
	})
	return named, whole
}

// containsPath reports whether a field lies within the object whose whole path is the term's name.
func (c *condition) containsPath(f field) bool {
	start := f.path[:min(len(f.path), utf8.UTFMax*(len(c.name)+1))]
	return c.normalizer.test(start, func(path []byte) bool {
		return slices.ContainsFunc(c.names, func(name []byte) bool {
			rest, ok := bytes.CutPrefix(path, name)
			return ok && bytes.HasPrefix(rest, []byte("."))
		})
	})
}

// mayName rules out most paths by their last byte.
func (c *condition) mayName(path []byte) bool {
	if len(path) == 0 {
		return true
	}

	last := path[len(path)-1]
	for _, name := range c.names {
		if name[len(name)-1]|caseBit == last|caseBit {
			return true
		}
	}
	return last >= utf8.RuneSelf
}

// namesObject reports whether the term's name is that of an object, as in error!=null.
func (c *condition) namesObject(d document) (found bool) {
	isParent := func(path []byte) bool {
		return slices.ContainsFunc(c.names, func(name []byte) bool {
			return strings.Contains("."+string(path), "."+string(name)+".")
		})
	}
	c.walker.walk(d, func(f field) bool {
		found = c.normalizer.test(f.recentPath(), isParent)
		return !found
	})
	return found
}

// accepts tests a field's value. sameKind is false if the term has a number or date, and the field has none.
func (c *condition) accepts(f field) (accepted, sameKind bool) {
	switch {
	case c.isDate:
		d, ok := parseDate(f.value)
		return ok && c.allows(d.compare(c.date)), ok
	case c.numeric:
		n, ok := parseDecimal(escape.StripColors(f.value))
		passes := ok && c.allows(n.compare(c.operand))
		return passes && (c.orders() || !f.quoted || c.isSpelledBy(f.value)), ok
	case c.orders():
		return false, true
	case f.empty != "":
		return f.empty == c.emptyValue, true
	case f.null && c.values.equals(nullWord):
		return true, true
	default:
		return c.normalizer.test(f.value, c.values.equals), true
	}
}

// isSpelledBy reports whether a field's text spells the term's number. As in a rule, "1.0" is 1,
// but "007" is not 7, and "1.10" is not 1.1.
func (c *condition) isSpelledBy(text []byte) bool {
	return c.normalizer.test(text, c.values.equals) || spelling(text) == spelling([]byte(c.value))
}

// allows reports whether the result of a comparison passes the test, which for != is equality.
func (c *condition) allows(order int) bool {
	switch c.operator {
	case "<":
		return order < 0
	case "<=":
		return order <= 0
	case ">":
		return order > 0
	case ">=":
		return order >= 0
	default:
		return order == 0
	}
}

// visitValue visits each field that fits the name better than the fields before it, so the last visit
// counts. The argument ok is false for a list or an object.
func (c *condition) visitValue(d document, visit func(f field, ok bool)) {
	c.choice.reset()
	if d.syntax == syntaxBinary || c.name == "" {
		return
	}

	w := &c.walker
	w.walk(d, func(f field) bool {
		if c.mayName(f.path) && c.choice.prefers(f, c.fit(f)) {
			visit(f, f.empty == "" && (!f.inList || w.indexes))
		}
		return c.choice.best != fitsExactly
	})
}
