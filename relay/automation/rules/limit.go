package rules

import (
	"math"
	"slices"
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
	limitWords  = map[string]string{"lt": "below", "le": "at most", "gt": "above", "ge": "at least"}
	celLimitOps = map[string]string{operators.Less: "lt", operators.LessEquals: "le", operators.Greater: "gt", operators.GreaterEquals: "ge"}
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
	l.op = celLimitOps[call.FunctionName()]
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

// limitsIn returns the limits of an outline, apart from negated limits.
func limitsIn(f Filter) (limits []limit) {
	var parts []Filter
	switch f := f.(type) {
	case All:
		parts = f.Of
	case Any:
		parts = f.Of
	}
	for _, part := range parts {
		limits = append(limits, limitsIn(part)...)
	}

	if l, isLimit := limitOf(f); isLimit {
		limits = append(limits, l)
	}
	return limits
}

func (l limit) where() Where { return Where{Field: l.field, Op: l.op, Value: l.value} }

// String describes the values that pass l, as in "below 14".
func (l limit) String() string { return limitWords[l.op] + " " + l.value.shortText() }

// shortText formats a whole number without a fraction.
func (n Number) shortText() string { return strings.TrimSuffix(Text(n), ".0") }

// overlaps reports whether l and other are a lower and an upper limit of one field, and a whole number
// passes both. A count that is above 0 is never below 1.
func (l limit) overlaps(other limit) bool {
	isLower := func(l limit) bool { return l.op == "gt" || l.op == "ge" }
	if l.field != other.field || isLower(l) == isLower(other) {
		return false
	}

	nearest := math.Round(l.value.Float64())
	return slices.ContainsFunc([]float64{nearest - 1, nearest, nearest + 1}, func(value float64) bool {
		n := Number{isFloat: true, float: value}
		return l.where().passes(n) && other.where().passes(n)
	})
}
