//go:build unix

package foldersync

import (
	"encoding/binary"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// accessACL is the extended attribute in which Linux stores the ACL of a path.
const accessACL = "system.posix_acl_access"

// aclExcludesGroup reports whether a path has an ACL that gives its group nothing. The mode does not
// tell, because its group bits then show the most that any named user or group gets.
func (t *tree) aclExcludesGroup(disk string) bool {
	const (
		headerSize = 4
		entrySize  = 8 // tag, permissions and ID
		groupTag   = 0x04
	)

	name := filepath.Join(t.root.Name(), disk)
	acl := readSized(func(b []byte) (int, error) { return unix.Lgetxattr(name, accessACL, b) })
	for i := headerSize; i+entrySize <= len(acl); i += entrySize {
		if binary.LittleEndian.Uint16(acl[i:]) == groupTag {
			return binary.LittleEndian.Uint16(acl[i+2:]) == 0
		}
	}
	return false
}

// copyMetadata gives file the owner, group and extended attributes of old, as far as this
// user may. It returns the permissions that go with them.
func (t *tree) copyMetadata(file *os.File, old location) (fs.FileMode, error) {
	mode := old.info.Mode().Perm()
	stat := old.info.Sys().(*syscall.Stat_t)
	if file.Chown(-1, int(stat.Gid)) != nil {
		mode &^= 0o070 &^ (mode << 3) // another group gets no more than all users
	}
	_ = file.Chown(int(stat.Uid), -1) // only root may

	from, err := t.root.Open(old.disk)
	if err != nil {
		return 0, err
	}
	defer from.Close()

	_ = unix.Fremovexattr(int(file.Fd()), accessACL) // from the directory's default ACL
	names := strings.Split(string(readSized(func(b []byte) (int, error) { return unix.Flistxattr(int(from.Fd()), b) })), "\x00")
	slices.Sort(names)
	for _, name := range slices.Backward(names[1:]) { // an ACL can forbid writing "user." attributes
		value := readSized(func(b []byte) (int, error) { return unix.Fgetxattr(int(from.Fd()), name, b) })
		if err := unix.Fsetxattr(int(file.Fd()), name, value, 0); err != nil && !isAny(err, fs.ErrPermission, unix.ENOTSUP) {
			return 0, err
		}
	}
	return mode, nil
}

// readSized calls read for the size and then for the data. It returns nil if there is none.
func readSized(read func([]byte) (int, error)) []byte {
	size, _ := read(nil)
	data := make([]byte, max(size, 0))
	if n, err := read(data); err == nil && n <= size {
		return data[:n]
	}
	return nil
}

// inheritOwner gives what root creates to the owner of its directory.
func inheritOwner(root *os.Root, disk string) {
	if os.Geteuid() != 0 {
		return
	}
	if info, err := root.Lstat(path.Dir(disk)); err == nil && info.Sys().(*syscall.Stat_t).Uid != 0 {
		stat := info.Sys().(*syscall.Stat_t)
		_ = root.Lchown(disk, int(stat.Uid), int(stat.Gid)) // FAT has no owners
	}
}
