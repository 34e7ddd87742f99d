package rules

import (
	"errors"
	"math"
	"strings"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/ext"
)

// This file adds functions to standard CEL. Their errors never quote a value, because it
// can be a secret.

// Function names. Only localTime is not from cel-go's extensions.
const (
	formatFunction    = "format"
	joinFunction      = "join"
	localTimeFunction = "localTime"
	roundFunction     = "math.round"
)

// maxDecimals limits the decimals of math.round and format. A float64 has no more.
const maxDecimals = 17

// commonFunctions returns the functions of all expressions. Their results depend only on
// their arguments.
func commonFunctions() []cel.EnvOption {
	list := cel.ListType(cel.DynType)
	return []cel.EnvOption{
		trimmedConversion(overloads.TypeConvertDouble, overloads.StringToDouble, cel.DoubleType),
		trimmedConversion(overloads.TypeConvertInt, overloads.StringToInt, cel.IntType),
		trimmedConversion(overloads.TypeConvertUint, overloads.StringToUint, cel.UintType),
		cel.Function(roundFunction, // dynamic results, as in mixedNumbers
			cel.Overload("round", []*cel.Type{cel.DynType}, cel.DynType, cel.FunctionBinding(round)),
			cel.Overload("round_decimals", []*cel.Type{cel.DynType, cel.IntType}, cel.DynType, cel.FunctionBinding(round))),
		cel.Function(joinFunction,
			cel.MemberOverload("join_plain", []*cel.Type{list}, cel.StringType, cel.FunctionBinding(join)),
			cel.MemberOverload("join_separator", []*cel.Type{list, cel.StringType}, cel.StringType, cel.FunctionBinding(join))),
		limitedFormat,
	}
}

// hostFunctions returns the functions that depend on the computer. Filters lack them, so
// that firing depends only on the log.
func hostFunctions() []cel.EnvOption {
	return []cel.EnvOption{cel.Function(localTimeFunction,
		cel.Overload("local_time", []*cel.Type{cel.DynType}, cel.StringType, cel.FunctionBinding(localTime)),
		cel.Overload("local_time_zone", []*cel.Type{cel.DynType, cel.StringType}, cel.StringType, cel.FunctionBinding(localTime)))}
}

// trimmedConversion makes a conversion from text ignore surrounding white space, such as
// the line feed of echo.
func trimmedConversion(function, overload string, to *cel.Type) cel.EnvOption {
	convert := func(v ref.Val) ref.Val {
		trimmed := strings.TrimSpace(string(v.(types.String)))
		result := types.String(trimmed).ConvertToType(to)
		if err, failed := result.(*types.Err); failed && isValueAsText(trimmed) {
			return types.WrapErr(valueAsTextError{err})
		}
		return result
	}
	return cel.Function(function, cel.Overload(overload, []*cel.Type{cel.StringType}, to, cel.UnaryBinding(convert)))
}

// round implements math.round(number) and math.round(number, decimals). Halves round away
// from zero. The result is a decimal, so that math.round(x * 10) / 10 keeps its fraction.
func round(args ...ref.Val) ref.Val {
	var x float64
	switch n := args[0].(type) {
	case types.Double:
		x = float64(n)
	case types.Int:
		x = float64(n)
	case types.Uint:
		x = float64(n)
	case types.String:
		return types.NewErr("math.round needs a number; convert the text with double()")
	default:
		return types.NewErr("math.round needs a number, not %s", celKind(n))
	}

	var decimals types.Int
	if len(args) > 1 {
		decimals = args[1].(types.Int)
	}
	if decimals < 0 || decimals > maxDecimals {
		return types.NewErr("math.round needs 0 to %d decimals", maxDecimals)
	}

	scale := math.Pow10(int(decimals))
	if math.Abs(x*scale) >= maxSafeInt { // x has no further digits
		return types.Double(x)
	}
	rounded := math.Round(x*scale) / scale
	if rounded == 0 {
		return types.Double(0) // not -0
	}
	return types.Double(rounded)
}

// join implements list.join() and list.join(separator). Unlike cel-go's join, it also
// accepts numbers, booleans and null, and checks its cost first.
func join(args ...ref.Val) ref.Val {
	if joinCost(args) > maxCost {
		return types.WrapErr(errCost)
	}

	var parts []string
	for elements := args[0].(traits.Lister).Iterator(); elements.HasNext() == types.True; {
		switch v := elements.Next().(type) {
		case types.Null:
			parts = append(parts, "")
		case types.Double:
			text := Text(Number{isFloat: true, float: float64(v)})
			parts = append(parts, strings.TrimSuffix(text, ".0"))
		default:
			text, ok := v.ConvertToType(types.StringType).(types.String)
			if !ok {
				return types.NewErr("cannot join an element of type %s; select a field first, as in list.map(x, x.name)", celKind(v))
			}
			parts = append(parts, string(text))
		}
	}

	var separator types.String
	if len(args) > 1 {
		separator = args[1].(types.String)
	}
	return types.String(strings.Join(parts, string(separator)))
}

// limitedFormat is a [cel.EnvOption] that declares cel-go's text.format(list), without the
// rest of its string extension. It checks the cost first, and refuses lists and maps as
// values, because their size is unknown.
func limitedFormat(env *cel.Env) (*cel.Env, error) {
	extension, err := cel.NewCustomEnv(ext.Strings(ext.StringsMaxPrecision(maxDecimals)))
	if err != nil {
		return nil, err
	}
	bindings, err := extension.Functions()[formatFunction].Bindings()
	if err != nil {
		return nil, err
	}
	if len(bindings) == 0 || bindings[0].Function == nil {
		return nil, errors.New("cel-go has no format function")
	}

	format := func(args ...ref.Val) ref.Val {
		if formatCost(args) > maxCost {
			return types.WrapErr(errCost)
		}
		for values := args[1].(traits.Lister).Iterator(); values.HasNext() == types.True; {
			if v, nested := values.Next().(traits.Iterable); nested {
				return types.NewErr("cannot format a %s; select a field, or use join", celKind(v.(ref.Val)))
			}
		}
		return bindings[0].Function(args...)
	}
	signature := []*cel.Type{cel.StringType, cel.ListType(cel.DynType)}
	return cel.Function(formatFunction, cel.MemberOverload("format_list", signature, cel.StringType, cel.FunctionBinding(format)))(env)
}

// localTime implements localTime(time) and localTime(time, zone). The time is a timestamp,
// RFC 3339 text or Unix seconds. The result names its zone, because containers default to UTC.
func localTime(args ...ref.Val) ref.Val {
	value := args[0]
	if seconds, ok := value.(types.Double); ok {
		value = seconds.ConvertToType(types.IntType)
	}
	at, ok := value.ConvertToType(types.TimestampType).(types.Timestamp)
	if !ok {
		return types.NewErr("localTime needs a timestamp, Unix seconds or text such as 2026-03-08T07:00:00Z")
	}
	if at.IsZero() { // Go programs send it for "no time", as in Alertmanager's endsAt
		return types.String("")
	}

	zone := time.Local
	if len(args) > 1 {
		var err error
		zone, err = loadZone(string(args[1].(types.String)))
		if err != nil {
			return types.WrapErr(err)
		}
	}
	return types.String(at.In(zone).Format("2006-01-02 15:04 MST"))
}
