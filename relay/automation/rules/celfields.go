package rules

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// celFieldTests returns a filter for [FieldCheck], which cannot be evaluated. It has the && and || of
// an expression, its choices of types, and a Where for each field that is not optional.
func celFieldTests(e ast.Expr, optional []string) Filter {
	if names := celTypes(e); names != nil {
		return On{Types: names}
	}

	if field, inEvent := strings.CutPrefix(celPath(e), "event."); inEvent && e.AsSelect().IsTestOnly() {
		return Where{Field: field, Op: "exists", Value: true}
	}

	var parts []Filter
	operator := e.AsCall().FunctionName()
	if operator == operators.LogicalAnd || operator == operators.LogicalOr {
		for _, operand := range e.AsCall().Args() {
			parts = append(parts, celFieldTests(operand, optional))
		}
	} else {
		for _, path := range celPaths(e) {
			field, inEvent := strings.CutPrefix(path, "event.")
			if inEvent && !slices.ContainsFunc(optional, func(other string) bool { return areNested(path, other) }) {
				parts = append(parts, Where{Field: field})
			}
		}
	}

	if operator == operators.LogicalOr {
		return Any{Of: parts}
	}
	return All{Of: parts}
}

// celOptional returns the paths that an expression tests with has or in, or reads in only one branch.
func celOptional(root ast.Expr) (paths []string) {
	ast.PreOrderVisit(root, ast.NewExprVisitor(func(e ast.Expr) {
		switch call := e.AsCall(); {
		case e.AsSelect().IsTestOnly():
			paths = append(paths, celPath(e))
		case call.FunctionName() == operators.In:
			name, _ := call.Args()[0].AsLiteral().(types.String)
			paths = append(paths, celPath(call.Args()[1])+"."+string(name))
		case call.FunctionName() == operators.Conditional:
			paths = slices.Concat(paths, celPaths(call.Args()[1]), celPaths(call.Args()[2]))
		}
	}))
	return slices.DeleteFunc(paths, func(path string) bool { return path == "event" })
}

// areNested reports whether two paths are equal, or one is below the other.
func areNested(a, b string) bool {
	return strings.HasPrefix(a+".", b+".") || strings.HasPrefix(b+".", a+".")
}
