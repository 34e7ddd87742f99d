package eventhttp_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// eventType is an event type on the wire. Lists omit Schema.
type eventType struct {
	Name      string          `json:"name"`
	ChangedAt time.Time       `json:"changed_at"`
	Schema    json.RawMessage `json:"schema,omitempty"`
}

const doorSchema = `{"type":"object","required":["door"],"properties":{"type":true,"door":{"enum":["front","back"]},"open":{"type":"boolean"}},"additionalProperties":false}`

// Only the owner can set schemas. Events that violate one are refused with the error's
// location.
func TestTypes(t *testing.T) {
	h := start(t)
	owner := jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
	put := func(name, schema string) response {
		t.Helper()
		return h.do(t, http.MethodPut, "/reflex/v1/types/"+name, owner, strings.NewReader(schema))
	}
	list := func() (names []string) {
		t.Helper()
		for _, e := range decode[[]eventType](t, h.do(t, http.MethodGet, "/reflex/v1/types", nil, nil).body) {
			if e.ChangedAt.IsZero() || e.Schema != nil {
				t.Errorf("got %+v, want a change time and no schema", e)
			}
			names = append(names, e.Name)
		}
		return names
	}
	if a := h.do(t, http.MethodGet, "/reflex/v1/types", nil, nil); string(a.body) != "[]" {
		t.Errorf("got %s, want []", a.body)
	}
	for _, method := range []string{http.MethodPut, http.MethodDelete} {
		a := h.do(t, method, "/reflex/v1/types/door", jsonHeader, strings.NewReader(doorSchema))
		if r := a.rejection(t); r.Type != "forbidden" {
			t.Errorf("%s without token: got %s, want forbidden", method, a.body)
		}
	}
	a := put("door", doorSchema)
	if got := decode[eventType](t, a.body); a.status != http.StatusOK || got.Name != "door" || string(got.Schema) != doorSchema {
		t.Errorf("got %d %s, want 200 with type door", a.status, a.body)
	}
	if a := put("a%2Fb", `{}`); a.status != http.StatusOK {
		t.Errorf("got %s, want success", a.body)
	}
	if diff := cmp.Diff([]string{"a/b", "door"}, list()); diff != "" {
		t.Error(diff)
	}
	if got := decode[eventType](t, h.do(t, http.MethodGet, "/reflex/v1/types/door", nil, nil).body); string(got.Schema) != doorSchema {
		t.Errorf("got %+v, want the door schema", got)
	}

	h.publish(t, "house", `{"type":"door","door":"front","open":true}`)
	for _, test := range []struct {
		what string
		send func() rejection
		loc  []string
	}{
		{"bare", func() rejection { return h.post(t, "house", `{"type":"door","door":1}`).rejection(t) }, []string{"door"}},
		{"wrapped", func() rejection { return h.post(t, "house", `{"event":{"type":"door","door":1}}`).rejection(t) }, []string{"event", "door"}},
		{"many", func() rejection {
			return h.post(t, "house", `{"events":[{"event":{"type":"other"}},{"event":{"type":"door","door":"front","open":1}}]}`).rejection(t)
		}, []string{"events", "1", "event", "open"}},
		{"a command", func() rejection {
			got, _ := h.command(t, "house", publishFrame("c1", `{"type":"door","door":1}`))
			return *got.Rejection
		}, []string{"command", "event", "door"}},
	} {
		r := test.send()
		if r.Type != "validation_failed" || !cmp.Equal(r.Errors[0].Loc, test.loc) || r.Errors[0].Msg == "" || r.Errors[0].Type == "" {
			t.Errorf("%s: got %+v, want an error for the invalid field", test.what, r)
		}
	}
	if list, _ := h.page(t, "house", ""); len(list) != 1 {
		t.Errorf("got %+v, want one event", list)
	}
	// Schemas are scoped by space.
	if a := h.do(t, http.MethodPost, eventsOf("house"), jsonHeaderWith("Hearth-Space", "other"), strings.NewReader(`{"type":"door"}`)); a.status != http.StatusOK {
		t.Errorf("got %s, want success", a.body)
	}

	a = h.do(t, http.MethodDelete, "/reflex/v1/types/door", owner, nil)
	if a.status != http.StatusOK || string(a.body) != `{"name":"door"}` {
		t.Errorf("got %d %s, want 200 with type door", a.status, a.body)
	}
	h.publish(t, "house", `{"type":"door"}`)
	for _, method := range []string{http.MethodGet, http.MethodDelete} {
		a := h.do(t, method, "/reflex/v1/types/door", owner, nil)
		if r := a.rejection(t); r.Type != "not_found" || r.Entity != "event type" || r.ID != "door" {
			t.Errorf("%s: got %s, want not_found", method, a.body)
		}
	}
	if diff := cmp.Diff([]string{"a/b"}, list()); diff != "" {
		t.Error(diff)
	}
}

// An invalid or oversized schema is refused, and the previous one remains.
func TestBadTypes(t *testing.T) {
	// The external references point to valid schemas, so loading one would succeed.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "door.json")
	if err := os.WriteFile(file, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}

	h := start(t)
	owner := jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
	put := func(name, schema string) response {
		t.Helper()
		return h.do(t, http.MethodPut, "/reflex/v1/types/"+name, owner, strings.NewReader(schema))
	}
	if a := put("door", doorSchema); a.status != http.StatusOK {
		t.Fatalf("got %s, want success", a.body)
	}
	for _, test := range []struct{ name, schema, reason string }{
		{"door", ``, "validation_failed"},
		{"door", `{`, "validation_failed"},
		{"door", `true`, "validation_failed"},
		{"door", `{"type":"objekt"}`, "validation_failed"},
		{"door", `{"$ref":"` + server.URL + `/door.json"}`, "validation_failed"},
		{"door", `{"$ref":"file://` + filepath.ToSlash(file) + `"}`, "validation_failed"},
		{"door", `{"$schema":"http://json-schema.org/draft-04/schema#"}`, "validation_failed"},
		{"door", `{"properties":{"a":{},"a":{}}}`, "validation_failed"},
		{"door", `{"description":"` + strings.Repeat("x", 64<<10) + `"}`, "too_large"},
		{"tick", `{}`, "forbidden"},
		{"%07", `{}`, "validation_failed"},
		{strings.Repeat("x", 129), `{}`, "validation_failed"},
	} {
		a := put(test.name, test.schema)
		if r := a.rejection(t); r.Type != test.reason {
			t.Errorf("%.100s as %.80s: %.300s", test.schema, test.name, a.body)
		}
	}
	if a := h.do(t, http.MethodPut, "/reflex/v1/types/door", http.Header{"Authorization": owner["Authorization"]}, strings.NewReader(`{}`)); a.rejection(t).Type != "validation_failed" {
		t.Errorf("without a media type: %s", a.body)
	}
	if got := decode[eventType](t, h.do(t, http.MethodGet, "/reflex/v1/types/door", nil, nil).body); string(got.Schema) != doorSchema {
		t.Errorf("got %+v, want the door schema", got)
	}
}

// Schemas survive a restart, and each applies only to its own type.
func TestTypesPersist(t *testing.T) {
	dir := t.TempDir()
	h := open(t, dir, options)
	owner := jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
	for i := range 50 {
		a := h.do(t, http.MethodPut, fmt.Sprintf("/reflex/v1/types/t%d", i), owner, strings.NewReader(fmt.Sprintf(`{"required":["n%d"]}`, i)))
		if a.status != http.StatusOK {
			t.Fatalf("got %s, want success", a.body)
		}
	}
	h.stop()
	h = open(t, dir, options)
	if r := h.post(t, "a", `{"type":"t7","n8":1}`).rejection(t); r.Type != "validation_failed" {
		t.Errorf("got %+v, want validation_failed", r)
	}
	h.publish(t, "a", `{"type":"t7","n7":1}`)
	h.publish(t, "a", `{"type":"t50"}`)
}
