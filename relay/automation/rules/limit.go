package rules

import (
	"strings"

	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
)

// A limit is a test that orders a field and a number, such as "temperature is below 14".
type limit struct {
	field string
	op    string // lt, le, gt or ge
	value Number
}

var (
	limitWords    = map[string]string{"lt": "below", "le": "at most", "gt": "above", "ge": "at least"}
	celLimitsToOp = map[string]string{operators.Less: "lt", operators.LessEquals: "le", operators.Greater: "gt", operators.GreaterEquals: "ge"}
)

// limitOf reports whether f is a single limit: a [Where], or an expression such as double(event.c) > 30.
func limitOf(f Filter) (l limit, ok bool) {
	switch f := f.(type) {
	case Where:
		value, isNumber := f.Value.(Number)
		return limit{f.Field, f.Op, value}, isNumber && f.orders()
	case CEL:
		return celLimit(f.Expression)
	}
	return limit{}, false
}

func celLimit(expression string) (l limit, ok bool) {
	call := filterLanguage.parse(expression).AsCall() // the expression is valid
	l.op = celLimitsToOp[call.FunctionName()]
	if l.op == "" {
		return limit{}, false
	}

	switch value := call.Args()[1].AsLiteral().(type) {
	case types.Int:
		l.value = Int(int64(value))
	case types.Double:
		l.value = Number{isFloat: true, float: float64(value)}
	default:
		return limit{}, false
	}

	operand := call.Args()[0]
	if conversion := operand.AsCall(); conversion.FunctionName() == overloads.TypeConvertDouble {
		operand = conversion.Args()[0]
	}
	l.field, ok = strings.CutPrefix(celPath(operand), "event.")
	return l, ok
}

// String describes the values that pass l, as in "below 14".
func (l limit) String() string {
	return limitWords[l.op] + " " + strings.TrimSuffix(Text(l.value), ".0")
}

// overlaps reports whether l and other are a lower and an upper limit of one field, and a value passes both.
func (l limit) overlaps(other limit) bool {
	isLower := func(l limit) bool { return l.op == "gt" || l.op == "ge" }
	if l.field != other.field || isLower(l) == isLower(other) {
		return false
	}
	return Where{Op: l.op, Value: l.value}.passes(other.value) && Where{Op: other.op, Value: other.value}.passes(l.value)
}
