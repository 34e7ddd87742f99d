package automation_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

// publishFrame returns a frame with a publish command.
func publishFrame(id, event string) string {
	return fmt.Sprintf(`{"type":"command","command_id":%q,"command":{"type":"publish","event":%s}}`, id, event)
}

// A repeated command ID gets the original result, whatever its content, even after a
// restart. IDs are scoped by actor, stream and space.
func TestCommandsRunOnce(t *testing.T) {
	p := newService(t)
	first := p.do(t, user, "notes", `{"command_id":"1","command":{"type":"publish","id":"a","event":{"type":"x"}}}`)
	if want := `{"type":"command_result","command_id":"1","ok":true,"outcome":{"type":"published","seq":1,"id":"a","duplicate":false},"rejection":null}`; first != want {
		t.Fatalf("got\n%s\nwant\n%s", first, want)
	}
	otherUser := user
	otherUser.Actor.ID = "bert"
	otherSpace := user
	otherSpace.Space = "work"
	again := func(p *testService) {
		t.Helper()
		for _, frame := range []string{
			publishFrame("1", `{"type":"y"}`),
			publishFrame("1", `{"type":"rule_fired"}`),
			`{"command_id":"1","command":{"type":"publish","event":{"type":"x"},"correlation_id":"nobody"}}`,
		} {
			if got := p.do(t, user, "notes", frame); got != first {
				t.Errorf("%s: got %s, want the original result", frame, got)
			}
		}
	}
	again(p)
	for _, other := range []struct {
		caller automation.Caller
		stream string
	}{{otherUser, "notes"}, {user, "other"}, {otherSpace, "notes"}} {
		if got := p.do(t, other.caller, other.stream, publishFrame("1", `{"type":"x"}`)); !strings.Contains(got, `"ok":true`) || got == first {
			t.Errorf("same ID in another scope: got %s, want a new result", got)
		}
	}
	if err := p.store.Close(); err != nil {
		t.Fatal(err)
	}
	p = openService(t, p.path)
	again(p)
	if list, _ := p.read(t, "notes", automation.Query{}); len(list) != 2 {
		t.Errorf("got %d events, want 2", len(list))
	}
}

func TestConcurrentRepeatsRunOnce(t *testing.T) {
	const copies, rounds = 16, 20
	p := newService(t)
	for round := range rounds {
		frame := publishFrame(fmt.Sprint(round), `{"type":"x"}`)
		results := make([]string, copies)
		var wg sync.WaitGroup
		for i := range copies {
			wg.Go(func() { results[i] = p.do(t, user, "notes", frame) })
		}
		wg.Wait()
		for _, result := range results {
			if result != results[0] || !strings.Contains(result, `"duplicate":false`) {
				t.Fatalf("got %q, want identical results", results)
			}
		}
	}
	if list, _ := p.read(t, "notes", automation.Query{}); len(list) != rounds {
		t.Errorf("%d commands published %d events", rounds, len(list))
	}
}

// A repeated command ID gets the stored rejection, even if the command would now succeed.
func TestRejectionsAreStored(t *testing.T) {
	p := newService(t)
	p.append(t, "opaque", "entry")
	for i, c := range []struct {
		name   string
		stream string
		frame  string
		want   automation.RejectionType
	}{
		{"reserved type", "notes", `{"type":"publish","event":{"type":"rule_fired"}}`, automation.Forbidden},
		{"system stream", "_relay", `{"type":"publish","event":{"type":"x"}}`, automation.Forbidden},
		{"opaque stream", "opaque", `{"type":"publish","event":{"type":"x"}}`, automation.InvalidState},
		{"unknown chain", "notes", `{"type":"publish","event":{"type":"x"},"correlation_id":"none"}`, automation.NotFound},
	} {
		t.Run(c.name, func(t *testing.T) {
			id := fmt.Sprint(i)
			first := p.do(t, user, c.stream, fmt.Sprintf(`{"command_id":%q,"command":%s}`, id, c.frame))
			var result automation.CommandResult
			if err := json.Unmarshal([]byte(first), &result); err != nil {
				t.Fatal(err)
			}
			if result.OK || result.Rejection == nil || result.Rejection.Type != c.want || string(result.Outcome) != "null" {
				t.Fatalf("unexpected result %s", first)
			}
			if again := p.do(t, user, c.stream, publishFrame(id, `{"type":"x"}`)); again != first {
				t.Errorf("repeat: got %s, want the original result", again)
			}
		})
	}
}

func TestCommandWithInvalidStreamName(t *testing.T) {
	p := newService(t)
	for _, name := range []string{"", "Notes", "_other", "a b", "a\x00", strings.Repeat("a", 65), "ä"} {
		f := automation.Frame{CommandID: "1", Command: automation.PublishCommand{}}
		result := p.Do(t.Context(), user, name, f)
		if diff := cmp.Diff([]string{"value_error stream_id"}, errorCodes(t, result.Rejection)); diff != "" {
			t.Errorf("%q (-want +got):\n%s", name, diff)
		}
	}
}

// An invalid frame yields an error for each field, and its command_id if readable.
func TestBadFrames(t *testing.T) {
	long := strings.Repeat("x", 257)
	for _, c := range []struct {
		name string
		body string
		id   string
		want []string
	}{
		{"nothing", ``, "", []string{"json_invalid"}},
		{"not an object", `"ping"`, "", []string{"model_type"}},
		{"an empty object", `{}`, "", []string{"missing command_id", "missing command"}},
		{"a second hello", `{"type":"hello","protocol":"reflexr.v1"}`, "", []string{
			"literal_error type", "extra_forbidden protocol", "missing command_id", "missing command",
		}},
		{"an unknown member", publishFrame("7", `{"type":"x"}`)[:1] + `"x":1,` + publishFrame("7", `{"type":"x"}`)[1:], "7", []string{"extra_forbidden x"}},
		{"the id is a number", `{"command_id":7,"command":{"type":"publish","event":{"type":"x"}}}`, "", []string{"string_type command_id"}},
		{"the id is null", `{"command_id":null,"command":{"type":"publish","event":{"type":"x"}}}`, "", []string{"string_type command_id"}},
		{"the id is empty", publishFrame("", `{"type":"x"}`), "", []string{"string_too_short command_id"}},
		{"the id is too long", publishFrame(long, `{"type":"x"}`), "", []string{"string_too_long command_id"}},
		{"the id has NUL", `{"command_id":"a\u0000","command":{"type":"publish","event":{"type":"x"}}}`, "", []string{"value_error command_id"}},
		{"no command", `{"command_id":"7"}`, "7", []string{"missing command"}},
		{"the command is null", `{"command_id":"7","command":null}`, "7", []string{"model_type command"}},
		{"the command has no type", `{"command":{"event":{"type":"x"}},"command_id":"7"}`, "7", []string{"missing command/type"}},
		{"the command's type is a number", `{"command":{"type":1},"command_id":"7"}`, "7", []string{"literal_error command/type"}},
		{"an unknown command", `{"command":{"type":"dance"},"command_id":"7"}`, "7", []string{"literal_error command/type"}},
		{"an unknown member of a command", `{"command":{"event":{"type":"x"},"type":"publish","at":1},"command_id":"7"}`, "7", []string{"extra_forbidden command/at"}},
		{"no event", `{"command":{"type":"publish"},"command_id":"7"}`, "7", []string{"missing command/event"}},
		{"a bad event", publishFrame("7", `{"type":null}`), "7", []string{"string_type command/event/type"}},
		{"a bad id of an event", `{"command":{"type":"publish","event":{"type":"x"},"id":{}},"command_id":"7"}`, "7", []string{"string_type command/id"}},
		{"a bad chain", `{"command":{"type":"publish","event":{"type":"x"},"correlation_id":[1]},"command_id":"7"}`, "7", []string{"string_type command/correlation_id"}},
		{"an event that nests too deep", publishFrame("7", nestedEvent(65)), "7", []string{"too_deep command/event/in/" + strings.Repeat("0/", 62) + "0"}},
		{"duplicate field after the id", `{"command_id":"7","command":{"a":1,"a":2}}`, "7", []string{"duplicate_member command/a"}},
		{"duplicate field before the id", `{"command":{"a":1,"a":2},"command_id":"7"}`, "7", []string{"duplicate_member command/a"}},
		{"invalid UTF-8 before the id", "{\"command\":\"\xff\",\"command_id\":\"7\"}", "7", []string{"json_invalid command"}},
		{"invalid UTF-8 in the id", "{\"command_id\":\"\xff\"}", "", []string{"json_invalid command_id"}},
		{"truncated after the id", `{"command_id":"7","command":`, "7", []string{"json_invalid command"}},
		{"truncated before the id", `{"command":{"type":"publish",`, "", []string{"json_invalid command"}},
		{"trailing data", publishFrame("7", `{"type":"x"}`) + `7`, "7", []string{"json_invalid"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := automation.DecodeFrame([]byte(c.body))
			if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" {
				t.Errorf("field errors (-want +got):\n%s\n%v", diff, err)
			}
			if f.CommandID != c.id {
				t.Errorf("command_id = %q, want %q", f.CommandID, c.id)
			}
		})
	}
}
