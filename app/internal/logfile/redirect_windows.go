package logfile

import (
	"log"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"

	"hearth/internal/base/durable"
)

// Redirect appends all output of the process, including crashes, to a file in a data
// folder. Call it before starting goroutines.
func Redirect(path string) error {
	if err := durable.MakeDataFolder(filepath.Dir(path)); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	os.Stdout, os.Stderr = f, f
	log.SetOutput(f)
	return windows.SetStdHandle(windows.STD_ERROR_HANDLE, windows.Handle(f.Fd()))
}
