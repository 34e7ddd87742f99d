package automation_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
)

// errorCodes returns "type path" for each field error of a rejection, or just the
// rejection type if it is not validation_failed.
func errorCodes(t testing.TB, err error) []string {
	t.Helper()
	r, ok := errors.AsType[*automation.Rejection](err)
	if !ok {
		t.Fatalf("got error %v, want a rejection", err)
	}
	if r.Message == "" {
		t.Error("the rejection has no message")
	}
	if r.Type != automation.ValidationFailed {
		return []string{string(r.Type)}
	}
	list := []string{}
	for _, e := range r.Errors {
		if e.Msg == "" {
			t.Errorf("field error at %q has no message", e.Loc)
		}
		list = append(list, strings.TrimSuffix(e.Type+" "+strings.Join(e.Loc, "/"), " "))
	}
	return list
}

// nestedEvent returns an event with the given nesting depth.
func nestedEvent(levels int) string {
	return `{"type":"x","in":` + strings.Repeat(`[`, levels-1) + strings.Repeat(`]`, levels-1) + `}`
}

// In a list as at the top, a type makes an object the event itself, with all its fields.
func TestBareEventsInList(t *testing.T) {
	p := mustDecode(t, `{"events":[{ "n": 1, "type": "a" },{"event":{"type":"b"},"id":"e2"},{"event":{"type":"x"},"id":"field","type":"c"}]}`)

	var got []string
	for _, e := range p.Events {
		got = append(got, e.ID+string(e.Event.JSON))
	}
	want := []string{`{"type":"a","n":1}`, `e2{"type":"b"}`, `{"type":"c","event":{"type":"x"},"id":"field"}`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
}

func TestBadPublications(t *testing.T) {
	long := strings.Repeat("x", 257)
	for _, c := range []struct {
		name string
		body string
		want []string
	}{
		{"nothing", ``, []string{"json_invalid"}},
		{"white space", " \n", []string{"json_invalid"}},
		{"not JSON", `hello`, []string{"json_invalid"}},
		{"a byte order mark", "\ufeff" + `{"type":"x"}`, []string{"json_invalid"}},
		{"truncated", `{"event":{"type":"x","a":tru`, []string{"json_invalid event/a"}},
		{"trailing data", `{"type":"x"} {}`, []string{"json_invalid"}},
		{"trailing comma", `{"type":"x",}`, []string{"json_invalid"}},
		{"leading zero", `{"type":"x","n":01}`, []string{"json_invalid"}},
		{"NaN", `{"type":"x","n":NaN}`, []string{"json_invalid n"}},
		{"a control character", "{\"type\":\"x\",\"a\":\"\x01\"}", []string{"json_invalid a"}},
		{"invalid UTF-8", "{\"event\":{\"type\":\"x\",\"a\":[1,\"\xff\"]}}", []string{"json_invalid event/a/1"}},
		{"invalid UTF-8 in a name", "{\"event\":{\"type\":\"x\",\"\xc3(\":1}}", []string{"json_invalid event"}},
		{"lone high surrogate", `{"type":"x","a":"\ud83d"}`, []string{"json_invalid a"}},
		{"lone low surrogate", `{"type":"x","a":"\ude00"}`, []string{"json_invalid a"}},
		{"swapped surrogates", `{"type":"x","a":"\ude00\ud83d"}`, []string{"json_invalid a"}},
		{"duplicate field", `{"type":"x","a":{"b":1,"b":1}}`, []string{"duplicate_member a/b"}},
		{"duplicate field with an escape", `{"type":"x","\u0061":1,"a":1}`, []string{"duplicate_member a"}},
		{"duplicate type", `{"type":"x","type":"x"}`, []string{"duplicate_member type"}},
		{"not an object", `[{"type":"x"}]`, []string{"model_type"}},
		{"null", `null`, []string{"model_type"}},
		{"an empty object", `{}`, []string{"missing event"}},
		{"the type is a number", `{"type":7}`, []string{"extra_forbidden type", "missing event"}},
		{"the type is empty", `{"type":""}`, []string{"string_too_short type"}},
		{"the type is too long", `{"type":"` + long[:129] + `"}`, []string{"string_too_long type"}},
		{"the type has NUL", `{"type":"a\u0000"}`, []string{"value_error type"}},
		{"the type has a newline", `{"type":"a\n"}`, []string{"value_error type"}},
		{"the type has DEL", `{"type":"a\u007f"}`, []string{"value_error type"}},
		{"the event is null", `{"event":null}`, []string{"model_type event"}},
		{"the event is a string", `{"event":"{}"}`, []string{"model_type event"}},
		{"the event has no type", `{"event":{"a":1}}`, []string{"missing event/type"}},
		{"the event's type is a list", `{"event":{"type":["x"]}}`, []string{"string_type event/type"}},
		{"an unknown member", `{"event":{"type":"x"},"Id":"a"}`, []string{"extra_forbidden Id"}},
		{"a chain for one event", `{"event":{"type":"x"},"correlation_id":"a"}`, []string{"extra_forbidden correlation_id"}},
		{"the id is a number", `{"event":{"type":"x"},"id":1}`, []string{"string_type id"}},
		{"the id is too long", `{"event":{"type":"x"},"id":"` + long + `"}`, []string{"string_too_long id"}},
		{"the id has NUL", `{"event":{"type":"x"},"id":"\u0000"}`, []string{"value_error id"}},
		{"events is an object", `{"events":{"type":"x"}}`, []string{"list_type events"}},
		{"events is null", `{"events":null}`, []string{"list_type events"}},
		{"list item is a number", `{"events":[{"event":{"type":"x"}},7]}`, []string{"model_type events/1"}},
		{"list item has a numeric type", `{"events":[{"type":7}]}`, []string{"extra_forbidden events/0/type", "missing events/0/event"}},
		{"list item has an empty type", `{"events":[{"type":""}]}`, []string{"string_too_short events/0/type"}},
		{"too deep in a bare list item", `{"events":[` + nestedEvent(65) + `]}`, []string{"too_deep events/0/in/" + strings.Repeat("0/", 62) + "0"}},
		{"both event and events", `{"events":[],"event":{"type":"x"}}`, []string{"extra_forbidden event"}},
		{"the chain has NUL", `{"events":[],"correlation_id":"\u0000"}`, []string{"value_error correlation_id"}},
		{"too deep", nestedEvent(65), []string{"too_deep in/" + strings.Repeat("0/", 62) + "0"}},
		{"much too deep", `{"type":"x","in":` + strings.Repeat("[", 1<<20), []string{"too_deep in" + strings.Repeat("/0", 67)}},
		{"too deep in a list", `{"events":[{"event":` + nestedEvent(65) + `}]}`, []string{"too_deep events/0/event/in/" + strings.Repeat("0/", 62) + "0"}},
		{
			"too deep after white space and other fields", `{ "event" : { "a" : [ 1, { "b" : 2 } ] , "in" : {"c":1, "d":` + nestedEvent(64) + `} ,"type" : "x" } }`,
			[]string{"too_deep event/in/d/in/" + strings.Repeat("0/", 60) + "0"},
		},
		{
			"multiple errors", `{"events":[{"event":{"type":""},"x":1},{"id":7}],"y":2}`,
			[]string{"string_too_short events/0/event/type", "extra_forbidden events/0/x", "string_type events/1/id", "missing events/1/event", "extra_forbidden y"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := automation.DecodePublication([]byte(c.body))
			if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" {
				t.Errorf("field errors (-want +got):\n%s\n%v", diff, err)
			}
		})
	}
}

func TestMissingTypeIsNamed(t *testing.T) {
	for body, want := range map[string]string{
		`{"room":"attic"}`: `"type" is missing`,
		`{"events":[{"room":"attic"},{"room":"hall"}]}`:        `events.0: "type" is missing`,
		`{"events":[{"event":{"type":"x"}},{"room":"attic"}]}`: `events.1: "type" is missing`,
	} {
		_, err := automation.DecodePublication([]byte(body))
		if cause.Of(err) != cause.MissingType || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", body, err, want)
		}
	}
}
