package diskspace

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"hearth/internal/base/testhook"
)

// InMemory reports whether path is on a file system that a restart empties, such as /dev/shm and often /tmp.
func InMemory(path string) bool {
	var s unix.Statfs_t
	if unix.Statfs(path, &s) != nil {
		return false
	}

	kind := uint32(s.Type) // its type differs between architectures
	return (kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC) && !isTestDisk(path)
}

// isTestDisk reports whether dir or a folder above it has a [testhook.DiskMarker].
func isTestDisk(dir string) bool {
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

// disksOfMount finds the disks of btrfs and ZFS, whose subvolumes each have their own device number.
func disksOfMount(mountinfo string, id uint64) []string {
	for line := range strings.Lines(mountinfo) {
		_, rest, _ := strings.Cut(line, " - ")
		fields := strings.Fields(rest) // the type, the source and the options
		switch {
		case !strings.HasPrefix(line, fmt.Sprintf("%d ", id)) || len(fields) < 2:
		case fields[0] == "zfs":
			pool, _, _ := strings.Cut(fields[1], "/")
			return []string{pool}
		case fields[0] == "btrfs":
			device, _ := filepath.EvalSymlinks(fields[1]) // a service may not see /dev
			return append(disksBelow("/sys/class/block/"+filepath.Base(cmp.Or(device, fields[1]))), fields[1])
		}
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
