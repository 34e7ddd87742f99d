package durable

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/robustio"
)

// Resolve returns the target of path if it is a symbolic link, and otherwise path, which
// need not exist. It fails if path or a parent is a dangling link. That error does not
// match [fs.ErrNotExist]: the file may be on an unmounted disk and must not be recreated.
func Resolve(path string) (string, error) {
	link, err := os.Readlink(path)
	if parent := filepath.Dir(path); errors.Is(err, fs.ErrNotExist) && parent != path {
		if _, err := Resolve(parent); err != nil {
			return "", err
		}
	}
	if err != nil {
		return path, nil //nolint:nilerr // not a link; using the path reports any other problem
	}

	target, err := EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%s is a symbolic link to %s, which does not exist: mount its disk, or remove the link", path, link)
	}
	if err != nil {
		return "", fmt.Errorf("following the symbolic link %s to %s: %w", path, link, err)
	}
	return target, nil
}

// Open is like [os.Open], but reports a dangling link as [Resolve] does.
func Open(path string) (*os.File, error) {
	if _, err := Resolve(path); err != nil {
		return nil, err
	}
	return os.Open(path)
}

// ReadFile is like [os.ReadFile], but reports a dangling link as [Resolve] does.
func ReadFile(path string) ([]byte, error) {
	if _, err := Resolve(path); err != nil {
		return nil, err
	}
	return robustio.ReadFile(path)
}
