package appstate

import (
	"errors"
	"io/fs"
	"os"
)

// Remove deletes a file. A missing file is not an error.
func Remove(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
