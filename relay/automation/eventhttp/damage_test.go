package eventhttp_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"hearth/internal/testutil/waittest"
	"hearth/relay"
)

// startDamaged starts a relay on whose disk a digit of the second of three events in the
// stream "meter" has changed.
func startDamaged(t *testing.T) *testRelay {
	t.Helper()
	dir := t.TempDir()
	h := open(t, dir, relay.Options{})
	for _, kwh := range []string{"1", "1234567", "3"} {
		h.publish(t, "meter", `{"events":[{"event":{"type":"count","kwh":`+kwh+`}}]}`)
	}
	h.stop()

	path := filepath.Join(dir, "hearth.db")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	data = bytes.ReplaceAll(data, []byte(`"kwh":1234567`), []byte(`"kwh":9234567`))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return open(t, dir, relay.Options{})
}

// Each case has a relay of its own, because the first read marks the stream as corrupt.
func TestDamagedEvent(t *testing.T) {
	t.Parallel()
	wantCorrupt := func(t *testing.T, a response) {
		t.Helper()
		if a.status != http.StatusInternalServerError || !bytes.Contains(a.body, []byte("verify --repair")) {
			t.Errorf("got %d %s, want a corrupt stream", a.status, a.body)
		}
	}

	for _, query := range []string{"?limit=10", "?after_seq=1&limit=1", "?last=2"} {
		t.Run(query, func(t *testing.T) {
			t.Parallel()
			wantCorrupt(t, startDamaged(t).do(t, http.MethodGet, eventsOf("meter")+query, nil, nil))
		})
	}
	t.Run("dry run", func(t *testing.T) {
		t.Parallel()
		rule := strings.NewReader(`{"rule":` + countRule + `}`)
		wantCorrupt(t, startDamaged(t).do(t, http.MethodPost, "/reflex/v1/streams/meter/rules/test", jsonHeader, rule))
	})
	t.Run("rule", func(t *testing.T) {
		t.Parallel()
		h := startDamaged(t)
		const install = `{"command_id":"c","command":{"type":"install_rule","rule":{"name":"r","start":"beginning",` +
			`"when":{"filter":{"kind":"where","field":"kwh","op":"gt","value":2000000}},"then":{"action":"worker"}}}}`
		owner := jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken())
		if a := h.do(t, http.MethodPost, commandsOf("meter"), owner, strings.NewReader(install)); a.status != http.StatusOK {
			t.Fatalf("installing: %s", a.body)
		}

		waittest.Eventually(t, 10*time.Millisecond, "the rule has found the damage", func() bool {
			return h.post(t, "meter", `{"events":[{"event":{"type":"probe"}}]}`).status == http.StatusInternalServerError
		})
		if a := h.do(t, http.MethodGet, "/reflex/v1/streams/meter/runs", nil, nil); bytes.Contains(a.body, []byte("fired_seq")) {
			t.Errorf("the damaged event has fired the rule: %s", a.body)
		}
	})
	t.Run("follow", func(t *testing.T) {
		t.Parallel()
		c := startDamaged(t).follow(t, liveOf("meter"), `"resume_after_seq":1`)
		_, frame, err := c.Read(t.Context())
		if websocket.CloseStatus(err) != websocket.StatusInternalError {
			t.Errorf("got %s, %v, want an internal error", frame, err)
		}
	})
}
