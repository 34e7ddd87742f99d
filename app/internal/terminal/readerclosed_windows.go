package terminal

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// IsBrokenPipe reports whether a write failed because the pipe has no reader.
func IsBrokenPipe(err error) bool {
	return errors.Is(err, windows.ERROR_NO_DATA) || errors.Is(err, windows.ERROR_BROKEN_PIPE) ||
		errors.Is(err, windows.ERROR_PIPE_NOT_CONNECTED)
}

// onReaderClosed is a no-op on Windows; the next write detects a closed pipe.
func onReaderClosed(*os.File, func()) (stop func()) { return func() {} }
