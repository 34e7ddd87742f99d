package windowtest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/internal/testutil/needtest"
)

// guiBinaryEnv holds the path of the GUI binary. `make test-all` builds it in advance,
// because compiling it here would take minutes.
const guiBinaryEnv = "HEARTH_BIN"

// guiBinary returns the path of the GUI binary or skips the test.
func guiBinary(t *testing.T) string {
	t.Helper()
	return needtest.Env(t, guiBinaryEnv)
}

// guiSession runs the GUI binary with a private display and session bus.
type guiSession struct {
	path    string
	desktop xServer
	bus     string
	data    string
	runtime string
}

func newGUISession(t *testing.T, settings string, xOptions ...string) guiSession {
	t.Helper()
	p := guiSession{guiBinary(t), startXServerIn(t, "", xOptions...), newBus(t), t.TempDir(), t.TempDir()}
	if err := os.WriteFile(filepath.Join(p.data, config.FileName), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	return p
}

// command returns a hearth command in this session.
func (p guiSession) command(t *testing.T, args ...string) *exec.Cmd {
	c := p.desktop.command(t, p.path, append([]string{"--data", p.data}, args...)...)
	c.Env = append(c.Env, "DBUS_SESSION_BUS_ADDRESS="+p.bus, "XDG_RUNTIME_DIR="+p.runtime, "XDG_CONFIG_HOME="+p.runtime, "HOME="+p.runtime,
		"HEARTH_KEYRING=off") // the private bus could start a service on the user's keyring
	return c
}

// start starts hearth and returns a function that waits for it to exit.
func (p guiSession) start(t *testing.T, args ...string) (wait func()) {
	t.Helper()
	c := p.command(t, args...)
	stderr := startProcess(t, c)
	return func() {
		t.Helper()
		if err := c.Wait(); err != nil {
			t.Fatalf("hearth failed: %v\n%s", err, stderr)
		}
	}
}

// startAgain starts hearth a second time and waits until the first process shows its window.
func (p guiSession) startAgain(t *testing.T) {
	t.Helper()
	if out, err := p.command(t).CombinedOutput(); err != nil {
		t.Fatalf("a second start: %v\n%s", err, out)
	}
	p.wantVisible(t, true, "a second start shows the window")
}

func (p guiSession) waitForRelay(t *testing.T) {
	t.Helper()
	apptest.Eventually(t, "the relay runs", func() bool {
		run, err := attach.ReadRunFile(p.data)
		return err == nil && run != nil
	})
}

// visible reports whether the window is visible.
func (p guiSession) visible(t *testing.T) bool {
	return p.desktop.windowID(t) != ""
}

func (p guiSession) wantVisible(t *testing.T, want bool, when string) {
	t.Helper()
	apptest.Eventually(t, when, func() bool { return p.visible(t) == want })
}

// closeWindow closes the window through the window manager.
func (p guiSession) closeWindow(t *testing.T) {
	t.Helper()
	id := p.desktop.waitForWindow(t)
	p.desktop.closeWindow(t, id)
}

// startProcess starts c and kills it when the test ends. Read stderr only after c.Wait.
func startProcess(t *testing.T, c *exec.Cmd) (stderr *bytes.Buffer) {
	t.Helper()
	stderr = new(bytes.Buffer)
	c.Stderr = stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if c.ProcessState == nil {
			_ = c.Process.Kill()
			_ = c.Wait()
		}
		if t.Failed() {
			t.Logf("stderr of %s:\n%s", c, stderr)
		}
	})
	return stderr
}
