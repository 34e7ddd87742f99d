package automation

import "strings"

// Operators maps the comparing operators of a where filter to CEL.
var Operators = map[string]string{"eq": "==", "ne": "!=", "gt": ">", "ge": ">=", "lt": "<", "le": "<="}

// Compare returns an expression such as double(event.data.gust) > 25. The function is double or
// bool, op is in [Operators], and value is JSON.
func Compare(function, path, op, value string) string {
	isInteger := function == "double" && !strings.ContainsAny(value, ".eE")
	if isInteger && (op == "eq" || op == "ne") {
		value += ".0" // == and != need operands of one type
	}
	return function + "(" + Selector(path) + ") " + Operators[op] + " " + value
}

// Selector returns the CEL for a dotted path, as in event.data['switch:0'].power.
func Selector(path string) string {
	var b strings.Builder
	for name := range strings.SplitSeq(path, ".") {
		if strings.ContainsAny(name, ":-") || name == "in" { // in is an operator
			b.WriteString("['" + name + "']")
		} else {
			b.WriteString("." + name)
		}
	}

	field := "event" + b.String()
	if strings.HasSuffix(field, "]") { // a relay of 0.6 cannot convert an element without it
		return "dyn(" + field + ")"
	}
	return field
}
