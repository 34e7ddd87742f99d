package tray

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/systray"
	"github.com/godbus/dbus/v5"

	"hearth/internal/base/wake"
)

// watcherName is the bus name that all desktops use for the StatusNotifierItem watcher.
const watcherName = "org.kde.StatusNotifierWatcher"

const (
	// busVariable holds the address of the session bus.
	busVariable = "DBUS_SESSION_BUS_ADDRESS"

	// busDisabled is the address that means no bus.
	busDisabled = "disabled:"

	// busRetry is the time between two attempts to reach a bus that has ended.
	busRetry = 3 * time.Second
)

// Possible reports whether a tray is possible, which requires a session bus.
func Possible() bool {
	if address := os.Getenv(busVariable); address != "" {
		return address != busDisabled
	}
	_, err := os.Stat(filepath.Join(os.Getenv("XDG_RUNTIME_DIR"), "bus"))
	return err == nil
}

// setTrayTitle names the icon for tooltips and screen readers.
func setTrayTitle(title string) { systray.SetTitle(title) }

// DisableBusAutostart keeps Fyne from starting an orphaned D-Bus daemon when there is no
// session bus.
func DisableBusAutostart() {
	if !Possible() {
		_ = os.Setenv(busVariable, busDisabled) // cannot fail for a valid name
	}
}

// WatchHost reports whether the desktop has a tray, immediately and on every change,
// until ctx is done. If the session bus restarts, it brings the icon back.
func WatchHost(ctx context.Context, report func(hasTray bool)) {
	report(false)
	if !Possible() {
		return
	}

	for lost := false; ; lost = true {
		if conn, err := dbus.ConnectSessionBus(dbus.WithContext(ctx)); err == nil {
			if lost {
				exportIcon, _ := systray.RunWithExternalLoop(nil, nil) // it keeps the icon and the menu
				exportIcon()
			}
			watchBus(ctx, conn, report)
			report(false)
		}

		select {
		case <-ctx.Done():
			return
		case <-wake.Aligned(busRetry):
		}
	}
}

// watchBus reports whether a bus has a tray, until ctx is done or the bus has ended. It closes conn.
func watchBus(ctx context.Context, conn *dbus.Conn, report func(hasTray bool)) {
	defer conn.Close()
	signals := make(chan *dbus.Signal, 16)
	conn.Signal(signals)
	for _, match := range [][]dbus.MatchOption{
		{dbus.WithMatchInterface("org.freedesktop.DBus"), dbus.WithMatchMember("NameOwnerChanged"), dbus.WithMatchArg(0, watcherName)},
		{dbus.WithMatchInterface(watcherName)},
	} {
		if err := conn.AddMatchSignalContext(ctx, match...); err != nil {
			return
		}
	}
	hasTray := trayHosted(ctx, conn)
	report(hasTray)
	for {
		select {
		case <-ctx.Done():
			return
		case s, ok := <-signals:
			if !ok {
				return
			}
			if !strings.HasPrefix(s.Name, "org.freedesktop.DBus.") && !strings.Contains(s.Name, "Host") {
				continue // an item was added or removed
			}
			if now := trayHosted(ctx, conn); now != hasTray {
				hasTray = now
				report(hasTray)
			}
		}
	}
}

// trayHosted reports whether a tray host is registered.
func trayHosted(ctx context.Context, conn *dbus.Conn) bool {
	var owned bool
	if err := conn.BusObject().CallWithContext(ctx, "org.freedesktop.DBus.NameHasOwner", 0, watcherName).Store(&owned); err != nil || !owned {
		return false // querying the watcher could start one that has no tray
	}
	var hasTray bool
	err := conn.Object(watcherName, "/StatusNotifierWatcher").CallWithContext(ctx, "org.freedesktop.DBus.Properties.Get", dbus.FlagNoAutoStart,
		watcherName, "IsStatusNotifierHostRegistered").Store(&hasTray)
	return err == nil && hasTray
}

// SurviveBusLoss returns a desk whose icon can be set while the session bus is down.
func SurviveBusLoss(desk desktop.App) desktop.App { return busTray{desk} }

type busTray struct{ desktop.App }

// SetSystemTrayIcon recovers from the panic of package systray, which has stored the icon by then.
func (t busTray) SetSystemTrayIcon(icon fyne.Resource) {
	defer func() {
		if p := recover(); p != nil {
			slog.Warn("cannot show the tray's icon", "error", p)
		}
	}()
	t.App.SetSystemTrayIcon(icon)
}
