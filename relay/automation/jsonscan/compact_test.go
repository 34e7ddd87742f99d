package jsonscan

import (
	"strings"
	"testing"
)

// The fuzz tests in package automation also compare the scanner with encoding/json.
func TestCompactEvent(t *testing.T) {
	nested := func(n int) string { return `{"a":` + strings.Repeat("[", n-1) + strings.Repeat("]", n-1) + `}` }
	for _, test := range []struct{ in, want, kind, deep string }{
		{` { "type" : "x" , "s" : "a \" b" } `, `{"type":"x","s":"a \" b"}`, `"x"`, ""},
		{`{"n": [ 1.50, 1e400 ], "type": "x"}`, `{"type":"x","n":[1.50,1e400]}`, `"x"`, ""},
		{`{"type":"a\/b"}`, `{"type":"a/b"}`, `"a\/b"`, ""},
		{`{ }`, `{}`, "", ""},
		{nested(MaxDepth), nested(MaxDepth), "", ""},
		{nested(MaxDepth + 1), nested(MaxDepth + 1), "", "/a" + strings.Repeat("/0", MaxDepth-1)},
	} {
		s := Scanner{Text: []byte(test.in)}
		got, kind, deep := s.CompactEvent()
		if string(got) != test.want || string(kind) != test.kind || string(deep) != test.deep {
			t.Errorf("CompactEvent(%s) = %s, %s, %q; want %s, %s, %q", test.in, got, kind, deep, test.want, test.kind, test.deep)
		}
	}
}
