//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/autostart"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

// The remote owner returns the same data as the in-process one.
func TestRemoteOwnerMatchesLocal(t *testing.T) {
	folder := t.TempDir()
	srv, log := startLoggingServer(t, folder, config.File{Name: new("Shelf"), Port: new(0), Interfaces: new([]string{"!none0"})})
	login := &apptest.LoginEntry{}
	a := newRemoteOwner(folder, &autostart.Manager{Entry: login, Command: []string{"hearth", "--minimized"}})
	defer a.Close()
	ctx := t.Context()
	log.Warn("first", "n", 1)
	for name, call := range map[string]func(admin.Owner) (any, error){
		"Overview":      func(c admin.Owner) (any, error) { return c.Overview(ctx) },
		"Activity":      func(c admin.Owner) (any, error) { return c.Activity(ctx) },
		"Neighbourhood": func(c admin.Owner) (any, error) { return c.Neighbourhood(ctx) },
		"SelfTest":      func(c admin.Owner) (any, error) { return c.SelfTest(ctx) },
		"Settings":      func(c admin.Owner) (any, error) { return c.Settings(ctx) },
		"Log":           func(c admin.Owner) (any, error) { return c.Log(ctx) },
	} {
		minute := time.Now().Minute()
		want, err := call(srv)
		check(t, err)
		got, err := call(a)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if time.Now().Minute() != minute { // Activity may have advanced between the calls
			want, err = call(srv)
			check(t, err)
			got, err = call(a)
			check(t, err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.EquateApproxTime(0),
			cmpopts.IgnoreFields(admin.Overview{}, "DiskFree", "DiskSize", "DiskUsed"), // other processes use the disk
			cmpopts.IgnoreFields(admin.Neighbourhood{}, "Found"),                       // depends on the network
		); diff != "" {
			t.Errorf("%s (-local +remote):\n%s", name, diff)
		}
	}
}

// Remote changes are saved and applied, even if they move the relay to another port.
// Errors match the in-process ones.
func TestRemoteOwnerChange(t *testing.T) {
	folder := t.TempDir()
	srv, _ := startLoggingServer(t, folder, config.File{Port: new(0)})
	login := &apptest.LoginEntry{}
	a := newRemoteOwner(folder, &autostart.Manager{Entry: login, Command: []string{"hearth", "--minimized"}})
	defer a.Close()
	changed, stop := a.Changes()
	defer stop()
	apptest.WantSignal(t, changed)

	theme, port := admin.ThemeDark, porttest.Reserve(t)
	for _, c := range []admin.Change{
		{Name: new("Küche")}, {Theme: &theme}, {Port: &port}, {Open: new(true)}, {Open: new(false)},
	} {
		if summary, err := a.Change(t.Context(), c); err != nil || summary == "" {
			t.Fatalf("%+v: %q, %v", c, summary, err)
		}
		apptest.WantSignal(t, changed)
	}
	if saved, err := config.ReadFile(folder); err != nil || *saved.Name != "Küche" || *saved.Theme != theme || *saved.Port != port || *saved.Open {
		t.Errorf("unexpected saved settings: %+v, %v", saved, err)
	}
	apptest.WantReachable(t, fmt.Sprintf("http://127.0.0.1:%d", port), true)
	_, localErr := srv.Change(t.Context(), admin.Change{Name: new(" ")})
	_, remoteErr := a.Change(t.Context(), admin.Change{Name: new(" ")})
	if localErr == nil || remoteErr == nil || localErr.Error() != remoteErr.Error() {
		t.Errorf("local error %v, remote error %v, want equal errors", localErr, remoteErr)
	}

	summary, err := a.Change(t.Context(), admin.Change{Login: new(true)})
	if err != nil || !strings.Contains(summary, "when you log in") || login.Command == nil {
		t.Errorf("enabling start at login: got %q, %v, entry %q", summary, err, login.Command)
	}
	if v, err := a.Settings(t.Context()); err != nil || !v.Login.Value {
		t.Errorf("got %+v, %v, want Login set", v, err)
	}
	if summary, err := a.Change(t.Context(), admin.Change{Tray: new(false)}); err != nil || !strings.Contains(summary, "the relay keeps running") {
		t.Errorf("disabling the tray: got %q, %v", summary, err)
	}
}

// The relay stops cleanly during remote requests. The owner reports the outage and
// reconnects after a restart.
func TestRemoteOwnerReconnects(t *testing.T) {
	folder := t.TempDir()
	begin := func() *server.Server {
		srv, err := server.Start(t.Context(), apptest.Settings(folder, config.File{Port: new(0)}), server.Options{Logger: apptest.DiscardLogger()})
		check(t, err)
		return srv
	}
	srv := begin()
	a := newRemoteOwner(folder, &autostart.Manager{Entry: &apptest.LoginEntry{}, Command: []string{"hearth"}})
	defer a.Close()
	changed, stop := a.Changes()
	defer stop()
	for range 3 {
		apptest.WantSignal(t, changed)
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
		apptest.Eventually(t, "the owner reconnects", func() bool { _, err := a.Overview(t.Context()); return err == nil })
	}
	if err := srv.Close(); err != nil {
		t.Error(err)
	}
}

// A crashed service leaves a run file, which does not count.
func TestRemoteOwnerAfterCrash(t *testing.T) {
	folder := t.TempDir()
	check(t, (attach.RunFile{URL: fmt.Sprintf("http://127.0.0.1:%d", porttest.Reserve(t)), Token: "x"}).Write(folder))
	a := newRemoteOwner(folder, &autostart.Manager{Entry: &apptest.LoginEntry{}, Command: []string{"hearth"}})
	defer a.Close()
	_, err := a.Overview(t.Context())
	if !errors.Is(err, errNoService) {
		t.Errorf("got %v, want %v", err, errNoService)
	}
	if run, err := findService(t.Context(), folder); run != nil || err != nil {
		t.Errorf("findService = %+v, %v, want nil", run, err)
	}
}

// startLoggingServer starts a server with a log buffer.
func startLoggingServer(t *testing.T, folder string, saved config.File) (*server.Server, *slog.Logger) {
	t.Helper()
	check(t, saved.Write(folder))
	s, err := config.Load(config.ForFolder(folder))
	check(t, err)
	logs := server.NewLogBuffer(slog.LevelInfo)
	log := logs.Logger(t.Output())
	srv, err := server.Start(t.Context(), s, server.Options{Logger: log, Logs: logs})
	check(t, err)
	t.Cleanup(func() {
		if err := srv.Close(); err != nil {
			t.Error(err)
		}
	})
	return srv, log
}
