package rules

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Expressions return JSON values and report the variables they use, so that callers can
// restrict access.
func TestLanguage(t *testing.T) {
	language := NewLanguage(map[string]any{"event": Object{}, "secret": Object{}, "ts": time.Time{}, "name": "", "list": List{}})
	var event Object
	if err := json.Unmarshal([]byte(`{"a":1,"b":1.0,"c":[true,null,"x"],"big":12345678901234567890}`), &event); err != nil {
		t.Fatal(err)
	}
	bindings := Bind().With("event", event).With("secret", Object{"key": "s"}).With("name", "n").With("list", List{event}).
		With("ts", time.Date(2026, 3, 8, 7, 0, 0, 5000, time.UTC))
	tests := []struct{ expression, want, uses string }{
		{`event`, `{"a":1,"b":1.0,"big":1.2345678901234567e+19,"c":[true,null,"x"]}`, `{"event":[""]}`},
		{`event.a + 1`, `2`, `{"event":["a"]}`},
		{`{"at": ts, "for": duration("90s"), "raw": b"ab"}`, `{"at":"2026-03-08T07:00:00.000005Z","for":"PT1M30S","raw":"YWI="}`, `{"ts":[""]}`},
		{`secret.key + secret["key"] + .secret.key`, `"sss"`, `{"secret":["key"]}`},
		{`has(secret.key) && "key" in secret`, `true`, `{"secret":["key",""]}`},
		{`list.map(secret, secret.a)`, `[1]`, `{"list":[""],"secret":["a"]}`},
		{`dyn(secret).key`, `"s"`, `{"secret":[""]}`},
		{`secret[name]`, ``, `{"name":[""],"secret":[""]}`},
		{`event.missing`, ``, `{"event":["missing"]}`},
		{`1.0 / 0.0`, ``, `{}`},
		{`{1: 2}`, ``, `{}`},
		{`type(1)`, ``, `{}`},
	}
	for _, test := range tests {
		x, err := language.Expression(test.expression)
		if err != nil {
			t.Errorf("%s: %v", test.expression, err)
			continue
		}
		uses, _ := json.Marshal(x.Uses)
		if diff := cmp.Diff(test.uses, string(uses)); diff != "" {
			t.Errorf("%s: %s", test.expression, diff)
		}
		v, err := x.Value(bindings)
		if (err != nil) != (test.want == "") {
			t.Errorf("%s: %v, %v", test.expression, v, err)
		} else if got := string(readable.append(nil, v)); err == nil && got != test.want {
			t.Errorf("%s = %s, want %s", test.expression, got, test.want)
		}
	}
	for _, invalid := range []string{"", "event.", "other", `event.a.matches(name)`, strings.Repeat("1+", MaxExpression) + "1"} {
		if _, err := language.Expression(invalid); err == nil {
			t.Errorf("Expression(%.20q) succeeded, want an error", invalid)
		}
	}
}
