//go:build linux || darwin

package foldersync

import (
	"os"
	"path"
	"syscall"
)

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
