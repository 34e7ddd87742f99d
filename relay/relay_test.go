package relay_test

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/relay"
	"hearth/relay/console"
)

// Server is a relay that serves on a loopback address.
type testServer struct {
	*relay.Relay
	URL    string
	Client *http.Client
}

func testStart(t *testing.T, dir string) *testServer {
	t.Helper()
	r, err := relay.Open(t.Context(), dir, relay.Options{Name: "Test", Version: "1.2.3"})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- r.Serve(l) }()
	transport := &http.Transport{}
	t.Cleanup(func() {
		transport.CloseIdleConnections()
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return &testServer{r, "http://" + l.Addr().String(), &http.Client{Transport: transport}}
}

// Append writes a batch over HTTP and returns the status.
func (h *testServer) Append(t *testing.T, stream string, epoch uint32, entries ...[]byte) (status int) {
	t.Helper()
	body, err := cbor.Marshal(testBatch{Epoch: epoch, Entries: entries})
	if err != nil {
		t.Fatal(err)
	}
	var written testWritten
	status, err = testRequest(h.Client, http.MethodPost, h.URL+"/v1/streams/"+stream+"/entries", body, &written)
	if err != nil {
		t.Fatal(err)
	}
	return status
}

// Only one relay can use a data folder. Shutdown releases it and leaves a single database
// file.
func TestDataFolderLock(t *testing.T) {
	dir := t.TempDir()
	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := relay.Open(t.Context(), dir, relay.Options{}); !isA[*relay.InUseError](err) {
		t.Errorf("second Open: got %v, want an InUseError", err)
	}
	id := r.ID()
	if err := r.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, suffix := range []string{"-wal", "-shm", ".new"} {
		if _, err := os.Stat(filepath.Join(dir, "hearth.db"+suffix)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("hearth.db%s: got %v, want ErrNotExist", suffix, err)
		}
	}
	if r, err = relay.Open(t.Context(), dir, relay.Options{}); err != nil {
		t.Fatal(err)
	}
	if r.ID() != id {
		t.Error("the relay ID changed after a restart")
	}
	if err := r.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestUnusableDataFolder(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{file, filepath.Join(file, "below")} {
		if _, err := relay.Open(t.Context(), dir, relay.Options{}); !isA[*relay.FolderError](err) {
			t.Errorf("Open(%s): got %v, want a FolderError", dir, err)
		}
	}
	if _, err := relay.OpenReadOnly(t.Context(), filepath.Join(t.TempDir(), "none")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("OpenReadOnly of a missing folder: got %v, want ErrNotExist", err)
	}
}

// OpenReadOnly creates no files, delays a starting relay until Close, and fails while a
// relay runs.
func TestOpenReadOnly(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	h.Append(t, "notes", 1, []byte("one"))
	if err := h.Shutdown(context.Background()); err != nil {
		t.Fatal(err)
	}
	s, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	starting := make(chan error, 1)
	go func() {
		r, err := relay.Open(context.Background(), dir, relay.Options{})
		if err == nil {
			_, openErr := relay.OpenReadOnly(t.Context(), dir)
			if !isA[*relay.InUseError](openErr) {
				t.Errorf("OpenReadOnly of a running relay: got %v, want an InUseError", openErr)
			}
			err = r.Shutdown(context.Background())
		}
		starting <- err
	}()
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
		if err := <-starting; err != nil {
			t.Errorf("Open after Close: %v", err)
		}
	}()
	if list, err := os.ReadDir(dir); err != nil || len(list) != 3 {
		t.Errorf("folder has %v, %v; want 3 files", list, err)
	}
	o, err := s.Overview(t.Context())
	if err != nil || o.ID != h.ID() || o.Entries != 1 {
		t.Errorf("overview %+v, %v", o, err)
	}
	data, err := s.EntryData(t.Context(), console.StreamRef{Space: "default", Name: "notes"}, 1)
	if err != nil || string(data) != "one" {
		t.Errorf("entry 1 = %q, %v; want one", data, err)
	}
}

// Clients that stall in the header, the body or the response do not block Shutdown.
func TestStopWithStalledClients(t *testing.T) {
	h := testStart(t, t.TempDir())
	h.Append(t, "large", 1, make([]byte, 15<<20))
	address := h.URL[len("http://"):]
	for _, request := range []string{
		"GET /v1/wait HTTP/1.1\r\nHos",
		"POST /v1/streams/a/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/cbor\r\nContent-Length: 100\r\n\r\nhalf",
		"GET /v1/streams/large/entries HTTP/1.1\r\nHost: localhost\r\n\r\n",
	} {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if _, err := conn.Write([]byte(request)); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if err := h.Shutdown(ctx); err != nil || ctx.Err() != nil {
		t.Errorf("Shutdown: %v, context: %v", err, ctx.Err())
	}
}

func isA[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// A long poll survives the closing of its listener, as when the port changes.
func TestWaitOutlivesItsListener(t *testing.T) {
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	h := &testServer{Relay: r, Client: &http.Client{Transport: &http.Transport{}}}
	defer h.Client.CloseIdleConnections()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	h.URL = "http://" + l.Addr().String()
	served, answered := make(chan error, 1), make(chan testHeads, 1)
	go func() { served <- r.Serve(l) }()
	go func() {
		var heads testHeads
		if status, err := testRequest(h.Client, http.MethodGet, h.URL+"/v1/wait?watch=notes&timeout=60", nil, &heads); err != nil || status != http.StatusOK {
			t.Errorf("status %d, %v", status, err)
		}
		answered <- heads
	}()
	for waiting := 0; waiting == 0; {
		o, err := r.Console().Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		waiting = o.Waiting
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	elsewhere, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	moved := make(chan error, 1)
	go func() { moved <- r.Serve(elsewhere) }()
	other := &testServer{Relay: r, URL: "http://" + elsewhere.Addr().String(), Client: &http.Client{Transport: &http.Transport{}}}
	defer other.Client.CloseIdleConnections()
	if status := other.Append(t, "notes", 1, []byte("x")); status != http.StatusOK {
		t.Fatal(status)
	}
	if heads := <-answered; len(heads.Heads) != 1 || heads.Heads[0].Head != 1 {
		t.Errorf("long poll = %+v, want head 1", heads)
	}
	if err := errors.Join(r.Shutdown(context.Background()), <-served, <-moved); err != nil {
		t.Error(err)
	}
}
