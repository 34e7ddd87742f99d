package config

import (
	"encoding"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/terminal"
	"hearth/internal/base/input"
	"hearth/internal/base/lazyregexp"
)

// ParserOptions configures how all commands read flags, arguments and variables. Fields
// tagged type:"path" get "~/" expanded; relative paths stay relative. Fields tagged type:"bytes"
// stay as they are. All other values must be UTF-8.
func ParserOptions(warnings io.Writer) []kong.Option {
	parseDuration := func(text string) (time.Duration, error) {
		if warning := input.DurationWarning(text); warning != "" {
			terminal.PrintWarning(warnings, warning)
		}
		return input.Duration(text)
	}
	parseInterval := func(text string) (*time.Duration, error) {
		if warning := intervalWarning(text, "--at"); warning != "" {
			terminal.PrintWarning(warnings, warning)
		}
		warnOfMinutes(warnings, text)
		every, err := input.Duration(text)
		return &every, err
	}
	parseLifetime := func(text string) (*time.Duration, error) {
		warnOfMinutes(warnings, text)
		d, err := parseDuration(text)
		return &d, err
	}
	parseRetention := func(text string) (*time.Duration, error) {
		if bareM().MatchString(text) {
			return nil, errBareM
		}
		d, err := parseDuration(text)
		return &d, err
	}
	return []kong.Option{
		kong.WithBeforeReset(filterEnvironment),
		kong.PostBuild(requireUTF8),
		kong.NamedMapper("path", stringMapper(input.Path)),
		kong.NamedMapper("bytes", stringMapper(func(text string) (string, error) { return text, nil })),
		kong.NamedMapper("interval", mapper(parseInterval)),
		kong.NamedMapper("lifetime", mapper(parseLifetime)),
		kong.NamedMapper("retention", mapper(parseRetention)),
		kong.NamedMapper("size", warningMapper(warnings, input.SizeWarning)),
		kong.NamedMapper("moment", warningMapper(warnings, momentWarning)),
		kong.TypeMapper(reflect.TypeFor[bool](), boolMapper{}),
		typeMapper(parseDuration),
		typeMapper(parseLogLevel),
		typeMapper(parseInt),
		typeMapper(parseUint[uint]),
		typeMapper(parseUint[uint16]),
		typeMapper(parseUint[uint64]),
	}
}

// bareM matches a duration with the unit m, except in ISO 8601, which says what M means. A period
// that destroys data refuses that unit.
var bareM = lazyregexp.New(`^[^Pp]*[\d.][\s\pZ]*m(\PL|$)`)

var errBareM = errors.New(`m can mean months or minutes: write "6 months", 180d or 6min`)

var fewMinutes = lazyregexp.New(`^([1-9]|1[0-2]) ?m$`)

// warnOfMinutes warns of a value such as 6m for a flag where months are more likely.
func warnOfMinutes(warnings io.Writer, text string) {
	if fewMinutes().MatchString(text) {
		terminal.PrintWarning(warnings, "the m in "+text+" means minutes: write months, or min to confirm")
	}
}

// typeMapper registers parse for all values of type T.
func typeMapper[T any](parse func(string) (T, error)) kong.Option {
	return kong.TypeMapper(reflect.TypeFor[T](), mapper(parse))
}

func mapper[T any](parse func(string) (T, error)) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		if ctx.Scan.Peek().IsEOL() {
			return errors.New("missing value")
		}
		token, err := ctx.Scan.PopValue("a")
		if err != nil {
			return err
		}
		value, err := parse(token.String())
		if err != nil {
			return fmt.Errorf("invalid value %.100q: %w", token.String(), err)
		}
		target.Set(reflect.ValueOf(value))
		return nil
	}
}

// warningMapper decodes an [encoding.TextUnmarshaler], and prints the warning about its text, if any.
func warningMapper(warnings io.Writer, warn func(string) string) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		var text string
		if err := ctx.Scan.PopValueInto("value", &text); err != nil {
			return err
		}

		value := reflect.Indirect(target).Addr().Interface().(encoding.TextUnmarshaler)
		if err := value.UnmarshalText([]byte(text)); err != nil {
			return err
		}
		if warning := warn(text); warning != "" {
			terminal.PrintWarning(warnings, warning)
		}
		return nil
	}
}

// momentWarning is [input.DurationWarning] for an age. Text such as 09:30 is a time of day there.
func momentWarning(text string) string {
	if strings.Contains(text, ":") {
		return ""
	}
	return input.DurationWarning(strings.TrimSuffix(text, " ago"))
}

// stringMapper decodes one value into a string, or appends values to a slice.
func stringMapper(parse func(string) (string, error)) kong.MapperFunc {
	decode := mapper(parse)
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		if target.Kind() != reflect.Slice {
			return decode(ctx, reflect.Indirect(target))
		}
		for more := true; more; more = ctx.Value.Flag == nil && ctx.Scan.Peek().IsValue() {
			target.Set(reflect.Append(target, reflect.ValueOf("")))
			if err := decode(ctx, target.Index(target.Len()-1)); err != nil {
				return err
			}
		}
		return nil
	}
}

// boolMapper decodes a switch, whose value is optional.
type boolMapper struct{}

// IsBool implements [kong.BoolMapper].
func (boolMapper) IsBool() bool { return true }

// Decode implements [kong.Mapper].
func (boolMapper) Decode(ctx *kong.DecodeContext, target reflect.Value) error {
	if ctx.Scan.Peek().Type == kong.FlagValueToken {
		return mapper(parseBool)(ctx, target)
	}
	target.SetBool(true)
	return nil
}

func parseBool(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "yes", "on", "1":
		return true, nil
	case "false", "no", "off", "0":
		return false, nil
	}
	return false, errors.New("must be true or false")
}

// leadingZeros would make a number such as 010 octal.
var leadingZeros = lazyregexp.New(`^0+(\d)`)

func cleanNumber(text string) string {
	return leadingZeros().ReplaceAllString(strings.TrimSpace(text), "$1")
}

func parseInt(text string) (int, error) {
	n, err := strconv.ParseInt(cleanNumber(text), 0, 0)
	if err != nil {
		return 0, errors.New("must be a whole number, such as 20")
	}
	return int(n), nil
}

func parseUint[T uint | uint16 | uint64](text string) (T, error) {
	limit := uint64(^T(0))
	n, err := strconv.ParseUint(cleanNumber(text), 0, 64)
	if err != nil || n > limit {
		return 0, fmt.Errorf("must be a whole number from 0 to %d", limit)
	}
	return T(n), nil
}
