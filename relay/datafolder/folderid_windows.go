package datafolder

import (
	"os"
	"syscall"
)

// statFile knows a file only by its creation time, which a new mount keeps and an ordinary
// copy does not.
func statFile(path string) (fileStat, error) {
	info, err := os.Stat(path)
	if err != nil {
		return fileStat{}, err
	}

	created := info.Sys().(*syscall.Win32FileAttributeData).CreationTime.Nanoseconds()
	return fileStat{Number: uint64(created), Changed: created, Modified: created}, nil
}
