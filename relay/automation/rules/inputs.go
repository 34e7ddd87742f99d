package rules

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// inputs is what a filter reads of an envelope.
type inputs struct {
	fields []string // dotted paths; the event's type is the field "type"
	time   bool

	literals List // set only for an expression such as event.state == 'on'
}

func inputsOf(filters ...Filter) (in inputs) {
	for _, f := range filters {
		var part inputs
		switch f := f.(type) {
		case On:
			part.fields = []string{"type"}
		case Where:
			part.fields = []string{f.Field}
		case All:
			part = inputsOf(f.Of...)
		case Any:
			part = inputsOf(f.Of...)
		case Not:
			part = inputsOf(f.Filter)
		case CEL:
			part = *f.inputs
		}

		in.fields = append(in.fields, part.fields...)
		in.time = in.time || part.time
	}
	return in
}

// hasData reports whether the inputs include a field other than the type.
func (in inputs) hasData() bool {
	return slices.ContainsFunc(in.fields, func(field string) bool { return field != "type" })
}

// onlyField returns the field if the inputs are one field and its parents, and otherwise "".
func (in inputs) onlyField() string {
	if len(in.fields) == 0 || in.time {
		return ""
	}

	longest := slices.MaxFunc(in.fields, func(a, b string) int { return len(a) - len(b) })
	for _, field := range in.fields {
		if !strings.HasPrefix(longest+".", field+".") {
			return ""
		}
	}
	return longest
}

// literals returns the values that a single test checks its field for equality with.
func literals(f Filter) List {
	switch f := f.(type) {
	case On:
		return stringList(f.Types)
	case Not:
		return literals(f.Filter)
	case CEL:
		return f.inputs.literals
	case Where:
		if list, ok := f.Value.(List); ok && f.Op == "in" {
			return list
		}
		if f.Op == "eq" || f.Op == "ne" {
			return List{f.Value}
		}
	}
	return nil
}

// celInputs returns the inputs of an expression. The fields include the parents of nested fields.
func celInputs(root ast.Expr) (in inputs) {
	for _, path := range celPaths(root) {
		field, inEvent := strings.CutPrefix(path, "event.")
		if inEvent || path == "type" {
			in.fields = append(in.fields, field)
		}
		in.time = in.time || path == "ts"
	}

	call := root.AsCall()
	if op := call.FunctionName(); op == operators.Equals || op == operators.NotEquals {
		text, isText := call.Args()[1].AsLiteral().(types.String)
		if isText && celPath(call.Args()[0]) != "" {
			in.literals = List{string(text)}
		}
	}
	return in
}

// celPaths returns the variables of an expression, and the dotted paths that it selects from them.
func celPaths(root ast.Expr) (paths []string) {
	ast.PreOrderVisit(root, ast.NewExprVisitor(func(e ast.Expr) {
		if path := celPath(e); path != "" {
			paths = append(paths, path)
		}
	}))
	return paths
}

// celPath returns the path that e selects, or "" if e is another kind of expression.
func celPath(e ast.Expr) string {
	var parent, name string
	switch call := e.AsCall(); {
	case e.Kind() == ast.IdentKind:
		return e.AsIdent()
	case e.Kind() == ast.SelectKind:
		parent = celPath(e.AsSelect().Operand())
		name = e.AsSelect().FieldName()
	case call.FunctionName() == operators.Index:
		key, _ := call.Args()[1].AsLiteral().(types.String)
		parent = celPath(call.Args()[0])
		name = string(key)
	}

	if parent == "" || name == "" || strings.Contains(name, ".") { // a dotted path cannot express such a name
		return ""
	}
	return parent + "." + name
}
