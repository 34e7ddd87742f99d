//go:build !headless

package desktop

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/autostart"
	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/app/internal/server"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// startSwitcher starts the backend of a data folder. Its relay is shared, on loopback only.
func startSwitcher(t *testing.T, folder string) *switcher {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(folder, "settings.json"), []byte(`{"share": true, "theme": "dark"}`), 0o600))
	overrides := config.ForFolder(folder)
	overrides.Listen.Value = &config.ListenAddr{Addr: config.Loopback}
	login := &autostart.Manager{Entry: new(apptest.LoginEntry), Command: []string{"hearth", "--minimized"}}
	sw := newSwitcher(overrides, server.Options{Logger: apptest.DiscardLogger(), Logs: server.NewLogBuffer(slog.LevelInfo), Window: true, Login: login})
	check(t, sw.start(t.Context()))
	t.Cleanup(func() {
		if err := sw.Close(); err != nil {
			t.Error(err)
		}
	})
	return sw
}

// connectTo connects guest with a new code from home.
func connectTo(t *testing.T, guest, home *switcher) error {
	t.Helper()
	srv := home.LocalRelay().(*server.Server)
	p, err := srv.StartPairing(t.Context(), admin.PairingRequest{})
	check(t, err)
	return guest.Connect(t.Context(), p.Code, srv.State().URL)
}

func wantLinked(t *testing.T, sw *switcher) {
	t.Helper()
	if sw.LocalRelay() != nil {
		t.Fatal("the local relay is running")
	}
	apptest.WantReachable(t, sw.State().URL, true)
}

func relayID(t *testing.T, sw *switcher) string {
	t.Helper()
	o, err := sw.LocalRelay().Overview(t.Context())
	check(t, err)
	return o.ID
}

func TestSwitchToLinkAndBack(t *testing.T) {
	folder := t.TempDir()
	home, guest := startSwitcher(t, t.TempDir()), startSwitcher(t, folder)
	id := relayID(t, guest)
	for range 2 { // the second code replaces the link
		check(t, connectTo(t, guest, home))
		wantLinked(t, guest)
	}
	check(t, guest.Close())

	guest = startSwitcher(t, folder)
	wantLinked(t, guest)
	check(t, guest.SetLogin(true))
	if d, err := guest.Desktop(); err != nil || !d.Login.Value || d.Theme.Value != admin.ThemeDark {
		t.Errorf("Desktop() = %+v, %v; want start at login and the dark theme", d, err)
	}

	check(t, guest.Disconnect(t.Context()))
	if got := relayID(t, guest); got != id || guest.State().Status != computer.LinkOff {
		t.Errorf("relay %s, state %+v; want relay %s and no link", got, guest.State(), id)
	}
	if _, err := link.Load(folder); !errors.Is(err, link.ErrNotLinked) {
		t.Errorf("Load: got %v, want ErrNotLinked", err)
	}
}

func TestFailedConnectKeepsRelay(t *testing.T) {
	sw := startSwitcher(t, t.TempDir())
	srv := sw.LocalRelay().(*server.Server)
	attached := new(switcher)
	attached.current.Store(&backend{owner: new(remoteOwner)})
	for want, err := range map[string]error{
		"invalid pairing code": sw.Connect(t.Context(), "1234", srv.State().URL),
		"code is wrong":        sw.Connect(t.Context(), strings.Repeat("A", 28), srv.State().URL),
		"own relay":            connectTo(t, sw, sw),
		"runs as a service":    connectTo(t, attached, sw),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	apptest.WantReachable(t, srv.State().URL, true)
}

func TestFailedDisconnectKeepsLink(t *testing.T) {
	folder := t.TempDir()
	home, guest := startSwitcher(t, t.TempDir()), startSwitcher(t, folder)
	check(t, connectTo(t, guest, home))
	check(t, os.WriteFile(filepath.Join(folder, "hearth.db"), []byte("corrupt"), 0o600))
	if err := guest.Disconnect(t.Context()); err == nil {
		t.Error("Disconnect succeeded with a corrupt database")
	}
	wantLinked(t, guest)
}

// An administrator's window reaches the relay until it is demoted, and disconnecting revokes its key.
func TestAdministrator(t *testing.T) {
	ctx, homeFolder := t.Context(), t.TempDir()
	home, guest := startSwitcher(t, homeFolder), startSwitcher(t, t.TempDir())
	srv := home.LocalRelay().(*server.Server)
	p, err := srv.StartPairing(ctx, admin.PairingRequest{Admin: true})
	check(t, err)
	check(t, guest.Connect(ctx, p.Code, srv.State().URL))
	apptest.Eventually(t, "the guest is an administrator", func() bool { return guest.Remote() != nil })
	o, err := guest.Remote().Overview(ctx)
	if err != nil || o.ID != relayID(t, home) {
		t.Errorf("Overview = %+v, %v; want the linked relay", o, err)
	}

	command, err := restorer{backend: guest}.RestoreCommand(computer.RestoreRequest{File: "/disk/a b.backup"})
	if want := "hearth restore --data " + homeFolder + " '/disk/a b.backup'"; err != nil || command != want {
		t.Errorf("RestoreCommand = %q, %v; want %q", command, err, want)
	}

	check(t, guest.ChangeDesktop(admin.DesktopChange{Theme: new(admin.ThemeLight), LogLevel: new(slog.LevelDebug)}))
	if !guest.options.Logs.Logger(io.Discard).Enabled(ctx, slog.LevelDebug) {
		t.Error("the new log level does not apply")
	}
	own, err := guest.Desktop()
	check(t, err)
	relays, err := srv.Settings(ctx)
	check(t, err)
	if own.Theme.Value != admin.ThemeLight || relays.Theme.Value != admin.ThemeDark {
		t.Errorf("themes: guest %s, relay %s; want light and dark", own.Theme.Value, relays.Theme.Value)
	}

	check(t, srv.SetAdmin(ctx, guest.DeviceStatus().KeyID, false))
	apptest.Eventually(t, "the guest is demoted", func() bool { return guest.Remote() == nil })
	check(t, guest.Disconnect(ctx))
	keys, err := srv.Keys(ctx)
	if err != nil || len(keys) != 1 || keys[0].Revoked.IsZero() {
		t.Errorf("Keys = %+v, %v; want one revoked key", keys, err)
	}
}
