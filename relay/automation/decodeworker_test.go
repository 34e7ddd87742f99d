package automation_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

func TestDecodeWorkerMessages(t *testing.T) {
	claim := func(body []byte) (any, error) { return automation.DecodeClaim(body) }
	heartbeat := func(body []byte) (any, error) { return automation.DecodeHeartbeat(body) }
	checkpoint := func(body []byte) (any, error) { return automation.DecodeCheckpoint(body) }
	completion := func(body []byte) (any, error) { return automation.DecodeCompletion(body) }
	breakdown := func(body []byte) (any, error) { return automation.DecodeBreakdown(body) }
	dryRun := func(body []byte) (any, error) { return automation.DecodeDryRun(body) }
	for _, c := range []struct {
		name string
		read func([]byte) (any, error)
		text string
		want any // the message, or its errorCodes
	}{
		{"claim", claim, `{"worker":"w","rules":["a","b"],"wait":1.5,"lease":60}`, automation.Claim{Worker: "w", Rules: []string{"a", "b"}, Wait: 1.5, Lease: 60}},
		{"claim for all rules", claim, `{"worker":"w","rules":null}`, automation.Claim{Worker: "w"}},
		{"claim without worker", claim, `{"rules":[],"type":"claim"}`, []string{"too_short rules", "extra_forbidden type", "missing worker"}},
		{"claim durations out of range", claim, `{"worker":"w","wait":61,"lease":-1}`, []string{"out_of_range wait", "out_of_range lease"}},
		{"claim with wrong types", claim, `{"worker":"w","wait":"1","rules":["a",7]}`, []string{"float_type wait", "string_type rules/1"}},
		{"claim with too many rules", claim, `{"worker":"w","rules":["a"` + strings.Repeat(`,"a"`, 100) + `]}`, []string{"too_long rules"}},
		{"heartbeat", heartbeat, `{"epoch":7}`, automation.Heartbeat{Epoch: 7}},
		{"heartbeat without epoch", heartbeat, `{}`, []string{"missing epoch"}},
		{"heartbeat is a list", heartbeat, `[]`, []string{"model_type"}},
		{
			"checkpoint", checkpoint, `{"epoch":7,"step":"s","state": [ 1.0, null ] }`,
			automation.Checkpoint{Epoch: 7, Step: "s", State: json.RawMessage(`[1.0,null]`)},
		},
		{"checkpoint with empty step", checkpoint, `{"epoch":7,"step":"","state":null}`, []string{"string_too_short step"}},
		{"checkpoint too large", checkpoint, `{"epoch":7,"step":"s","state":"` + strings.Repeat("x", 1<<20) + `"}`, []string{"string_too_long state"}},
		{"checkpoint too deep", checkpoint, `{"epoch":7,"step":"s","state":` + strings.Repeat("[", 64) + strings.Repeat("]", 64) + `}`, []string{"too_deep state"}},
		{"completion", completion, `{"epoch":7}`, automation.Completion{Epoch: 7}},
		{"completion with output", completion, `{"output":{"a":[ ]},"epoch":7}`, automation.Completion{Epoch: 7, Output: json.RawMessage(`{"a":[]}`)}},
		{"completion too large", completion, `{"epoch":7,"output":"` + strings.Repeat("x", 64<<10) + `"}`, []string{"string_too_long output"}},
		{"failure report", breakdown, `{"epoch":7,"error":"e","reason":null,"permanent":true}`, automation.Breakdown{Epoch: 7, Error: "e", Permanent: true}},
		{"failure report with invalid fields", breakdown, `{"epoch":-7,"permanent":1}`, []string{"int_type epoch", "bool_type permanent", "missing error"}},
		{"dry run", dryRun, `{"rule":{ },"from_seq":3}`, automation.DryRunRequest{Rule: json.RawMessage(`{}`), FromSeq: 3}},
		{"dry run with null rule", dryRun, `{"rule":null}`, []string{"model_type rule"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := c.read([]byte(c.text))
			if codes, ok := c.want.([]string); ok {
				if diff := cmp.Diff(codes, errorCodes(t, err)); diff != "" {
					t.Errorf("field errors (-want +got):\n%s", diff)
				}
				return
			}
			if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
		})
	}
}
