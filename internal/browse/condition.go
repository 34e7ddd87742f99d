package browse

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/escape"
)

// condition evaluates a term. It is not safe for concurrent use.
type condition struct {
	term
	names, values word
	operand       decimal
	numeric       bool    // operand is valid
	anyDepth      bool    // a whole path does not hide the nested fields of that name
	phrase        *phrase // the term itself, or its meaning for an entry without the field

	normalizer normalizer
	walker     walker
}

// newCondition prepares a term. A fragment of JSON may have been copied from any depth.
func newCondition(t term, fragment bool) *condition {
	c := &condition{term: t, names: newWord(t.name), values: newWord(t.value), anyDepth: t.member && fragment}
	if t.operator == "" {
		c.phrase = newPhrase(false, t.value)
		return c
	}

	c.phrase = newPhrase(true, t.typed, t.unspaced)
	c.operand, c.numeric = t.number()
	c.normalizer = newNormalizer(t.name + t.value)
	c.walker.indexes = !t.member && strings.Contains(t.name, "[")
	return c
}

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
		return !result.found && c.phrase.occursIn(e.content)
	}
}

// lookup is the result of testing the fields of one name.
type lookup struct {
	found    bool
	accepted bool // some value passes the test, which for != is equality
}

// lookUp tests the field whose whole path is the name, or else all fields whose paths end with it.
// For a term with a number, a whole path that holds a word does not hide the others: a Tasmota
// plug reports both "POWER": "ON" and ENERGY.Power.
func (c *condition) lookUp(d document) lookup {
	var all, whole lookup
	c.walker.walk(d, func(f field) bool {
		named, isWhole := c.isNamed(f)
		if !named {
			return true
		}

		accepted, sameKind := c.accepts(f)
		all = lookup{found: true, accepted: all.accepted || accepted}
		if isWhole && (sameKind || f.null) {
			whole = lookup{found: true, accepted: accepted}
		}
		return !whole.accepted
	})

	if whole.found && !c.anyDepth {
		return whole
	}
	return all
}

// isNamed reports whether the term's name is the end of a field's path, or even the whole path.
func (c *condition) isNamed(f field) (named, whole bool) {
	if len(f.path) == 0 { // a bare number has the name that the chart gives it
		if c.names.equals(bareName) {
			_, named = chartValue(f.value)
		}
		return named, named
	}
	if !c.mayEndWith(f.path[len(f.path)-1]) {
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

// mayEndWith rules out most paths by their last byte.
func (c *condition) mayEndWith(last byte) bool {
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

// accepts tests a field's value. sameKind is false if the term has a number and the field has none.
func (c *condition) accepts(f field) (accepted, sameKind bool) {
	if !c.numeric {
		isScalar := f.quoted || len(f.value) > 0
		return isScalar && !c.orders() && c.normalizer.test(f.value, c.values.equals), true
	}

	n, ok := parseDecimal(escape.StripColors(f.value))
	if !ok {
		return false, false
	}

	order := n.compare(c.operand)
	switch c.operator {
	case "<":
		return order < 0, true
	case "<=":
		return order <= 0, true
	case ">":
		return order > 0, true
	case ">=":
		return order >= 0, true
	default:
		return order == 0 && (!f.quoted || c.normalizer.test(f.value, c.values.equals)), true
	}
}
