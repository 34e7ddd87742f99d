package adminservice_test

import (
	"errors"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

func TestPutRuleWithScheduleIsAtomic(t *testing.T) {
	const text = `schedules:
- {name: wake, cron: "0 7 * * *", streams: [clock]}
rules:
- name: wake
  streams: [clock]
  when: {filter: {kind: on, types: [tick]}}
  then: {action: notify, params: {title: Up}}`
	a := relaytest.Start(t, t.TempDir()).Owner()
	wantSaved := func(want int) {
		t.Helper()
		rules, rulesErr := a.Rules(t.Context())
		schedules, err := a.Schedules(t.Context())
		if err = errors.Join(rulesErr, err); err != nil || len(rules) != want || len(schedules) != want {
			t.Fatalf("got %d rules and %d schedules, %v; want %d of each", len(rules), len(schedules), err, want)
		}
	}
	for _, test := range []struct {
		old, invalid, place string
		line                int
	}{
		{"0 7", "0 77", "cron", 2},
		{"[clock]", "[_relay]", "streams", 2},
		{"Up", `"{{"`, "then.params.title", 7},
		{"rules:", "- {name: other, every: 1h}\nrules:", "", 3},
	} {
		_, err := a.PutRule(t.Context(), admin.StreamRef{}, strings.Replace(text, test.old, test.invalid, 1))
		if e, ok := errors.AsType[*admin.TextError](err); !ok || e.Mistakes[0].Place != test.place || e.Mistakes[0].Line != test.line {
			t.Errorf("%s: got %v, want an error at %q in line %d", test.invalid, err, test.place, test.line)
		}
		wantSaved(0)
	}
	if _, err := a.PutRule(t.Context(), admin.StreamRef{}, text); err != nil {
		t.Fatal(err)
	}
	wantSaved(1)
}
