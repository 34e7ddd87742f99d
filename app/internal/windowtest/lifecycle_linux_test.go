package windowtest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/relay/protocol"
)

// On a real display the window opens and shows a client's write. A second start activates
// it. Quitting exits and checkpoints the database.
func TestDesktop(t *testing.T) {
	program := guiBinary(t)
	d, data := startXServer(t), filepath.Join(t.TempDir(), "data")
	args := []string{"--data", data, "--listen", "127.0.0.1:0"}
	window := d.command(t, program, args...)
	stderr := startProcess(t, window)
	id := d.waitForWindow(t)
	var run *attach.RunFile
	apptest.Eventually(t, "the run file exists", func() bool {
		var err error
		run, err = attach.ReadRunFile(data)
		return err == nil && run != nil
	})
	// Capture the empty window as a baseline.
	before := d.screenshot(t)
	apptest.Eventually(t, "the window has finished drawing", func() bool {
		last := before
		before = d.screenshot(t)
		return diffPixels(last, before) == 0 && diffPixels(before, image.NewRGBA(before.Bounds())) > 0
	})

	body := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("hello"))}.Append(nil)
	response, err := http.Post(run.URL+"/v1/streams/notes/entries", protocol.MediaType, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("status %d, want 200", response.StatusCode)
	}
	// A stream row changes more pixels than a blinking cursor.
	apptest.Eventually(t, "the stream shows", func() bool { return diffPixels(before, d.screenshot(t)) > 500 })

	d.run(t, "xdotool", "windowminimize", "--sync", id)
	if out, err := d.command(t, program, args...).CombinedOutput(); err != nil {
		t.Fatalf("a second start: %v\n%s", err, out)
	}
	d.waitForWindow(t)

	d.quit(t)
	if err := window.Wait(); err != nil {
		t.Fatalf("hearth failed: %v\n%s", err, stderr)
	}
	for _, name := range []string{"hearth.db-wal", "hearth.db-shm", "run.json"} {
		if _, err := os.Stat(filepath.Join(data, name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s still exists: %v", name, err)
		}
	}
}

// Losing the display, as at logout, still shuts the relay down cleanly.
func TestDisplayLost(t *testing.T) {
	program := guiBinary(t)
	d, data := startXServer(t), filepath.Join(t.TempDir(), "data")
	window := d.command(t, program, "--data", data, "--listen", "127.0.0.1:0")
	if err := window.Start(); err != nil {
		t.Fatal(err)
	}
	d.waitForWindow(t)
	if err := d.server.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := window.Wait(); err == nil {
		t.Error("got exit code 0, want failure")
	}
	for _, name := range []string{"hearth.db-wal", "hearth.db-shm", attach.RunFileName, "window.sock"} {
		if _, err := os.Stat(filepath.Join(data, name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s still exists: %v", name, err)
		}
	}
}

// Without a display the error suggests "hearth serve".
func TestNoDisplay(t *testing.T) {
	program := guiBinary(t)
	for display, cause := range map[string]string{
		"DISPLAY=": "no display", "DISPLAY=:9999": "cannot connect", "WAYLAND_DISPLAY=wayland-0": "needs XWayland",
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, program, "--data", filepath.Join(t.TempDir(), "data"))
		c.Env = append(os.Environ(), "DISPLAY=", "WAYLAND_DISPLAY=", display)
		out, err := c.CombinedOutput()
		if _, failed := errors.AsType[*exec.ExitError](err); !failed || !strings.Contains(string(out), "hearth serve") || !strings.Contains(string(out), cause) {
			t.Errorf("%s: %v, %s", display, err, out)
		}
	}
}

// The GUI binary can serve without a display.
func TestServeNeedsNoDisplay(t *testing.T) {
	program := guiBinary(t)
	c := exec.CommandContext(t.Context(), program, "serve", "--data", filepath.Join(t.TempDir(), "data"), "--listen", "127.0.0.1:0")
	c.Env = append(os.Environ(), "DISPLAY=", "WAYLAND_DISPLAY=")
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil || !strings.HasPrefix(line, "listening on http://127.0.0.1:") {
		t.Errorf("got %q, %v, want the listening line", line, err)
	}
	if err := errors.Join(c.Process.Signal(os.Interrupt), c.Wait()); err != nil {
		t.Error(fmt.Errorf("shutdown: %w", err))
	}
}
