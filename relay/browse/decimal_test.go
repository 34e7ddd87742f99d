package browse

import (
	"math"
	"math/big"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestDecimalAgreesWithRat(t *testing.T) {
	numbers := rapid.StringMatching(`[+-]?[019]{0,3}(\.[019]{0,3})?([eE][+-]?[012])?`)
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(numbers, 10, 10).Draw(t, "numbers")
		for _, a := range texts {
			x, ok := parseDecimal([]byte(a))
			ratX, valid := new(big.Rat).SetString(a)
			if ok != valid {
				t.Fatalf("%q: valid is %v", a, ok)
			}

			for _, b := range texts {
				y, _ := parseDecimal([]byte(b))
				ratY, ok := new(big.Rat).SetString(b)
				if valid && ok && x.compare(y) != ratX.Cmp(ratY) {
					t.Fatalf("%s compared with %s is %d", a, b, x.compare(y))
				}
			}
		}
	})
}

// A decimal has the syntax of a chart's number, and the order of an exact fraction.
func FuzzDecimal(f *testing.F) {
	f.Add("21.50", " 2.15e1\n")
	f.Add("-.001E+3", "-01.")
	f.Add("+3.5", "+4915112345678")
	f.Add("9007199254740993", "9007199254740992")
	longExponent := regexp.MustCompile(`[eE][+-]?\d{4}`) // math/big would expand it

	f.Fuzz(func(t *testing.T, a, b string) {
		x, okX := parseDecimal([]byte(a))
		y, okY := parseDecimal([]byte(b))
		if longExponent.MatchString(a + " " + b) {
			return
		}
		if n, ok := parseNumber([]byte(a)); okX != (ok || math.IsInf(n, 0)) {
			t.Fatalf("%q: valid is %v", a, okX)
		}
		if !okX || !okY {
			return
		}

		ratX, _ := new(big.Rat).SetString(strings.TrimSpace(a))
		ratY, _ := new(big.Rat).SetString(strings.TrimSpace(b))
		if got := x.compare(y); got != ratX.Cmp(ratY) {
			t.Errorf("%q compared with %q is %d", a, b, got)
		}
	})
}
