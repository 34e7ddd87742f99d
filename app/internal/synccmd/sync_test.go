package synccmd

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay"
	"hearth/relay/client"
)

func TestFailedFirstPassRemembersRelay(t *testing.T) {
	t.Setenv("HEARTH_KEYRING", "off")
	dir, data := t.TempDir(), t.TempDir()
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Shutdown(context.Background())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if _, err := os.Stat(filepath.Join(dir, ".hearth-sync")); err == nil { // the folder has joined
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		r.ServeHTTP(w, req)
	}))
	defer server.Close()
	c := Sync{Dir: dir, Once: true, Flags: Flags{Relay: server.URL, PassphraseFile: filepath.Join(data, "passphrase")}}
	if err := os.WriteFile(c.PassphraseFile, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.sync(t.Context(), data, io.Discard); !errors.Is(err, client.ErrUnavailable) {
		t.Fatalf("got error %v, want %v", err, client.ErrUnavailable)
	}
	s, err := Flags{}.load(data, dir)
	if err != nil {
		t.Fatal(err)
	}
	if s.chosen.URL != server.URL {
		t.Errorf("the next run uses the relay %q, want %q", s.chosen.URL, server.URL)
	}
}
