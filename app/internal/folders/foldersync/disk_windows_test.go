package foldersync

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"testing"

	"golang.org/x/sys/windows"

	"hearth/app/internal/apptest"
)

func TestWindowsReadOnlyFiles(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"edited": "1", "deleted": "2", "renamed": "3", "conflict": "4"})
	b.apply(files{"conflict": "b"})
	for name := range b.files() {
		check(t, os.Chmod(b.path(name), 0o444))
	}
	a.apply(files{"edited": "a", "deleted": gone, "renamed": gone, "moved": "3", "conflict": "a"})
	syncAll(a, b, a)
	wantFiles(files{"edited": "a", "moved": "3", "conflict": "a", "conflict(b)": "b"}, a, b)
	for name := range b.files() {
		if info, err := os.Stat(b.path(name)); err != nil || info.Mode() != 0o444 {
			t.Errorf("%s is no longer read-only: %v", name, err)
		}
	}
}

// hold opens a file as most programs do, so that others can neither rename nor delete it.
func hold(t *testing.T, name string, share uint32) (release func()) {
	handle, err := windows.CreateFile(windows.StringToUTF16Ptr(name), windows.GENERIC_READ, share, nil, windows.OPEN_EXISTING, 0, 0)
	check(t, err)
	return func() { check(t, windows.CloseHandle(handle)) }
}

func TestWindowsOpenFiles(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"edited": "1", "deleted": "2", "renamed": "3", "conflict": "4", "locked": "5", "read-only": "6"})
	b.apply(files{"conflict": "b", "locked": "b"})
	check(t, os.Chmod(b.path("read-only"), 0o444))
	before := b.files()
	releases := []func(){hold(t, b.path("locked"), 0)}
	for _, name := range []string{"edited", "deleted", "renamed", "conflict", "read-only"} {
		releases = append(releases, hold(t, b.path(name), windows.FILE_SHARE_READ))
	}
	a.apply(files{"edited": "a", "deleted": gone, "renamed": gone, "moved": "3", "conflict": "a", "read-only": "a", "other": "a"})
	syncAll(a)

	const open = "another program"
	b.wantProblems(map[string]string{"edited": open, "deleted": open, "moved": open, "renamed": "new name", "conflict": open, "locked": open, "read-only": open})
	for _, release := range releases {
		release()
	}
	before["other"] = "a"
	wantFiles(before, b)
	if info, err := os.Stat(b.path("read-only")); err != nil || info.Mode() != 0o444 {
		t.Errorf("the file is no longer read-only: %v", err)
	}

	syncAll(b, a)
	wantFiles(files{"edited": "a", "moved": "3", "conflict": "a", "conflict(b)": "b", "locked": "b", "read-only": "a", "other": "a"}, a, b)
}

func TestWindowsReplacedFileKeepsMetadata(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	describe := func() string {
		security, err := windows.GetNamedSecurityInfo(b.path("f"), windows.SE_FILE_OBJECT, windows.DACL_SECURITY_INFORMATION)
		check(t, err)
		info, err := os.Stat(b.path("f"))
		check(t, err)
		return fmt.Sprint(security, info.Sys().(*syscall.Win32FileAttributeData).FileAttributes&windows.FILE_ATTRIBUTE_HIDDEN)
	}
	inherited := describe()

	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	check(t, err)
	security, err := windows.SecurityDescriptorFromString(fmt.Sprintf("D:P(A;;FA;;;%s)", user.User.Sid))
	check(t, err)
	handle, err := windows.CreateFile(windows.StringToUTF16Ptr(b.path("f")), windows.WRITE_DAC, 0, nil, windows.OPEN_EXISTING, 0, 0)
	check(t, err)
	check(t, windows.SetKernelObjectSecurity(handle, windows.DACL_SECURITY_INFORMATION, security))
	check(t, windows.CloseHandle(handle))
	if describe() == inherited {
		t.Fatal("the ACL was not set")
	}
	check(t, windows.SetFileAttributes(windows.StringToUTF16Ptr(b.path("f")), windows.FILE_ATTRIBUTE_HIDDEN))
	want := describe()

	a.apply(files{"f": "1"})
	syncAll(a, b)
	wantFiles(files{"f": "1"}, b)
	if got := describe(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWindowsRun(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/e/f": "0"})
	var problems atomic.Int64
	b.options.OnStatus = func(s Status) {
		if s.Phase == Idle {
			problems.Store(int64(len(s.Problems)))
		}
	}
	done := make(chan error)
	go func() { done <- b.Run(t.Context()) }()
	t.Cleanup(func() { wantError(t, <-done, context.Canceled) })
	a.run()(Idle)

	release := hold(t, b.path("d/e/f"), windows.FILE_SHARE_READ)
	a.apply(files{"d/e/f": "1"})
	apptest.Eventually(t, "the open file is reported", func() bool { return problems.Load() == 1 })
	release()
	apptest.Eventually(t, "the file is retried", func() bool { return problems.Load() == 0 })
	wantFiles(files{"d/e/f": "1"}, b)
}

func TestWindowsWriterKeepsLaterWrites(t *testing.T) {
	t.Parallel()
	const shared = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE
	for name, share := range map[string]uint32{"without FILE_SHARE_DELETE": shared, "with FILE_SHARE_DELETE": shared | windows.FILE_SHARE_DELETE} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, a, b := pair(t, files{"edited": "1", "deleted": "2"})
			var writers []*os.File
			for _, name := range []string{"edited", "deleted"} {
				handle, err := windows.CreateFile(windows.StringToUTF16Ptr(b.path(name)), windows.GENERIC_WRITE, share, nil, windows.OPEN_EXISTING, 0, 0)
				check(t, err)
				writers = append(writers, os.NewFile(uintptr(handle), name))
			}

			a.apply(files{"edited": "a", "deleted": gone})
			syncAll(a)
			b.wantProblems(map[string]string{"edited": "open for writing", "deleted": "open for writing"})

			for _, file := range writers {
				_, err := file.WriteAt([]byte("+"), 1)
				check(t, err)
				check(t, file.Close())
			}
			syncAll(b, a)
			wantFiles(files{"edited": "a", "edited(b)": "1+", "deleted": "2+"}, a, b)
		})
	}
}
