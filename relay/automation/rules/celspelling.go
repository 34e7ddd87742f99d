package rules

import (
	"slices"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
)

// checkExpression checks the spelling of an expression in the string p. Its messages do not quote the
// expression, which can be a hidden parameter.
func (p node) checkExpression(tree ast.Expr) {
	truncated := make(map[int64]bool) // the arguments of int(), whose fraction does not matter
	ast.PreOrderVisit(tree, ast.NewExprVisitor(func(e ast.Expr) {
		call := e.AsCall()
		text, isText := e.AsLiteral().(types.String)
		switch name := call.FunctionName(); {
		case isText:
			p.checkEventType(string(text))
		case name == overloads.TypeConvertInt && len(call.Args()) == 1:
			truncated[call.Args()[0].ID()] = true
		case name == operators.Divide && numberKindOf(e) == integerOrDecimal && !truncated[e.ID()]:
			p.fail("division", "215 / 10 is 21, but 215.0 / 10 is 21.5; to keep the fraction, write as in event.c / 10.0 "+
				"or double(event.a) / event.b, and to drop it, as in int(event.c) / 10")
		case readsUTC(call):
			p.fail("timezone", "%s() uses UTC, not local time; name your zone, as in %[1]s('Europe/Berlin'), or write %[1]s('UTC')", name)
		}
	}))
}

// zonedFunctions are the parts of a timestamp that differ between most time zones.
var zonedFunctions = []string{
	overloads.TimeGetHours, overloads.TimeGetDayOfWeek, overloads.TimeGetDate, overloads.TimeGetDayOfMonth,
	overloads.TimeGetDayOfYear, overloads.TimeGetMonth, overloads.TimeGetFullYear,
}

// readsUTC reports whether a call reads the hour or the date of a timestamp without a zone.
// It skips a calculated timestamp, to which the user may have added an offset.
func readsUTC(call ast.CallExpr) bool {
	if !slices.Contains(zonedFunctions, call.FunctionName()) || !call.IsMemberFunction() || len(call.Args()) > 0 {
		return false
	}

	target := call.Target()
	return target.AsIdent() == "ts" || target.AsCall().FunctionName() == overloads.TypeConvertTimestamp
}

// numberKind says which numbers an expression can yield. Arithmetic yields the greater kind of its operands.
type numberKind int

const (
	alwaysInteger    numberKind = iota
	integerOrDecimal            // such as a field, which a sender can write as 215 or as 215.0
	alwaysDecimal
)

// integerFunctions return an integer, as zonedFunctions do.
var integerFunctions = []string{
	overloads.TypeConvertInt, overloads.TypeConvertUint, overloads.Size,
	overloads.TimeGetMinutes, overloads.TimeGetSeconds, overloads.TimeGetMilliseconds,
}

// numberKindOf returns the kind of a numeric expression. CEL's type checker cannot tell it, because
// a field times a decimal has the same dynamic type as the field.
func numberKindOf(e ast.Expr) numberKind {
	switch e.AsLiteral().(type) {
	case types.Int, types.Uint:
		return alwaysInteger
	case types.Double:
		return alwaysDecimal
	}

	args := e.AsCall().Args()
	switch name := e.AsCall().FunctionName(); {
	case slices.Contains(integerFunctions, name), slices.Contains(zonedFunctions, name):
		return alwaysInteger
	case name == overloads.TypeConvertDouble, name == "round": // the parser takes math for the receiver
		return alwaysDecimal
	case name == operators.Negate:
		return numberKindOf(args[0])
	case arithmeticOps[name] != nil:
		return max(numberKindOf(args[0]), numberKindOf(args[1]))
	case name == operators.Conditional:
		if kind := numberKindOf(args[1]); kind == numberKindOf(args[2]) {
			return kind
		}
	}
	return integerOrDecimal
}
