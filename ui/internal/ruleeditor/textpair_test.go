package ruleeditor

import (
	"strings"
	"testing"
)

// A stored text survives the form unchanged, and typed words come back as typed.
func FuzzTextPair(f *testing.F) {
	f.Add(`It's open\`, "closed ? : '\n")
	f.Add("{{ active ? 'a' : dyn(event.b) }} {{ '}}' }}", "{{event.c}}")
	f.Fuzz(func(t *testing.T, a, b string) {
		start, end := splitPair(a)
		if got := joinPair(start, end, a); got != a {
			t.Errorf("%q became %q", a, got)
		}

		start, end = splitPair(joinPair(a, b, ""))
		if !strings.Contains(a+b, "{{") && (start != a || end != b) {
			t.Errorf("%q and %q became %q and %q", a, b, start, end)
		}
	})
}
