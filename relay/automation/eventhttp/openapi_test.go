package eventhttp_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"github.com/fxamacker/cbor/v2"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"hearth/internal/testutil/needtest"
)

// parseJSON decodes JSON for the schema validator.
func parseJSON(t testing.TB, text []byte) any {
	t.Helper()
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatalf("%v in %.200s", err, text)
	}
	return value
}

// closeSchemas forbids additional properties, so that undocumented fields fail
// validation. Event is exempt because publishers define its fields.
func closeSchemas(definitions any) {
	for name, schema := range definitions.(map[string]any) {
		schema := schema.(map[string]any)
		if schema["properties"] != nil && name != "Event" {
			schema["additionalProperties"] = false
		}
	}
}

// openAPI validates responses against a relay's OpenAPI document.
type openAPI struct {
	document map[string]any
	compiler *jsonschema.Compiler
	seen     map[string]bool // responses seen, such as "GET /types 200"
}

func (h *testRelay) openAPI(t testing.TB) *openAPI {
	t.Helper()
	document := parseJSON(t, h.do(t, http.MethodGet, "/reflex/v1/openapi.json", nil, nil).body).(map[string]any)
	closeSchemas(document["components"].(map[string]any)["schemas"])
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	if err := compiler.AddResource("openapi.json", document); err != nil {
		t.Fatal(err)
	}
	return &openAPI{document, compiler, make(map[string]bool)}
}

func TestOpenAPISchemasCompile(t *testing.T) {
	o := start(t).openAPI(t)
	for name := range o.document["components"].(map[string]any)["schemas"].(map[string]any) {
		if _, err := o.compiler.Compile("openapi.json#/components/schemas/" + name); err != nil {
			t.Error(err)
		}
	}
}

// An independent validator accepts the document, and rejects it without its info section.
func TestOpenAPIValidator(t *testing.T) {
	t.Parallel()
	python := needtest.Python(t)
	validate := func(document []byte) (string, error) {
		c := exec.CommandContext(t.Context(), python, "-m", "openapi_spec_validator", "--schema", "3.1", "--validation-errors", "all", "-")
		c.Stdin = bytes.NewReader(document)
		output, err := c.CombinedOutput()
		return string(output), err
	}
	served := start(t).do(t, http.MethodGet, "/reflex/v1/openapi.json", nil, nil).body
	if output, err := validate(served); err != nil {
		t.Errorf("%v: %s", err, output)
	}
	document := parseJSON(t, served).(map[string]any)
	delete(document, "info")
	nameless, err := json.Marshal(document)
	if err != nil {
		t.Fatal(err)
	}
	if output, err := validate(nameless); err == nil || !strings.Contains(output, "'info' is a required property") {
		t.Errorf("%v: %s", err, output)
	}
}

// resolve follows references and returns the value at a path in the document, with its
// final path.
func (o *openAPI) resolve(location ...string) (value map[string]any, at []string) {
	value = o.document
	for _, name := range location {
		value, _ = value[name].(map[string]any)
	}
	if ref, ok := value["$ref"].(string); ok {
		return o.resolve(strings.Split(strings.TrimPrefix(ref, "#/"), "/")...)
	}
	return value, location
}

// check validates a response against the document.
func (o *openAPI) check(t testing.TB, method, path string, a response) {
	t.Helper()
	status := strconv.Itoa(a.status)
	response, location := o.resolve("paths", path, strings.ToLower(method), "responses", status)
	if response == nil {
		t.Errorf("%s %s: undocumented status %s: %.200s", method, path, status, a.body)
		return
	}
	o.seen[method+" "+path+" "+status] = true
	headers, _ := response["headers"].(map[string]any)
	for name, header := range headers {
		if required, _ := header.(map[string]any)["required"].(bool); required && a.header.Get(name) == "" {
			t.Errorf("%s %s %s: missing header %s", method, path, status, name)
		}
	}
	for _, name := range []string{"Link", "Hearth-Cursor", "Hearth-Reset", "Retry-After", "Www-Authenticate"} {
		documented := slices.ContainsFunc(slices.Collect(maps.Keys(headers)), func(known string) bool { return strings.EqualFold(known, name) })
		if a.header.Get(name) != "" && !documented {
			t.Errorf("%s %s %s: undocumented header %s", method, path, status, name)
		}
	}
	content, _ := response["content"].(map[string]any)
	if media := a.header.Get("Content-Type"); len(content) > 0 && content[media] == nil {
		t.Errorf("%s %s %s: undocumented media type %q", method, path, status, media)
		return
	} else if len(content) == 0 {
		return
	}
	location = append(slices.Clone(location), "content", "application/json", "schema")
	for i, name := range location {
		location[i] = url.PathEscape(strings.NewReplacer("~", "~0", "/", "~1").Replace(name))
	}
	schema, err := o.compiler.Compile("openapi.json#/" + strings.Join(location, "/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := schema.Validate(parseJSON(t, a.body)); err != nil {
		t.Errorf("%s %s %s: %v\n%.400s", method, path, status, err, a.body)
	}
}

// workerPaths matches the paths that TestWork covers.
var workerPaths = regexp.MustCompile(`/claims$|/runs/{run_id}/`)

// checkCoverage checks that every documented success response of the matching paths was
// seen.
func (o *openAPI) checkCoverage(t testing.TB, match func(path string) bool) {
	t.Helper()
	for path, methods := range o.document["paths"].(map[string]any) {
		if !match(path) {
			continue
		}
		for method, operation := range methods.(map[string]any) {
			for status := range operation.(map[string]any)["responses"].(map[string]any) {
				if done := strings.ToUpper(method) + " " + path + " " + status; status < "300" && !o.seen[done] {
					t.Errorf("%s: not covered", done)
				}
			}
		}
	}
}

// call is a request and its expected status.
type call struct {
	method, path  string
	values, query string // values holds the path parameters, separated by spaces
	header        http.Header
	body          string
	status        int
}

func (c call) target() string {
	values := strings.Fields(c.values)
	return "/reflex/v1" + regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(c.path, func(string) string {
		value := values[0]
		values = values[1:]
		return value
	}) + c.query
}

// TestOpenAPI validates the status, headers and body of successful and refused calls
// against the served document.
func TestOpenAPI(t *testing.T) {
	h := startWithRuns(t)
	document := h.openAPI(t)
	owner := jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
	// Writing a refused body can fail before the client has read the response.
	expectContinue := jsonHeaderWith("Expect", "100-continue")
	entry, err := cbor.Marshal(map[int]any{0: 1, 1: [][]byte{[]byte("opaque")}})
	if err != nil {
		t.Fatal(err)
	}
	v1, err := h.client.Post("http://"+h.address+"/v1/streams/notes/entries", "application/cbor", bytes.NewReader(entry))
	if err != nil || v1.StatusCode != http.StatusOK {
		t.Fatal(v1, err)
	}
	v1.Body.Close()

	const (
		commands, events, live    = "/streams/{stream_id}/commands", "/streams/{stream_id}/events", "/streams/{stream_id}/live"
		types, schemas, eventType = "/types/{name}", "/schemas/{name}", "/types"
		someCursor                = "1.00112233445566778899aabbccddeeff.000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"
	)
	for _, call := range slices.Concat(automationCalls, []call{
		{"POST", events, "kitchen", "", jsonHeader, `{"event":{"type":"kettle.on","watts":2000},"id":"a"}`, 200},
		{"POST", events, "kitchen", "", jsonHeader, `{"event":{"type":"kettle.on"},"id":"a"}`, 200},
		{"POST", events, "kitchen", "", jsonHeader, `{"events":[{"event":{"type":"kettle.off"}},{"event":{"type":"kettle.on"}}],"correlation_id":"a"}`, 200},
		{"POST", events, "kitchen", "", jsonHeader, `{"type":"kettle.off"}`, 200},
		{"POST", events, "kitchen", "", jsonHeader, `{"event":{"type":7}}`, 422},
		{"POST", events, "kitchen", "", nil, `{"type":"kettle.off"}`, 422},
		{"POST", events, "Kitchen", "", jsonHeader, `{"type":"kettle.off"}`, 422},
		{"POST", events, "kitchen", "", jsonHeader, `{"type":"tick"}`, 403},
		{"POST", events, "kitchen", "", jsonHeader, `{"events":[{"event":{"type":"x"}}],"correlation_id":"none"}`, 404},
		{"POST", events, "kitchen", "", expectContinue, strings.Repeat(" ", 17<<20), 413},
		{"POST", "/definitions", "", "", owner, `{"schedules":[{"name":"s","every":"1d","streams":["ticks"]}]}`, 200},
		{"POST", "/definitions", "", "", jsonHeader, `{}`, 403},
		{"POST", events, "kitchen", "", jsonHeaderWith("Authorization", "Bearer wrong"), `{"type":"kettle.off"}`, 401},
		{"POST", events, "kitchen", "", jsonHeaderWith("Origin", "https://elsewhere.example"), `{"type":"kettle.off"}`, 403},
		{"POST", events, "notes", "", jsonHeader, `{"type":"kettle.off"}`, 409},

		{"POST", commands, "kitchen", "", jsonHeader, `{"command_id":"1","command":{"type":"publish","event":{"type":"kettle.on"}}}`, 200},
		{"POST", commands, "kitchen", "", jsonHeader, `{"command_id":"2","command":{"type":"publish","event":{"type":"tick"}}}`, 403},
		{"POST", commands, "kitchen", "", jsonHeader, `{"command_id":"3","command":{"type":"publish","event":{"type":"x"},"correlation_id":"none"}}`, 404},
		{"POST", commands, "kitchen", "", jsonHeader, `{"command_id":"4","command":{"type":"publish"}}`, 422},
		{"POST", commands, "kitchen", "", jsonHeader, `{`, 422},
		{"POST", commands, "notes", "", jsonHeader, `{"command_id":"5","command":{"type":"publish","event":{"type":"x"}}}`, 409},
		{"POST", commands, "kitchen", "", expectContinue, strings.Repeat(" ", 17<<20), 413},
		{"POST", commands, "kitchen", "", jsonHeaderWith("Authorization", "Bearer wrong"), `{}`, 401},
		{"POST", commands, "kitchen", "", jsonHeaderWith("Origin", "https://elsewhere.example"), `{}`, 403},

		{"GET", events, "kitchen", "", nil, "", 200},
		{"GET", events, "kitchen", "?limit=2&after_seq=1&before_seq=100&type=kettle.on&type=kettle.off", nil, "", 200},
		{"GET", events, "kitchen", "?last=1", nil, "", 200},
		{"GET", events, "kitchen", "?resume_cursor=" + someCursor, nil, "", 200},
		{"GET", events, "notes", "", nil, "", 200},
		{"GET", events, "notes", "?data=none", nil, "", 200},
		{"GET", events, "_relay", "", nil, "", 200},
		{"GET", events, "nothing", "", nil, "", 200},
		{"GET", events, "kitchen", "?limit=many", nil, "", 422},
		{"GET", events, "kitchen", "?limit=1&last=1", nil, "", 422},
		{"GET", events, "kitchen", "", http.Header{"Authorization": {"Bearer wrong"}}, "", 401},

		{"GET", live, "kitchen", "", nil, "", 422}, // without an upgrade

		{"PUT", types, "kettle.on", "", owner, `{"type":"object","properties":{"watts":{"type":"integer"}}}`, 200},
		{"PUT", types, "kettle.on", "", owner, `{"type":"nothing"}`, 422},
		{"PUT", types, "kettle.on", "", jsonHeader, `{}`, 403},
		{"PUT", types, "kettle.on", "", owner, strings.Repeat(" ", 65<<10), 413},
		{"POST", events, "kitchen", "", jsonHeader, `{"type":"kettle.on","watts":"many"}`, 422},
		{"GET", eventType, "", "", nil, "", 200},
		{"GET", types, "kettle.on", "", nil, "", 200},
		{"GET", types, "kettle.off", "", nil, "", 404},
		{"DELETE", types, "kettle.on", "", nil, "", 403},
		{"DELETE", types, "kettle.on", "", owner, "", 200},
		{"DELETE", types, "kettle.on", "", owner, "", 404},

		{"GET", "/schemas", "", "", nil, "", 200},
		{"GET", schemas, "hello.json", "", nil, "", 200},
		{"GET", schemas, "none.json", "", nil, "", 404},
		{"GET", "/openapi.json", "", "", nil, "", 200},
	}) {
		target := call.target()
		a := h.do(t, call.method, target, call.header, strings.NewReader(call.body))
		if a.status != call.status {
			t.Errorf("%s %s %.80s: status %d, want %d: %.200s", call.method, target, call.body, a.status, call.status, a.body)
		}
		document.check(t, call.method, call.path, a)
	}
	socket, upgraded, err := websocket.Dial(t.Context(), "ws://"+h.address+"/reflex/v1/streams/kitchen/live", nil)
	if err != nil {
		t.Fatal(err)
	}
	document.check(t, "GET", live, response{status: upgraded.StatusCode, header: upgraded.Header})
	_ = socket.CloseNow()

	document.checkCoverage(t, func(path string) bool { return !workerPaths.MatchString(path) })
}
