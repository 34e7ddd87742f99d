package rules

import (
	"errors"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// This file closes gaps in CEL's cost model. CEL checks its limit after each call, which
// is too late for a search of many megabytes. Extension functions that amplify their
// input, such as replace, are not enabled; join and format check their cost before they run.

// costEstimator prices the calls of one expression. It holds the expression's regular
// expressions by source text.
type costEstimator map[string]*limitedRegexp

const (
	// bytesPerCost is the number of string bytes per cost unit, as elsewhere in CEL.
	bytesPerCost = 10

	// stepsPerCost is the number of search steps per cost unit. CEL's own estimate uses
	// the length of a regular expression, but a few characters can compile to a thousand
	// instructions.
	stepsPerCost = 100

	// maxJoinedScalar and maxFormattedScalar bound the bytes that join and format write
	// for a value other than text. format writes all 309 digits of the largest float.
	maxJoinedScalar    = 40
	maxFormattedScalar = 330

	// zoneCost is the cost of loading a time zone, which reads a file.
	zoneCost = 200
)

// options returns the program options that enforce the limits.
func (b costEstimator) options() []cel.ProgramOption {
	return []cel.ProgramOption{
		cel.CostTracking(b),
		cel.CostLimit(maxCost),
		cel.OptimizeRegex( // as a function and as a method
			&interpreter.RegexOptimization{Function: overloads.Matches, OverloadID: overloads.Matches, RegexIndex: 1, Factory: b.search},
			&interpreter.RegexOptimization{Function: overloads.Matches, OverloadID: overloads.MatchesString, RegexIndex: 1, Factory: b.search},
		),
	}
}

// CallCost implements [interpreter.ActualCostEstimator]; nil selects CEL's default. The
// default treats concatenation of dynamically typed strings and lists as almost free,
// although x + x doubles the size each time.
func (b costEstimator) CallCost(function, _ string, args []ref.Val, result ref.Val) *uint64 {
	switch function {
	case operators.Add:
		switch result := result.(type) {
		case types.String:
			return new(1 + uint64(len(result))/bytesPerCost)
		case types.Bytes:
			return new(1 + uint64(len(result))/bytesPerCost)
		case traits.Lister:
			if size, ok := result.Size().(types.Int); ok {
				return new(1 + uint64(size))
			}
		}
	case overloads.Matches:
		in, isText := args[0].(types.String)
		text, _ := args[1].(types.String)
		if p := b[string(text)]; p != nil && isText {
			return new(1 + uint64(p.cost(string(in)))/stepsPerCost)
		}
	case overloads.TypeConvertDouble, overloads.TypeConvertInt, overloads.TypeConvertUint:
		return new(1 + textSize(args[0])/stepsPerCost)
	case joinFunction:
		return new(joinCost(args))
	case formatFunction:
		return new(formatCost(args))
	case localTimeFunction:
		return new(1 + textSize(args[0])/bytesPerCost + zoneCost*uint64(len(args)-1))
	}
	return nil
}

// joinCost returns the cost of a call to join. It depends only on the arguments, so that a
// call that fails is not free.
func joinCost(args []ref.Val) uint64 {
	var separator uint64
	if len(args) > 1 {
		separator = textSize(args[1])
	}
	return listCost(args[0], separator, maxJoinedScalar)
}

// formatCost is like joinCost for format.
func formatCost(args []ref.Val) uint64 {
	return textSize(args[0])/bytesPerCost + listCost(args[1], 0, maxFormattedScalar)
}

// listCost returns the cost of writing the elements of list as text. separator is the
// bytes added to each element, and scalar the bytes of an element other than text. It
// stops counting above maxCost.
func listCost(list ref.Val, separator, scalar uint64) uint64 {
	cost := uint64(1)
	l, ok := list.(traits.Lister)
	if !ok {
		return cost
	}

	for elements := l.Iterator(); cost <= maxCost && elements.HasNext() == types.True; {
		size := scalar
		switch v := elements.Next().(type) {
		case types.String:
			size = uint64(len(v))
		case types.Bytes:
			size = uint64(len(v))
		}
		cost += 1 + (size+separator)/bytesPerCost
	}
	return cost
}

// textSize returns the length of v in bytes, or 0 if it is not text.
func textSize(v ref.Val) uint64 {
	text, _ := v.(types.String)
	return uint64(len(text))
}

// search replaces a call to matches with one that is precompiled and limited like the
// searches of [Where].
func (b costEstimator) search(call interpreter.InterpretableCall, text string) (interpreter.InterpretableCall, error) {
	p, err := compileRegexp(text)
	if err != nil {
		return nil, err
	}
	b[text] = p
	return interpreter.NewCall(call.ID(), call.Function(), call.OverloadID(), call.Args(), func(values ...ref.Val) ref.Val {
		in, ok := values[0].(types.String)
		if !ok {
			return types.NoSuchOverloadErr()
		}
		found, err := p.find(string(in), new(int))
		if err != nil {
			return types.WrapErr(err)
		}
		return types.Bool(found)
	}), nil
}

var errDynamicRegexp = errors.New("the pattern of matches must be a string literal")

// hasDynamicRegexp reports whether a pattern is computed, and so could come from an
// event.
func hasDynamicRegexp(tree *cel.Ast) (dynamic bool) {
	ast.PreOrderVisit(tree.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if e.Kind() != ast.CallKind || e.AsCall().FunctionName() != overloads.Matches {
			return
		}
		args := e.AsCall().Args()
		dynamic = dynamic || len(args) == 0 || args[len(args)-1].Kind() != ast.LiteralKind
	}))
	return dynamic
}
