package diskspace

import "slices"

// SameDisk reports whether the failure of one disk can destroy both paths, as far as the system
// tells. It cannot see the disks behind a share, a virtual machine's disk or a container's own file system.
func SameDisk(a, b string) bool {
	layersOfB := layers(b)
	for _, layer := range layers(a) {
		if slices.ContainsFunc(layersOfB, func(other string) bool { return shareDisk(layer, other) }) {
			return true
		}
	}
	return false
}

// layers returns path, the image files or overlay directories that store it, and so on downward.
func layers(path string) []string {
	found := []string{path}
	for i := 0; i < len(found); i++ {
		for _, below := range backingPaths(found[i]) {
			if !slices.Contains(found, below) { // a mount can cover its own image
				found = append(found, below)
			}
		}
	}
	return found
}

func shareDisk(a, b string) bool {
	disksOfB := disks(b)
	return SameFileSystem(a, b) || slices.ContainsFunc(disks(a), func(disk string) bool { return slices.Contains(disksOfB, disk) })
}
