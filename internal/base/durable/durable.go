// Package durable provides file operations that survive a crash or power loss.
package durable

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/rogpeppe/go-internal/robustio"
)

// WriteFile atomically replaces path with a file of mode 0600. A crash leaves either the
// old or the new file. The new file is on disk when WriteFile returns. If path is a
// symbolic link, its target is replaced; a dangling link is an error. On Windows, it waits
// up to two seconds for other programs to close the old file.
func WriteFile(path string, data []byte) error {
	return Replace(path, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// Replace is like [WriteFile], but calls write to fill the new file. If write fails, path
// is unchanged.
func Replace(path string, write func(*os.File) error) error {
	path, err := Resolve(path)
	if err != nil {
		return err
	}

	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*") // with mode 0600
	if err != nil {
		return err
	}

	if err := fill(f, write); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}

	if err := robustio.Rename(f.Name(), path); err != nil {
		if errors.Is(err, syscall.EBUSY) { // writing in place would work, but a crash could leave half a file
			err = fmt.Errorf("cannot replace %s: %w: if the file is a mount, as in a container, mount its folder instead", path, syscall.EBUSY)
		}
		return errors.Join(err, os.Remove(f.Name()))
	}

	return SyncFolder(filepath.Dir(path))
}

// fill writes and syncs f. It always closes f.
func fill(f *os.File, write func(*os.File) error) error {
	err := write(f)
	if err == nil {
		err = f.Sync()
	}
	closeErr := f.Close()
	return errors.Join(err, closeErr)
}

// MakeFolder is like [os.MkdirAll] with mode 0700, but syncs each new directory entry. An
// existing path is left unchanged; a dangling link is an error.
func MakeFolder(path string) error {
	if _, err := Resolve(path); err != nil {
		return err
	}

	err := os.Mkdir(path, 0o700)
	// The root of a missing Windows drive is its own parent.
	if parent := filepath.Dir(path); errors.Is(err, fs.ErrNotExist) && parent != path {
		err = MakeFolder(parent)
		if err == nil {
			err = os.Mkdir(path, 0o700)
		}
	}

	switch {
	case err == nil:
		return SyncFolder(filepath.Dir(path))
	case errors.Is(err, fs.ErrExist):
		return nil
	default:
		return err
	}
}

// SyncFolder flushes the entries of a directory to disk, if its file system supports that.
func SyncFolder(path string) error {
	if runtime.GOOS == "windows" {
		return nil // Windows cannot sync directories; NTFS journals their entries
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	err = f.Sync()
	if syncUnsupported(err) {
		err = nil
	}
	return errors.Join(err, f.Close())
}

// syncUnsupported reports whether err means that a file system, such as an SMB share,
// cannot sync directories.
func syncUnsupported(err error) bool {
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.ENOENT)
}
