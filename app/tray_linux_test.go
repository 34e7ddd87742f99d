//go:build !headless

package main

import (
	"bufio"
	"bytes"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/godbus/dbus/v5"
	"github.com/godbus/dbus/v5/prop"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/remote"
)

const (
	watcherName = "org.kde.StatusNotifierWatcher"
	itemName    = "org.kde.StatusNotifierItem"
	menuName    = "com.canonical.dbusmenu"
)

// newBus starts a session bus for the duration of the test and returns its address.
func newBus(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("dbus-daemon"); err != nil {
		t.Skip("needs dbus-daemon; `make test` installs it")
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	bus := exec.CommandContext(t.Context(), "dbus-daemon", "--session", "--nofork", "--print-address=3", "--address=unix:dir="+t.TempDir())
	bus.ExtraFiles = []*os.File{w}
	if err := errors.Join(bus.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = bus.Process.Kill()
		_ = bus.Wait()
	})
	address, err := bufio.NewReader(r).ReadString('\n')
	if err != nil {
		t.Fatalf("read bus address: %v", err)
	}
	return strings.TrimSpace(address)
}

// trayHost is a fake system tray on D-Bus.
type trayHost struct {
	t     *testing.T
	conn  *dbus.Conn
	items chan dbus.Sender
}

// newTrayHost registers a tray on the bus until it is closed.
func newTrayHost(t *testing.T, address string) *trayHost {
	t.Helper()
	conn, err := dbus.Connect(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	p := &trayHost{t, conn, make(chan dbus.Sender, 8)}
	const path = "/StatusNotifierWatcher"
	if err := conn.ExportMethodTable(map[string]any{"RegisterStatusNotifierItem": p.register}, path, watcherName); err != nil {
		t.Fatal(err)
	}
	if _, err := prop.Export(conn, path, prop.Map{watcherName: {"IsStatusNotifierHostRegistered": {Value: true}}}); err != nil {
		t.Fatal(err)
	}
	if reply, err := conn.RequestName(watcherName, dbus.NameFlagDoNotQueue); err != nil || reply != dbus.RequestNameReplyPrimaryOwner {
		t.Fatalf("request bus name: %v, %v", reply, err)
	}
	return p
}

func (p *trayHost) register(_ string, sender dbus.Sender) *dbus.Error {
	p.items <- sender
	return nil
}

func (p *trayHost) close() { p.conn.Close() }

// trayItem is a registered tray icon.
type trayItem struct {
	t      *testing.T
	conn   *dbus.Conn
	sender string
}

// item waits for a program to register an icon.
func (p *trayHost) item() *trayItem { return &trayItem{p.t, p.conn, string(<-p.items)} }

// property returns a property of the item, or nil on error.
func (i *trayItem) property(name string) any {
	v, err := i.conn.Object(i.sender, "/StatusNotifierItem").GetProperty(itemName + "." + name)
	if err != nil {
		return nil
	}
	return v.Value()
}

// icon returns the icon's pixels, or nil if it is not set yet.
func (i *trayItem) icon() []byte {
	pixmaps, _ := i.property("IconPixmap").([][]any)
	if len(pixmaps) != 1 || len(pixmaps[0]) != 3 { // width, height, pixels
		return nil
	}
	pixels, _ := pixmaps[0][2].([]byte)
	return pixels
}

// menuLayout is a dbusmenu entry with its children.
type menuLayout struct {
	ID         int32
	Properties map[string]dbus.Variant
	Children   []dbus.Variant
}

// menu returns the entry IDs by label and the labels of disabled entries.
func (i *trayItem) menu() (ids map[string]int32, disabled []string) {
	ids = make(map[string]int32)
	var revision uint32
	var top menuLayout
	call := i.conn.Object(i.sender, "/StatusNotifierItem/menu").Call(menuName+".GetLayout", 0, int32(0), int32(-1), []string{})
	if call.Store(&revision, &top) != nil {
		return ids, nil // not exported yet
	}
	for _, child := range top.Children {
		var entry menuLayout
		if err := dbus.Store([]any{child.Value()}, &entry); err != nil {
			i.t.Fatal(err)
		}
		label, _ := entry.Properties["label"].Value().(string)
		ids[label] = entry.ID
		if enabled, ok := entry.Properties["enabled"].Value().(bool); ok && !enabled {
			disabled = append(disabled, label)
		}
	}
	return ids, disabled
}

// click waits for a menu entry and activates it.
func (i *trayItem) click(label string) {
	i.t.Helper()
	apptest.Eventually(i.t, "the menu has "+label, func() bool { ids, _ := i.menu(); return ids[label] != 0 })
	ids, _ := i.menu()
	call := i.conn.Object(i.sender, "/StatusNotifierItem/menu").Call(menuName+".Event", 0, ids[label], "clicked", dbus.MakeVariant(0), uint32(0))
	if call.Err != nil {
		i.t.Fatal(call.Err)
	}
}

// guiSession runs the GUI binary with a private display and session bus.
type guiSession struct {
	path    string
	desktop xServer
	bus     string
	data    string
	runtime string
}

func newGUISession(t *testing.T, settings string) guiSession {
	t.Helper()
	p := guiSession{guiBinary(t), startXServer(t), newBus(t), t.TempDir(), t.TempDir()}
	if err := os.WriteFile(filepath.Join(p.data, config.FileName), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	return p
}

// command returns a hearth command in this session.
func (p guiSession) command(t *testing.T, args ...string) *exec.Cmd {
	c := p.desktop.command(t, p.path, append([]string{"--data", p.data}, args...)...)
	c.Env = append(c.Env, "DBUS_SESSION_BUS_ADDRESS="+p.bus, "XDG_RUNTIME_DIR="+p.runtime, "XDG_CONFIG_HOME="+p.runtime)
	return c
}

// start starts hearth and returns a function that waits for it to exit.
func (p guiSession) start(t *testing.T, args ...string) (wait func()) {
	t.Helper()
	c := p.command(t, args...)
	var stderr bytes.Buffer
	c.Stderr = &stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if c.ProcessState == nil {
			_ = c.Process.Kill()
			_ = c.Wait()
			t.Logf("stderr:\n%s", &stderr)
		}
	})
	return func() {
		t.Helper()
		if err := c.Wait(); err != nil {
			t.Fatalf("hearth failed: %v\n%s", err, &stderr)
		}
	}
}

// visible reports whether the window is visible.
func (p guiSession) visible(t *testing.T) bool {
	out, err := p.desktop.command(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$").Output()
	return err == nil && len(bytes.TrimSpace(out)) > 0
}

func (p guiSession) wantVisible(t *testing.T, want bool, when string) {
	t.Helper()
	apptest.Eventually(t, when, func() bool { return p.visible(t) == want })
}

// closeWindow closes the window through the window manager.
func (p guiSession) closeWindow(t *testing.T) {
	t.Helper()
	id, _, _ := strings.Cut(p.desktop.run(t, "xdotool", "search", "--sync", "--onlyvisible", "--name", "^Hearth$"), "\n")
	p.desktop.closeWindow(t, id)
}

// With a tray, the window starts hidden, opens from the menu and hides on close. The icon
// and menu show the relay's status. The window reappears if the tray exits.
func TestTray(t *testing.T) {
	p := newGUISession(t, `{"name": "Shelf", "port": 0, "open": true, "interfaces": ["lo"], "tray": true}`)
	panel := newTrayHost(t, p.bus)
	wait := p.start(t, "--minimized")
	item := panel.item()
	apptest.Eventually(t, "the menu shows the status", func() bool {
		ids, disabled := item.menu()
		return slices.Contains(disabled, "Shelf: open to this network") && ids["Open Hearth"] != 0 && ids["Quit Hearth"] != 0
	})
	if p.visible(t) {
		t.Error("the window is visible despite --minimized")
	}
	apptest.Eventually(t, "the tray's title is the program's name", func() bool { return item.property("Title") == "Hearth" })

	// Closing the relay to the network applies immediately and changes the icon.
	var opened []byte
	apptest.Eventually(t, "the tray has an icon", func() bool { opened = item.icon(); return opened != nil })
	item.click("Turn off network access")
	apptest.Eventually(t, "the relay is for this machine only", func() bool {
		run, err := remote.ReadRunFile(p.data)
		ids, _ := item.menu()
		return err == nil && run != nil && !run.Open && ids["Shelf: this machine only"] != 0
	})
	apptest.Eventually(t, "the icon changes", func() bool { now := item.icon(); return now != nil && !bytes.Equal(now, opened) })

	// A second start shows the window, unless it uses --minimized.
	if out, err := p.command(t, "--minimized").CombinedOutput(); err != nil {
		t.Errorf("a second hidden start: %v\n%s", err, out)
	}
	if p.visible(t) {
		t.Error("a second hidden start shows the window")
	}
	if out, err := p.command(t).CombinedOutput(); err != nil {
		t.Errorf("a second start: %v\n%s", err, out)
	}
	p.wantVisible(t, true, "a second start shows the window")
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window")
	item.click("Open Hearth")
	p.wantVisible(t, true, "the menu shows the window")
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window again")

	panel.close()
	p.wantVisible(t, true, "the window shows when the tray has gone")
	p.closeWindow(t)
	wait()
}

// Hearth finds a tray that starts later, as at login, and quits from its menu.
func TestTrayStartsLate(t *testing.T) {
	p := newGUISession(t, `{"port": 0, "tray": true}`)
	wait := p.start(t, "--minimized")
	apptest.Eventually(t, "the relay runs", func() bool {
		run, err := remote.ReadRunFile(p.data)
		return err == nil && run != nil
	})
	panel := newTrayHost(t, p.bus)
	panel.item().click("Quit Hearth")
	wait()
}

// A startup error appears in a dialog and is printed once.
func TestFailureIsShown(t *testing.T) {
	p := newGUISession(t, `{}`)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	c := p.command(t, "--listen", taken.Addr().String())
	var stderr bytes.Buffer
	c.Stderr = &stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	p.closeWindow(t)
	err = c.Wait()
	if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != exitError {
		t.Errorf("got %v, want exit code 1", err)
	}
	if strings.Count(stderr.String(), "is in use by") != 1 {
		t.Errorf("want the error exactly once; stderr:\n%s", &stderr)
	}
}

// Hearth never launches its own session bus.
func TestNoBus(t *testing.T) {
	p := newGUISession(t, `{"port": 0}`)
	buses := filepath.Join(t.TempDir(), "started")
	fake := t.TempDir()
	launcher := "#!/bin/sh\ntouch " + buses + "\nexit 1\n"
	if err := os.WriteFile(filepath.Join(fake, "dbus-launch"), []byte(launcher), 0o700); err != nil {
		t.Fatal(err)
	}
	p.bus = ""
	t.Setenv("PATH", fake+":"+os.Getenv("PATH"))
	wait := p.start(t, "--minimized")
	p.wantVisible(t, true, "the window shows at once")
	p.closeWindow(t)
	wait()
	if _, err := os.Stat(buses); err == nil {
		t.Error("a session bus was started")
	}
}

// Every signal that ends a session shuts the relay down cleanly.
func TestSessionEnds(t *testing.T) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // hearth respects nohup
		signals = append(signals, syscall.SIGHUP)
	}
	for _, sent := range signals {
		p := newGUISession(t, `{"port": 0}`)
		newTrayHost(t, p.bus)
		c := p.command(t, "--minimized")
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		apptest.Eventually(t, "the relay runs", func() bool {
			run, err := remote.ReadRunFile(p.data)
			return err == nil && run != nil
		})
		if err := errors.Join(c.Process.Signal(sent), c.Wait()); err != nil {
			t.Errorf("%v: %v", sent, err)
		}
		for _, name := range []string{"hearth.db-wal", remote.RunFileName} {
			if _, err := os.Stat(filepath.Join(p.data, name)); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%v: %s still exists: %v", sent, name, err)
			}
		}
	}
}
