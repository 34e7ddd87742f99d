package schemas_test

import (
	"bytes"
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/automation/schemas"
)

// compile compiles a schema with a library that is independent of the generator.
func compile(t testing.TB, file string) *jsonschema.Schema {
	t.Helper()
	text, ok := schemas.Read(file)
	if !ok {
		t.Fatalf("schema %s not found", file)
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource(file, document); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile(file) // also validates against the metaschema
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

func TestFilesAreSchemas(t *testing.T) {
	for _, s := range schemas.List() {
		compile(t, s.File)
		if s.Title == "" || !strings.HasSuffix(s.File, ".json") {
			t.Errorf("got %+v, want a title and a .json file", s)
		}
	}
}

// message is a client message type with its schema, decoder and valid examples.
type message struct {
	file  string
	frame bool // also covered by client_frame.json
	read  func([]byte) error
	good  []string
}

var messages = []message{
	{
		"hello.json", true, func(body []byte) error { _, err := automation.DecodeHello(body); return err },
		[]string{
			`{"protocol":"reflexr.v1"}`,
			`{"type":"hello","protocol":"reflexr.v1","resume_after_seq":41,"types":["door.opened","rule_fired"],"key":"k",
				"resume_cursor":"41.00112233445566778899aabbccddeeff.000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"}`,
			`{"type":"hello","protocol":"reflexr.v1","types":null,"from_head":true}`,
			`{"type":"hello","protocol":"reflexr.v1","types":[]}`,
		},
	},
	{
		"command.json", true, readCommand,
		[]string{
			`{"command_id":"cmd_7","command":{"type":"publish","event":{"type":"door.opened","n":1}}}`,
			`{"type":"command","command_id":"7","command":{"type":"publish","event":{"type":"x"},"id":"a","correlation_id":"b"}}`,
			`{"command_id":"7","command":{"type":"retry_run","run_id":"r"}}`,
			`{"command_id":"7","command":{"type":"skip_run","run_id":"r","reason":"why"}}`,
			`{"command_id":"7","command":{"type":"cancel_run","run_id":"r","reason":null}}`,
			`{"command_id":"7","command":{"type":"replay_rule","rule":"r","from_seq":7,"mode":"refire"}}`,
			`{"command_id":"7","command":{"type":"install_rule","rule":` + goodRules[0] + `,"provenance":{}}}`,
			`{"command_id":"7","command":{"type":"update_rule","rule":` + goodRules[0] + `,"expected_version":3,"provenance":{"by":"hand"}}}`,
			`{"command_id":"7","command":{"type":"archive_rule","rule":"r","expected_version":3,"reason":"why"}}`,
			`{"command_id":"7","command":{"type":"put_schedule","schedule":{"name":"s","every":60}}}`,
			`{"command_id":"7","command":{"type":"drop_schedule","schedule":"s"}}`,
			`{"command_id":"7","command":{"type":"acknowledge_dead_letter","number":7}}`,
		},
	},
	{
		"publication.json", false, func(body []byte) error { _, err := automation.DecodePublication(body); return err },
		[]string{
			`{"event":{"type":"door.opened","door":{"name":"front"}}}`,
			`{"event":{"type":"door.opened"},"id":"a"}`,
			`{"events":[{"event":{"type":"x"},"id":"a"},{"event":{"type":"y"}}],"correlation_id":"b"}`,
			`{"events":[]}`,
			`{"events":[{"type":"x","id":7},{"event":{"type":"y"}}]}`,
			`{"type":"door.opened","event":{"door":"front"},"events":7}`,
		},
	},
	{
		"rehearse.json", false, func(body []byte) error {
			a, err := automation.DecodeDryRun(body)
			if err == nil {
				_, err = rules.Parse(a.Rule)
			}
			return err
		},
		[]string{`{"rule":` + goodRules[0] + `}`, `{"rule":` + goodRules[0] + `,"from_seq":7}`},
	},
	{
		"claim.json", false, func(body []byte) error { _, err := automation.DecodeClaim(body); return err },
		[]string{`{"worker":"w"}`, `{"worker":"w","rules":["r"],"wait":1.5,"lease":60}`, `{"worker":"w","rules":null}`},
	},
	{
		"heartbeat.json", false, func(body []byte) error { _, err := automation.DecodeHeartbeat(body); return err },
		[]string{`{"epoch":7}`},
	},
	{
		"checkpoint.json", false, func(body []byte) error { _, err := automation.DecodeCheckpoint(body); return err },
		[]string{`{"epoch":7,"step":"s","state":{"at":[1]}}`},
	},
	{
		"completion.json", false, func(body []byte) error { _, err := automation.DecodeCompletion(body); return err },
		[]string{`{"epoch":7}`, `{"epoch":7,"output":{"a":1}}`},
	},
	{
		"breakdown.json", false, func(body []byte) error { _, err := automation.DecodeBreakdown(body); return err },
		[]string{`{"epoch":7,"error":"e"}`, `{"epoch":7,"error":"e","reason":"timeout","permanent":true}`, `{"epoch":7,"error":"e","reason":null}`},
	},
}

// readCommand decodes a command frame and parses its rule or schedule.
func readCommand(body []byte) error {
	f, err := automation.DecodeFrame(body)
	if err != nil {
		return err
	}
	switch c := f.Command.(type) {
	case automation.InstallRule:
		_, err = rules.Parse(c.Rule)
	case automation.UpdateRule:
		_, err = rules.Parse(c.Rule)
	case automation.PutSchedule:
		_, err = rules.ParseSchedule(c.Schedule)
	}
	return err
}

// The decoder and the schema agree on every single mutation of a valid message.
func TestSchemasAgreeWithRelay(t *testing.T) {
	for _, m := range messages {
		t.Run(m.file, func(t *testing.T) {
			schema := compile(t, m.file)
			frame := compile(t, "client_frame.json")
			for _, good := range m.good {
				if err := validate(t, schema, []byte(good)); err != nil {
					t.Errorf("%s: rejected by the schema: %v", good, err)
				}
				if err := m.read([]byte(good)); err != nil {
					t.Errorf("%s: rejected by the relay: %v", good, err)
				}
				var value any
				if err := json.Unmarshal([]byte(good), &value); err != nil {
					t.Fatal(err)
				}
				for mutated := range mutations(value) {
					text, err := json.Marshal(mutated)
					if err != nil {
						t.Fatal(err)
					}
					schemaErr, relayErr := validate(t, schema, text), m.read(slices.Clone(text))
					if (schemaErr == nil) != (relayErr == nil) {
						t.Errorf("%s\nschema: %v\nrelay: %v", text, schemaErr, relayErr)
					}
					if frameErr := validate(t, frame, text); m.frame && (frameErr == nil) != (relayErr == nil) {
						t.Errorf("%s\nframe schema: %v\nrelay: %v", text, frameErr, relayErr)
					}
				}
			}
		})
	}
}

func validate(t testing.TB, schema *jsonschema.Schema, message []byte) error {
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(message))
	if err != nil {
		t.Fatal(err)
	}
	return schema.Validate(value)
}

// replacements has values of every JSON type.
var replacements = []any{nil, true, false, 0, 1, -1, 1.5, "", "text", []any{}, []any{"text"}, []any{1}, map[string]any{}, map[string]any{"type": "x"}}

// mutations yields value with one field removed, added or replaced, in every way. Each
// result is valid only until the next.
func mutations(value any) iter.Seq[any] {
	return func(yield func(any) bool) {
		for _, other := range replacements {
			if !yield(other) {
				return
			}
		}
		switch v := value.(type) {
		case map[string]any:
			for name, member := range maps.Clone(v) {
				delete(v, name)
				if !yield(v) {
					return
				}
				for v[name] = range mutations(member) {
					if !yield(v) {
						return
					}
				}
				v[name] = member
			}
			for _, v["new"] = range replacements {
				if !yield(v) {
					return
				}
			}
			delete(v, "new")
		case []any:
			for i, element := range v {
				for v[i] = range mutations(element) {
					if !yield(v) {
						return
					}
				}
				v[i] = element
			}
		}
	}
}
