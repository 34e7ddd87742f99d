package eventhttp_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
)

// credential is in the parameters of the rules below.
const credential = "T0KEN"

// hookedRelay is a relay whose rule "chat" in the stream "house" has a credential.
type hookedRelay struct {
	*testRelay
	owner    http.Header
	commands int
}

// startHooked installs the rule with an action, in which URL stands for a server whose error
// page and redirect repeat the request. Its path /login returns the credential.
func startHooked(t *testing.T, then string) *hookedRelay {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/login" {
			fmt.Fprintf(w, `{"token":%q}`, credential)
			return
		}
		w.Header().Set("Location", r.URL.Path+"/")
		http.Error(w, "cannot POST "+r.URL.Path, http.StatusServiceUnavailable)
	}))
	t.Cleanup(server.Close)

	settings := actions.Settings{
		Webhooks: []string{server.Listener.Addr().String()},
		Programs: map[string]actions.Program{credential: {Path: t.TempDir()}}, // cannot start
	}
	h := &hookedRelay{testRelay: open(t, t.TempDir(), relay.Options{Automations: relay.AutomationOptions{Actions: settings}})}
	h.owner = jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
	h.putChat(t, "install_rule", strings.ReplaceAll(then, "URL", server.URL))
	return h
}

// putChat installs or updates the rule.
func (h *hookedRelay) putChat(t *testing.T, command, then string) {
	t.Helper()
	rule := `{"name":"chat","when":{"filter":{"kind":"on","types":["ring"]}},"retry":{"max_attempts":2,"backoff":0.1},"then":` + then + `}`
	h.mustSend(t, fmt.Sprintf(`{"type":%q,"rule":%s}`, command, rule))
}

// mustSend sends a command as the owner.
func (h *hookedRelay) mustSend(t *testing.T, command string) {
	t.Helper()
	if a := h.send(t, h.owner, command); a.status != http.StatusOK {
		t.Fatalf("%s: %s", command, a.body)
	}
}

// send sends a command with a new ID.
func (h *hookedRelay) send(t *testing.T, header http.Header, command string) response {
	t.Helper()
	h.commands++
	frame := fmt.Sprintf(`{"command_id":"c%d","command":%s}`, h.commands, command)
	return h.do(t, http.MethodPost, commandsOf("house"), header, strings.NewReader(frame))
}

// get returns the body of a successful response.
func (h *hookedRelay) get(t *testing.T, header http.Header, path string) []byte {
	t.Helper()
	a := h.do(t, http.MethodGet, "/reflex/v1"+path, header, nil)
	if a.status != http.StatusOK {
		t.Fatalf("%s: %s", path, a.body)
	}
	return a.body
}

// wantOwnerOnly checks that the owner finds the credential at each path, and an app does not.
func (h *hookedRelay) wantOwnerOnly(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		if body := h.get(t, h.owner, path); !bytes.Contains(body, []byte(credential)) {
			t.Errorf("%s hides the credential from the owner: %s", path, body)
		}
		if body := h.get(t, nil, path); bytes.Contains(body, []byte(credential)) {
			t.Errorf("%s shows the credential to an app: %s", path, body)
		}
	}
}

var privateActions = map[string]string{
	"webhook": `{"action":"webhook","params":{"url":"URL/T0KEN","headers":{"Authorization":"T0KEN"}}}`,
	"program": `{"action":"exec","params":{"program":"T0KEN","args":["T0KEN"],"env":{"KEY":"T0KEN"}}}`,
	"steps": `{"action":"steps","params":{"steps":[{"name":"a","action":"publish","params":{"stream":"log","event":{"type":"calling"}}},` +
		`{"name":"b","action":"webhook","params":{"url":"URL/T0KEN"}}]}}`,
}

// Only the owner sees a credential in a rule, or in the errors of its runs. No event has it.
func TestHiddenParams(t *testing.T) {
	t.Parallel()
	for name, then := range privateActions {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := startHooked(t, then)
			h.wantOwnerOnly(t, "/rules", "/rules/chat", "/rules/chat/history")
			if rule := h.get(t, nil, "/rules/chat"); name == "steps" && !bytes.Contains(rule, []byte("calling")) {
				t.Errorf("the parameters of a publish step are hidden: %s", rule)
			}

			h.publish(t, "house", `{"events":[{"event":{"type":"ring"}}]}`)
			var letters []automation.DeadLetter
			waittest.Eventually(t, 10*time.Millisecond, "the run is a dead letter", func() bool {
				letters = decode[[]automation.DeadLetter](t, h.get(t, nil, "/streams/house/dead-letters"))
				return len(letters) > 0
			})
			id := *letters[0].RunID
			runs := []string{"/streams/house/runs", "/streams/house/runs/" + id}
			h.wantOwnerOnly(t, "/streams/house/dead-letters")
			h.wantOwnerOnly(t, runs...)

			// These commands replace the run's reason, but keep its error.
			for _, command := range []string{"skip_run", "retry_run", "cancel_run"} {
				a := h.send(t, jsonHeader, fmt.Sprintf(`{"type":%q,"run_id":%q}`, command, id))
				if a.status != http.StatusOK || bytes.Contains(a.body, []byte(credential)) {
					t.Errorf("%s: %s", command, a.body)
				}
				h.wantOwnerOnly(t, runs...)
			}

			if events := h.get(t, h.owner, "/streams/house/events"); bytes.Contains(events, []byte(credential)) {
				t.Errorf("an event has the credential: %s", events)
			}
		})
	}
}

// A rule that was read without its parameters cannot replace the real rule, not even to disable it.
func TestPlaceholderRefused(t *testing.T) {
	t.Parallel()
	for name, then := range privateActions {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := startHooked(t, then)
			enabled := string(decode[[]json.RawMessage](t, h.get(t, nil, "/rules"))[0])
			disabled := strings.Replace(enabled, `"enabled":true`, `"enabled":false`, 1)

			for _, rule := range []string{enabled, disabled} {
				definitions := strings.NewReader(`{"rules":[` + rule + `]}`)
				for _, a := range []response{
					h.send(t, h.owner, `{"type":"install_rule","rule":`+rule+`}`),
					h.send(t, h.owner, `{"type":"update_rule","rule":`+rule+`}`),
					h.do(t, http.MethodPost, "/reflex/v1/definitions", h.owner, definitions),
				} {
					if a.status != http.StatusUnprocessableEntity || !bytes.Contains(a.body, []byte("is a placeholder")) {
						t.Errorf("got %d %s, want a refusal of the placeholder", a.status, a.body)
					}
				}
			}
			h.wantOwnerOnly(t, "/rules/chat")
		})
	}
}
