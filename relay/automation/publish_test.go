package automation_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// A list is published atomically and in order. A repeated ID is published once.
func TestPublishIsAtomic(t *testing.T) {
	p := newService(t)
	got := p.publish(t, "notes", `{"events":[{"event":{"type":"a"},"id":"1"},{"event":{"type":"b"}},{"event":{"type":"c"},"id":"1"}]}`)
	want := []store.Published{{Seq: 1, ID: "1"}, {Seq: 2, ID: got[1].ID}, {Seq: 1, ID: "1", Duplicate: true}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("published (-want +got):\n%s", diff)
	}
	if got := p.publish(t, "notes", `{"events":[]}`); got == nil || len(got) > 0 {
		t.Errorf("got %v, want an empty, non-nil list", got)
	}
	if _, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"events":[{"event":{"type":"a"}},{"event":{"type":"tick"}}]}`)); err == nil {
		t.Error("a list with a reserved type was accepted")
	}
	if list, _ := p.read(t, "notes", automation.Query{}); len(list) != 2 {
		t.Errorf("got %d events, want 2", len(list))
	}
}

func TestPublishRestrictions(t *testing.T) {
	p := newService(t)
	p.append(t, "opaque", "entry")
	for _, c := range []struct {
		stream, typ string
		want        automation.RejectionType
	}{
		{"notes", "rule_fired", automation.Forbidden},
		{"notes", "rule_errored", automation.Forbidden},
		{"notes", "rule_reset", automation.Forbidden},
		{"notes", "rule_installed", automation.Forbidden},
		{"notes", "rule_archived", automation.Forbidden},
		{"notes", "run_started", automation.Forbidden},
		{"notes", "run_progressed", automation.Forbidden},
		{"notes", "run_retrying", automation.Forbidden},
		{"notes", "run_succeeded", automation.Forbidden},
		{"notes", "run_dead_lettered", automation.Forbidden},
		{"notes", "run_cancelled", automation.Forbidden},
		{"notes", "run_skipped", automation.Forbidden},
		{"notes", "run_requeued", automation.Forbidden},
		{"notes", "feedback_given", automation.Forbidden},
		{"notes", "tick", automation.Forbidden},
		{automation.RelayStream, "x", automation.Forbidden},
		{"opaque", "x", automation.InvalidState},
		{"Notes", "x", automation.ValidationFailed},
	} {
		_, err := p.Publish(t.Context(), user, c.stream, mustDecode(t, fmt.Sprintf(`{"type":%q}`, c.typ)))
		if err == nil || automation.Reject(err).Type != c.want {
			t.Errorf("%s on %s: %v, want %s", c.typ, c.stream, err, c.want)
		}
	}
	p.publish(t, "notes", `{"type":"rule_fired_too"}`)
}

// An event of MaxEvent bytes fits in an entry even with the longest ID and stream name.
func TestLargestEvent(t *testing.T) {
	p := newService(t)
	event := func(size int) automation.Publication {
		const around = `{"type":"x","s":""}`
		return automation.Publication{Events: []automation.NewEvent{{
			ID:    strings.Repeat("\x01", 256),
			Event: automation.Event{Type: "x", JSON: []byte(`{"type":"x","s":"` + strings.Repeat("s", size-len(around)) + `"}`)},
		}}}
	}
	if _, err := p.Publish(t.Context(), user, strings.Repeat("n", 64), event(automation.MaxEvent)); err != nil {
		t.Error(err)
	}
	_, err := p.Publish(t.Context(), user, "notes", event(automation.MaxEvent+1))
	if r := automation.Reject(err); r.Type != automation.TooLarge || r.Limit != automation.MaxEvent {
		t.Errorf("got %v, want too_large", err)
	}
}

func TestLongestList(t *testing.T) {
	const event = `{"type":"x"}`
	if p := mustDecode(t, listBody(automation.MaxEvents, event)); len(p.Events) != automation.MaxEvents {
		t.Errorf("got %d events, want MaxEvents", len(p.Events))
	}
	_, err := automation.DecodePublication([]byte(listBody(automation.MaxEvents+1, event)))
	if diff := cmp.Diff([]string{"too_long events"}, errorCodes(t, err)); diff != "" {
		t.Errorf("MaxEvents+1 (-want +got):\n%s", diff)
	}
}

// A rejection too large to store is truncated in the first response too.
func TestLongRejections(t *testing.T) {
	p := newService(t)
	p.putType(t, "x", `{"patternProperties":{"^a":{"type":"string"}}}`)
	var members []string
	for i := range 90 {
		members = append(members, fmt.Sprintf(`"a%d%s":1`, i, strings.Repeat(`\u0001`, 100)))
	}
	frame := publishFrame("1", `{"type":"x",`+strings.Join(members, ",")+`}`)
	first := p.do(t, user, "notes", frame)
	var result automation.CommandResult
	if err := json.Unmarshal([]byte(first), &result); err != nil {
		t.Fatal(err)
	}
	if n := len(result.Rejection.Errors); n == 0 || n == 90 || len(first) > store.MaxResult+200 {
		t.Errorf("got %d field errors in %d bytes, want a truncated list", n, len(first))
	}
	if again := p.do(t, user, "notes", frame); again != first {
		t.Errorf("first %s, then %s", first, again)
	}
}

func TestActorsPublish(t *testing.T) {
	p := newService(t)
	actors := []automation.Actor{
		{Kind: automation.User, ID: "anna", Name: `A "n" <a>`},
		{Kind: automation.Agent, Rule: "r", RunID: "1", Name: "n"},
		{Kind: automation.ExternalAgent, ClientID: "c", OnBehalfOf: &automation.Actor{Kind: automation.User, ID: "u"}},
		{Kind: automation.System, Name: "s"},
		{Kind: automation.Source, Name: "k"},
	}
	for _, a := range actors {
		c := automation.Caller{Space: "default", Actor: a}
		if _, err := p.Publish(t.Context(), c, "notes", mustDecode(t, `{"type":"x"}`)); err != nil {
			t.Fatal(err)
		}
	}
	list, _ := p.read(t, "notes", automation.Query{})
	var got []automation.Actor
	for e := range slices.Values(list) {
		got = append(got, e.Actor)
	}
	if diff := cmp.Diff(actors, got); diff != "" {
		t.Errorf("the actors (-want +got):\n%s", diff)
	}
	if _, err := p.Publish(t.Context(), automation.Caller{Space: "default"}, "notes", mustDecode(t, `{"type":"x"}`)); automation.Reject(err).Type != automation.Internal {
		t.Errorf("without an actor: got %v, want an internal error", err)
	}
}

func TestEventsAsJSON(t *testing.T) {
	const text = `{"type":"x","n":1.0,"s":"\u00e4"}`
	var e automation.Event
	if err := json.Unmarshal([]byte(text), &e); err != nil || e.Type != "x" {
		t.Errorf("Unmarshal = %+v, %v; want type x", e, err)
	}
	if got, err := json.Marshal(e); err != nil || string(got) != text {
		t.Errorf("Marshal = %s, %v; want the original text", got, err)
	}
	if got, err := json.Marshal(automation.Event{Type: "x"}); err == nil {
		t.Errorf("Marshal without JSON = %s, want an error", got)
	}
	if err := json.Unmarshal([]byte(`{"type":7}`), &e); err == nil {
		t.Error("Unmarshal accepted a numeric type")
	}
}
