package foldersync

import (
	"errors"
	"path/filepath"

	"hearth/relay/durable"
)

// RepinToLocal makes [LocalRelay] accept the data folder's own relay for the folders that are
// pinned to upstream. Call it after that relay was restored there.
func RepinToLocal(data, upstream string) error {
	folders, err := List(data)
	for _, f := range folders {
		file := filepath.Join(f.state, pinFile)
		pinned, _ := durable.ReadFile(file) // LocalRelay reports the error
		if string(pinned) == upstream {
			err = errors.Join(err, durable.WriteFile(file, nil))
		}
	}
	return err
}
