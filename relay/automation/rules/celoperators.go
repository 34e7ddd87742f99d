package rules

import (
	"cmp"
	"fmt"
	"math"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// This file adapts CEL's binary operators to JSON, which has one number type: a sensor
// sends 31 and then 31.5. Standard CEL refuses to mix the two in arithmetic.

// binaryOp applies an operator. It returns nil if the left operand does not support it.
type binaryOp func(a, b ref.Val) ref.Val

var arithmeticOps = map[string]binaryOp{
	operators.Add:      method(traits.Adder.Add),
	operators.Subtract: method(traits.Subtractor.Subtract),
	operators.Multiply: method(traits.Multiplier.Multiply),
	operators.Divide:   method(traits.Divider.Divide),
	operators.Modulo:   modulo,
}

var comparisonOps = map[string]binaryOp{
	operators.Equals:        types.Equal,
	operators.NotEquals:     func(a, b ref.Val) ref.Val { return types.Bool(types.Equal(a, b) != types.True) },
	operators.Less:          ordering(func(order types.Int) bool { return order < 0 }),
	operators.LessEquals:    ordering(func(order types.Int) bool { return order <= 0 }),
	operators.Greater:       ordering(func(order types.Int) bool { return order > 0 }),
	operators.GreaterEquals: ordering(func(order types.Int) bool { return order >= 0 }),
	operators.In:            func(a, b ref.Val) ref.Val { return method(traits.Container.Contains)(b, a) },
}

func method[T any](f func(T, ref.Val) ref.Val) binaryOp {
	return func(a, b ref.Val) ref.Val {
		if receiver, ok := a.(T); ok {
			return f(receiver, b)
		}
		return nil
	}
}

func modulo(a, b ref.Val) ref.Val {
	x, xOK := a.(types.Double)
	y, yOK := b.(types.Double)
	switch {
	case !xOK || !yOK:
		return method(traits.Modder.Modulo)(a, b)
	case y == 0:
		return types.NewErr("modulus by zero")
	}
	return types.Double(math.Mod(float64(x), float64(y)))
}

// ordering returns an operator that orders as CEL does, except that two decimal texts count as numbers.
func ordering(holds func(order types.Int) bool) binaryOp {
	return method(func(a traits.Comparer, b ref.Val) ref.Val {
		if x, isText := a.(types.String); isText {
			y, _ := b.(types.String) // other values are not decimal text
			if order, ok := compareDecimalTexts(string(x), string(y)); ok {
				return types.Bool(holds(types.Int(order)))
			}
		}

		result := a.Compare(b)
		if order, ok := result.(types.Int); ok {
			return types.Bool(holds(order))
		}
		return result
	})
}

// mixedNumbers returns the declarations that let the type checker accept integers and
// decimals together. Results are dynamic so that == accepts either kind of number.
func mixedNumbers() []cel.EnvOption {
	declare := func(operator string, a, b *cel.Type) cel.EnvOption {
		return cel.Function(operator, cel.Overload(fmt.Sprint(a, operator, b), []*cel.Type{a, b}, cel.DynType))
	}
	options := []cel.EnvOption{cel.CrossTypeNumericComparisons(true), declare(operators.Modulo, cel.DoubleType, cel.DoubleType)}
	for operator := range arithmeticOps {
		options = append(options, declare(operator, cel.IntType, cel.DoubleType), declare(operator, cel.DoubleType, cel.IntType))
	}
	return options
}

// replaceOperator is a CEL decorator that turns operator calls into operations.
func replaceOperator(node interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
	call, ok := node.(interpreter.InterpretableCall)
	if !ok {
		return node, nil
	}
	apply, arithmetic := arithmeticOps[call.Function()]
	if !arithmetic {
		apply = comparisonOps[call.Function()]
	}
	if apply == nil {
		return node, nil
	}
	return &operation{call: call, left: call.Args()[0], right: call.Args()[1], apply: apply, arithmetic: arithmetic}, nil
}

// operation evaluates a binary operator. Unlike CEL's own node, it mixes numbers, names
// the operand types in errors and warns when text is compared with a number or a boolean.
type operation struct {
	call        interpreter.InterpretableCall
	left, right interpreter.InterpretableV2
	apply       binaryOp
	arithmetic  bool
	bit         uint64 // set for a comparison in a filter; see testBit
}

// ID implements [interpreter.InterpretableV2].
func (o *operation) ID() int64 { return o.call.ID() }

// Eval implements [interpreter.InterpretableV2].
func (o *operation) Eval(vars interpreter.Activation) ref.Val {
	return interpreter.EvalActivation(vars, o.Exec)
}

// Exec implements [interpreter.InterpretableV2].
func (o *operation) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	result := o.calculate(frame)
	if !types.IsError(result) {
		return result
	}

	if e := envelopeOf(frame); e != nil {
		e.faultyTest = cmp.Or(e.faultyTest, o.bit)
	}
	return result
}

func (o *operation) calculate(frame *interpreter.ExecutionFrame) ref.Val {
	a := o.left.Exec(frame)
	if types.IsError(a) {
		return a
	}
	b := o.right.Exec(frame)
	if types.IsError(b) {
		return b
	}
	if b == types.IntZero && o.call.Function() == operators.Divide {
		return types.NewErr("division by zero") // promotion would make 31.5 / 0 infinite
	}
	var result ref.Val
	if o.arithmetic {
		a, b = promote(a, b), promote(b, a)
		result = o.apply(a, b)
	} else {
		result = o.compare(frame, a, b)
	}
	// CEL has no error type for a missing overload.
	if err, failed := result.(*types.Err); result == nil || failed && err.Error() == "no such overload" {
		result = o.refuse(a, b)
	}
	if costs := frame.CostTracker(); costs != nil {
		costs.EvalBinary(frame, o.ID(), o.call, a, b, result)
	}
	return result
}

// refuse returns the error for operands of unsuitable types. It omits the values, which can be secrets.
func (o *operation) refuse(a, b ref.Val) ref.Val {
	symbol, _ := operators.FindReverse(o.call.Function())
	err := fmt.Errorf("cannot apply %s to %s and %s", symbol, celKind(a), celKind(b))
	if o.arithmetic && (isValueAsText(a.Value()) || isValueAsText(b.Value())) {
		err = valueAsTextError{err}
	}
	return types.WrapErr(err)
}

// compare applies a comparison. In the test of a state, it returns nil for operands of different
// types. CEL's && and || then treat the failure as SQL treats unknown.
func (o *operation) compare(frame *interpreter.ExecutionFrame, a, b ref.Val) ref.Val {
	e := envelopeOf(frame)
	if e == nil {
		return o.apply(a, b)
	}
	if o.sameKind(a, b) {
		e.diagnostics.Compared |= o.bit
		return o.apply(a, b)
	}

	intended := !e.strict && isLiteralOperand(o.right) && isOffline(sampleOf(b)) // as in [Where.diagnose]
	if kind := o.mixedKind(a, b); kind != "" && !e.valueAsText && !intended {
		e.faultyTest = o.bit
		e.mixedKind = kind
		e.valueAsText = isOperandAsText(o.left, a, kind) || isOperandAsText(o.right, b, kind)
	}
	if e.strict && !isNullLiteral(o.left) && !isNullLiteral(o.right) {
		return nil
	}
	return o.apply(a, b)
}

// envelopeOf returns the envelope that an expression tests, or nil for the expression of an action.
func envelopeOf(frame *interpreter.ExecutionFrame) *Envelope {
	value, _ := frame.ResolveName(envelopeVariable)
	e, _ := value.(*Envelope)
	return e
}

// sameKind reports whether the operands have the same type, other than null. For the operator in,
// one element of the list suffices.
func (o *operation) sameKind(a, b ref.Val) bool {
	if o.call.Function() != operators.In {
		return a != types.NullValue && celKind(a) == celKind(b)
	}

	list, ok := b.(traits.Lister)
	if !ok {
		return a != types.NullValue && mixedWithText(celKind(a), celKind(b)) == ""
	}
	for elements := list.Iterator(); elements.HasNext() == types.True; {
		if celKind(elements.Next()) == celKind(a) {
			return true
		}
	}
	return list.Size() == types.IntZero
}

// isOperandAsText is like isValueAsText for an operand with the value v. A literal counts only if
// it reads as the kind with which it is compared.
func isOperandAsText(operand interpreter.InterpretableV2, v ref.Val, kind string) bool {
	if isLiteralOperand(operand) {
		return readsAs(sampleOf(v), kind)
	}
	return isValueAsText(sampleOf(v))
}

// sampleOf returns the Go value of v or, for a list, of its first element.
func sampleOf(v ref.Val) any {
	if list, ok := v.(traits.Lister); ok {
		v = list.Get(types.IntZero)
	}
	return v.Value()
}

func isLiteralOperand(node interpreter.InterpretableV2) bool {
	_, ok := node.(interpreter.InterpretableConst)
	return ok
}

func isNullLiteral(node interpreter.InterpretableV2) bool {
	constant, ok := node.(interpreter.InterpretableConst)
	return ok && constant.Value() == types.NullValue
}

// promote converts v to a decimal if it is an integer and other is a decimal.
func promote(v, other ref.Val) ref.Val {
	if n, ok := v.(types.Int); ok && other.Type() == types.DoubleType {
		return types.Double(n)
	}
	return v
}

// mixedKind applies mixedWithText to the operands. The list of the operator in counts only if
// each element is mixed.
func (o *operation) mixedKind(a, b ref.Val) (kind string) {
	list, ok := b.(traits.Lister)
	if !ok || o.call.Function() != operators.In {
		return mixedWithText(celKind(a), celKind(b))
	}
	for elements := list.Iterator(); elements.HasNext() == types.True; {
		kind = mixedWithText(celKind(a), celKind(elements.Next()))
		if kind == "" {
			break
		}
	}
	return kind
}

// celKind names the type of a CEL value for users.
func celKind(v ref.Val) string {
	switch v.(type) {
	case types.String:
		return kindText
	case types.Int, types.Double:
		return kindNumber
	case types.Bool:
		return kindBoolean
	case types.Null:
		return "null"
	case types.Timestamp:
		return "timestamp"
	case types.Duration:
		return "duration"
	}
	return v.Type().TypeName()
}
