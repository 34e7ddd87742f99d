package windowtest

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/godbus/dbus/v5"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
)

// notifications records the titles and texts that a notification service receives.
type notifications struct {
	mu   sync.Mutex
	list []string
}

func recordNotifications(t *testing.T, conn *dbus.Conn) *notifications {
	t.Helper()
	const name, path = "org.freedesktop.Notifications", "/org/freedesktop/Notifications"
	n := new(notifications)
	exportErr := conn.ExportMethodTable(map[string]any{
		"GetCapabilities": func() ([]string, *dbus.Error) { return nil, nil },
		"Notify": func(_ string, _ uint32, _, title, body string, _ []string, _ map[string]dbus.Variant, _ int32) (uint32, *dbus.Error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.list = append(n.list, title+": "+body)
			return 1, nil
		},
	}, path, name)

	_, err := conn.RequestName(name, dbus.NameFlagDoNotQueue)
	if err := errors.Join(exportErr, err); err != nil {
		t.Fatal(err)
	}
	return n
}

// with returns the notifications that contain a text.
func (n *notifications) with(text string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(n.list), func(s string) bool { return !strings.Contains(s, text) })
}

// plantPanic makes the session use a program whose toolkit panics on demand.
func (p *guiSession) plantPanic(t *testing.T) (trigger func(text string)) {
	t.Helper()
	p.path = filepath.Join(t.TempDir(), "hearth")
	build := exec.CommandContext(t.Context(), "../../../scripts/planted-panic.sh", "-tags", "x11,migrated_fynedo", "-ldflags", "-s -w", "-o", p.path)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	file := filepath.Join(t.TempDir(), "panic")
	t.Setenv("PLANTED_PANIC", file)
	return func(text string) {
		t.Helper()
		if err := errors.Join(os.WriteFile(file+".new", []byte(text), 0o600), os.Rename(file+".new", file)); err != nil {
			t.Fatal(err)
		}
		apptest.Eventually(t, "the program has read the trigger", func() bool { _, err := os.Stat(file); return err != nil })
	}
}

// nextRelay waits for a relay that is not the previous one, which may be nil.
func (p guiSession) nextRelay(t *testing.T, previous *attach.RunFile) (run *attach.RunFile) {
	t.Helper()
	apptest.Eventually(t, "the relay has started", func() bool {
		run, _ = attach.ReadRunFile(p.data)
		return run != nil && (previous == nil || run.Token != previous.Token)
	})
	return run
}

// The first panic restarts Hearth in the tray, and the second one without the toolkit. A start by
// hand then takes over.
func TestPanicCostsOnlyTheWindow(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{"port": 0}`)
	trigger := p.plantPanic(t)
	panel := newTrayHost(t, p.bus)
	shown := recordNotifications(t, panel.conn)
	waitForFirst := p.start(t, "--name", "Shelf")
	panel.item()
	run := p.nextRelay(t, nil)
	p.wantVisible(t, true, "the window opens")
	p.desktop.run(t, p.path, "append", "notes", "kept", "--data", p.data)

	wantServed := func(notices int) {
		t.Helper()
		run = p.nextRelay(t, run)
		p.wantVisible(t, false, "the window is gone")
		if out := p.desktop.run(t, p.path, "status", "--data", p.data); !strings.Contains(out, "Shelf") {
			t.Errorf("the restart has lost a flag:\n%s", out)
		}
		if out := p.desktop.run(t, p.path, "read", "notes", "--data", p.data); !strings.Contains(out, "kept") {
			t.Errorf("got %s", out)
		}
		if got := shown.with("crashed"); len(got) != notices {
			t.Errorf("notifications: %q", got)
		}
	}

	trigger("")
	wantServed(1)
	panel.item().click("Open Hearth")
	p.wantVisible(t, true, "the new process has a window")

	trigger("")
	wantServed(2)
	if len(shown.with("Start Hearth again")) != 1 || len(panel.items) > 0 {
		t.Error("the second restart has a tray, or does not say how to get the window back")
	}

	waitForSecond := p.start(t)
	waitForFirst()
	p.wantVisible(t, true, "a second start takes over")
	p.nextRelay(t, run)
	p.desktop.quit(t)
	waitForSecond()
}

func TestPanicKeepsChosenPort(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{}`)
	trigger := p.plantPanic(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()

	p.start(t, "--listen", taken.Addr().String())
	button := p.desktop.findText(t, "Use another port")[0]
	p.desktop.run(t, "xdotool", "mousemove", strconv.Itoa(button.X), strconv.Itoa(button.Y), "click", "1")
	run := p.nextRelay(t, nil)
	trigger("")
	if next := p.nextRelay(t, run); next.URL != run.URL {
		t.Errorf("the relay has moved from %s to %s", run.URL, next.URL)
	}
}

func TestPanicWhileQuittingRestartsNothing(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{"port": 0}`)
	trigger := p.plantPanic(t)
	c := p.command(t)
	stderr := startProcess(t, c)
	p.desktop.findText(t, "Welcome to Hearth")

	trigger("quit")
	p.desktop.quit(t)
	if err := c.Wait(); err == nil || !strings.Contains(stderr.String(), "planted") {
		t.Errorf("got %v:\n%s", err, stderr)
	}
	if run, _ := attach.ReadRunFile(p.data); run != nil {
		t.Errorf("a relay still runs: %+v", run.PID)
	}
}

var withoutOpenGL = []string{"-extension", "GLX"}

func wantOpenGLAdvice(t *testing.T, text string) {
	t.Helper()
	for _, want := range []string{"OpenGL", "hearth serve", "hearth link", "hearth sync --all"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}

func TestStartWithoutOpenGLSaysWhy(t *testing.T) {
	p := newGUISession(t, `{"port": 0}`, withoutOpenGL...)
	shown := recordNotifications(t, newTrayHost(t, p.bus).conn)

	c := p.command(t)
	out, _ := c.CombinedOutput()
	if code := c.ProcessState.ExitCode(); code != 1 || strings.Contains(string(out), "goroutine") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
	wantOpenGLAdvice(t, string(out))
	wantOpenGLAdvice(t, strings.Join(shown.with("cannot open"), ""))
	if run, _ := attach.ReadRunFile(p.data); run != nil {
		t.Error("the relay has not shut down")
	}
}

func TestHiddenStartWithoutOpenGLKeepsServing(t *testing.T) {
	p := newGUISession(t, `{"port": 0}`, withoutOpenGL...)
	panel := newTrayHost(t, p.bus)
	shown := recordNotifications(t, panel.conn)
	wait := p.start(t, "--minimized")
	item := panel.item()
	run := p.nextRelay(t, nil)

	item.click("Open Hearth")
	apptest.Eventually(t, "a notification says why", func() bool { return len(shown.with("cannot open")) == 1 })
	wantOpenGLAdvice(t, shown.with("cannot open")[0])
	p.desktop.run(t, p.path, "append", "notes", "kept", "--data", p.data)
	if now := p.nextRelay(t, nil); now.Token != run.Token {
		t.Error("the relay has restarted")
	}

	item.click("Quit Hearth")
	wait()
}

// The icon returns with the bus, and shows what has happened meanwhile.
func TestSessionBusRestarts(t *testing.T) {
	p := newGUISession(t, `{"name": "Shelf", "port": 0, "tray": true}`)
	socket := filepath.Join(t.TempDir(), "bus")
	p.bus = "unix:path=" + socket
	_, stop := startBus(t, p.bus)
	panel := newTrayHost(t, p.bus)
	c := p.command(t, "--minimized")
	stderr := startProcess(t, c)
	item := panel.item()
	apptest.Eventually(t, "the menu shows the status", func() bool { ids, _ := item.menu(); return ids["Shelf: this computer only"] != 0 })
	calm := item.icon()

	stop()
	rule := filepath.Join(t.TempDir(), "rule.yaml")
	if err := os.WriteFile(rule, []byte(`{name: bell, streams: [house], start: beginning, when: {filter: {kind: on, types: [bell]}},
  then: {action: notify, params: {title: Someone is at the door, text: Open it.}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	p.desktop.run(t, p.path, "rules", "apply", rule, "--data", p.data)
	p.desktop.run(t, p.path, "publish", "house", `{"type":"bell"}`, "--data", p.data)
	p.desktop.run(t, p.path, "append", "notes", strings.Repeat("x", 100_000), "--data", p.data) // an alert alone is no issue
	p.startAgain(t)
	p.desktop.findText(t, "Dismiss")
	p.desktop.findText(t, "has no backup")

	_ = os.Remove(socket)
	startBus(t, p.bus)
	item = newTrayHost(t, p.bus).item()
	apptest.Eventually(t, "the icon warns", func() bool { icon := item.icon(); return icon != nil && !slices.Equal(icon, calm) })
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window")
	item.click("View alerts")
	p.wantVisible(t, true, "the menu works")

	p.desktop.quit(t)
	if err := c.Wait(); err != nil || strings.Contains(stderr.String(), "panic") {
		t.Errorf("got %v:\n%s", err, stderr)
	}
}
