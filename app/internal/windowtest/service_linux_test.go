package windowtest

import (
	"bufio"
	"bytes"
	"errors"
	"image"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/gofrs/flock"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/protocol"
)

// startService runs "hearth serve" on the window's data folder.
func (p guiSession) startService(t *testing.T) (end func()) {
	t.Helper()
	c := exec.CommandContext(t.Context(), p.path, "serve", "--data", p.data)
	c.Env = append(os.Environ(), "DISPLAY=", "WAYLAND_DISPLAY=")
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	stderr := startProcess(t, c)
	if line, err := bufio.NewReader(out).ReadString('\n'); err != nil || !strings.HasPrefix(line, "listening on ") {
		t.Fatalf("got %q, %v, want the listening line", line, err)
	}
	return func() {
		t.Helper()
		if err := errors.Join(c.Process.Signal(syscall.SIGTERM), c.Wait()); err != nil {
			t.Fatalf("service failed: %v\n%s", err, stderr)
		}
	}
}

// The window attaches to a running service and reconnects after a restart. A second start
// activates it. Closing or quitting it leaves the service running.
func TestAttach(t *testing.T) {
	p := newGUISession(t, `{"name": "Shelf", "port": 0}`)
	stopService := p.startService(t)
	panel := newTrayHost(t, p.bus)
	end := p.start(t)
	item := panel.item()
	const running, quit = "Shelf: this computer only", "Quit (relay keeps running)"
	showsStatus := func(state string) func() bool {
		return func() bool {
			ids, disabled := item.menu()
			return slices.Contains(disabled, state) && ids[quit] != 0
		}
	}
	apptest.Eventually(t, "the tray shows the service's status", showsStatus(running))
	p.wantVisible(t, true, "the window shows")

	// A write to the service appears in the window.
	before := p.desktop.screenshot(t)
	apptest.Eventually(t, "the window has finished drawing", func() bool {
		last := before
		before = p.desktop.screenshot(t)
		return diffPixels(last, before) == 0 && diffPixels(before, image.NewRGBA(before.Bounds())) > 0
	})
	first, err := attach.ReadRunFile(p.data)
	if err != nil || first == nil || first.Window {
		t.Fatalf("unexpected run file: %+v, %v", first, err)
	}
	body := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("hello"))}.Append(nil)
	response, err := http.Post(first.URL+"/v1/streams/notes/entries", protocol.MediaType, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("status %d, %v", response.StatusCode, err)
	}
	response.Body.Close()
	apptest.Eventually(t, "the write shows", func() bool { return diffPixels(before, p.desktop.screenshot(t)) > 500 })

	id, _, _ := strings.Cut(p.desktop.run(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$"), "\n")
	p.desktop.run(t, "xdotool", "windowminimize", "--sync", id)
	if out, err := p.command(t).CombinedOutput(); err != nil {
		t.Errorf("a second start: %v\n%s", err, out)
	}
	p.wantVisible(t, true, "a second start shows the window")

	stopService()
	apptest.Eventually(t, "the tray reports the stopped service", showsStatus("Shelf: needs attention"))
	stopService = p.startService(t)
	apptest.Eventually(t, "the window reconnects", showsStatus(running))
	second, err := attach.ReadRunFile(p.data)
	if err != nil || second == nil || second.Token == first.Token {
		t.Fatalf("unexpected run file: %+v, %v", second, err)
	}

	item.click(quit)
	end()
	if out, err := exec.CommandContext(t.Context(), p.path, "status", "--data", p.data).CombinedOutput(); err != nil || !bytes.Contains(out, []byte("running since")) {
		t.Errorf("status after quitting the window: %v\n%s", err, out)
	}
	end = p.start(t)
	panel.item()
	p.closeWindow(t)
	end()
	if run, err := attach.ReadRunFile(p.data); err != nil || run == nil || run.Token != second.Token {
		t.Errorf("closing the window affected the service: %+v, %v", run, err)
	}
	stopService()
}

// Flags that cannot affect a running service are rejected.
func TestAttachRejectsUnusedFlags(t *testing.T) {
	p := newGUISession(t, `{"port": 0}`)
	stopService := p.startService(t)
	c := p.command(t, "--name", "Other", "--no-open")
	var stderr bytes.Buffer
	c.Stderr = &stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	p.closeWindow(t)
	err := c.Wait()
	if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != 1 || !strings.Contains(stderr.String(), "--name --open would have no effect") {
		t.Errorf("got %v, want exit code 1 and the unused flags; stderr:\n%s", err, &stderr)
	}
	stopService()
}

// At login the window starts an enabled user service and attaches to it instead of
// opening the relay itself.
func TestLoginStartsService(t *testing.T) {
	p := newGUISession(t, `{}`)
	p.data = filepath.Join(t.TempDir(), "hearth") // the default folder, given XDG_DATA_HOME below
	if err := os.Mkdir(p.data, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(p.data, config.FileName), []byte(`{"port": 0}`), 0o600); err != nil {
		t.Fatal(err)
	}
	wants, tools := filepath.Join(p.runtime, "systemd", "user", "default.target.wants"), t.TempDir()
	// A fake systemctl that starts the service.
	starter := "#!/bin/sh\n[ \"$*\" = '--user start hearth.service' ] || exit 1\nexec \"$HEARTH_BIN\" serve >/dev/null 2>&1 &\n"
	if err := errors.Join(
		os.MkdirAll(wants, 0o700),
		os.Symlink("/usr/lib/systemd/user/hearth.service", filepath.Join(wants, "hearth.service")),
		os.WriteFile(filepath.Join(tools, "systemctl"), []byte(starter), 0o700),
	); err != nil {
		t.Fatal(err)
	}
	c := p.command(t, "--minimized")
	c.Env = append(c.Env, "XDG_DATA_HOME="+filepath.Dir(p.data), "PATH="+tools+string(filepath.ListSeparator)+os.Getenv("PATH"))
	panel := newTrayHost(t, p.bus)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if run, err := attach.ReadRunFile(p.data); err == nil && run != nil {
			_ = syscall.Kill(run.PID, syscall.SIGTERM)
			apptest.Eventually(t, "the service unlocks the data folder", func() bool {
				lock := flock.New(filepath.Join(p.data, "hearth.lock"))
				free, err := lock.TryLock()
				return free && err == nil && lock.Close() == nil
			})
		}
		if c.ProcessState == nil {
			_ = c.Process.Kill()
			_ = c.Wait()
		}
	})
	panel.item().click("Quit (relay keeps running)")
	if err := c.Wait(); err != nil {
		t.Error(err)
	}
	run, err := attach.ReadRunFile(p.data)
	if err != nil || run == nil || run.Window || run.PID == c.Process.Pid {
		t.Fatalf("unexpected run file: %+v, %v", run, err)
	}
	apptest.WantReachable(t, run.URL, true)
}
