package httpkit

import (
	"fmt"
	"net/url"
	"regexp"
	"testing"
)

// FuzzQuery compares Uint with a regular expression for the numbers 1 to 99.
func FuzzQuery(f *testing.F) {
	for _, raw := range []string{"", "n=07", "n=0", "n=99", "n=100", "n=%2B5", "n=1&n=1", "n=", "x=1", "n=1;", "%zz"} {
		f.Add(raw, false)
		f.Add(raw, true)
	}
	number := regexp.MustCompile(`^(\+?)0*([1-9]\d?)$`)
	f.Fuzz(func(t *testing.T, raw string, plus bool) {
		values, err := url.ParseQuery(raw)
		want, valid := "50", err == nil && len(values) == 0
		if m := number.FindStringSubmatch(values.Get("n")); m != nil && len(values["n"]) == 1 && (plus || m[1] == "") {
			want, valid = m[2], err == nil && len(values) == 1
		}
		q := ParseQuery(raw, "n")
		q.AllowPlus = plus
		if got := fmt.Sprint(q.Uint("n", 50, 1, 99)); got != want || (q.Err() == nil) != valid {
			t.Errorf("%q: got %s, %v, want %s, valid=%t", raw, got, q.Err(), want, valid)
		}
	})
}
