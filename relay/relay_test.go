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
	"testing/synctest"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// Only one relay can use a data folder. Shutdown releases it and leaves a single database
// file.
func TestDataFolderLock(t *testing.T) {
	t.Parallel()
	// The fake clock skips the lock timeout.
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		r, err := relay.Open(t.Context(), dir, relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := relay.Open(t.Context(), dir, relay.Options{}); !cause.Has[*relay.InUseError](err) {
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
	})
}

func TestUnusableDataFolder(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{file, filepath.Join(file, "below")} {
		if _, err := relay.Open(t.Context(), dir, relay.Options{}); !cause.Has[*relay.FolderError](err) {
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
	t.Parallel()
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	if err := srv.Shutdown(context.Background()); err != nil {
		t.Fatal(err)
	}
	// The fake clock skips the lock timeout.
	synctest.Test(t, func(t *testing.T) {
		s, err := relay.OpenReadOnly(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		starting := make(chan error, 1)
		go func() {
			r, err := relay.Open(context.Background(), dir, relay.Options{})
			if err == nil {
				_, openErr := relay.OpenReadOnly(t.Context(), dir)
				if !cause.Has[*relay.InUseError](openErr) {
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
		synctest.Wait() // Open is now waiting for the lock
		if list, err := os.ReadDir(dir); err != nil || len(list) != 4 {
			t.Errorf("folder has %v, %v; want 4 files", list, err)
		}
		o, err := s.Overview(t.Context())
		if err != nil || o.ID != srv.ID() || o.Entries != 1 {
			t.Errorf("overview %+v, %v", o, err)
		}
		data, err := s.EntryData(t.Context(), admin.StreamRef{Space: "default", Name: "notes"}, 1)
		if err != nil || string(data) != "one" {
			t.Errorf("entry 1 = %q, %v; want one", data, err)
		}
	})
}

// Clients that stall in the header, the body or the response delay Shutdown by three seconds.
func TestStopWithStalledClients(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "large", 1, make([]byte, 1<<20))
	srv.Stop(t)

	synctest.Test(t, func(t *testing.T) {
		r, err := relay.Open(t.Context(), dir, relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		l := relaytest.NewPipeListener()
		served := make(chan error, 1)
		go func() { served <- r.Serve(l) }()

		for _, request := range []string{
			"GET /v1/wait HTTP/1.1\r\nHos",
			"POST /v1/streams/a/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/cbor\r\nContent-Length: 100\r\n\r\nhalf",
			"GET /v1/streams/large/entries HTTP/1.1\r\nHost: localhost\r\n\r\n",
		} {
			conn := l.Dial()
			defer conn.Close()
			if _, err := conn.Write([]byte(request)); err != nil {
				t.Fatal(err)
			}
		}
		synctest.Wait() // until all three stall

		start := time.Now()
		if err := r.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
		if took := time.Since(start); took != 3*time.Second {
			t.Errorf("Shutdown took %v, want 3s", took)
		}
		if err := <-served; err != nil {
			t.Error(err)
		}

		// After an incomplete body, net/http's goroutine lingers for half a second.
		time.Sleep(time.Second)
	})
}

// A long poll survives the closing of its listener, as when the port changes.
func TestWaitOutlivesItsListener(t *testing.T) {
	t.Parallel()
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	srv := &relaytest.Server{Relay: r, Client: &http.Client{Transport: &http.Transport{}}}
	defer srv.Client.CloseIdleConnections()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv.URL = "http://" + l.Addr().String()
	served, answered := make(chan error, 1), make(chan relaytest.Heads, 1)
	go func() { served <- r.Serve(l) }()
	go func() {
		var heads relaytest.Heads
		if status, err := relaytest.Request(srv.Client, http.MethodGet, srv.URL+"/v1/wait?watch=notes&timeout=60", nil, &heads); err != nil || status != http.StatusOK {
			t.Errorf("status %d, %v", status, err)
		}
		answered <- heads
	}()
	for waiting := 0; waiting == 0; {
		o, err := r.Owner().Overview(t.Context())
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
	other := &relaytest.Server{Relay: r, URL: "http://" + elsewhere.Addr().String(), Client: &http.Client{Transport: &http.Transport{}}}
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

// Requests to /admin without the owner token are refused in JSON and recorded.
func TestAdminRequiresOwnerToken(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for token, want := range map[string]int{
		"":                           http.StatusUnauthorized,
		"Bearer wrong":               http.StatusUnauthorized,
		"Bearer " + srv.OwnerToken(): http.StatusOK,
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, srv.URL+"/admin/overview", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		if token != "" {
			r.Header.Set("Authorization", token)
		}
		response, err := srv.Client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != want || response.Header.Get("Content-Type") != "application/json" || response.Header.Get("Cache-Control") != "no-store" {
			t.Errorf("token %q: status %d, %v", token, response.StatusCode, response.Header)
		}
	}
	refused, err := srv.Owner().Refusals(t.Context())
	if err != nil || len(refused) != 2 { // separate items: only the keyless client was admitted to a space
		t.Fatalf("Refusals = %+v, %v; want 2", refused, err)
	}
	for _, r := range refused {
		if r.Code != "unauthorized" || r.Times != 1 {
			t.Errorf("refusal = %+v, want unauthorized once", r)
		}
	}
}
