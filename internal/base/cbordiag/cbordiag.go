// Package cbordiag writes CBOR in diagnostic notation (RFC 8949, section 8), so that the search and
// the window show the same numbers.
package cbordiag

import (
	"strconv"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// withSizes ends each float with _1, _2 or _3, for 16, 32 or 64 bits.
var withSizes, _ = cbor.DiagOptions{FloatPrecisionIndicator: true}.DiagMode()

// Notation returns the notation of one item. A 32-bit float gets the shortest decimal that gives the
// same float: a sensor's 30.1 reads 30.1, and not 30.100000381469727.
func Notation(data []byte) (string, error) {
	rest, err := withSizes.Diagnose(data)
	if err != nil || !strings.Contains(rest, "_") {
		return rest, err
	}

	var out strings.Builder
	out.Grow(len(rest))
	for rest != "" {
		n := tokenLen(rest)
		out.WriteString(withoutSize(rest[:n]))
		rest = rest[n:]
	}
	return out.String(), nil
}

// tokenLen returns the length of the string, literal or delimiter that starts a valid notation.
func tokenLen(notation string) int {
	if notation[0] != '"' {
		n := strings.IndexAny(notation, ` ,:[]{}()"`)
		if n < 0 {
			return len(notation)
		}
		return max(n, 1)
	}

	n := 1
	for ; notation[n] != '"'; n++ {
		if notation[n] == '\\' {
			n++
		}
	}
	return n + 1
}

// withoutSize removes the size from a float, and returns other tokens unchanged.
func withoutSize(token string) string {
	number, size, _ := strings.Cut(token, "_")
	if token[0] == '"' || size == "" {
		return token
	}

	exact, err := strconv.ParseFloat(number, 32)
	if err != nil || size != "2" {
		return number
	}

	// The library formats the shortest decimal as a 64-bit float, in its usual style.
	shortest, _ := strconv.ParseFloat(strconv.FormatFloat(exact, 'e', -1, 32), 64)
	data, _ := cbor.Marshal(shortest)
	number, _ = cbor.Diagnose(data)
	return number
}
