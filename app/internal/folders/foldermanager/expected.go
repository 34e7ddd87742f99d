package foldermanager

import (
	"errors"
	"os"
	"path/filepath"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

// expectedFile, in a folder's state directory, is empty. It marks a folder that should always sync.
const expectedFile = "expected"

// ExpectSync makes it a problem if no process syncs the folder. That lasts until the window runs or
// pauses the folder, or until [DismissAbandoned].
func ExpectSync(state string) {
	if !isExpected(state) {
		_ = durable.WriteFile(filepath.Join(state, expectedFile), nil) // the next status tries again
	}
}

// DismissAbandoned undoes [ExpectSync] for the folders that no process syncs.
func DismissAbandoned(data string) error {
	folders, err := foldersync.List(data)
	for _, f := range folders {
		if isAbandoned(f.StateDir()) {
			err = errors.Join(err, clearExpected(f.StateDir()))
		}
	}
	return err
}

func clearExpected(state string) error { return appstate.Remove(filepath.Join(state, expectedFile)) }

func isExpected(state string) bool {
	_, err := os.Stat(filepath.Join(state, expectedFile))
	return err == nil
}

func isAbandoned(state string) bool { return isExpected(state) && !foldersync.IsSyncing(state) }
