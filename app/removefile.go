package main

import (
	"errors"
	"io/fs"
	"os"
)

// remove deletes a file. A missing file is not an error.
func remove_(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
