package rules

import (
	"slices"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/overloads"
)

// zonedFunctions are the parts of a timestamp that differ between most time zones.
var zonedFunctions = []string{
	overloads.TimeGetHours, overloads.TimeGetDayOfWeek, overloads.TimeGetDate, overloads.TimeGetDayOfMonth,
	overloads.TimeGetDayOfYear, overloads.TimeGetMonth, overloads.TimeGetFullYear,
}

// warnOfUTC warns if the expression at p reads the hour or the date of a timestamp without a zone.
// It skips a calculated timestamp, to which the user may have added an offset.
func (p node) warnOfUTC(tree ast.Expr) {
	var function string
	ast.PreOrderVisit(tree, ast.NewExprVisitor(func(e ast.Expr) {
		call := e.AsCall()
		if !slices.Contains(zonedFunctions, call.FunctionName()) || !call.IsMemberFunction() || len(call.Args()) > 0 {
			return
		}
		if target := call.Target(); target.AsIdent() == "ts" || target.AsCall().FunctionName() == overloads.TypeConvertTimestamp {
			function = call.FunctionName()
		}
	}))

	if function != "" {
		p.warn("timezone", "%s() uses UTC, not local time; name your zone, as in %[1]s('Europe/Berlin'), or write %[1]s('UTC')", function)
	}
}

// warnOfUTCInAction applies warnOfUTC to the expressions of the action at p.
func (p node) warnOfUTCInAction(r *Rule) {
	if r.Then.Name == "worker" { // its expressions are not evaluated
		return
	}
	for _, template := range p.child("params", r.Then.Params, true).templates() {
		for _, tree := range template.expressionsWith("get") {
			template.warnOfUTC(tree)
		}
	}
}
