package windowtest

import (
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
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
)

// With a tray, the window starts hidden, opens from the menu and hides on close. The icon
// and menu show the relay's status. If the tray exits, a second start shows the window.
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
	apptest.Eventually(t, "the relay is for this computer only", func() bool {
		run, err := attach.ReadRunFile(p.data)
		ids, _ := item.menu()
		return err == nil && run != nil && !run.Open && ids["Shelf: this computer only"] != 0
	})
	apptest.Eventually(t, "the icon changes", func() bool { now := item.icon(); return now != nil && !bytes.Equal(now, opened) })

	// A second start shows the window, unless it uses --minimized.
	if out, err := p.command(t, "--minimized").CombinedOutput(); err != nil {
		t.Errorf("a second hidden start: %v\n%s", err, out)
	}
	if p.visible(t) {
		t.Error("a second hidden start shows the window")
	}
	p.startAgain(t)
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window")
	item.click("Open Hearth")
	p.wantVisible(t, true, "the menu shows the window")
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window again")

	panel.close()
	p.startAgain(t)
	p.desktop.quit(t)
	wait()
}

// Without a tray, closing offers to keep running, and a start at login stays hidden. A second
// start shows the window, which can quit.
func TestNoTray(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{"port": 0}`)
	wait := p.start(t)
	p.closeWindow(t)
	p.desktop.findText(t, "Keep Hearth running")
	p.desktop.press(t, "Return")
	p.wantVisible(t, false, "Keep running hides the window")
	p.startAgain(t)
	p.desktop.quit(t)
	wait()

	wait = p.start(t, "--minimized")
	p.waitForRelay(t)
	p.startAgain(t)
	p.closeWindow(t)
	p.wantVisible(t, false, "closing hides the window without asking")
	p.startAgain(t)
	p.desktop.quit(t)
	wait()
}

// Without a tray, a window that a second start cannot reach opens at once and never hides.
func TestNoTrayAndNoSocket(t *testing.T) {
	p := newGUISession(t, `{"port": 0, "tray": true}`)
	p.bus = ""
	if err := os.MkdirAll(filepath.Join(p.data, "window.sock", "blocked"), 0o700); err != nil {
		t.Fatal(err)
	}
	wait := p.start(t, "--minimized")
	p.closeWindow(t)
	p.desktop.confirmQuit(t)
	wait()
}

// Hearth finds a tray that starts later, as at login, and quits from its menu.
func TestTrayStartsLate(t *testing.T) {
	p := newGUISession(t, `{"port": 0, "tray": true}`)
	wait := p.start(t, "--minimized")
	p.waitForRelay(t)
	panel := newTrayHost(t, p.bus)
	// The tray library misses a tray that appears between its first attempt to register and
	// its subscription to name changes.
	apptest.Eventually(t, "the icon registers", func() bool {
		registered := len(panel.items) > 0
		if !registered {
			panel.announce()
		}
		return registered
	})
	panel.item().click("Quit Hearth")
	p.desktop.confirmQuit(t)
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
	stderr := startProcess(t, c)
	needTools(t, "tesseract", "convert")
	p.desktop.findText(t, "is in use by") // the window may not handle events before it is drawn
	p.closeWindow(t)

	limit := time.AfterFunc(apptest.Timeout, func() { _ = c.Process.Kill() })
	defer limit.Stop()
	err = c.Wait()
	if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != 1 {
		t.Errorf("got %v, want exit code 1", err)
	}
	if strings.Count(stderr.String(), "is in use by") != 1 {
		t.Errorf("want the error exactly once; stderr:\n%s", stderr)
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
	p.waitForRelay(t)
	if p.visible(t) {
		t.Error("the window is visible despite --minimized")
	}
	p.startAgain(t)
	p.desktop.quit(t)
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
		p.waitForRelay(t)
		if err := errors.Join(c.Process.Signal(sent), c.Wait()); err != nil {
			t.Errorf("%v: %v", sent, err)
		}
		for _, name := range []string{"hearth.db-wal", attach.RunFileName} {
			if _, err := os.Stat(filepath.Join(p.data, name)); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%v: %s still exists: %v", sent, name, err)
			}
		}
	}
}

// A click on the icon shows the window and resumes its updates.
func TestTrayClick(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{"port": 0}`)
	panel := newTrayHost(t, p.bus)
	p.start(t, "--minimized")
	item := panel.item()
	apptest.Eventually(t, "the icon accepts a click", func() bool {
		return item.conn.Object(item.sender, "/StatusNotifierItem").Call(itemName+".Activate", 0, int32(0), int32(0)).Err == nil
	})
	p.desktop.findText(t, "Welcome to Hearth")
}
