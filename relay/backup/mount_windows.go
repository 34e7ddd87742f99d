package backup

import (
	"path/filepath"
	"strings"

	"hearth/internal/input"
)

// isMountPoint returns false, because an unplugged drive leaves no empty folder behind.
func isMountPoint(string) bool { return false }

// sameDisk reports whether two paths are on one drive.
func sameDisk(a, b string) bool {
	a, errA := input.EvalSymlinks(a)
	b, errB := input.EvalSymlinks(b)
	return errA == nil && errB == nil && strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}
