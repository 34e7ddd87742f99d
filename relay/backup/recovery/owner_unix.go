//go:build unix

package recovery

import (
	"io/fs"
	"os"
	"syscall"
)

// copyOwner gives f the owner of another file, who could otherwise not read what root has written.
func copyOwner(f *os.File, from fs.FileInfo) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}

	want := from.Sys().(*syscall.Stat_t)
	if info.Sys().(*syscall.Stat_t).Uid == want.Uid {
		return nil
	}
	return f.Chown(int(want.Uid), int(want.Gid))
}
