//go:build !headless

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/png" // registers the screenshot format
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/remote"
	"hearth/relay/protocol"
)

// guiBinaryEnv holds the path of the GUI binary. `make test` builds it in advance,
// because compiling it here would take minutes.
const guiBinaryEnv = "HEARTH_BIN"

// guiBinary returns the path of the GUI binary or skips the test.
func guiBinary(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("skipping the GUI binary in short mode")
	}
	program := os.Getenv(guiBinaryEnv)
	if program == "" {
		t.Skip("needs the GUI binary; `make test` builds it and sets " + guiBinaryEnv)
	}
	return program
}

// xServer is a private X server with a window manager.
type xServer struct {
	namespace string // network namespace of the server and its clients, if any
	display   string
	server    *os.Process
}

// needTools skips the test unless the programs are installed.
func needTools(t *testing.T, tools ...string) {
	t.Helper()
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s; `make test` installs it", tool)
		}
	}
}

// startXServer starts an X server for the duration of the test.
func startXServer(t *testing.T) xServer {
	t.Helper()
	return startXServerIn(t, "")
}

// startXServerIn is like startXServer in a network namespace. The server has only an
// abstract socket, because display numbers repeat across namespaces and their socket files
// would replace each other.
func startXServerIn(t *testing.T, namespace string) xServer {
	t.Helper()
	needTools(t, "Xvfb", "openbox", "xdotool", "wmctrl", "import")
	d := xServer{namespace: namespace}
	ready, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer ready.Close()
	x := d.command(t, "Xvfb", "-displayfd", "3", "-noreset", "-screen", "0", "1280x800x24", "+extension", "GLX",
		"-nolisten", "tcp", "-nolisten", "unix")
	x.ExtraFiles = []*os.File{w}
	if err := errors.Join(x.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = x.Process.Kill()
		_ = x.Wait()
	})
	number, err := bufio.NewReader(ready).ReadString('\n')
	if err != nil {
		t.Fatalf("read display number: %v", err)
	}
	d.display, d.server = ":"+strings.TrimSpace(number), x.Process
	manager := d.command(t, "openbox")
	if err := manager.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = manager.Process.Kill()
		_ = manager.Wait()
	})
	return d
}

// command returns a command that uses this display.
func (d xServer) command(t *testing.T, name string, args ...string) *exec.Cmd {
	if d.namespace != "" {
		name, args = "ip", append([]string{"netns", "exec", d.namespace, name}, args...)
	}
	c := exec.CommandContext(t.Context(), name, args...)
	// The OpenMP threads of image tools spin on a busy machine.
	c.Env = append(os.Environ(), "DISPLAY="+d.display, "WAYLAND_DISPLAY=", "FYNE_THEME=light", "OMP_THREAD_LIMIT=1")
	return c
}

// run runs a tool and returns its output.
func (d xServer) run(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := d.command(t, name, args...).Output()
	if err != nil {
		t.Fatalf("%s %s: %v", name, strings.Join(args, " "), err)
	}
	return string(out)
}

// closeWindow closes a window through the window manager. A keystroke would be lost if
// the window had no focus yet.
func (d xServer) closeWindow(t *testing.T, id string) {
	t.Helper()
	d.run(t, "wmctrl", "-i", "-c", id)
}

// screenshot captures the whole display.
func (d xServer) screenshot(t *testing.T) image.Image {
	t.Helper()
	shot, _, err := image.Decode(bytes.NewReader([]byte(d.run(t, "import", "-window", "root", "png:-"))))
	if err != nil {
		t.Fatal(err)
	}
	return shot
}

// diffPixels counts the pixels that differ between two screenshots.
func diffPixels(a, b image.Image) (n int) {
	bounds := a.Bounds()
	for y := bounds.Min.Y; y < bounds.Max.Y; y++ {
		for x := bounds.Min.X; x < bounds.Max.X; x++ {
			if a.At(x, y) != b.At(x, y) {
				n++
			}
		}
	}
	return n
}

// On a real display the window opens and shows a client's write. A second start activates
// it. Closing it exits and checkpoints the database.
func TestDesktop(t *testing.T) {
	program := guiBinary(t)
	d, data := startXServer(t), filepath.Join(t.TempDir(), "data")
	args := []string{"--data", data, "--listen", "127.0.0.1:0"}
	var stderr bytes.Buffer
	window := d.command(t, program, args...)
	window.Stderr = &stderr
	if err := window.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if window.ProcessState == nil {
			_ = window.Process.Kill()
			_ = window.Wait()
			t.Logf("stderr:\n%s", &stderr)
		}
	})
	id := strings.TrimSpace(d.run(t, "xdotool", "search", "--sync", "--onlyvisible", "--name", "^Hearth$"))
	id, _, _ = strings.Cut(id, "\n")
	var run *remote.RunFile
	apptest.Eventually(t, "the run file exists", func() bool {
		var err error
		run, err = remote.ReadRunFile(data)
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
	d.run(t, "xdotool", "search", "--sync", "--onlyvisible", "--name", "^Hearth$")

	d.closeWindow(t, id)
	if err := window.Wait(); err != nil {
		t.Fatalf("hearth failed: %v\n%s", err, &stderr)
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
	d.run(t, "xdotool", "search", "--sync", "--onlyvisible", "--name", "^Hearth$")
	if err := d.server.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := window.Wait(); err == nil {
		t.Error("got exit code 0, want failure")
	}
	for _, name := range []string{"hearth.db-wal", "hearth.db-shm", remote.RunFileName, "window.sock"} {
		if _, err := os.Stat(filepath.Join(data, name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s still exists: %v", name, err)
		}
	}
}

// Without a display the error suggests "hearth serve".
func TestNoDisplay(t *testing.T) {
	program := guiBinary(t)
	for _, display := range []string{"", ":9999"} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, program, "--data", filepath.Join(t.TempDir(), "data"))
		c.Env = append(os.Environ(), "DISPLAY="+display, "WAYLAND_DISPLAY=")
		out, err := c.CombinedOutput()
		if _, failed := errors.AsType[*exec.ExitError](err); !failed || !strings.Contains(string(out), "hearth serve") {
			t.Errorf("DISPLAY=%q: %v, %s", display, err, out)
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
