package automation_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

func TestDecodeCommands(t *testing.T) {
	for _, c := range []struct {
		text string
		want any
	}{
		{`{"type":"retry_run","run_id":"r"}`, automation.RetryRun{Type: "retry_run", RunID: "r"}},
		{`{"run_id":"r","type":"skip_run","reason":"ä"}`, automation.SkipRun{Type: "skip_run", RunID: "r", Reason: "ä"}},
		{`{"type":"cancel_run","run_id":"r","reason":null}`, automation.CancelRun{Type: "cancel_run", RunID: "r"}},
		{`{"type":"replay_rule","rule":"a b"}`, automation.ReplayRule{Type: "replay_rule", Rule: "a b", Mode: automation.Rebuild}},
		{`{"type":"replay_rule","rule":"a","from_seq":7,"mode":"refire"}`, automation.ReplayRule{Type: "replay_rule", Rule: "a", FromSeq: 7, Mode: automation.Refire}},
		{
			`{"type":"install_rule","rule":{ "a": 1.0, "type": "x" },"provenance":{"by": [ "me" ]}}`,
			automation.InstallRule{Type: "install_rule", Rule: json.RawMessage(`{"a":1.0,"type":"x"}`), Provenance: json.RawMessage(`{"by":["me"]}`)},
		},
		{`{"type":"update_rule","rule":{},"expected_version":3}`, automation.UpdateRule{Type: "update_rule", Rule: json.RawMessage(`{}`), ExpectedVersion: 3}},
		{`{"type":"archive_rule","rule":"a","reason":"old"}`, automation.ArchiveRule{Type: "archive_rule", Rule: "a", Reason: "old"}},
		{`{"type":"put_schedule","schedule":{"every":1}}`, automation.PutSchedule{Type: "put_schedule", Schedule: json.RawMessage(`{"every":1}`)}},
		{`{"type":"drop_schedule","schedule":"s"}`, automation.DropSchedule{Type: "drop_schedule", Schedule: "s"}},
		{`{"type":"acknowledge_dead_letter","number":9}`, automation.AcknowledgeDeadLetter{Type: "acknowledge_dead_letter", Number: 9}},
	} {
		f, err := automation.DecodeFrame(fmt.Appendf(nil, `{"command_id":"7","command":%s}`, c.text))
		if diff := cmp.Diff(automation.Frame{CommandID: "7", Command: c.want}, f); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", c.text, err, diff)
		}
	}
}

func TestBadCommands(t *testing.T) {
	long := strings.Repeat("x", 257)
	large := `{"a":"` + strings.Repeat("x", 64<<10) + `"}`
	for _, c := range []struct {
		name    string
		command string
		want    []string
	}{
		{"missing run_id", `{"type":"retry_run"}`, []string{"missing command/run_id"}},
		{"empty run_id", `{"type":"retry_run","run_id":""}`, []string{"string_too_short command/run_id"}},
		{"null run_id", `{"type":"skip_run","run_id":null}`, []string{"string_type command/run_id"}},
		{"run_id with NUL", `{"type":"cancel_run","run_id":"\u0000"}`, []string{"value_error command/run_id"}},
		{"run_id too long", `{"type":"cancel_run","run_id":"` + long + `"}`, []string{"string_too_long command/run_id"}},
		{"reason in retry_run", `{"type":"retry_run","run_id":"r","reason":"x"}`, []string{"extra_forbidden command/reason"}},
		{"reason is a list", `{"type":"skip_run","run_id":"r","reason":[]}`, []string{"string_type command/reason"}},
		{"reason too long", `{"type":"skip_run","run_id":"r","reason":"` + strings.Repeat("x", 4097) + `"}`, []string{"string_too_long command/reason"}},
		{"negative position", `{"type":"replay_rule","rule":"a","from_seq":-1}`, []string{"int_type command/from_seq"}},
		{"fractional position", `{"type":"replay_rule","rule":"a","from_seq":1.5}`, []string{"int_type command/from_seq"}},
		{"unknown mode", `{"type":"replay_rule","rule":"a","mode":"again"}`, []string{"literal_error command/mode"}},
		{"name too long", `{"type":"archive_rule","rule":"` + strings.Repeat("ä", 101) + `"}`, []string{"string_too_long command/rule"}},
		{"missing rule", `{"type":"install_rule","provenance":{}}`, []string{"missing command/rule"}},
		{"rule is a string", `{"type":"install_rule","rule":"{}"}`, []string{"model_type command/rule"}},
		{"rule too large", `{"type":"update_rule","rule":` + large + `}`, []string{"too_long command/rule"}},
		{"rule too deep", `{"type":"install_rule","rule":` + nestedEvent(64) + `}`, []string{"too_deep command/rule/in/" + strings.Repeat("0/", 61) + "0"}},
		{"provenance is a list", `{"type":"update_rule","rule":{},"provenance":[]}`, []string{"model_type command/provenance"}},
		{"provenance too large", `{"type":"update_rule","rule":{},"provenance":` + large + `}`, []string{"too_long command/provenance"}},
		{"version is a string", `{"type":"update_rule","rule":{},"expected_version":"3"}`, []string{"int_type command/expected_version"}},
		{"null schedule", `{"type":"put_schedule","schedule":null}`, []string{"model_type command/schedule"}},
		{"schedule name is an object", `{"type":"drop_schedule","schedule":{}}`, []string{"string_type command/schedule"}},
		{"dead letter number zero", `{"type":"acknowledge_dead_letter","number":0}`, []string{"out_of_range command/number"}},
		{"multiple errors", `{"type":"archive_rule","expected_version":-1,"why":"","reason":7}`, []string{
			"int_type command/expected_version", "extra_forbidden command/why", "string_type command/reason", "missing command/rule",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := automation.DecodeFrame(fmt.Appendf(nil, `{"command_id":"7","command":%s}`, c.command))
			if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" || f.CommandID != "7" {
				t.Errorf("field errors (-want +got):\n%s\n%v", diff, err)
			}
		})
	}
}

func TestOnlyTheOwnerChangesRules(t *testing.T) {
	p := newService(t)
	for i, command := range []string{
		`{"type":"install_rule","rule":{}}`,
		`{"type":"update_rule","rule":{}}`,
		`{"type":"archive_rule","rule":"a"}`,
		`{"type":"put_schedule","schedule":{}}`,
		`{"type":"drop_schedule","schedule":"s"}`,
	} {
		frame := fmt.Sprintf(`{"command_id":"%d","command":%s}`, i, command)
		var result automation.CommandResult
		if err := json.Unmarshal([]byte(p.do(t, user, "notes", frame)), &result); err != nil {
			t.Fatal(err)
		}
		if result.OK || result.Rejection == nil || result.Rejection.Type != automation.Forbidden {
			t.Errorf("%s: unexpected rejection %+v", command, result.Rejection)
		}
	}
}
