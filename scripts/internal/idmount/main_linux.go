// Idmount shows a folder at a second place, where another user owns it.
//
// Usage:
//
//	idmount ID SOURCE TARGET
//
// In TARGET, the user and the group ID take the place of SOURCE's owner and group. On the disk, no
// owner changes, and new files belong to SOURCE's owner. The command needs root, and a file system
// with ID-mapped mounts, such as ext4, XFS or Btrfs. mount(8) can do the same since util-linux 2.39,
// which Debian 12 lacks.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("idmount: ")
	if len(os.Args) != 4 {
		log.Fatal("usage: idmount ID SOURCE TARGET")
	}

	id, err := strconv.Atoi(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}

	if err := mount(id, os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
}

// mount mounts source on target, with id as its owner and group.
func mount(id int, source, target string) error {
	var stat unix.Stat_t
	if err := unix.Stat(source, &stat); err != nil {
		return fmt.Errorf("find the owner of %s: %w", source, err)
	}

	namespace, err := openUserNamespace(int(stat.Uid), int(stat.Gid), id)
	if err != nil {
		return fmt.Errorf("create a user namespace: %w", err)
	}
	defer namespace.Close()

	tree, err := unix.OpenTree(unix.AT_FDCWD, source, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err != nil {
		return fmt.Errorf("clone the mount of %s: %w", source, err)
	}
	defer func() { _ = unix.Close(tree) }() // the mount outlives the descriptor

	attributes := &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_IDMAP, Userns_fd: uint64(namespace.Fd())}
	if err := unix.MountSetattr(tree, "", unix.AT_EMPTY_PATH, attributes); err != nil {
		return fmt.Errorf("map the owner of %s, which needs a file system with ID-mapped mounts: %w", source, err)
	}

	if err := unix.MoveMount(tree, "", unix.AT_FDCWD, target, unix.MOVE_MOUNT_F_EMPTY_PATH); err != nil {
		return fmt.Errorf("mount %s: %w", target, err)
	}
	return nil
}

// openUserNamespace returns a new user namespace that maps uid and gid to id. Only a process can
// create a namespace, but the open file outlives that process.
func openUserNamespace(uid, gid, id int) (*os.File, error) {
	holder := exec.CommandContext(context.Background(), "sleep", "infinity")
	holder.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: uid, HostID: id, Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: gid, HostID: id, Size: 1}},
	}
	if err := holder.Start(); err != nil {
		return nil, err
	}
	defer func() {
		_ = holder.Process.Kill()
		_ = holder.Wait() // it reports the kill
	}()

	return os.Open(fmt.Sprintf("/proc/%d/ns/user", holder.Process.Pid))
}
