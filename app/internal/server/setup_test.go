package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

// startServer starts a server with the given settings file.
func startServer(t *testing.T, saved config.File) *Server {
	t.Helper()
	return startServerWith(t, config.ForFolder(t.TempDir()), saved)
}

func startServerWith(t *testing.T, o config.Overrides, saved config.File) *Server {
	t.Helper()
	if saved.Port == nil && o.Listen.Value == nil {
		saved.Port = new(porttest.Reserve(t)) // the default port may be in use
	}
	if err := saved.Write(o.Folder.Value); err != nil {
		t.Fatal(err)
	}
	s, err := config.Load(o)
	if err != nil {
		t.Fatal(err)
	}
	srv, err := Start(t.Context(), s, Options{Logger: apptest.DiscardLogger()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := srv.Close(); err != nil {
			t.Error(err)
		}
	})
	return srv
}

func mustChange(t *testing.T, srv *Server, c admin.Change) string {
	t.Helper()
	summary, err := srv.Change(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return summary
}

// networkURLs returns the non-loopback URLs of a wildcard listener on url's port.
func networkURLs(t *testing.T, url string) []string {
	t.Helper()
	var p config.ListenAddr
	if err := p.UnmarshalText([]byte(strings.TrimPrefix(url, "http://"))); err != nil {
		t.Fatal(err)
	}
	all := clientURLs([]config.ListenAddr{{Port: p.Port}}, nil, discovery.Options{})
	return all[:len(all)-1]
}

func wantOrigin(t *testing.T, srv *Server, of func(admin.Values) admin.Origin, want admin.Origin) {
	t.Helper()
	v, err := srv.Settings(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := of(v); got != want {
		t.Errorf("origin = %s, want %s", got, want)
	}
}

// wantUnchanged checks that the listener, run file and settings file are unchanged.
func wantUnchanged(t *testing.T, srv *Server, before attach.RunFile) {
	t.Helper()
	apptest.WantReachable(t, before.URL, true)
	if run := readRun(t, srv); run.URL != before.URL || run.Name != before.Name || run.Open != before.Open {
		t.Errorf("run file = %+v, want %+v", run, before)
	}
	srv.mu.Lock()
	defer srv.mu.Unlock()
	data, err := os.ReadFile(filepath.Join(srv.settings.Folder.Value, config.FileName))
	if err != nil {
		t.Fatal(err)
	}
	saved, err := config.ParseFile(data)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(networkFields(saved)), fmt.Sprint(networkFields(srv.settings.Saved)); got != want {
		t.Errorf("saved settings = %s, want %s", got, want)
	}
}

// networkFields dereferences the name, port and open settings for comparison.
func networkFields(k config.File) []any {
	var all []any
	if k.Name != nil {
		all = append(all, "name", *k.Name)
	}
	if k.Port != nil {
		all = append(all, "port", *k.Port)
	}
	if k.Open != nil {
		all = append(all, "open", *k.Open)
	}
	return all
}

func readRun(t *testing.T, srv *Server) attach.RunFile {
	t.Helper()
	run, err := attach.ReadRunFile(srv.settings.Folder.Value)
	if err != nil || run == nil {
		t.Fatalf("no run file: %v", err)
	}
	return *run
}

func readSaved(t *testing.T, srv *Server) config.File {
	t.Helper()
	saved, err := config.ReadFile(srv.settings.Folder.Value)
	if err != nil {
		t.Fatal(err)
	}
	return saved
}
