package apptest

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
)

// Ntfy is a real ntfy server on loopback.
type Ntfy struct {
	URL string
}

// NtfyMessage is a message that an ntfy server has received.
type NtfyMessage struct {
	Title    string `json:"title"`
	Message  string `json:"message"`
	Priority int    `json:"priority"`
}

// StartNtfy runs the program in HEARTH_NTFY until the test ends, or skips the test.
func StartNtfy(t *testing.T) Ntfy {
	t.Helper()
	n := NewNtfy(t)
	n.Start(t)
	return n
}

// NewNtfy is like StartNtfy, but only chooses the address.
func NewNtfy(t *testing.T) Ntfy {
	t.Helper()
	needtest.Target(t, "interop", os.Getenv("HEARTH_NTFY"))
	return Ntfy{URL: fmt.Sprintf("http://127.0.0.1:%d", porttest.Reserve(t))}
}

// Start runs the server until the test ends.
func (n Ntfy) Start(t *testing.T) {
	t.Helper()
	program := os.Getenv("HEARTH_NTFY")
	address := strings.TrimPrefix(n.URL, "http://")
	config := filepath.Join(t.TempDir(), "server.yml")
	// Polling would exhaust the default rate limit.
	if err := os.WriteFile(config, fmt.Appendf(nil, "listen-http: %q\nvisitor-request-limit-burst: 1000000\n", address), 0o600); err != nil {
		t.Fatal(err)
	}
	server := exec.CommandContext(t.Context(), program, "serve", "--config", config)
	server.Env, server.Stderr = []string{}, t.Output() // NTFY_* variables could forward messages
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	Eventually(t, "ntfy listens", func() bool {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	})
}

// Messages returns the messages of a topic, oldest first.
func (n Ntfy) Messages(t *testing.T, topic string) (list []NtfyMessage) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.URL+"/"+topic+"/json?poll=1", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	for d := json.NewDecoder(response.Body); d.More(); {
		var m NtfyMessage
		if err := d.Decode(&m); err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("poll ntfy: %s, %v", response.Status, err)
		}
		list = append(list, m)
	}
	return list
}
