package durable

import (
	"io/fs"
	"os"
	"path/filepath"
)

// EvalSymlinks is like [filepath.EvalSymlinks], but also accepts a path through a Windows
// junction or mounted volume. That part of the path stays as it is.
func EvalSymlinks(path string) (string, error) { return evalSymlinks(path, filepath.EvalSymlinks) }

func evalSymlinks(path string, eval func(string) (string, error)) (string, error) {
	target, evalErr := eval(path)
	if evalErr == nil {
		return target, nil
	}
	if _, err := os.Stat(path); err != nil { // also ends a loop of links
		return "", evalErr
	}

	path, err := filepath.Abs(path)
	if err != nil || filepath.Dir(path) == path {
		return path, err
	}
	parent, err := evalSymlinks(filepath.Dir(path), eval)
	if err != nil {
		return "", err
	}

	path = filepath.Join(parent, filepath.Base(path))
	info, err := os.Lstat(path)
	if err != nil || info.Mode()&fs.ModeSymlink == 0 {
		return path, err
	}

	target, err = os.Readlink(path)
	if err != nil {
		return "", err
	}
	if !filepath.IsAbs(target) {
		target = filepath.Join(parent, target)
	}
	return evalSymlinks(target, eval)
}
