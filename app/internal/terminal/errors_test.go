package terminal

import (
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/base/testhook"
	"hearth/relay/backup"
)

func TestProtectedFolderOnMacOS(t *testing.T) {
	testhook.MacOS.Store(true)
	defer testhook.MacOS.Store(false)

	protected := &fs.PathError{Op: "open", Path: "/Volumes/Disk", Err: syscall.EPERM}
	readOnly := &fs.PathError{Op: "open", Path: "/Volumes/Disk", Err: syscall.EACCES}
	for err, want := range map[error]int{
		protected: 1, &backup.AccessError{Err: protected}: 1,
		readOnly: 0, &backup.AccessError{Err: readOnly}: 0, syscall.EPERM: 0,
	} {
		var out strings.Builder
		PrintError(&out, err)
		if got := strings.Count(out.String(), "Privacy & Security"); got != want {
			t.Errorf("%q gives the advice %d times, want %d", &out, got, want)
		}
	}
}
