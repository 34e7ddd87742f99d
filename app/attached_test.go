//go:build !headless

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/relay/console"
	"hearth/relay/consolehttp"
)

// The remote console returns the same data as the in-process one.
func TestRemoteConsoleMatchesLocal(t *testing.T) {
	srv := startLoggingServer(t, file_{Name: new("Shelf"), Port: new(0), Interfaces: new([]string{"!none0"})})
	login := &loginEntry_{}
	a := newRemoteConsole(srv.settings.folder.Value, &manager_{login, []string{"hearth", "--minimized"}})
	defer a.Close()
	ctx := t.Context()
	srv.log.Warn("first", "n", 1)
	for name, call := range map[string]func(console.Console) (any, error){
		"Overview":      func(c console.Console) (any, error) { return c.Overview(ctx) },
		"Activity":      func(c console.Console) (any, error) { return c.Activity(ctx) },
		"Neighbourhood": func(c console.Console) (any, error) { return c.Neighbourhood(ctx) },
		"SelfTest":      func(c console.Console) (any, error) { return c.SelfTest(ctx) },
		"Settings":      func(c console.Console) (any, error) { return c.Settings(ctx) },
		"Log":           func(c console.Console) (any, error) { return c.Log(ctx) },
	} {
		want, err := call(srv)
		if err != nil {
			t.Fatal(err)
		}
		got, err := call(a)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.EquateApproxTime(0),
			cmpopts.IgnoreFields(console.Overview{}, "DiskFree", "DiskUsed"), // other processes use the disk
			cmpopts.IgnoreFields(console.Neighbourhood{}, "Found"),           // depends on the network
		); diff != "" {
			t.Errorf("%s (-local +remote):\n%s", name, diff)
		}
	}
}

// Remote changes are saved and applied, even if they move the relay to another port.
// Errors match the in-process ones.
func TestRemoteConsoleChange(t *testing.T) {
	srv := startLoggingServer(t, file_{Port: new(0)})
	login := &loginEntry_{}
	a := newRemoteConsole(srv.settings.folder.Value, &manager_{login, []string{"hearth", "--minimized"}})
	defer a.Close()
	changed, stop := a.Changes()
	defer stop()
	wantSignal(t, changed)

	theme, port := console.ThemeDark, freePort(t)
	for _, c := range []console.Change{
		{Name: new("Küche")}, {DesktopChange: console.DesktopChange{Theme: &theme}}, {Port: &port}, {Open: new(true)}, {Open: new(false)},
	} {
		if summary, err := a.Change(t.Context(), c); err != nil || summary == "" {
			t.Fatalf("%+v: %q, %v", c, summary, err)
		}
		wantSignal(t, changed)
	}
	if saved := readSaved(t, srv); *saved.Name != "Küche" || *saved.Theme != theme || *saved.Port != port || *saved.Open {
		t.Errorf("unexpected saved settings: %+v", saved)
	}
	wantReachable(t, fmt.Sprintf("http://127.0.0.1:%d", port), true)
	_, localErr := srv.Change(t.Context(), console.Change{Name: new(" ")})
	_, remoteErr := a.Change(t.Context(), console.Change{Name: new(" ")})
	if localErr == nil || remoteErr == nil || localErr.Error() != remoteErr.Error() {
		t.Errorf("local error %v, remote error %v, want equal errors", localErr, remoteErr)
	}

	summary, err := a.Change(t.Context(), console.Change{DesktopChange: console.DesktopChange{Login: new(true)}})
	if err != nil || !strings.Contains(summary, "when you log in") || login.command == nil {
		t.Errorf("enabling start at login: got %q, %v, entry %q", summary, err, login.command)
	}
	if v, err := a.Settings(t.Context()); err != nil || !v.Login.Value {
		t.Errorf("got %+v, %v, want Login set", v, err)
	}
	if summary, err := a.Change(t.Context(), console.Change{DesktopChange: console.DesktopChange{Tray: new(false)}}); err != nil || !strings.Contains(summary, "the relay keeps running") {
		t.Errorf("disabling the tray: got %q, %v", summary, err)
	}
}

// The relay stops cleanly during remote requests. The console reports the outage and
// reconnects after a restart.
func TestRemoteConsoleReconnects(t *testing.T) {
	folder := t.TempDir()
	begin := func() *server_ {
		srv, err := start_(t.Context(), settings_(folder, file_{Port: new(0)}), options_{Logger: discardLogger()})
		if err != nil {
			t.Fatal(err)
		}
		return srv
	}
	srv := begin()
	a := newRemoteConsole(folder, &manager_{&loginEntry_{}, []string{"hearth"}})
	defer a.Close()
	changed, stop := a.Changes()
	defer stop()
	for range 3 {
		wantSignal(t, changed)
		done, quit := make(chan struct{}), make(chan struct{})
		go func() { // poll like the window
			defer close(done)
			for {
				select {
				case <-quit:
					return
				default:
					_, _ = a.Overview(context.Background())
				}
			}
		}()
		if err := srv.Close(); err != nil {
			t.Error(err)
		}
		close(quit)
		<-done
		if _, err := a.Overview(t.Context()); !errors.Is(err, errNoService) {
			t.Errorf("after stopping: got %v, want errNoService", err)
		}
		srv = begin()
		eventually(t, "the console reconnects", func() bool { _, err := a.Overview(t.Context()); return err == nil })
	}
	if err := srv.Close(); err != nil {
		t.Error(err)
	}
}

// A crashed service leaves a run file with an unreachable address.
func TestRemoteConsoleAfterCrash(t *testing.T) {
	folder := t.TempDir()
	if err := (runFile{URL: fmt.Sprintf("http://127.0.0.1:%d", freePort(t)), Token: "x"}).write(folder); err != nil {
		t.Fatal(err)
	}
	a := newRemoteConsole(folder, &manager_{&loginEntry_{}, []string{"hearth"}})
	defer a.Close()
	_, err := a.Overview(t.Context())
	if _, ok := errors.AsType[*consolehttp.UnreachableError](err); !ok {
		t.Errorf("got %v, want an UnreachableError", err)
	}
	if run, err := findService(t.Context(), folder); run != nil || err != nil {
		t.Errorf("findService = %+v, %v, want nil", run, err)
	}
}

// startLoggingServer starts a server with a log buffer.
func startLoggingServer(t *testing.T, saved file_) *server_ {
	t.Helper()
	folder := t.TempDir()
	if err := saved.write(folder); err != nil {
		t.Fatal(err)
	}
	s, err := load(settings_(folder, saved).overrides)
	if err != nil {
		t.Fatal(err)
	}
	logs := newLogBuffer(0)
	srv, err := start_(t.Context(), s, options_{Logger: logs.logger(t.Output()), Logs: logs})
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
