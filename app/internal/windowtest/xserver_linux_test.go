package windowtest

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"image"
	_ "image/png" // registers the screenshot format
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

const screenWidth, screenHeight = 1280, 800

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
		needtest.Program(t, tool)
	}
}

// startXServer starts an X server for the duration of the test.
func startXServer(t *testing.T) xServer {
	t.Helper()
	return startXServerIn(t, "")
}

// xStart lets one server start at a time. Servers with the same display number compile their
// keymap into the same file, and then delete it.
var xStart sync.Mutex

// startXServerIn is like startXServer in a network namespace. The server has only an
// abstract socket, because display numbers repeat across namespaces and their socket files
// would replace each other. The options for Xvfb override the usual ones.
func startXServerIn(t *testing.T, namespace string, options ...string) xServer {
	t.Helper()
	needTools(t, "Xvfb", "openbox", "xdotool", "wmctrl", "import")
	xStart.Lock()
	defer xStart.Unlock()

	d := xServer{namespace: namespace}
	ready, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer ready.Close()
	x := d.command(t, "Xvfb", "-displayfd", "3", "-noreset", "-screen", "0", fmt.Sprintf("%dx%dx24", screenWidth, screenHeight),
		"+extension", "GLX", "-nolisten", "tcp", "-nolisten", "unix")
	x.Args = append(x.Args, options...)
	x.ExtraFiles = []*os.File{w}
	var output bytes.Buffer
	x.Stderr = &output
	if err := errors.Join(x.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = x.Process.Kill()
		_ = x.Wait()
	})
	number, err := bufio.NewReader(ready).ReadString('\n')
	if err != nil {
		exit := x.Wait()
		t.Fatalf("read display number: %v; Xvfb: %v\n%s", err, exit, &output)
	}
	d.display, d.server = ":"+strings.TrimSpace(number), x.Process
	started := filepath.Join(t.TempDir(), "started")
	manager := d.command(t, "openbox", "--startup", fmt.Sprintf("touch %q", started))
	if err := manager.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = manager.Process.Kill()
		_ = manager.Wait()
	})
	// Requests to close or minimize a window are lost until the window manager runs.
	apptest.Eventually(t, "the window manager runs", func() bool {
		_, err := os.Stat(started)
		return err == nil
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
	c.Env = append(os.Environ(), "DISPLAY="+d.display, "WAYLAND_DISPLAY=", "FYNE_THEME="+*theme, "OMP_THREAD_LIMIT=1")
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

// quit presses Ctrl+Q and confirms.
func (d xServer) quit(t *testing.T) {
	t.Helper()
	d.press(t, "ctrl+q")
	d.confirmQuit(t)
}

// confirmQuit answers the question that precedes stopping the relay.
func (d xServer) confirmQuit(t *testing.T) {
	t.Helper()
	needTools(t, "tesseract", "convert")
	d.findText(t, "backups will stop")
	d.press(t, "Return")
}

// press gives the window the focus and presses a key.
func (d xServer) press(t *testing.T, key string) {
	t.Helper()
	d.run(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$", "windowactivate", "--sync")
	d.run(t, "xdotool", "key", key)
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

// windowID returns the ID of Hearth's window, or "" if it is not visible.
func (d xServer) windowID(t *testing.T) string {
	out, err := d.command(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$").Output()
	if err != nil {
		return ""
	}
	id, _, _ := strings.Cut(string(out), "\n")
	return id
}

// waitForWindow returns the ID of Hearth's window once it is visible. It polls, because xdotool's
// own wait can fail while the program starts.
func (d xServer) waitForWindow(t *testing.T) (id string) {
	t.Helper()
	apptest.Eventually(t, "the window is visible", func() bool {
		id = d.windowID(t)
		return id != ""
	})
	return id
}
