package maintenance

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"hearth/internal/base/durable"
	"hearth/relay/datafolder"
)

// A file in the data folder may be a symbolic link to another disk, and a rename cannot
// cross disks. Its new and old versions are therefore stored beside the link's target,
// and the restore's folders hold links to them.

// stagedSuffix is appended to a link's target to name its new version.
const stagedSuffix = ".restore-new"

// stagingPath returns where to write the new version of a file.
func (r *RestoreJob) stagingPath(name string) (string, error) {
	path := filepath.Join(r.dir, name)
	if datafolder.IsMount(path) { // a committed restore could not finish, and the relay would not start
		return "", fmt.Errorf("cannot replace %s, because it is a mount: mount its folder instead", path)
	}

	if name != datafolder.DatabaseFile { // a shared database is one relay, and the caller has named it
		if err := datafolder.CheckUnshared(r.dir, name); err != nil {
			return "", err
		}
	}

	entry := filepath.Join(r.stagingDir(), name)
	target, err := durable.Resolve(path)
	if err != nil || target == path {
		return entry, err
	}

	staged, err := filepath.Abs(target + stagedSuffix)
	if err != nil {
		return "", err
	}

	if err := os.Symlink(staged, entry); err != nil {
		return "", err
	}

	return staged, removeLinked(entry) // an interrupted restore may have left it
}

// linkedTarget returns the file that a staged entry replaces, if the entry is a link.
func linkedTarget(entry string) (target string, ok bool) {
	staged, _ := os.Readlink(entry) // empty for a plain file
	return strings.CutSuffix(staged, stagedSuffix)
}

// removeLinked removes the new version that a staged entry links to, if any.
func removeLinked(entry string) error {
	target, ok := linkedTarget(entry)
	if !ok {
		return nil
	}
	for _, suffix := range fileSuffixes {
		if err := os.Remove(target + stagedSuffix + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// swapLinked is SwapFile for a path that links to target.
func swapLinked(path, target, aside string) error {
	old := target + "." + filepath.Base(filepath.Dir(aside))
	if err := SwapFile(target+stagedSuffix, target, old); err != nil {
		return err
	}

	// SwapFile does nothing if the disk is not mounted. The restore then stays pending.
	if _, err := durable.Resolve(path); err != nil {
		return err
	}

	if err := durable.MakeFolder(filepath.Dir(aside)); err != nil {
		return err
	}

	if err := os.Symlink(old, aside); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}

	return durable.SyncFolder(filepath.Dir(aside))
}
