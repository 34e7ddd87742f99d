package rules

import (
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// outline returns a filter that matches the same events as f, and whose parts the warnings can judge
// separately. In expressions, && becomes All, || becomes Any, and a choice of types becomes On.
func outline(f Filter) Filter {
	switch f := f.(type) {
	case All:
		return All{Of: outlines(f.Of)}
	case Any:
		return Any{Of: outlines(f.Of)}
	case CEL:
		tree, err := filterLanguage.compile(f.Expression)
		if err != nil {
			return f
		}
		if parts, err := celOutline(tree.NativeRep().Expr(), tree.NativeRep().SourceInfo()); err == nil {
			return parts
		}
	}
	return f
}

func outlines(filters []Filter) (parts []Filter) {
	for _, f := range filters {
		parts = append(parts, outline(f))
	}
	return parts
}

func celOutline(e ast.Expr, source *ast.SourceInfo) (Filter, error) {
	if names := celTypes(e); names != nil {
		return On{Types: names}, nil
	}

	operator := e.AsCall().FunctionName()
	if operator != operators.LogicalAnd && operator != operators.LogicalOr {
		return celFilter(e, source)
	}

	var parts []Filter
	for _, operand := range e.AsCall().Args() {
		part, err := celOutline(operand, source)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	if operator == operators.LogicalOr {
		return Any{Of: parts}, nil
	}
	return All{Of: parts}, nil
}

// celFilter compiles a part of an expression.
func celFilter(e ast.Expr, source *ast.SourceInfo) (Filter, error) {
	text, err := cel.ExprToString(e, source)
	if err != nil {
		return nil, err
	}
	f := CEL{Expression: text}
	err = f.compile()
	return f, err
}

// celTypes returns the types in type == 'a' or type in ['a', 'b'], and nil for other expressions.
func celTypes(e ast.Expr) (names []string) {
	args := e.AsCall().Args()
	if len(args) != 2 || args[0].AsIdent() != "type" {
		return nil
	}

	var values []ast.Expr
	switch e.AsCall().FunctionName() {
	case operators.Equals:
		values = args[1:]
	case operators.In:
		values = args[1].AsList().Elements()
	}

	for _, value := range values {
		name, ok := value.AsLiteral().(types.String)
		if !ok {
			return nil
		}
		names = append(names, string(name))
	}
	return names
}

// combine returns the result of f if judge gives the result of each single test in it.
func combine(f Filter, judge func(test Filter) truth) truth {
	switch f := f.(type) {
	case All:
		result := isTrue
		for _, part := range f.Of {
			result = min(result, combine(part, judge))
		}
		return result
	case Any:
		result := isFalse
		for _, part := range f.Of {
			result = max(result, combine(part, judge))
		}
		return result
	case Not:
		return combine(f.Filter, judge).not()
	}
	return judge(f)
}

// mayPass reports whether an outline can pass an event with the given fields, at a suitable time and
// with suitable values in the fields for which isOpen is true.
func mayPass(f Filter, fields Object, isOpen func(field string) bool) bool {
	event, err := ReadEvent([]byte(Text(fields)))
	if err != nil {
		return false
	}

	e := &Envelope{Type: plainText(fields["type"]), Event: event}
	return isFalse != combine(f, func(test Filter) truth {
		if in := inputsOf(test); in.time || slices.ContainsFunc(in.fields, isOpen) {
			return isUnknown
		}

		ok, _ := test.matches(e) // false after an error
		return truthOf(ok)
	})
}
