package rules

import (
	"strings"
	"testing"
)

func TestWorkerParamsWarning(t *testing.T) {
	for then, want := range map[string]string{
		`{"action":"worker","params":{"a":[1,{"b":"{{ event.device }}"}]}}`: "then.params.a.1.b",
		`{"action":"worker","params":{"a":{"b":{"c":"{x}"}}}}`:              "",
		`{"action":"notify","params":{"text":"{{ event.device }}"}}`:        "",
	} {
		rule, err := Parse([]byte(`{"name":"r","when":{"filter":{"kind":"on","types":["a"]}},"then":` + then + `}`))
		if err != nil {
			t.Fatal(err)
		}

		var paths []string
		for _, w := range rule.Warnings {
			paths = append(paths, w.Loc...)
		}
		if got := strings.Join(paths, "."); got != want {
			t.Errorf("%s: warnings at %q, want %q", then, got, want)
		}
	}
}
