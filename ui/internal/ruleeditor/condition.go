package ruleeditor

import (
	"encoding/json/jsontext"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/widgets"
)

// condition compares an event field with a value.
type condition struct {
	field, op, value string
	encoding         fieldEncoding
	orMissing        bool // opNotEqual also matches a missing field; has no control

	stored string // the CEL from which the condition was read, or ""
}

// fieldEncoding is how events carry a number or Boolean. Forms and query parameters deliver
// strings, which a JSON number never matches.
type fieldEncoding int

const (
	encodedJSON fieldEncoding = iota
	encodedText
	encodedEither
)

// formField matches the fields in which a hook stores text, a form or a query.
var formField = lazyregexp.New(`^(data|query)(\.[\w:-]+)?$`)

// adapt sets the encoding from the recent values of the field that c compares.
func (c *condition) adapt(field string, recent *samples) {
	values := recent.fields[field]
	text := slices.ContainsFunc(values, func(v jsontext.Value) bool { return v.Kind() == '"' })
	other := slices.ContainsFunc(values, func(v jsontext.Value) bool { return v.Kind() != '"' && v.Kind() != 'n' })
	switch {
	case text && !other:
		c.encoding = encodedText
	case other && !text:
		c.encoding = encodedJSON
	case text, formField().MatchString(field):
		c.encoding = encodedEither
	}
}

// Operators with special values. All but opNoMatch and opMissing are JSON names.
const (
	opEqual    = "eq"
	opNotEqual = "ne"
	opIn       = "in"
	opContains = "contains"
	opMatches  = "matches"
	opNoMatch  = "no match"
	opExists   = "exists"
	opMissing  = "missing"
)

var operators = []widgets.Option[string]{
	{Value: opEqual, Name: "is"},
	{Value: opNotEqual, Name: "is not"},
	{Value: "gt", Name: "is above"},
	{Value: "ge", Name: "is at least"},
	{Value: "lt", Name: "is below"},
	{Value: "le", Name: "is at most"},
	{Value: opIn, Name: "is one of"},
	{Value: opContains, Name: "contains"},
	{Value: opMatches, Name: "matches"},
	{Value: opNoMatch, Name: "mismatches"},
	{Value: opExists, Name: "exists"},
	{Value: opMissing, Name: "is missing"},
}

// textComparison matches the CEL expression that converts a field and compares it.
var textComparison = lazyregexp.New(`^(?:double|bool)\(event((?:\.\w+|\['[\w:-]+'\])+)\) ([<>=!]=?) (\S+)$`)

// dynField matches the needless dyn(…) that releases up to 0.12 have stored around a field.
var dynField = lazyregexp.New(`dyn\((event[^()]*)\)`)

func withoutDyn(cel string) string { return dynField().ReplaceAllString(cel, "$1") }

// parseSelector returns the dotted path for the CEL that follows "event".
func parseSelector(cel string) string {
	path := strings.NewReplacer("['", ".", "']", "").Replace(cel)
	return strings.TrimPrefix(path, ".")
}

// decimalComma matches a number such as 21,5, which would be compared as text.
var decimalComma = lazyregexp.New(`^-?\d+,\d+$`)

type whereJSON struct {
	Kind  string         `json:"kind"`
	Field string         `json:"field"`
	Op    string         `json:"op"`
	Value jsontext.Value `json:"value"`
}

type celJSON struct {
	Kind       string `json:"kind"`
	Expression string `json:"expression"`
}

// parseFilterCondition is like parseCondition, but also accepts a negated "is", which an older job's rule has.
func parseFilterCondition(filter jsontext.Value) (*condition, bool) {
	c, ok := parseNegated(filter, opEqual)
	if !ok {
		return parseCondition(filter)
	}
	c.op = opNotEqual
	c.orMissing = true
	return c, true
}

// parseNegated returns the comparison that filter negates, if that comparison has the operator op.
func parseNegated(filter jsontext.Value, op string) (*condition, bool) {
	var not notJSON
	if !decode(filter, &not) || not.Kind != "not" {
		return nil, false
	}

	c, ok := parseCondition(encode(not.Filter))
	return c, ok && c.op == op
}

// parseCondition reports whether filter is a comparison that the form can show.
func parseCondition(filter jsontext.Value) (*condition, bool) {
	if c, ok := parseNegated(filter, opMatches); ok {
		c.op = opNoMatch
		return c, true
	}

	var cel celJSON
	if decode(filter, &cel) {
		m := textComparison().FindStringSubmatch(withoutDyn(cel.Expression))
		for op, symbol := range rules.CELOperators {
			if len(m) > 0 && m[2] == symbol {
				c := &condition{field: parseSelector(m[1]), op: op, value: m[3], encoding: encodedEither, stored: cel.Expression}
				if !c.isOrdering() {
					c.value = strings.TrimSuffix(c.value, ".0")
				}
				return c, slices.Equal(c.marshal(), encode(cel))
			}
		}
		return nil, false
	}
	var w whereJSON
	if !decode(filter, &w) || widgets.OptionName(operators, w.Op, "") == "" {
		return nil, false
	}
	c := &condition{field: w.Field, op: w.Op, value: formatValue(w.Value)}
	switch {
	case c.op == opExists && c.value == "false":
		c.op, c.value = opMissing, ""
	case c.op == opExists:
		c.value = ""
	case c.op == opIn:
		c.value = formatList(w.Value)
	}
	return c, slices.Equal(c.marshal(), encode(w))
}

// formatList returns a list separated by commas, or as JSON if that would be ambiguous.
func formatList(list jsontext.Value) string {
	var values []jsontext.Value
	var items []string
	if decode(list, &values) {
		for _, value := range values {
			items = append(items, formatValue(value))
		}
	}
	if text, ok := joinNames(items); ok && text != "" && parseValue(text).Kind() != '[' {
		return text
	}
	return formatValue(list)
}

func (c *condition) needsValue() bool { return c.op != opExists && c.op != opMissing }

func (c *condition) isOrdering() bool {
	return strings.ContainsAny(rules.CELOperators[c.op], "<>")
}

func (c *condition) marshal() jsontext.Value {
	w := whereJSON{Kind: "where", Field: strings.TrimSpace(c.field), Op: c.op, Value: parseValue(c.value)}
	switch convert, value := c.conversion(); {
	case !c.needsValue():
		w.Op, w.Value = opExists, encode(c.op == opExists)
	case convert != "":
		expression := rules.CELComparison(convert, w.Field, c.op, string(value))
		if expression == withoutDyn(c.stored) { // another spelling would restart the rule
			expression = c.stored
		}
		return encode(celJSON{"cel", expression})
	case c.op == opNotEqual && c.orMissing:
		w.Op = opEqual
		w.Value = c.operand(c.value)
		return encode(notJSON{"not", w})
	case c.op == opNoMatch:
		w.Op = opMatches
		w.Value = c.operand(c.value)
		return encode(notJSON{"not", w})
	case c.op != opIn:
		w.Value = c.operand(c.value)
	case w.Value.Kind() != '[':
		var list []jsontext.Value
		items := splitNames(c.value)
		for _, item := range items {
			plain, text := parseValue(item), c.operand(item)
			switch {
			case c.encoding != encodedEither, slices.Equal(plain, text):
				list = append(list, text)
			case slices.Contains(items, string(text)):
				list = append(list, plain)
			default:
				list = append(list, plain, text)
			}
		}
		w.Value = encode(list)
	}
	return encode(w)
}

// conversion returns the CEL function that makes the field comparable with value, or "" if
// none is needed. The functions accept both text and JSON values.
func (c *condition) conversion() (function string, value jsontext.Value) {
	switch {
	case c.isOrdering() && c.encoding != encodedJSON:
		value = parseValue(strings.Trim(c.value, `" `)) // suggestions for a text field are quoted
	case rules.CELOperators[c.op] != "" && c.encoding == encodedEither:
		value = parseValue(c.value)
	}
	return map[jsontext.Kind]string{'0': "double", 't': "bool", 'f': "bool"}[value.Kind()], value
}

// operand is like parseValue, but returns a string for a field that may hold text.
func (c *condition) operand(text string) jsontext.Value {
	value := parseValue(text)
	if value.Kind() != '"' && (c.encoding != encodedJSON && value.Kind() != 'n' || c.op == opMatches || c.op == opNoMatch) {
		return encode(string(value))
	}
	return value
}

func (c *condition) validate(m *mistakes, place string) {
	m.require(c.field, place, "Choose a field.")
	if c.needsValue() {
		m.require(c.value, place, `Enter a value, or "" for empty text.`)
	}
	if c.isOrdering() && decimalComma().MatchString(asciiMinus.Replace(strings.TrimSpace(c.value))) {
		m.add(place, "Write the number without a comma, such as 21.5 or 1000.")
	}
}

// textTest returns c as a filter, and reports whether c compares its field with text or with a
// list that has text.
func (c *condition) textTest() (w whereJSON, ok bool) {
	if strings.TrimSpace(c.value) == "" || !decode(c.marshal(), &w) {
		return w, false
	}
	return w, slices.Contains(w.Value, '"')
}
