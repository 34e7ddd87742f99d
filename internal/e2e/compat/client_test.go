package compat

import (
	"bufio"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"hearth/relay/client"
)

// A keyAdder returns the access key with which an app uses a running relay, or "" for none.
type keyAdder func(t *testing.T, relay *program) string

// otherAccessKey is an access key that no relay knows.
const otherAccessKey = "key-of-another-account"

// withAndWithoutKey runs test twice: for an app without an access key, and for an app in its own space.
func withAndWithoutKey(t *testing.T, test func(*testing.T, keyAdder)) {
	t.Run("no access key", func(t *testing.T) {
		t.Parallel()
		test(t, func(*testing.T, *program) string { return "" })
	})
	t.Run("access key", func(t *testing.T) {
		t.Parallel()
		test(t, func(t *testing.T, relay *program) string {
			return field(t, relay.run(t, "keys", "add", "app", "--space", "family", "--json"), "key")
		})
	})
}

// unavailableRelay returns a server that answers every request with status 503.
func unavailableRelay(t *testing.T) *httptest.Server {
	away := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	t.Cleanup(away.Close)
	return away
}

// The current library continues with the cursor, queue and device ID in a state file that
// the release's example chat wrote. Its first start needs no relay.
func TestReleasedClientState(t *testing.T) {
	t.Parallel()
	withAndWithoutKey(t, testReleasedClientState)
}

func testReleasedClientState(t *testing.T, addKey keyAdder) {
	released, current := programsAfterFirstRelease(t)
	current.serve(t)
	options := client.Options{
		Relay:      client.Relay{URL: current.url, AccessKey: addKey(t, current)},
		Stream:     "chat",
		State:      filepath.Join(t.TempDir(), "chat.db"),
		Passphrase: "four or more random words",
	}
	runChat(t, released, options)

	offline := options
	offline.Relay.URL = unavailableRelay(t).URL
	if released.isAfterTwelfthRelease() {
		// The file has the hash of the chat's access key, which is empty.
		offline.Relay.AccessKey = otherAccessKey
		if got := countQueued(t, offline); got != 0 {
			t.Errorf("another access key sees %d queued items, want 0", got)
		}
		offline.Relay.AccessKey = ""
	}
	if got := countQueued(t, offline); got != 1 {
		t.Errorf("got %d queued items without a relay, want 1", got)
	}

	stream, err := client.Open(t.Context(), options)
	check(t, err)
	defer stream.Close()
	check(t, stream.Flush(t.Context()))

	var got []string
	for entry, err := range stream.Pull(t.Context()) {
		check(t, err)
		got = append(got, fmt.Sprintf("%s own=%t", entry.Data, entry.Own))
	}
	if want := []string{"queued own=true"}; !slices.Equal(got, want) {
		t.Errorf("pulled %q, want %q", got, want)
	}
}

// countQueued opens a stream, and returns the number of its queued items.
func countQueued(t *testing.T, o client.Options) int {
	t.Helper()
	stream, err := client.Open(t.Context(), o)
	check(t, err)
	defer stream.Close()

	items, _, err := stream.Queued()
	check(t, err)
	return items
}

// runChat runs the example chat of p until it has acknowledged the line "sent" and holds
// the line "queued" in its queue.
func runChat(t *testing.T, p *program, o client.Options) {
	t.Helper()
	target, err := url.Parse(o.Relay.URL)
	check(t, err)

	// The chat has no flag for an access key, so the proxy adds the key.
	forward := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		if o.Relay.AccessKey != "" {
			r.Out.Header.Set("Authorization", "Bearer "+o.Relay.AccessKey)
		}
	}}

	// The chat exits at the first refused write. By then the line is in its queue.
	var readOnly atomic.Bool
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if readOnly.Load() && r.Method == http.MethodPost {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()

	chat := exec.CommandContext(t.Context(), filepath.Join(p.build, "example"), "-relay", proxy.URL, "-state", o.State)
	chat.Env = append(os.Environ(), "PASSPHRASE="+o.Passphrase)
	chat.Stderr = t.Output()
	stdin, err := chat.StdinPipe()
	check(t, err)
	stdout, err := chat.StdoutPipe()
	check(t, err)
	check(t, chat.Start())

	fmt.Fprintln(stdin, "sent")
	_, err = bufio.NewReader(stdout).ReadString('\n')
	check(t, err)

	readOnly.Store(true)
	fmt.Fprintln(stdin, "queued")
	if err := chat.Wait(); err == nil {
		t.Fatal("the chat ignored a refused write")
	}
}

// An updated app converts the queue that the release's example chat left.
func TestUpgradeOfReleasedQueue(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFirstRelease(t)
	current.serve(t)
	options := client.Options{
		Relay: client.Relay{URL: current.url}, Stream: "chat", State: filepath.Join(t.TempDir(), "chat.db"), Passphrase: passphrase,
		Epoch:   1,
		Upgrade: func(epoch uint32, item []byte) ([]byte, error) { return fmt.Appendf(item, " from %d", epoch), nil },
	}
	runChat(t, released, options)

	stream, err := client.Open(t.Context(), options)
	check(t, err)
	defer stream.Close()
	check(t, stream.ChangePassphrase(t.Context(), "raises the epoch"))
	check(t, stream.Flush(t.Context()))

	var got []string
	for entry, err := range stream.Pull(t.Context()) {
		check(t, err)
		got = append(got, string(entry.Data))
	}
	if want := []string{"queued from 0"}; !slices.Equal(got, want) {
		t.Errorf("pulled %q, want %q", got, want)
	}
}
