package durable

import (
	"os"

	"golang.org/x/sys/windows"
)

// removeOnClose returns the empty file f as a file that vanishes when it is closed, also by a kill.
// Windows cannot remove an open file, so f is closed and opened again.
func removeOnClose(f *os.File) (*os.File, error) {
	_ = f.Close() // nothing was written

	reopened, err := os.OpenFile(f.Name(), os.O_RDWR|windows.O_FILE_FLAG_DELETE_ON_CLOSE, 0)
	if err != nil {
		_ = os.Remove(f.Name())
	}
	return reopened, err
}
