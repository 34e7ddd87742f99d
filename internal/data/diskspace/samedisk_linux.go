package diskspace

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"hearth/internal/base/testhook"
)

// InMemory reports whether path is on a file system that a restart empties, such as /dev/shm and often /tmp.
func InMemory(path string) bool { return slices.ContainsFunc(layers(path), isMemory) }

func isMemory(path string) bool {
	var s unix.Statfs_t
	if unix.Statfs(path, &s) != nil {
		return false
	}

	kind := uint32(s.Type) // its type differs between architectures
	return (kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC) && !isTestDisk(path)
}

// isTestDisk reports whether dir or a folder above it has a [testhook.DiskMarker].
func isTestDisk(dir string) bool {
	if testhook.DiskMarker == "" {
		return false
	}
	if _, err := os.Lstat(filepath.Join(dir, testhook.DiskMarker)); err == nil {
		return true
	}

	parent := filepath.Dir(dir)
	return parent != dir && isTestDisk(parent)
}

// disks names the disks or the pool that hold path, if they are known.
func disks(path string) []string {
	var s unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_MNT_ID, &s) != nil {
		return nil
	}
	if s.Dev_major != 0 {
		return disksBelow(fmt.Sprintf("/sys/dev/block/%d:%d", s.Dev_major, s.Dev_minor))
	}

	mounts, _ := os.ReadFile("/proc/self/mountinfo") // without it, the disks are not known
	return disksOfMount(string(mounts), s.Mnt_id)
}

// backingPaths returns the images of the loop devices that hold path, or the directory in which its
// overlay stores new files.
func backingPaths(path string) (paths []string) {
	for _, disk := range disks(path) {
		if image, err := os.ReadFile(disk + "/loop/backing_file"); err == nil {
			paths = append(paths, strings.TrimSuffix(string(image), "\n"))
		}
	}

	var s unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_MNT_ID, &s) != nil {
		return paths
	}

	mounts, _ := os.ReadFile("/proc/self/mountinfo") // without it, the overlays are not known
	if dir := upperDir(string(mounts), s.Mnt_id); filepath.IsAbs(dir) {
		paths = append(paths, dir)
	}
	return paths
}

// findMount describes the mount with an ID. All results are empty if mountinfo lacks it.
func findMount(mountinfo string, id uint64) (kind, source, options string) {
	for line := range strings.Lines(mountinfo) {
		_, rest, _ := strings.Cut(line, " - ")
		fields := strings.Fields(rest)
		if strings.HasPrefix(line, fmt.Sprintf("%d ", id)) && len(fields) >= 3 {
			return fields[0], fields[1], fields[2]
		}
	}
	return "", "", ""
}

// upperDir returns the directory that receives the writes to an overlay, or "" for any other mount.
func upperDir(mountinfo string, id uint64) string {
	kind, _, options := findMount(mountinfo, id)
	for option := range strings.SplitSeq(options, ",") {
		if escaped, ok := strings.CutPrefix(option, "upperdir="); ok && kind == "overlay" {
			dir, _ := strconv.Unquote(`"` + escaped + `"`) // the kernel writes a space as \040
			return dir
		}
	}
	return ""
}

// disksOfMount finds the disks of btrfs and ZFS, whose subvolumes each have their own device number.
func disksOfMount(mountinfo string, id uint64) []string {
	switch kind, source, _ := findMount(mountinfo, id); kind {
	case "zfs":
		pool, _, _ := strings.Cut(source, "/")
		return []string{pool}
	case "btrfs":
		device, _ := filepath.EvalSymlinks(source) // a service may not see /dev
		return append(disksBelow("/sys/class/block/"+filepath.Base(cmp.Or(device, source))), source)
	}
	return nil
}

// disksBelow follows a block device in sysfs through partitions, RAID, LVM and encryption.
func disksBelow(device string) []string {
	device, err := filepath.EvalSymlinks(device)
	if err != nil {
		return nil
	}
	if _, err := os.Stat(device + "/partition"); err == nil {
		device = filepath.Dir(device)
	}

	found := []string{device}
	parts, _ := os.ReadDir(device + "/slaves") // a physical disk has none
	for _, part := range parts {
		found = append(found, disksBelow(device+"/slaves/"+part.Name())...)
	}
	return found
}
