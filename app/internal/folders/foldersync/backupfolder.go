package foldersync

import (
	"errors"
	"path"

	"hearth/internal/base/lazyregexp"
)

// A backup folder within a synced folder would put each backup into the next, and other computers
// could delete the backups. Any directory can be a backup folder, even the synced folder itself,
// so only the relay's own files are excluded there.

// backupMarker is the file that marks a backup folder. It carries the notice for all the others.
const backupMarker = "hearth-backups.json"

var errBackup = errors.New("the backups in this directory are not synced, because each backup would then contain the earlier ones; " +
	"choose a backup folder outside the synced folder")

// backupName matches the names that a relay writes in a backup folder, also the temporary ones.
var backupName = lazyregexp.New(`^\.?(copy-\w+-)?hearth-.*\.(backup|json)(\.|$)|^\.hearth-backup-|^\.hearth-pruning$|^backup-blobs$`)

// noticePath returns the path to show with the problem of name, which for a backup folder is the directory.
func noticePath(name string, problem error) string {
	if errors.Is(problem, errBackup) {
		return path.Dir(name)
	}
	return name
}

// isBackup reports whether a path on disk is one of the relay's in a backup folder. It also works
// within an ignored directory, which has no scope.
func isBackup(t *tree, disk string) bool {
	if !backupName().MatchString(path.Base(disk)) {
		return false
	}
	_, err := t.root.Lstat(path.Join(path.Dir(disk), backupMarker))
	return err == nil
}
