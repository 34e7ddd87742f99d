package foldersync

import (
	"maps"
	"path/filepath"
	"slices"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/data/appstate"
)

// A bind mount of the folder's own file system syncs like any directory, and unmounting it looks like
// deleting its files. So the state remembers each mount point, and a tree refuses to look into a mount
// point while nothing is mounted there. [scanner.updateMounts] decides what the state remembers.

// loadMounts reads the mount points that a state directory remembers.
func (t *tree) loadMounts(state string) error {
	var saved savedMarker
	if _, err := appstate.ReadRequired(state, markerCopy, &saved); err != nil {
		return err
	}

	for _, disk := range saved.Mounts {
		t.mounts[disk] = false
	}
	return nil
}

// saveMounts writes the mount points to the tree's state directory.
func (t *tree) saveMounts() error {
	var saved savedMarker
	if _, err := appstate.ReadRequired(t.state, markerCopy, &saved); err != nil {
		return err
	}

	saved.Mounts = slices.Sorted(maps.Keys(t.mounts))
	return appstate.WriteJSON(t.state, markerCopy, saved)
}

// noteMount records a directory if it is a mount point that the state does not remember. A sandbox
// may mount a directory onto itself. That does not count, because an unmount leaves the same files.
func (t *tree) noteMount(disk string) {
	if _, known := t.mounts[disk]; known || disk == "." {
		return
	}

	name := filepath.Join(t.root.Name(), disk)
	if isMountRoot(name) && !isSelfMount(name) {
		t.newMounts[disk] = true
	}
}

// checkMounted fails with errUnmounted if a path on disk lies within a mount point where nothing is
// mounted. Call it after reading the path, because an unmount can come at any time. Once it has failed,
// it keeps failing, because the tree may have cached what was under the mount.
func (t *tree) checkMounted(disk string) error {
	for dir, unmounted := range t.mounts {
		if !within(disk, dir) {
			continue
		}

		if !unmounted && !isMountRoot(filepath.Join(t.root.Name(), dir)) {
			info, err := t.root.Lstat(dir)
			unmounted = err == nil && info.IsDir()
		}
		if unmounted {
			t.mounts[dir] = true
			return failFile(norm.NFC.String(dir), errUnmounted)
		}
	}
	return nil
}
