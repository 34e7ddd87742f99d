package datafolder

import "golang.org/x/sys/unix"

// IsMount reports whether path is a mount point, which cannot be renamed or replaced. It is
// always false before Linux 5.8.
func IsMount(path string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
