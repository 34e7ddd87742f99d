package rules

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/big"
	"time"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// maxOutput limits the total size of expression results, counted as string bytes plus one
// per value. A short expression can repeat its input many times.
const maxOutput = 4 << 20

// Bindings holds values for the variables of a [Language]. Bindings derived from the same
// call to [Bind] share one cost and output budget. They are not safe for concurrent use.
type Bindings struct {
	values map[string]any // converted for CEL
	usage  *usage
}

// usage is the cost and output size of the expressions evaluated so far.
type usage struct {
	cost   uint64
	output int
}

// Bind returns empty bindings with a new budget.
func Bind() Bindings { return Bindings{usage: new(usage)} }

// With returns a copy of b with a variable added or replaced. The value is a [time.Time]
// or a JSON value. An error in place of a value fails the expressions that read it.
func (b Bindings) With(variable string, value any) Bindings {
	values := make(map[string]any, len(b.values)+1)
	maps.Copy(values, b.values)
	values[variable] = native(value)
	return Bindings{values, b.usage}
}

// Value evaluates the expression and returns a JSON value. Timestamps and durations
// become strings.
func (x *Expression) Value(b Bindings) (any, error) {
	if b.usage.cost > maxCost {
		return nil, errCost
	}
	values := b.values
	if values == nil {
		values = map[string]any{}
	}
	v, details, err := x.program.Eval(values)
	if cost := details.ActualCost(); cost != nil {
		b.usage.cost += *cost
	}
	if _, ok := errors.AsType[interpreter.EvalCancelledError](err); ok {
		return nil, errCost
	}
	if err != nil {
		return nil, err
	}

	if n, ok := v.(types.Double); ok && x.rounded && math.Abs(float64(n)) < maxSafeInt && float64(n) == math.Trunc(float64(n)) {
		v = types.Int(n)
	}
	return b.usage.value(v, 0)
}

var (
	errOutputSize = fmt.Errorf("expression results exceed %d bytes", maxOutput)
	errNotFinite  = errors.New("result is NaN or infinite")
	errKeyType    = errors.New("result is a map with non-string keys")
)

// value converts a CEL value to a JSON value and counts its size.
func (s *usage) value(v ref.Val, depth int) (any, error) {
	if depth > maxDepth {
		return nil, errTooDeep
	}
	s.output++
	if text, ok := v.(types.String); ok {
		s.output += len(text)
	}
	if s.output > maxOutput {
		return nil, errOutputSize
	}
	switch v := v.(type) {
	case *types.Err:
		return nil, v
	case types.Null:
		return nil, nil //nolint:nilnil // null is a value
	case types.Bool:
		return bool(v), nil
	case types.String:
		return string(v), nil
	case types.Int:
		return Int(int64(v)), nil
	case types.Uint:
		return parseNumber(new(big.Int).SetUint64(uint64(v)).String()), nil
	case types.Double:
		if math.IsNaN(float64(v)) || math.IsInf(float64(v), 0) {
			return nil, errNotFinite
		}
		return Number{isFloat: true, float: float64(v)}, nil
	case types.Bytes:
		s.output += 2 * len(v)
		return base64.StdEncoding.EncodeToString(v), nil
	case types.Timestamp:
		return v.UTC().Format(time.RFC3339Nano), nil
	case types.Duration:
		return Duration(v.Microseconds()).String(), nil
	case traits.Mapper:
		return s.object(v, depth)
	case traits.Lister:
		return s.list(v, depth)
	}
	return nil, fmt.Errorf("result of type %s cannot be represented in JSON", v.Type().TypeName())
}

func (s *usage) object(m traits.Mapper, depth int) (any, error) {
	object := Object{}
	for names := m.Iterator(); names.HasNext() == types.True; {
		key := names.Next()
		name, ok := key.(types.String)
		if !ok {
			return nil, errKeyType
		}
		var err error
		s.output += len(name)
		if s.output > maxOutput {
			return nil, errOutputSize
		}
		if object[string(name)], err = s.value(m.Get(key), depth+1); err != nil {
			return nil, err
		}
	}
	return object, nil
}

func (s *usage) list(l traits.Lister, depth int) (any, error) {
	list := List{}
	for elements := l.Iterator(); elements.HasNext() == types.True; {
		v, err := s.value(elements.Next(), depth+1)
		if err != nil {
			return nil, err
		}
		list = append(list, v)
	}
	return list, nil
}
