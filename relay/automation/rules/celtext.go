package rules

import "strings"

// CELOperators maps the comparing operators of a where filter to CEL.
var CELOperators = map[string]string{"eq": "==", "ne": "!=", "gt": ">", "ge": ">=", "lt": "<", "le": "<="}

// CELComparison returns CEL that converts a field's text and compares it, as in double(event.data.gust) > 25.
// The function is double or bool, op is in [CELOperators], and value is JSON.
func CELComparison(function, path, op, value string) string {
	isInteger := function == "double" && !strings.ContainsAny(value, ".eE")
	if isInteger && (op == "eq" || op == "ne") {
		value += ".0" // == and != need operands of one type
	}
	return function + "(" + CELSelector(path) + ") " + CELOperators[op] + " " + value
}

// CELSelector returns the CEL for a dotted path, as in event.data['switch:0'].power.
func CELSelector(path string) string {
	var b strings.Builder
	for name := range strings.SplitSeq(path, ".") {
		if strings.ContainsAny(name, ":-") || name == "in" { // in is an operator
			b.WriteString("['" + name + "']")
		} else {
			b.WriteString("." + name)
		}
	}
	return "event" + b.String()
}
