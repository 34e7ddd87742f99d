package rules

import (
	"strings"
	"testing"
)

func TestDraftsCorrectSlips(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{when: {filter: {kind: ALL, of: [{kind: Not, filter: {kind: Where, op: EQ}}]}}}`:    `{"when":{"filter":{"kind":"all","of":[{"kind":"not","filter":{"kind":"where","op":"eq"}}]}}}`,
		`{when: {pattern: {kind: State, is: {kind: ON}, for: "60", fire: Both}}}`:            `{"when":{"pattern":{"kind":"state","is":{"kind":"on"},"for":60,"fire":"both"}}}`,
		`{"when": {"pattern": {"at_least" : "3"}, "throttle": {"at_most": "1"}}, "n": 1E3}`:  `{"when": {"pattern": {"at_least" : 3}, "throttle": {"at_most": 1}}, "n": 1E3}`,
		`{retry: {max_attempts: "2"}, ordering: None, then: {action: Notify}}`:               `{"retry":{"max_attempts":2},"ordering":"none","then":{"action":"notify"}}`,
		`{then: {params: {steps: [{action: Webhook, params: {retry_on: ["404", "503"]}}]}}}`: `{"then":{"params":{"steps":[{"action":"webhook","params":{"retry_on":[404,503]}}]}}}`,
		`{every: 1h, catch_up: ALL, max_catch_up: "5"}`:                                      `{"every":"1h","catch_up":"all","max_catch_up":5}`,

		// Data stays as it is, and so does a doubtful number.
		`{"name":"7","description":"ALL","when":{"pattern":{"at_least":"03"}}}`:                      "",
		`{"when":{"filter":{"value":"3","types":["ON"]},"pattern":{"is":{"value":{"kind":"ALL"}}}}}`: "",
		`{"then":{"action":"publish","params":{"event":{"kind":"ALL","retry_on":["1"]}}}}`:           "",
		`{"then":{"params":{"retry_on":["1"],"steps":[{"action":"Go"}]},"action":"worker"}}`:         "",
	} {
		if want == "" {
			want = text
		}
		drafts, err := Drafts([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := string(drafts[0].JSON); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestParseRefusesSlips(t *testing.T) {
	t.Parallel()
	const valid = `{"name":"r","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"a"},"retry":{"max_attempts":2}}`
	for from, to := range map[string]string{`"on"`: `"ON"`, `2`: `"2"`} {
		text := strings.Replace(valid, from, to, 1)
		if _, err := Parse([]byte(text)); err == nil {
			t.Errorf("Parse accepts %s", text)
		}
	}
}
