package windowtest

import (
	"bufio"
	"errors"
	"maps"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/godbus/dbus/v5"
	"github.com/godbus/dbus/v5/prop"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

const (
	watcherName = "org.kde.StatusNotifierWatcher"
	itemName    = "org.kde.StatusNotifierItem"
	menuName    = "com.canonical.dbusmenu"
)

// newBus starts a session bus for the duration of the test and returns its address.
func newBus(t *testing.T) string {
	t.Helper()
	address, _ := startBus(t, "unix:dir="+t.TempDir())
	return address
}

// startBus is like newBus for a bus that listens as given, and that the test can end.
func startBus(t *testing.T, listen string) (address string, stop func()) {
	t.Helper()
	needtest.Program(t, "dbus-daemon")
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	bus := exec.CommandContext(t.Context(), "dbus-daemon", "--session", "--nofork", "--print-address=3", "--address="+listen)
	bus.ExtraFiles = []*os.File{w}
	if err := errors.Join(bus.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	stop = func() {
		_ = bus.Process.Kill()
		_ = bus.Wait()
	}
	t.Cleanup(stop)
	address, err = bufio.NewReader(r).ReadString('\n')
	if err != nil {
		t.Fatalf("read bus address: %v", err)
	}
	return strings.TrimSpace(address), stop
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
	p.announce()
	return p
}

// announce takes the tray's bus name, again if necessary, which prompts programs to register.
func (p *trayHost) announce() {
	p.t.Helper()
	if _, err := p.conn.ReleaseName(watcherName); err != nil {
		p.t.Fatal(err)
	}
	if reply, err := p.conn.RequestName(watcherName, dbus.NameFlagDoNotQueue); err != nil || reply != dbus.RequestNameReplyPrimaryOwner {
		p.t.Fatalf("request bus name: %v, %v", reply, err)
	}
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

// click waits for a menu entry and activates it. Each status update renumbers the entries, and
// a click on an old or half-built entry is lost. It therefore waits until the first status has
// replaced the placeholder "Copy address" and the menu has stopped changing.
func (i *trayItem) click(label string) {
	i.t.Helper()
	var ids map[string]int32
	apptest.Eventually(i.t, "the menu has "+label, func() bool {
		previous := ids
		ids, _ = i.menu()
		return ids[label] != 0 && ids["Copy address"] == 0 && maps.Equal(ids, previous)
	})
	// A program that quits can exit before it replies.
	call := i.conn.Object(i.sender, "/StatusNotifierItem/menu").Call(menuName+".Event", dbus.FlagNoReplyExpected, ids[label], "clicked", dbus.MakeVariant(0), uint32(0))
	if call.Err != nil {
		i.t.Fatal(call.Err)
	}
}
