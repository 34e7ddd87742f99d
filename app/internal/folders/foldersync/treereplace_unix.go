//go:build linux || darwin

package foldersync

import (
	"io/fs"
	"os"
	"path"
	"syscall"

	"golang.org/x/sys/unix"
)

// isOwn reports whether a path belongs to this process's account.
func isOwn(info fs.FileInfo) bool { return info.Sys().(*syscall.Stat_t).Uid == uint32(os.Geteuid()) }

func hasOtherLinks(info fs.FileInfo) bool { return info.Sys().(*syscall.Stat_t).Nlink > 1 }

// isTrustedDir is [tree.isTrusted] for a directory, without the cache.
func isTrustedDir(root *os.Root, disk string) bool {
	dir, err := root.OpenFile(disk, os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return false
	}
	defer dir.Close()

	var stat unix.Statfs_t
	err = unix.Fstatfs(int(dir.Fd()), &stat)
	return err == nil && isTrustedType(&stat)
}

// renameAs is like [os.Root.Rename] with a mode.
func renameAs(root *os.Root, from, to string, mode renameMode) error {
	fromDir, err := root.OpenFile(path.Dir(from), os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer fromDir.Close()

	toDir, err := root.OpenFile(path.Dir(to), os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer toDir.Close()

	return renameAt(int(fromDir.Fd()), path.Base(from), int(toDir.Fd()), path.Base(to), mode)
}
