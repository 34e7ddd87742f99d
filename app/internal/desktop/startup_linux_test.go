//go:build !headless

package desktop

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/adrg/xdg"
	"github.com/alecthomas/kong"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/phones"
	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// failStart starts on a folder and checks the cause of the failure.
func failStart(t *testing.T, folder string, port uint16, want computer.StartupCause) *startup {
	t.Helper()
	t.Cleanup(xdg.Reload)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir()) // a start repairs the login entry
	xdg.Reload()
	flags := config.RelayFlags{Data: folder, Port: &port}
	s := newStartup(Launcher{Flags: flags}, &kong.Context{Kong: &kong.Kong{Stderr: io.Discard}}, func() {})
	t.Cleanup(func() {
		if sess := s.session.Load(); sess != nil {
			check(t, sess.Close())
		}
	})
	for range 2 { // a failed start must not hide the problem from the next one
		if s.start(t.Context()) || s.Problem().Cause != want {
			t.Fatalf("problem = %+v, want cause %d", s.Problem(), want)
		}
	}
	return s
}

func wantStarted(t *testing.T, s *startup, r computer.Remedy) *switcher {
	t.Helper()
	if started, err := s.Retry(t.Context(), r); !started {
		t.Fatalf("Retry: %v; problem: %+v", err, s.Problem())
	}
	return s.session.Load().backend
}

func TestTakenPortIsRefused(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	port := config.ListenerAddr(l).Port
	s := failStart(t, t.TempDir(), port, computer.CausePort)
	if s.Problem().FreePort == int(port) {
		t.Error("the taken port is suggested")
	}
	if _, err := s.Retry(t.Context(), computer.Remedy{Port: port}); err == nil || cause.Hint(err) != "" {
		t.Errorf("got %v with the hint %q, want a refusal that names no flag", err, cause.Hint(err))
	}
}

func TestCorruptIdentityNeedsNoBackup(t *testing.T) {
	folder := t.TempDir()
	check(t, relay.Edit(t.Context(), folder, func(admin.StoppedEditor) error { return nil }))
	key := filepath.Join(folder, "identity.pem")
	check(t, os.WriteFile(key, []byte("corrupt"), 0o600))
	s := failStart(t, folder, 0, computer.CauseCorruptIdentity)
	if hint := s.Problem().Hint; !strings.Contains(hint, "move identity.pem") {
		t.Errorf("got the hint %q", hint)
	}

	check(t, os.Remove(key))
	wantStarted(t, s, computer.Remedy{})
}

// A relay on a network address needs its port on loopback too.
func TestSuggestedPortIsFreeOnLoopback(t *testing.T) {
	home, _ := apptest.NewNamespaces(t)
	taken := config.ListenAddr{Addr: netip.MustParseAddr(apptest.HomeAddr), Port: 3000}
	other, err := apptest.InNamespace(home, func() (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:3001") })
	check(t, err)
	defer other.Close()

	got, err := apptest.InNamespace(home, func() (int, error) { return nextFreePort(t.Context(), taken, 0), nil })
	check(t, err)
	if got != 3002 {
		t.Errorf("port %d is suggested, want 3002", got)
	}
}

func TestSuggestedPortSkipsPhones(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	taken := config.ListenerAddr(l).Port
	folder := t.TempDir()

	phonePort := failStart(t, folder, taken, computer.CausePort).Problem().FreePort
	saved := fmt.Sprintf(`{"phone_listen": "0.0.0.0:%d"}`, phonePort)
	check(t, os.WriteFile(filepath.Join(folder, config.FileName), []byte(saved), 0o600))

	if got := failStart(t, folder, taken, computer.CausePort).Problem().FreePort; got == phonePort {
		t.Errorf("the phones' port %d is suggested", got)
	}
}

func TestResetKeepsInvalidSettings(t *testing.T) {
	for _, text := range []string{`{"name": "a" "port": 1}`, `{"name": ""}`, `{"backup_keep": -1}`, `{"backup_recipient": "secret"}`} {
		folder := t.TempDir()
		path := filepath.Join(folder, config.FileName)
		check(t, os.WriteFile(path, []byte(text), 0o600))
		wantStarted(t, failStart(t, folder, 0, computer.CauseSettings), computer.Remedy{ResetSettings: true})
		if kept, _ := filepath.Glob(path + ".invalid-*"); len(kept) != 1 {
			t.Errorf("%s: kept files = %q, want one", text, kept)
		}
	}
}

func TestStartWithLostDatabase(t *testing.T) {
	r := startRestorer(t)
	request, database := backUp(t, r.backend), filepath.Join(r.folder, "hearth.db")
	check(t, r.backend.Close())
	check(t, os.WriteFile(filepath.Join(r.folder, config.FileName), []byte("{}"), 0o600)) // turns sharing off

	t.Run("missing", func(t *testing.T) {
		check(t, os.Remove(database))
		s := failStart(t, r.folder, 0, computer.CauseMissingDatabase)
		wantAppendAt(t, wantStarted(t, s, computer.Remedy{StartEmpty: true}), 1)
	})
	t.Run("corrupt", func(t *testing.T) {
		check(t, os.WriteFile(database, []byte("corrupt"), 0o600))
		s := failStart(t, r.folder, 0, computer.CauseCorruptDatabase)
		if p, err := s.PreviewRestore(t.Context(), request, nil); err != nil || !p.Unreadable || s.Problem().LatestBackup != request.File {
			t.Errorf("preview = %+v, %v; problem = %+v", p, err, s.Problem())
		}
		check(t, s.Restore(t.Context(), request, nil))
		wantAppendAt(t, wantStarted(t, s, computer.Remedy{}), 2)
	})
}

// At logoff, there is no time to wait for the phones first.
func TestRelayClosesWhilePhonesHang(t *testing.T) {
	folder := t.TempDir()
	check(t, os.WriteFile(filepath.Join(folder, config.FileName), []byte("invalid"), 0o600))
	s := failStart(t, folder, 0, computer.CauseSettings)
	wantStarted(t, s, computer.Remedy{ResetSettings: true})

	sess := s.session.Swap(nil) // the test closes it
	sess.phones.Close()

	hanging := make(chan struct{})
	release := make(chan struct{})
	check(t, os.WriteFile(filepath.Join(folder, "phones.json"), []byte("invalid"), 0o600))
	sess.phones = phones.Start(folder, func(phones.Problem) {
		close(hanging)
		<-release
	})
	apptest.WantSignal(t, hanging)

	closed := make(chan error, 1)
	go func() { closed <- sess.Close() }()
	defer func() {
		close(release)
		check(t, <-closed)
	}()

	apptest.Eventually(t, "the relay stops", func() bool {
		run, err := attach.ReadRunFile(folder)
		return err == nil && run == nil
	})
	if len(closed) > 0 {
		t.Error("Close did not wait for the phones")
	}
}

func TestLogNamesNoFileOfPhone(t *testing.T) {
	var log strings.Builder
	sess := &session{log: slog.New(slog.NewTextHandler(&log, nil))}
	sess.logPhoneProblem(phones.Problem{Kind: computer.PhoneNoSpace, Phone: "private", Text: "private.jpg does not fit."})
	if got := log.String(); strings.Contains(got, "private") || !strings.Contains(got, string(computer.PhoneNoSpace)) {
		t.Errorf("got %q, want only the kind", got)
	}
}
