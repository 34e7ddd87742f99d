package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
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
	c := Sync{Dir: dir, Once: true, Relay: server.URL, PassphraseFile: filepath.Join(data, "passphrase")}
	if err := os.WriteFile(c.PassphraseFile, []byte("correct horse"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.sync(t.Context(), data, newPrinter(io.Discard, os.Stderr)); !errors.Is(err, client.ErrUnavailable) {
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

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startRelay starts a relay with the given settings file, and returns its data folder.
func startRelay(t *testing.T, settingsFile string) string {
	t.Setenv("HEARTH_KEYRING", "off")
	data := t.TempDir()
	check(t, os.WriteFile(filepath.Join(data, config.FileName), []byte(settingsFile), 0o600))
	o := config.ForFolder(data)
	o.Listen.Value, o.Listen.Origin = &config.ListenAddr{Addr: config.Loopback}, admin.OriginFlag
	settings, err := config.Load(o)
	check(t, err)
	srv, err := server.Start(t.Context(), settings, server.Options{Logger: slog.New(slog.DiscardHandler)})
	check(t, err)
	t.Cleanup(func() { srv.Close() })
	return data
}

func passphraseFile(t *testing.T) string {
	name := filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(name, []byte("correct horse"), 0o600))
	return name
}

// addFolder syncs a new folder once.
func addFolder(t *testing.T, data string) string {
	c := Sync{Dir: foldersync.Resolve(t.TempDir()), Once: true, Yes: true, PassphraseFile: passphraseFile(t)}
	check(t, c.sync(t.Context(), data, newPrinter(io.Discard, os.Stderr)))
	return c.Dir
}

func syncDir(t *testing.T, data, dir string, out io.Writer) error {
	return (&Sync{Dir: dir, Once: true}).sync(t.Context(), data, newPrinter(out, os.Stderr))
}

func TestOnceAppliesWeeklyPeriod(t *testing.T) {
	data := startRelay(t, "{}")
	dir := addFolder(t, data)
	overdue := []byte(`{"keep_ns": 0, "last": "2020-01-01T00:00:00Z"}`)
	check(t, os.WriteFile(filepath.Join(foldersync.StateDir(data, dir), "weekly.json"), overdue, 0o600))
	for _, want := range []bool{true, false} {
		var out strings.Builder
		check(t, syncDir(t, data, dir, &out))
		if strings.Contains(out.String(), "weekly clean-up freed") != want {
			t.Errorf("got %q, want a clean-up: %v", &out, want)
		}
	}
}

func TestOtherServerNamesAddress(t *testing.T) {
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()

	for _, scheme := range []string{"http://", "https://"} {
		relay := client.Relay{URL: scheme + other.Listener.Addr().String()}
		_, err := client.Open(t.Context(), client.Options{Relay: relay, Stream: "notes", Passphrase: "secret"})
		if message := fmt.Sprint(err, cause.Hint(withHint(err))); !strings.Contains(message, "the address") {
			t.Errorf("%s: got %q, want advice about the address", relay.URL, message)
		}
	}
}
