//go:build unix

package desktop

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// A second start activates the window, also with a long data folder path and after a
// crash. Only the lock file remains afterwards.
func TestActivate(t *testing.T) {
	for name, folder := range map[string]string{"shallow": t.TempDir(), "deep": deepFolder(t)} {
		t.Run(name, func(t *testing.T) {
			if err := activate(folder, showRequest); err == nil {
				t.Fatal("activate succeeded without a window")
			}
			stale := leaveStaleSocket(t, folder)
			if err := activate(folder, showRequest); err == nil {
				t.Fatal("activate succeeded on a stale socket")
			}
			inst, err := acquireInstance(folder, showRequest)
			if err != nil {
				t.Fatal(err)
			}
			for range 3 {
				if err := activate(folder, showRequest); err != nil {
					t.Error(err)
				}
			}
			apptest.WantSignal(t, inst.Activated())
			if _, err := acquireInstance(folder, showRequest); !errors.Is(err, errWindowOpen) {
				t.Errorf("second instance: got %v, want errWindowOpen", err)
			}
			path := inst.listener.socket.path
			if err := inst.Close(); err != nil {
				t.Error(err)
			}
			for _, p := range []string{stale, path, filepath.Join(folder, pathFileName)} {
				if _, err := os.Lstat(p); !errors.Is(err, fs.ErrNotExist) {
					t.Errorf("%s still exists: %v", p, err)
				}
			}
		})
	}
}

// A socket outside the data folder is in a private directory with a fresh name. Another
// listener on the previous path is ignored.
func TestSocketPathNotReused(t *testing.T) {
	folder := deepFolder(t)
	first, err := acquireInstance(folder, showRequest)
	if err != nil {
		t.Fatal(err)
	}
	before := first.listener.socket.privateDir
	if info, err := os.Stat(before); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("socket directory: %v, %v, want mode 0700", info, err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(before, 0o777); err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(before)
	squatter, err := net.Listen("unix", filepath.Join(before, socketName))
	if err != nil {
		t.Fatal(err)
	}
	defer squatter.Close()
	if err := activate(folder, showRequest); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a window: got %v, want fs.ErrNotExist", err)
	}
	second, err := acquireInstance(folder, showRequest)
	if err != nil {
		t.Fatal(err)
	}
	defer second.Close()
	if second.listener.socket.privateDir == before {
		t.Error("the directory name was reused")
	}
	if err := activate(folder, showRequest); err != nil {
		t.Error(err)
	}
	apptest.WantSignal(t, second.Activated())
}

// deepFolder creates a folder whose path is too long for a socket.
func deepFolder(t *testing.T) string {
	t.Helper()
	deep := filepath.Join(t.TempDir(), strings.Repeat("deep/", 30))
	if err := os.MkdirAll(deep, 0o700); err != nil {
		t.Fatal(err)
	}
	return deep
}

// Invalid requests neither activate the window nor block later requests.
func TestInvalidActivationRequest(t *testing.T) {
	folder := t.TempDir()
	inst, err := acquireInstance(folder, showRequest)
	if err != nil {
		t.Fatal(err)
	}
	defer inst.Close()
	for _, word := range []string{"hide\n", "shower\n"} {
		conn, err := net.Dial("unix", inst.listener.socket.path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := conn.Write([]byte(word)); err != nil {
			t.Error(err)
		}
		if n, err := conn.Read(make([]byte, 1)); n != 0 || err == nil {
			t.Errorf("%q got a reply, want none", word)
		}
		conn.Close()
	}
	select {
	case <-inst.Activated():
		t.Error("an invalid request activated the window")
	default:
	}
	if err := activate(folder, showRequest); err != nil {
		t.Error(err)
	}
}

// leaveStaleSocket creates a socket without a listener and returns its path.
func leaveStaleSocket(t *testing.T, folder string) string {
	t.Helper()
	s, err := newInstanceSocket(folder)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: s.path})
	if err != nil {
		t.Fatal(err)
	}
	l.SetUnlinkOnClose(false)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return s.path
}

func TestWindowStartsWithoutSocket(t *testing.T) {
	folder := t.TempDir()
	for _, name := range []string{socketName, pathFileName} { // the length of folder decides which is used
		if err := os.MkdirAll(filepath.Join(folder, name, "blocked"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	inst, err := acquireInstance(folder, showRequest)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := acquireInstance(folder, showRequest); !errors.Is(err, errWindowOpen) {
		t.Errorf("second instance: got %v, want errWindowOpen", err)
	}
	if inst.Activated() != nil {
		t.Error("got an activation channel without a socket, want nil")
	}
	if err := inst.Close(); err != nil {
		t.Error(err)
	}
}

func TestWindowOfCopyKeepsOriginalSocket(t *testing.T) {
	original, copied := deepFolder(t), deepFolder(t)
	for _, folder := range []string{original, copied} {
		inst, err := acquireInstance(folder, showRequest)
		if err != nil {
			t.Fatal(err)
		}
		defer inst.Close()

		if folder == original {
			if err := os.CopyFS(copied, os.DirFS(original)); err != nil {
				t.Fatal(err)
			}
		}
	}

	if err := activate(original, showRequest); err != nil {
		t.Error(err)
	}
}

func TestInstanceAnswersOneKindOfRequest(t *testing.T) {
	for answered, refused := range map[request]request{showRequest: quitRequest, quitRequest: showRequest} {
		folder := t.TempDir()
		inst, err := acquireInstance(folder, answered)
		if err != nil {
			t.Fatal(err)
		}

		if err := activate(folder, refused); err == nil || len(inst.Activated()) > 0 {
			t.Errorf("an instance for %q has accepted %q", answered, refused)
		}
		if err := activate(folder, answered); err != nil || len(inst.Activated()) == 0 {
			t.Errorf("%q has not arrived: %v", answered, err)
		}
		if err := inst.Close(); err != nil {
			t.Error(err)
		}
	}
}
