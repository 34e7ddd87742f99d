//go:build unix

package foldersync

import (
	"encoding/binary"
	"hash/fnv"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// Linux stores the ACL of a path, and the ACL that a directory passes on, in these extended attributes.
const (
	accessACL  = "system.posix_acl_access"
	defaultACL = "system.posix_acl_default"
)

// The tags of the entries in an ACL.
const (
	aclOwner = 0x01
	aclGroup = 0x04
	aclMask  = 0x10
	aclOther = 0x20
)

// umask is read while the program starts, because only setting it reveals it.
var umask = func() fs.FileMode {
	mask := syscall.Umask(0o077)
	syscall.Umask(mask)
	return fs.FileMode(mask)
}()

// readACL returns the permissions in an ACL by their tags, or nil if the path has none.
func (t *tree) readACL(disk, attribute string) map[uint16]fs.FileMode {
	const (
		headerSize = 4
		entrySize  = 8 // tag, permissions and ID
	)

	name := filepath.Join(t.root.Name(), disk)
	acl := readSized(func(b []byte) (int, error) { return unix.Getxattr(name, attribute, b) })
	if len(acl) == 0 {
		return nil
	}

	entries := make(map[uint16]fs.FileMode)
	for i := headerSize; i+entrySize <= len(acl); i += entrySize {
		entries[binary.LittleEndian.Uint16(acl[i:])] = fs.FileMode(binary.LittleEndian.Uint16(acl[i+2:]))
	}
	return entries
}

// aclExcludesGroup reports whether a path has an ACL that gives its group nothing. The mode does not
// tell, because its group bits then show the most that any named user or group gets.
func (t *tree) aclExcludesGroup(disk string) bool {
	group, ok := t.readACL(disk, accessACL)[aclGroup]
	return ok && group == 0
}

// creationMask returns the permissions that no new path in dir gets. A default ACL overrides the umask.
func (t *tree) creationMask(dir string) fs.FileMode {
	acl := t.readACL(dir, defaultACL)
	if acl == nil {
		return umask
	}

	group, ok := acl[aclMask]
	if !ok {
		group = acl[aclGroup]
	}
	return fs.ModePerm &^ (acl[aclOwner]<<6 | group<<3 | acl[aclOther])
}

// identify returns the inode of a path. A new file often gets the number of a deleted file, so the
// birth time counts too. On a disk without birth times, a file's modification time takes its place.
func (t *tree) identify(at location) inodeID {
	born := birthOf(filepath.Join(t.root.Name(), at.disk), at.info)
	if born == 0 && !at.info.IsDir() {
		born = at.info.ModTime().UnixNano()
	}

	data := binary.LittleEndian.AppendUint64(nil, at.info.Sys().(*syscall.Stat_t).Ino)
	data = binary.LittleEndian.AppendUint64(data, uint64(born))
	h := fnv.New64a()
	h.Write(data)
	return inodeID(h.Sum64())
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
