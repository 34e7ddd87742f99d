package rules

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/interpreter"
)

// maxCost limits the cost of one expression for one event, because clients control the
// size of events. The unit is CEL's, where a comparison costs 1; the limit amounts to
// tens of milliseconds. All expressions of a rule together can cost at most twice as
// much.
const maxCost = 100_000

// CEL matches events for which a Common Expression Language expression is true. The
// variables event, type and ts and the standard functions are available. As with [Where],
// a missing field does not match.
type CEL struct {
	Expression string

	program cel.Program
	inputs  *inputs // a pointer keeps CEL comparable
	bit     uint64  // the test's bit in Diagnostics.Compared
}

// maxExpressionDepth limits expression nesting. Type-checking nested lists is worse than
// quadratic in their depth and takes hours at depth 200.
const maxExpressionDepth = 30

// filterLanguage is the environment of CEL filters.
var filterLanguage = newLanguage(map[string]any{"event": Object{}, "type": "", "ts": time.Time{}})

func (p node) cel() Filter {
	get, ok := p.object("kind", "expression")
	if !ok {
		return All{}
	}
	p.v.expressions++
	if p.v.expressions > MaxExpressions {
		p.fail("too_long", "the rule has more than %d CEL expressions", MaxExpressions)
		return All{}
	}
	m := get("expression")
	f := CEL{Expression: m.text(MaxExpression)}
	if runeCount(f.Expression) > MaxExpression || m.value == nil {
		return f
	}
	f.bit = p.v.testBit()
	if err := f.compile(cel.CustomDecoratorV2(p.v.addTestBit)); err != nil {
		m.fail("expression", "invalid CEL condition: %v", err)
	}
	return f
}

// addTestBit is a CEL decorator that makes each comparison a test of its own. Otherwise the events
// for which && stops early would hide a comparison that always fails.
func (v *validator) addTestBit(node interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
	if o, ok := node.(*operation); ok && !o.arithmetic {
		o.bit = v.testBit()
	}
	return node, nil
}

func (f *CEL) compile(options ...cel.ProgramOption) error {
	tree, err := filterLanguage.compile(f.Expression)
	if err != nil {
		return err
	}
	if kind := tree.OutputType(); !kind.IsEquivalentType(cel.BoolType) && !kind.IsEquivalentType(cel.DynType) {
		return fmt.Errorf("result type is %s, not bool", kind)
	}

	f.inputs = new(celInputs(tree.NativeRep().Expr()))
	f.program, err = filterLanguage.program(tree, options...)
	return err
}

func (f CEL) matches(e *Envelope) (bool, error) {
	result, err := f.evaluate(e, false)
	return result == isTrue, err
}

// evaluate returns the expression's result, which is unknown if it fails. If strict is set,
// comparing values of different types fails.
func (f CEL) evaluate(e *Envelope, strict bool) (truth, error) {
	if err := e.Event.makeNative(); err != nil {
		return isUnknown, err
	}
	if e.expressionCost > maxCost {
		return isUnknown, errCost
	}
	e.mixedKind = ""
	e.faultyTest = 0
	e.valueAsText = false
	e.strict = strict
	v, details, err := f.program.Eval(activation{e})
	if cost := details.ActualCost(); cost != nil {
		e.expressionCost += *cost
	}
	if _, ok := errors.AsType[interpreter.EvalCancelledError](err); ok {
		return isUnknown, errCost
	}
	if long, ok := errors.AsType[*tooLongError](err); ok {
		return isUnknown, long
	}
	f.diagnose(e, v, err)
	if result, ok := v.(types.Bool); ok {
		return truthOf(bool(result)), nil
	}
	return isUnknown, nil
}

// diagnose records the diagnostics for a result of the expression.
func (f CEL) diagnose(e *Envelope, result ref.Val, err error) {
	if err != nil {
		// CEL has no error type for a missing field.
		if field, missing := strings.CutPrefix(err.Error(), "no such key: "); missing {
			f.noteMissing(e, field)
			err = nil
		}
	}

	fault, valueAsText := describeFault(e, result, err)
	switch {
	case valueAsText:
		e.warn("expression %s %s", excerpt(f.Expression), fault)
	case fault != "":
		e.noteWrongType(cmp.Or(e.faultyTest, f.bit), "expression "+excerpt(f.Expression)+" "+fault)
	case !types.IsError(result):
		e.diagnostics.Evaluated = e.diagnostics.Evaluated || !isAboutRule(e.Type)
		e.diagnostics.Compared |= f.bit
	}
}

func (f CEL) noteMissing(e *Envelope, field string) {
	if !isAboutRule(e.Type) {
		e.diagnostics.Missing = "expression " + excerpt(f.Expression) + ` failed: field "` + excerpt(field) + `" is missing`
	}
}

// describeFault says what an expression has done wrong, or returns "". It also reports whether the
// cause is text that reads as a number or a state.
func describeFault(e *Envelope, result ref.Val, err error) (fault string, valueAsText bool) {
	_, valueAsText = errors.AsType[valueAsTextError](err)
	switch {
	case e.mixedKind == kindBoolean && !valueAsText:
		return "compares text with a boolean; write 'true' for text and true for a boolean", e.valueAsText
	case e.mixedKind == kindNumber && !valueAsText:
		return "compares text with a number; convert the text with double()", e.valueAsText
	case err != nil:
		reason := strings.Replace(err.Error(), "no such overload", "a value has the wrong type", 1)
		return "failed: " + excerpt(reason), valueAsText
	case !types.IsError(result) && result.Type() != types.BoolType:
		return "failed: its result is of type " + celKind(result) + ", not true or false", isValueAsText(result.Value())
	}
	return "", false
}

var errCost = errors.New("expression exceeds the cost limit for this event")

// envelopeVariable resolves to the *Envelope. It is not an identifier, so expressions
// cannot use it.
const envelopeVariable = "#envelope"

// activation exposes an envelope to CEL.
type activation struct{ *Envelope }

// ResolveName implements [cel.Activation].
func (a activation) ResolveName(name string) (any, bool) {
	switch name {
	case "event":
		return a.Event.native, true
	case "type":
		return a.Type, true
	case envelopeVariable:
		return a.Envelope, true
	case "ts":
		return a.Time(), true
	}
	return nil, false
}

// Parent implements [cel.Activation].
func (activation) Parent() cel.Activation { return nil }

// makeNative converts the whole event for CEL and caches the result.
func (e *Event) makeNative() error {
	if e.native != nil {
		return nil
	}
	all := make(map[string]any, len(e.members))
	values := 0
	for i := range e.members {
		m := &e.members[i]
		m.decode()
		values += m.values
		if m.err == nil && values > maxValues {
			return errTooManyValues
		}
		if m.err != nil {
			return m.err
		}
		all[string(m.name)] = native(m.value)
	}
	e.native = all
	return e.err
}

// native converts a JSON value for CEL. Integers that fit become int64, other numbers
// float64.
func native(v any) any {
	switch v := v.(type) {
	case error:
		return types.WrapErr(v)
	case Number:
		if v.isInt64() {
			return v.integer
		}
		return v.Float64()
	case List:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = native(element)
		}
		return list
	case Object:
		object := make(map[string]any, len(v))
		for name, member := range v {
			object[name] = native(member)
		}
		return object
	}
	return v
}

func (f CEL) canonical() record { return record{{"kind", "cel"}, {"expression", f.Expression}} }
