package ruleeditor

import (
	"regexp"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"hearth/ui/internal/widgets"
)

// condition compares an event field with a value.
type condition struct {
	field, op, value string

	// textField is set if events carry the field as a string, as those from forms and query
	// parameters do. A typed number would otherwise never match.
	textField bool
}

// Operators with special values. All but opMissing are JSON names.
const (
	opEqual   = "eq"
	opIn      = "in"
	opMatches = "matches"
	opExists  = "exists"
	opMissing = "missing"
)

var operators = []widgets.Option[string]{
	{Value: opEqual, Name: "is"},
	{Value: "ne", Name: "is not"},
	{Value: "gt", Name: "is above"},
	{Value: "ge", Name: "is at least"},
	{Value: "lt", Name: "is below"},
	{Value: "le", Name: "is at most"},
	{Value: opIn, Name: "is one of"},
	{Value: "contains", Name: "contains"},
	{Value: opMatches, Name: "matches"},
	{Value: opExists, Name: "exists"},
	{Value: opMissing, Name: "is missing"},
}

// orderings maps the ordering operators to CEL.
var orderings = map[string]string{"gt": ">", "ge": ">=", "lt": "<", "le": "<="}

// textComparison matches the CEL expression that compares a text field with a number.
var textComparison = regexp.MustCompile(`^double\(event\.([\w.]+)\) ([<>]=?) (\S+)$`)

// decimalComma matches a number such as 21,5, which would be compared as text.
var decimalComma = regexp.MustCompile(`^-?\d+,\d+$`)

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

// parseCondition reports whether filter is a comparison that the form can show.
func parseCondition(filter jsontext.Value) (*condition, bool) {
	var cel celJSON
	if decode(filter, &cel) {
		m := textComparison.FindStringSubmatch(cel.Expression)
		for op, symbol := range orderings {
			if m != nil && m[2] == symbol {
				c := &condition{field: m[1], op: op, value: m[3], textField: true}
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

func (c *condition) marshal() jsontext.Value {
	w := whereJSON{Kind: "where", Field: strings.TrimSpace(c.field), Op: c.op, Value: parseValue(c.value)}
	switch {
	case !c.needsValue():
		w.Op, w.Value = opExists, encode(c.op == opExists)
	case c.textField && orderings[c.op] != "" && w.Value.Kind() == '0':
		return encode(celJSON{"cel", "double(event." + w.Field + ") " + orderings[c.op] + " " + string(w.Value)})
	case c.op != opIn:
		w.Value = c.operand(c.value)
	case w.Value.Kind() != '[':
		var list []jsontext.Value
		for _, item := range splitNames(c.value) {
			list = append(list, c.operand(item))
		}
		w.Value = encode(list)
	}
	return encode(w)
}

// operand is like parseValue, but returns a string if nothing else can match.
func (c *condition) operand(text string) jsontext.Value {
	value := parseValue(text)
	if value.Kind() != '"' && (c.textField || c.op == opMatches) {
		return encode(string(value))
	}
	return value
}

func (c *condition) validate(m *mistakes, place string) {
	m.require(c.field, place, "Choose a field.")
	if c.needsValue() {
		m.require(c.value, place, `Enter a value, or "" for empty text.`)
	}
	if orderings[c.op] != "" && decimalComma.MatchString(strings.TrimSpace(c.value)) {
		m.add(place, "Write the number without a comma, such as 21.5 or 1000.")
	}
}
