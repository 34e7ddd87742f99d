package rules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
)

// Language is a Common Expression Language environment with a set of variables and a cost
// limit. It has the standard functions, join, format, math.round and localTime. Integers
// and decimals mix in arithmetic.
type Language struct {
	variables   map[string]any
	environment func() (*cel.Env, error)
}

// NewLanguage returns a language with the given variables. Each has a sample value that
// sets its type: a string, a [time.Time], an [Object] or a [List].
func NewLanguage(variables map[string]any) *Language {
	return newLanguage(variables, hostFunctions()...)
}

// newLanguage returns a language with the common functions and the given ones.
func newLanguage(variables map[string]any, functions ...cel.EnvOption) *Language {
	return &Language{variables, sync.OnceValues(func() (*cel.Env, error) { // slow, so built on first use
		options := slices.Concat(mixedNumbers(), commonFunctions(), functions)
		options = append(options, cel.DefaultUTCTimeZone(true), cel.ParserRecursionLimit(maxExpressionDepth))
		options = append(options, cel.EnableMacroCallTracking()) // for cel.ExprToString
		for variable, example := range variables {
			options = append(options, cel.Variable(variable, typeOf(example)))
		}
		return cel.NewEnv(options...)
	})}
}

func typeOf(example any) *cel.Type {
	switch example.(type) {
	case string:
		return cel.StringType
	case time.Time:
		return cel.TimestampType
	case List:
		return cel.ListType(cel.DynType)
	case Object:
		return cel.MapType(cel.StringType, cel.DynType)
	}
	return cel.DynType
}

// compile parses and type-checks an expression. The error describes the first problem and
// its position.
func (l *Language) compile(expression string) (*cel.Ast, error) {
	env, err := l.environment()
	if err != nil {
		return nil, err
	}
	tree, issues := env.Compile(expression)
	if issues.Err() == nil {
		return tree, nil
	}
	first := issues.Errors()[0]
	if first.Location.Line() < 1 { // no position
		return nil, errors.New(first.Message)
	}
	return nil, fmt.Errorf("line %d, column %d: %s", first.Location.Line(), first.Location.Column()+1, first.Message)
}

// parse returns the tree of an expression, which may use unknown variables. It returns nil for an
// expression with a syntax error.
func (l *Language) parse(expression string) ast.Expr {
	env, err := l.environment()
	if err != nil {
		return nil
	}
	tree, issues := env.Parse(expression)
	if issues.Err() != nil {
		return nil
	}
	return tree.NativeRep().Expr()
}

// program builds a cost-limited program from a checked expression.
func (l *Language) program(tree *cel.Ast, more ...cel.ProgramOption) (cel.Program, error) {
	if hasDynamicRegexp(tree) {
		return nil, errDynamicRegexp
	}
	env, err := l.environment()
	if err != nil {
		return nil, err
	}
	convertElementsDynamically(tree.NativeRep())
	options := append(make(costEstimator).options(), cel.CustomDecoratorV2(replaceOperator), cel.EvalOptions(cel.OptOptimize))
	return env.Program(tree, append(options, more...)...)
}

// convertElementsDynamically makes a call such as double(event.data['t']) select its overload when
// it runs. The type checker knows nothing about that element, and assumes the first overload.
func convertElementsDynamically(tree *ast.AST) {
	ast.PreOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		call := e.AsCall()
		converts := overloads.IsTypeConversionFunction(call.FunctionName()) && len(call.Args()) == 1
		if converts && call.Args()[0].AsCall().FunctionName() == operators.Index {
			tree.SetReference(e.ID(), ast.NewFunctionReference())
		}
	}))
}

// Expression is a compiled expression. It is safe for concurrent use.
type Expression struct {
	// Uses maps each referenced variable to the fields that are selected from it by name.
	// An empty name means that the variable is also used as a whole.
	Uses map[string][]string

	// Literal reports whether every possible result is written in the expression, as in
	// event.open ? 'on' : 'off'.
	Literal bool

	program cel.Program
	rounded bool // the outermost call is math.round, so 62.0 is written as 62
}

// Expression compiles an expression. Its errors can be shown to users.
func (l *Language) Expression(text string) (*Expression, error) {
	if runeCount(text) > MaxExpression {
		return nil, fmt.Errorf("expression exceeds %d characters", MaxExpression)
	}
	tree, err := l.compile(text)
	if err != nil {
		return nil, err
	}
	root := tree.NativeRep().Expr()
	x := &Expression{Uses: l.uses(tree), Literal: isLiteral(root), rounded: root.AsCall().FunctionName() == roundFunction}
	x.program, err = l.program(tree)
	return x, err
}

// isLiteral computes Expression.Literal.
func isLiteral(e ast.Expr) bool {
	if e.Kind() == ast.CallKind && e.AsCall().FunctionName() == operators.Conditional {
		args := e.AsCall().Args()
		return isLiteral(args[1]) && isLiteral(args[2])
	}
	return e.Kind() == ast.LiteralKind
}

// uses computes Expression.Uses.
func (l *Language) uses(tree *cel.Ast) map[string][]string {
	uses := make(map[string][]string)
	visited := make(map[int64]bool) // identifier nodes that are already recorded
	find := func(e ast.Expr, member string) {
		if e.Kind() != ast.IdentKind || visited[e.ID()] {
			return
		}
		variable := strings.TrimPrefix(e.AsIdent(), ".")
		if _, known := l.variables[variable]; known && !slices.Contains(uses[variable], member) {
			uses[variable] = append(uses[variable], member)
		}
		visited[e.ID()] = true
	}
	ast.PreOrderVisit(tree.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		switch e.Kind() {
		case ast.SelectKind:
			find(e.AsSelect().Operand(), e.AsSelect().FieldName())
		case ast.CallKind:
			args := e.AsCall().Args()
			if e.AsCall().FunctionName() == operators.Index && args[1].Kind() == ast.LiteralKind {
				if name, ok := args[1].AsLiteral().(types.String); ok {
					find(args[0], string(name))
				}
			}
		case ast.IdentKind:
			find(e, "")
		}
	}))
	return uses
}
