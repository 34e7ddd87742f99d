package automation_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

// referenceDecode decodes text with encoding/json, preserving numbers.
func referenceDecode(t *testing.T, text []byte) any {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		t.Fatalf("accepted invalid JSON %q: %v", text, err)
	}
	return v
}

// checkEvent checks that e equals the reference value and is in stored form.
func checkEvent(t *testing.T, e automation.Event, want any) {
	t.Helper()
	// go-cmp takes exponential time on nested lists.
	if !reflect.DeepEqual(want, referenceDecode(t, e.JSON)) {
		t.Errorf("got event %s, want %v", e.JSON, want)
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, e.JSON); err != nil || !bytes.Equal(compact.Bytes(), e.JSON) {
		t.Errorf("event is not compact: %s", e.JSON)
	}
	if !bytes.HasPrefix(e.JSON, []byte(`{"type":"`)) || want.(map[string]any)["type"] != e.Type {
		t.Errorf("event does not start with type %q: %.100s", e.Type, e.JSON)
	}
	var read automation.Event
	if err := json.Unmarshal(e.JSON, &read); err != nil || read.Type != e.Type {
		t.Errorf("Unmarshal(%s): got type %q, %v", e.JSON, read.Type, err)
	}
}

// checkRejection checks that err is a well-formed rejection.
func checkRejection(t *testing.T, err error) {
	t.Helper()
	r, ok := errors.AsType[*automation.Rejection](err)
	if !ok || r.Message == "" || r.Type == automation.ValidationFailed && len(r.Errors) == 0 {
		t.Fatalf("got %#v, want a rejection with details", err)
	}
	if _, err := json.Marshal(r); err != nil {
		t.Error(err)
	}
}

var fuzzSeeds = []string{
	smallEvent, listBody(3, smallEvent),
	` { "n" : [ 1e400 , -0.0 , 12345678901234567890.10 ] , "type" : "x" , "s" : "\u00e4\"\\\/" } `,
	`{"event":{"\u0074ype":"a\"b"},"id":"\u0061"}`,
	`{"events":[{"event":{"type":"x"},"id":""},{"id":null,"event":{"a":{},"type":"y","b":[]}}],"correlation_id":"c"}`,
	`{"events":[{"id":"a","event":{"type":"x"},"type":"y"},{"event":{"type":"z"},"id":"b"},{ "type": "z" }]}`,
	`{"type":7,"event":{"type":"x"}}`, `{"type":"x","type":"y"}`, `[]`, "{\"type\":\"\xff\"}", nestedEvent(64), nestedEvent(66),
	publishFrame("7", smallEvent), ` { "command" : { "event" : { "a" : 1 , "type" : "x" } , "type" : "publish" , "id" : "b" } , "command_id" : "\u0037" } `,
	`{"command_id":"7","command":{"type":"retry_run","run_id":"r"}}`,
	` { "command_id" : "7" , "command" : { "reason" : "\u0061\"" , "run_id" : "r" , "type" : "skip_run" } }`,
	`{"command_id":"7","command":{"type":"cancel_run","run_id":"r","reason":null}}`,
	`{"command_id":"7","command":{"type":"replay_rule","rule":"r","from_seq":7,"mode":"refire"}}`,
	`{"command_id":"7","command":{"type":"install_rule","rule":{"a": [ 1.0 , "\u00e4<" ] },"provenance":{ }}}`,
	`{"command_id":"7","command":{"type":"update_rule","rule":{},"expected_version":3}}`,
	`{"command_id":"7","command":{"type":"archive_rule","rule":"r","expected_version":0,"reason":"x"}}`,
	`{"command_id":"7","command":{"type":"put_schedule","schedule":{"every":1}}}`,
	`{"command_id":"7","command":{"type":"drop_schedule","schedule":"s"}}`,
	`{"command_id":"7","command":{"type":"acknowledge_dead_letter","number":1}}`,
	`{"protocol":"reflexr.v1","types":["a"],"resume_after_seq":41,"from_head":false,"key":"k"}`,
}

func FuzzDecodePublication(f *testing.F) {
	for _, body := range fuzzSeeds {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		p, err := automation.DecodePublication(bytes.Clone(body))
		if err != nil {
			checkRejection(t, err)
			return
		}
		want := referenceDecode(t, body).(map[string]any)
		events, several := want["events"].([]any)
		switch {
		case want["type"] != nil:
			events = []any{map[string]any{"event": want}}
		case !several:
			events = []any{want}
		}
		if len(events) != len(p.Events) {
			t.Fatalf("got %d events, want %d", len(p.Events), len(events))
		}
		for i, e := range p.Events {
			in := events[i].(map[string]any)
			if in["type"] != nil {
				in = map[string]any{"event": in}
			}
			checkEvent(t, e.Event, in["event"])
			if id, _ := in["id"].(string); id != e.ID {
				t.Errorf("got ID %q, want %q", e.ID, id)
			}
		}
	})
}

func FuzzDecodeFrame(f *testing.F) {
	for _, body := range fuzzSeeds {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		frame, err := automation.DecodeFrame(bytes.Clone(body))
		if err != nil {
			checkRejection(t, err)
			return
		}
		want := referenceDecode(t, body).(map[string]any)
		command := want["command"].(map[string]any)
		got, ok := frame.Command.(automation.PublishCommand)
		if !ok {
			checkRoundTrip(t, frame)
			return
		}
		checkEvent(t, got.Event, command["event"])
		id, _ := command["id"].(string)
		chain, _ := command["correlation_id"].(string)
		if frame.CommandID != want["command_id"] || got.ID != id || got.CorrelationID != chain {
			t.Errorf("frame %+v does not match body %s", frame, body)
		}
	})
}

// checkRoundTrip checks that f survives encoding and decoding.
func checkRoundTrip(t *testing.T, f automation.Frame) {
	t.Helper()
	text, err := automation.PlainJSON(map[string]any{"command_id": f.CommandID, "command": f.Command})
	if err != nil {
		t.Fatal(err)
	}
	again, err := automation.DecodeFrame(bytes.Clone(text))
	if diff := cmp.Diff(f, again); diff != "" || err != nil {
		t.Errorf("%s: %v (-want +got):\n%s", text, err, diff)
	}
}

func FuzzDecodeHello(f *testing.F) {
	for _, body := range fuzzSeeds {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		hello, err := automation.DecodeHello(bytes.Clone(body))
		if err != nil {
			checkRejection(t, err)
			return
		}
		text, err := json.Marshal(hello)
		if err != nil {
			t.Fatal(err)
		}
		again, err := automation.DecodeHello(text)
		if diff := cmp.Diff(hello, again); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", text, err, diff)
		}
	})
}
