package rules

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"math/big"
	"strconv"
	"strings"

	"hearth/internal/base/input"
)

// Number is a JSON number: an exact integer of up to 1,000 digits, or a float.
type Number struct {
	isFloat bool
	float   float64
	integer int64
	large   *big.Int // replaces integer if that would overflow
}

// Int returns n as a Number.
func Int(n int64) Number { return Number{integer: n} }

// maxDigits is the maximum length of an exact integer, because exact parsing takes
// quadratic time. Longer ones are parsed as floats and overflow.
const maxDigits = 1000

// parseNumber parses a valid decimal number. It is an integer if it has no fraction or
// exponent.
func parseNumber(text string) Number {
	if !strings.ContainsAny(text, ".eE") {
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return Number{integer: n}
		}
		if len(text) <= maxDigits {
			large, _ := new(big.Int).SetString(text, 10)
			return Number{large: large}
		}
	}
	// Overflow yields an infinity, which compares correctly.
	float, _ := strconv.ParseFloat(text, 64)
	return Number{isFloat: true, float: float}
}

// maxDecimalText is the length in bytes of the longest text that counts as a number. It bounds
// the cost of a comparison.
const maxDecimalText = 100

// parseDecimalText parses text such as "-4.5", "+3", " 007" or "1e3". Like the search in a stream's
// log, it ignores surrounding white space, and refuses a phone number.
func parseDecimalText(text string) (n Number, ok bool) {
	if len(text) > maxDecimalText {
		return Number{}, false
	}

	text = strings.TrimSpace(text)
	if text == "" || input.IsPhoneNumber(text) || strings.Trim(text, "+-.0123456789eE") != "" {
		return Number{}, false
	}
	if _, err := strconv.ParseFloat(text, 64); errors.Is(err, strconv.ErrSyntax) {
		return Number{}, false
	}
	return parseNumber(text), true
}

// maxSafeInt bounds the range in which float64 represents every integer.
const maxSafeInt = 1 << 53

// compare compares two numbers exactly, even an integer with a float.
func (n Number) compare(m Number) int {
	switch {
	case n.isInt64() && m.isInt64():
		return cmp.Compare(n.integer, m.integer)
	case n.fitsFloat() && m.fitsFloat():
		return cmp.Compare(n.Float64(), m.Float64())
	}
	return n.exact().Cmp(m.exact())
}

func (n Number) isInt64() bool { return !n.isFloat && n.large == nil }

// fitsFloat reports whether Float64 is exact.
func (n Number) fitsFloat() bool {
	return n.isFloat || n.large == nil && -maxSafeInt <= n.integer && n.integer <= maxSafeInt
}

func (n Number) exact() *big.Float {
	switch {
	case n.isFloat:
		return big.NewFloat(n.float)
	case n.large != nil:
		return new(big.Float).SetInt(n.large)
	}
	return new(big.Float).SetInt64(n.integer)
}

// Float64 returns the nearest float64, or an infinity on overflow.
func (n Number) Float64() float64 {
	switch {
	case n.isFloat:
		return n.float
	case n.large != nil:
		f, _ := n.exact().Float64()
		return f
	}
	return float64(n.integer)
}

// infinite reports whether the number overflowed when it was parsed.
func (n Number) infinite() bool { return n.isFloat && math.IsInf(n.float, 0) }

// As in Python, a float is written in the shortest form that round-trips, and without an
// exponent if that is in [-plainZeros, plainDigits).
const (
	plainDigits = 16
	plainZeros  = 4
)

// appendText formats n. A float always has a point or an exponent, so that it parses as a
// float.
func (n Number) appendText(dst []byte) []byte {
	switch {
	case n.isInt64():
		return strconv.AppendInt(dst, n.integer, 10)
	case n.large != nil:
		return n.large.Append(dst, 10)
	case n.infinite():
		if n.float < 0 {
			dst = append(dst, '-')
		}
		return append(dst, "1e999"...) // parses as an infinity
	}
	short := strconv.FormatFloat(n.float, 'e', -1, 64)
	at := strings.IndexByte(short, 'e')
	if exponent, _ := strconv.Atoi(short[at+1:]); exponent < -plainZeros || exponent >= plainDigits {
		return append(dst, short...)
	}
	before := len(dst)
	dst = strconv.AppendFloat(dst, n.float, 'f', -1, 64)
	if !bytes.Contains(dst[before:], []byte(".")) {
		dst = append(dst, ".0"...)
	}
	return dst
}
