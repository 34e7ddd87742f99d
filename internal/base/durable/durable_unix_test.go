//go:build unix

package durable

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

func TestWriteThroughLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	err := errors.Join(MakeFolder("disk"), WriteFile("disk/file", []byte("old")),
		os.Symlink("file", "disk/link"), os.Symlink("disk/link", "link"), WriteFile("link", []byte("new")))
	if err != nil {
		t.Fatal(err)
	}
	if data, err := ReadFile("disk/file"); string(data) != "new" {
		t.Errorf("target = %q, %v", data, err)
	}
	if _, err := ReadFile("missing/file"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing file: %v", err)
	}
}

func TestDanglingLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Symlink("unmounted", "entry"); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"entry", "entry/a/b"} {
		_, openErr := Open(path)
		_, readErr := ReadFile(path)
		for name, err := range map[string]error{
			"Open": openErr, "ReadFile": readErr, "WriteFile": WriteFile(path, nil), "MakeFolder": MakeFolder(path),
		} {
			if err == nil || errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), "entry is a symbolic link to unmounted") {
				t.Errorf("%s(%q) = %v", name, path, err)
			}
		}
	}
}

func TestSyncUnsupported(t *testing.T) {
	for errno, want := range map[syscall.Errno]bool{
		syscall.EINVAL: true, syscall.ENOTSUP: true, syscall.ENOENT: true, syscall.EIO: false, syscall.ENOSPC: false,
	} {
		if got := syncUnsupported(&fs.PathError{Op: "sync", Err: errno}); got != want {
			t.Errorf("%v: got %t", errno, got)
		}
	}
	if err := SyncFolder(t.TempDir() + "/missing"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing folder: %v", err)
	}
	if runtime.GOOS == "linux" {
		if err := SyncFolder("/proc"); err != nil { // fsync returns EINVAL
			t.Error(err)
		}
	}
}
