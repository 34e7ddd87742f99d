package backup

import (
	"fmt"
	"path/filepath"
	"slices"
	"unicode/utf8"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

const (
	// mountsName is the file in the data folder that lists the mount points of the backup
	// folders. It tells an unplugged disk from a new one, since neither has a marker.
	mountsName = "backup-mounts.json"

	// maxMounts is the number of folders that it lists.
	maxMounts = 100
)

// mount is a backup folder and the mount point of its file system.
type mount struct {
	Folder string `json:"folder"`
	Point  string `json:"mount_point"`
}

// unmountedError reports that the disk of a backup folder is not mounted.
type unmountedError mount

func (e unmountedError) Error() string {
	return fmt.Sprintf("backup folder %s is not available, because nothing is mounted at %s: mount a disk there, or choose another folder", e.Folder, e.Point)
}

func (e unmountedError) Unwrap() error { return &MissingError{e.Folder} }

func (f folder) readMounts() []mount {
	if f.maker.Dir == "" {
		return nil
	}

	return appstate.ReadOptional[[]mount](f.maker.Dir, mountsName, nil) // the next backup repairs the file
}

// checkMounted fails if the folder was on a file system that is no longer mounted.
func (f folder) checkMounted() error {
	for _, m := range f.readMounts() {
		if m.Folder == f.path && !isMountPoint(m.Point) {
			return unmountedError(m)
		}
	}
	return nil
}

// recordMount remembers the folder's mount point. A failure must not prevent a backup.
func (f folder) recordMount() {
	point, err := durable.EvalSymlinks(f.path)
	if err != nil || f.maker.Dir == "" || f.insideData() {
		return
	}
	for !isMountPoint(point) {
		if point == filepath.Dir(point) {
			return // the root is always mounted
		}
		point = filepath.Dir(point)
	}
	if !utf8.ValidString(point) {
		return // JSON would change it to a path at which nothing is ever mounted
	}

	list := f.readMounts()
	current := mount{Folder: f.path, Point: point}
	if slices.Contains(list, current) {
		return
	}

	list = slices.DeleteFunc(list, func(m mount) bool { return m.Folder == f.path })
	list = append(list, current)
	_ = appstate.WriteJSON(f.maker.Dir, mountsName, list[max(0, len(list)-maxMounts):])
}
