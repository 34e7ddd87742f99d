package diskspace

import "slices"

// SameDisk reports whether the failure of one disk can destroy both paths, as far as the system
// tells. It cannot see the disks behind a share, a virtual disk or a container's own file system.
func SameDisk(a, b string) bool {
	disksOfB := disks(b)
	return SameFileSystem(a, b) || slices.ContainsFunc(disks(a), func(disk string) bool { return slices.Contains(disksOfB, disk) })
}
