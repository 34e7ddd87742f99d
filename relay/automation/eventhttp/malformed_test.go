package eventhttp_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
)

// malformed lists invalid publish bodies with the location and type of their first error.
var malformed = []struct {
	name, body string
	loc        []string
	errType    string
}{
	// Invalid strict JSON.
	{"nothing", ``, []string{}, "json_invalid"},
	{"blanks", " \n", []string{}, "json_invalid"},
	{"half", `{"event":{"type":"a"`, []string{"event"}, "json_invalid"},
	{"two", `{"type":"a"} {"type":"b"}`, []string{}, "json_invalid"},
	{"trailing comma", `{"type":"a",}`, []string{}, "json_invalid"},
	{"a comment", `{"type":"a" /* b */}`, []string{}, "json_invalid"},
	{"a name without quotes", `{type:"a"}`, []string{}, "json_invalid"},
	{"single quotes", `{'type':'a'}`, []string{}, "json_invalid"},
	{"not a number", `{"type":"a","n":NaN}`, []string{"n"}, "json_invalid"},
	{"a number with leading zeros", `{"type":"a","n":007}`, []string{}, "json_invalid"},
	{"hexadecimal", `{"type":"a","n":0x10}`, []string{}, "json_invalid"},
	{"only a byte order mark", "\ufeff", []string{}, "json_invalid"},
	{"invalid UTF-8", "{\"type\":\"a\",\"text\":\"\xff\"}", []string{"text"}, "json_invalid"},
	{"UTF-8 of a surrogate", "{\"type\":\"a\",\"text\":\"\xed\xa0\x80\"}", []string{"text"}, "json_invalid"},
	{"overlong UTF-8", "{\"type\":\"a\",\"text\":\"\xc0\xaf\"}", []string{"text"}, "json_invalid"},
	{"half a surrogate pair", `{"type":"a","text":"\ud800"}`, []string{"text"}, "json_invalid"},
	{"a raw control character", "{\"type\":\"a\",\"text\":\"\x01\"}", []string{"text"}, "json_invalid"},
	{"a raw NUL", "{\"type\":\"a\",\"text\":\"\x00\"}", []string{"text"}, "json_invalid"},
	{"UTF-16", "{\x00\"\x00t\x00\"\x00:\x001\x00}\x00", []string{}, "json_invalid"},
	{"duplicate member", `{"type":"a","n":1,"n":2}`, []string{"n"}, "duplicate_member"},
	{"escaped duplicate member", `{"type":"a","n":1,"\u006e":2}`, []string{"n"}, "duplicate_member"},
	{"nested duplicate member", `{"type":"a","b":[{"c":{"d":1,"d":1}}]}`, []string{"b", "0", "c", "d"}, "duplicate_member"},
	{"two types", `{"event":{"type":"a","type":"b"}}`, []string{"event", "type"}, "duplicate_member"},
	{"deep arrays", `{"type":"a","b":` + strings.Repeat("[", 64) + strings.Repeat("]", 64) + `}`, nil, "too_deep"},
	{"deep objects", `{"type":"a","b":` + strings.Repeat(`{"c":`, 9_000) + "1" + strings.Repeat("}", 9_000) + `}`, nil, "too_deep"},
	{"unterminated nesting", `{"type":"a","b":` + strings.Repeat("[", 1_000_000), nil, "too_deep"},

	// Invalid publications.
	{"a list", `[{"type":"a"}]`, []string{}, "model_type"},
	{"a string", `"a"`, []string{}, "model_type"},
	{"a number", `1`, []string{}, "model_type"},
	{"null", `null`, []string{}, "model_type"},
	{"empty object", `{}`, []string{"event"}, "missing"},
	{"no event", `{"id":"e1"}`, []string{"event"}, "missing"},
	{"unknown member", `{"event":{"type":"a"},"ID":"e1"}`, []string{"ID"}, "extra_forbidden"},
	{"correlation_id with single event", `{"event":{"type":"a"},"correlation_id":"c"}`, []string{"correlation_id"}, "extra_forbidden"},
	{"event and events", `{"event":{"type":"a"},"events":[]}`, []string{"event"}, "extra_forbidden"},
	{"id with events", `{"events":[],"id":"e1"}`, []string{"id"}, "extra_forbidden"},
	{"events is an object", `{"events":{"event":{"type":"a"}}}`, []string{"events"}, "list_type"},
	{"null for a list", `{"events":null}`, []string{"events"}, "list_type"},
	{"a numeric type in a list", `{"events":[{"type":1}]}`, []string{"events", "0", "type"}, "extra_forbidden"},
	{"number in events", `{"events":[{"event":{"type":"a"}},1]}`, []string{"events", "1"}, "model_type"},
	{"numeric correlation_id", `{"events":[],"correlation_id":1}`, []string{"correlation_id"}, "string_type"},

	// Invalid events.
	{"an event that is a string", `{"event":"a"}`, []string{"event"}, "model_type"},
	{"an event that is null", `{"event":null}`, []string{"event"}, "model_type"},
	{"an event that is a list", `{"event":[]}`, []string{"event"}, "model_type"},
	{"no type", `{"event":{}}`, []string{"event", "type"}, "missing"},
	{"a type that is a number", `{"event":{"type":1}}`, []string{"event", "type"}, "string_type"},
	{"a type that is null", `{"event":{"type":null}}`, []string{"event", "type"}, "string_type"},
	{"an empty type", `{"type":""}`, []string{"type"}, "string_too_short"},
	{"a long type", `{"type":"` + strings.Repeat("a", 129) + `"}`, []string{"type"}, "string_too_long"},
	{"a control character in a type", `{"type":"a\u0007"}`, []string{"type"}, "value_error"},
	{"NUL in a type", `{"type":"a\u0000"}`, []string{"type"}, "value_error"},

	// Invalid IDs.
	{"an id that is a number", `{"event":{"type":"a"},"id":1}`, []string{"id"}, "string_type"},
	{"a long id", `{"event":{"type":"a"},"id":"` + strings.Repeat("a", 257) + `"}`, []string{"id"}, "string_too_long"},
	{"NUL in an id", `{"event":{"type":"a"},"id":"a\u0000"}`, []string{"id"}, "value_error"},
	{"a bad id among many", `{"events":[{"event":{"type":"a"},"id":"e1"},{"event":{"type":"a"},"id":2}]}`, []string{"events", "1", "id"}, "string_type"},
}

// A malformed body stores nothing, and the rejection locates the error.
func TestMalformedEvents(t *testing.T) {
	h := start(t)
	for _, test := range malformed {
		t.Run(test.name, func(t *testing.T) {
			a := h.post(t, "bad", test.body)
			r := a.rejection(t)
			if r.Type != "validation_failed" || len(r.Errors) == 0 {
				t.Fatalf("got %.300s, want validation_failed", a.body)
			}
			if e := r.Errors[0]; e.Type != test.errType || test.loc != nil && !cmp.Equal(e.Loc, test.loc) {
				t.Errorf("%s at %q: %s; want %s at %q", e.Type, e.Loc, e.Msg, test.errType, test.loc)
			}
			if len(a.body) > 64<<10 {
				t.Errorf("got a response of %d bytes, want at most 64 KiB", len(a.body))
			}
		})
	}
	if list, _ := h.page(t, "bad", ""); len(list) != 0 {
		t.Errorf("got events %+v, want none", list)
	}
}

func TestBodyEncodings(t *testing.T) {
	h := start(t)
	if a := h.post(t, "s", "\xff\xfe{\x00}\x00"); !strings.Contains(string(a.body), "UTF-16") {
		t.Errorf("got %s, want an error that names UTF-16", a.body)
	}
	h.post(t, "s", "\ufeff"+`{"type":"a"}`)
	if list, _ := h.page(t, "s", ""); len(list) != 1 {
		t.Errorf("got %+v, want the event after the byte order mark", list)
	}
}

// A malformed frame gets a result with its command_id, if readable. The result is not
// stored, so the ID can be reused.
func TestMalformedCommands(t *testing.T) {
	h := start(t)
	known, none := "c1", ""
	for _, test := range []struct {
		name, frame string
		id          string // none if it cannot be read
		loc         []string
		errType     string
	}{
		{"nothing", ``, none, []string{}, "json_invalid"},
		{"a list", `[]`, none, []string{}, "model_type"},
		{"empty object", `{}`, none, []string{"command_id"}, "missing"},
		{"no id", `{"command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "missing"},
		{"an id that is a number", `{"command_id":1,"command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "string_type"},
		{"an id that is null", `{"command_id":null,"command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "string_type"},
		{"an empty id", `{"command_id":"","command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "string_too_short"},
		{"a long id", `{"command_id":"` + strings.Repeat("a", 257) + `","command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "string_too_long"},
		{"NUL in an id", `{"command_id":"a\u0000","command":{"type":"publish","event":{"type":"a"}}}`, none, []string{"command_id"}, "value_error"},
		{"no command", `{"command_id":"c1"}`, known, []string{"command"}, "missing"},
		{"a command that is a string", `{"command_id":"c1","command":"publish"}`, known, []string{"command"}, "model_type"},
		{"a command without a type", `{"command_id":"c1","command":{"event":{"type":"a"}}}`, known, []string{"command", "type"}, "missing"},
		{"unknown command", `{"command_id":"c1","command":{"type":"restart"}}`, known, []string{"command", "type"}, "literal_error"},
		{"wrong frame type", `{"type":"hello","command_id":"c1","command":{"type":"publish","event":{"type":"a"}}}`, known, []string{"type"}, "literal_error"},
		{"null frame type", `{"type":null,"command_id":"c1","command":{"type":"publish","event":{"type":"a"}}}`, known, []string{"type"}, "literal_error"},
		{"an unknown member of the frame", `{"command_id":"c1","at":1,"command":{"type":"publish","event":{"type":"a"}}}`, known, []string{"at"}, "extra_forbidden"},
		{"an unknown member of the command", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a"},"events":[]}}`, known, []string{"command", "events"}, "extra_forbidden"},
		{"no event", `{"command_id":"c1","command":{"type":"publish"}}`, known, []string{"command", "event"}, "missing"},
		{"an event that is a list", `{"command_id":"c1","command":{"type":"publish","event":[]}}`, known, []string{"command", "event"}, "model_type"},
		{"an event without a type", `{"command_id":"c1","command":{"type":"publish","event":{}}}`, known, []string{"command", "event", "type"}, "missing"},
		{"numeric event id", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a"},"id":1}}`, known, []string{"command", "id"}, "string_type"},
		{"duplicate member in event", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a","n":1,"n":1}}}`, known, []string{"command", "event", "n"}, "duplicate_member"},
		{"invalid UTF-8 after the id", "{\"command_id\":\"c1\",\"command\":{\"type\":\"publish\",\"event\":{\"type\":\"\xff\"}}}", known, []string{"command", "event", "type"}, "json_invalid"},
		{"truncated frame", `{"command_id":"c1","command":{"type":"publ`, known, nil, "json_invalid"},
		{"deep arrays", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a","b":` + strings.Repeat("[", 64) + strings.Repeat("]", 64) + `}}}`, known, nil, "too_deep"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, status := h.command(t, "bad", test.frame)
			if status != http.StatusUnprocessableEntity || got.Rejection.Type != "validation_failed" || len(got.Rejection.Errors) == 0 {
				t.Fatalf("got status %d with %+v, want validation_failed", status, got)
			}
			if e := got.Rejection.Errors[0]; e.Type != test.errType || test.loc != nil && !cmp.Equal(e.Loc, test.loc) {
				t.Errorf("%s at %q: %s; want %s at %q", e.Type, e.Loc, e.Msg, test.errType, test.loc)
			}
			if test.id == none && got.CommandID != nil || test.id != none && (got.CommandID == nil || *got.CommandID != test.id) {
				t.Errorf("got command ID %v, want %q", got.CommandID, test.id)
			}
		})
	}
	if got, _ := h.command(t, "bad", publishFrame("c1", `{"type":"a"}`)); !got.OK || got.Outcome.Seq != 1 {
		t.Errorf("reused ID: got %+v, want seq 1", got)
	}
}

// publishFrame returns a publish command frame.
func publishFrame(id, event string) string {
	return fmt.Sprintf(`{"type":"command","command_id":%q,"command":{"type":"publish","event":%s}}`, id, event)
}

// Requiring the JSON media type forces a CORS preflight for cross-site requests.
func TestContentType(t *testing.T) {
	h := start(t)
	for _, path := range []string{eventsOf("a"), commandsOf("a")} {
		for _, mediaType := range []string{"", "text/plain", "application/cbor", "application/x-www-form-urlencoded", "application/json-seq", "json", "text/json"} {
			header := http.Header{}
			if mediaType != "" {
				header.Set("Content-Type", mediaType)
			}
			a := h.do(t, http.MethodPost, path, header, strings.NewReader(`{"type":"a"}`))
			if r := a.rejection(t); r.Type != "validation_failed" || !cmp.Equal(r.Errors[0].Loc, []string{"header", "Content-Type"}) {
				t.Errorf("%s as %q: got %s, want a Content-Type error", path, mediaType, a.body)
			}
		}
	}
	for _, mediaType := range []string{"application/json", "Application/JSON", "application/json; charset=utf-8", "application/json;charset"} {
		a := h.do(t, http.MethodPost, eventsOf("a"), http.Header{"Content-Type": {mediaType}}, strings.NewReader(`{"type":"a"}`))
		if a.status != http.StatusOK {
			t.Errorf("%q: got %s, want success", mediaType, a.body)
		}
	}
}

// An oversized body is refused by its Content-Length, or while reading if it is chunked.
func TestBodyTooLarge(t *testing.T) {
	needtest.Long(t, "uploads 64 MiB")
	h := start(t)
	for _, path := range []string{eventsOf("a"), commandsOf("a")} {
		c := h.dial(t)
		c.write(t, "POST "+path+" HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 16777217\r\n\r\n")
		if r := c.receive(t).rejection(t); r.Type != "too_large" || r.Limit != 16<<20 {
			t.Errorf("%s: got %+v, want too_large", path, r)
		}
		body := strings.NewReader(`{"type":"a","text":"` + strings.Repeat("x", 16<<20) + `"}`)
		a := h.do(t, http.MethodPost, path, jsonHeader, struct{ *strings.Reader }{body})
		if r := a.rejection(t); r.Type != "too_large" {
			t.Errorf("%s: got %+v, want too_large", path, r)
		}
	}
	// The event size limit includes the envelope.
	if a := h.post(t, "a", `{"type":"a","text":"`+strings.Repeat("x", 16<<20-100)+`"}`); a.rejection(t).Type != "too_large" {
		t.Errorf("got %.200s, want too_large", a.body)
	}
	if a := h.post(t, "a", `{"type":"a","text":"`+strings.Repeat("x", 16<<20-9<<10)+`"}`); a.status != http.StatusOK {
		t.Errorf("got %.200s, want success", a.body)
	}
	if list, _ := h.page(t, "a", ""); len(list) != 1 || len(list[0].Event) < 16<<20-9<<10 {
		t.Errorf("got %d events, want the one large event", len(list))
	}
}

// A truncated body is refused and stores nothing.
func TestTruncatedBody(t *testing.T) {
	h := start(t)
	for _, path := range []string{eventsOf("a"), commandsOf("a")} {
		c := h.dial(t)
		c.write(t, "POST "+path+" HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"+
			"c\r\n{\"type\":\"a\"}\r\nno chunk\r\n")
		if r := c.receive(t).rejection(t); r.Type != "validation_failed" {
			t.Errorf("%s: got %+v, want validation_failed", path, r)
		}
	}
	if list, _ := h.page(t, "a", ""); len(list) != 0 {
		t.Errorf("got events %+v, want none", list)
	}
}
