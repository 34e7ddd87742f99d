package schemas_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/automation/rules"
)

// Valid rules and schedules that use every feature at least once.
var (
	goodRules = []string{
		`{"name":"r","when":{"filter":{"kind":"on","types":["a","b"]}},"then":{"action":"notify"}}`,
		`{"name":"r","description":"d","streams":["kitchen"],"when":{"filter":{"kind":"all","of":[
			{"kind":"where","field":"a.b","op":"eq","value":null},{"kind":"where","field":"a","op":"in","value":[1]},
			{"kind":"where","field":"a","op":"exists","value":true},{"kind":"not","filter":{"kind":"any","of":[{"kind":"cel","expression":"type == 'a'"}]}}]},
			"dedupe":{"key":["a"],"within":"PT5M"},"pattern":{"kind":"count","at_least":3,"within":1.5},"throttle":{"at_most":1,"per":"1:30:00"}},
			"scope":{"fields":["room"]},"then":{"action":"webhook","params":{"a":[1]}},
			"retry":{"max_attempts":2,"backoff":"PT1S","multiplier":1.5,"max_backoff":"P1D"},
			"ordering":"none","on_dead_letter":"block","start":"beginning","timeout":"PT30S","safe_to_repeat":true,"enabled":false}`,
		`{"name":"r","streams":null,"when":{"filter":{"kind":"where","field":"a","op":"matches","value":"x|y"},"dedupe":null,"throttle":null,
			"pattern":{"kind":"sequence","within":"PT1H","steps":[{"kind":"on","types":["a"]},{"kind":"on","types":["b"]}]}},"then":{"action":"n"},"timeout":null}`,
		`{"name":"r","when":{"filter":{"kind":"where","field":"a","op":"lt"},"pattern":{"kind":"absence","within":"P1D","grace":true}},"then":{"action":"n"},"expires":"5m"}`,
		`{"name":"r","when":{"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"state","is":{"kind":"where","field":"switch:0.on","op":"eq"},"for":"1m",
			"until":{"kind":"on","types":["b"]},"until_for":null,"fire":"both"}},"then":{"action":"n"}}`,
		`{"name":"r","when":{"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"each"}},"scope":{"fields":[]},"then":{"action":"n"},"retry":{}}`,
	}
	goodSchedules = []string{
		`{"name":"s","every":"PT1H"}`,
		`{"name":"s","every":60,"cron":null,"timezone":"Europe/Berlin","catch_up":"all","max_catch_up":5,"streams":["kitchen"]}`,
		`{"name":"s","every":null,"cron":"30 2 * * *","streams":null}`,
	}
)

// semanticErrors lists the error types that a schema cannot detect.
var semanticErrors = []string{"pattern", "expression", "cron", "timezone", "duration"}

// The parser and the schema agree on every single mutation of a valid document, except
// for semantic errors.
func TestRuleSchemasAgreeWithParser(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	for _, test := range []struct {
		file string
		good []string
		read func([]byte) error
	}{
		{"rule.json", goodRules, func(text []byte) error { _, err := rules.Parse(text); return err }},
		{"schedule.json", goodSchedules, func(text []byte) error { _, err := rules.ParseSchedule(text); return err }},
	} {
		schema := compile(t, test.file)
		for _, good := range test.good {
			var value any
			if err := errors.Join(validate(t, schema, []byte(good)), test.read([]byte(good)), json.Unmarshal([]byte(good), &value)); err != nil {
				t.Errorf("%s: %v", good, err)
			}
			for mutated := range mutations(value) {
				text, err := json.Marshal(mutated)
				if err != nil {
					t.Fatal(err)
				}
				schemaErr, relayErr := validate(t, schema, text), test.read(text)
				invalid, _ := errors.AsType[*rules.InvalidError](relayErr)
				if schemaErr == nil && relayErr != nil && !slices.ContainsFunc(invalid.Errors, func(e rules.FieldError) bool { return !slices.Contains(semanticErrors, e.Type) }) {
					continue
				}
				if (schemaErr == nil) != (relayErr == nil) {
					t.Errorf("%s\nschema: %v\nrelay: %v", text, schemaErr, relayErr)
				}
			}
		}
	}
}

func TestMarshaledRulesMatchSchemas(t *testing.T) {
	for _, good := range goodRules {
		rule, err := rules.Parse([]byte(good))
		if err != nil {
			t.Fatal(err)
		}
		if text, err := json.Marshal(rule); err != nil || validate(t, compile(t, "rule.json"), text) != nil {
			t.Errorf("%v: %s", err, text)
		}
	}
	for _, good := range goodSchedules {
		schedule, err := rules.ParseSchedule([]byte(good))
		if err != nil {
			t.Fatal(err)
		}
		if text, err := json.Marshal(schedule); err != nil || validate(t, compile(t, "schedule.json"), text) != nil {
			t.Errorf("%v: %s", err, text)
		}
	}
}
