package phones

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/computer"
)

func TestRevokePhoneOnFullDisk(t *testing.T) {
	h := newHome(t)
	h.stops[h.dir]()

	small := &home{t: t, data: t.TempDir()}
	mounttest.Tmpfs(t, small.data, "4m")
	check(t, os.CopyFS(filepath.Join(small.data, "folders"), os.DirFS(filepath.Join(h.data, "folders"))))
	small.configure(`{"phone_listen": "127.0.0.1:0"}`)
	small.store = startServer(t, small.data).Store
	stolen := small.addPhone(computer.PhoneRequest{Name: "stolen", Dirs: []string{h.dir}})
	kept := small.addPhone(computer.PhoneRequest{Name: "kept", Dirs: []string{h.dir}})

	if os.WriteFile(filepath.Join(small.data, "filler"), make([]byte, 4<<20), 0o600) == nil {
		t.Fatal("the disk is not full")
	}
	if _, err := small.store.NewPhonePassword("kept"); err == nil || !strings.Contains(err.Error(), "no space") {
		t.Errorf("a new password: %v", err)
	}

	check(t, small.store.RevokePhone("stolen"))
	stolen.wantGet("/", http.StatusUnauthorized)
	kept.wantGet("/", http.StatusOK)
}

func TestPhoneUploadOnFullDisk(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "1028m") // uploads leave 1 GiB free
	filler := filepath.Join(disk, "filler")
	check(t, os.WriteFile(filler, make([]byte, 8<<20), 0o600))

	h := newHome(t)
	dir := filepath.Join(disk, "camera")
	check(t, os.Mkdir(dir, 0o700))
	h.sync(dir, "camera")
	p := h.addPhone(computer.PhoneRequest{Name: "Anna", Dirs: []string{dir}})

	p.dav(http.StatusInsufficientStorage, "PUT", "/camera/a.jpg", "a")
	h.awaitKind(computer.PhoneNoSpace)
	check(t, os.Remove(filler))
	h.awaitKind("")

	// The folder stays open for a second after its last use.
	h.stops[dir]()
	waittest.Eventually(t, 50*time.Millisecond, "the unmount", func() bool { return syscall.Unmount(disk, 0) == nil })
}
