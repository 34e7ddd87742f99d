package datafolder

import (
	"fmt"
	"path/filepath"

	"hearth/internal/base/durable"
)

// LinkedDatabase returns the file to which the database in dir is a symbolic link, or "".
func LinkedDatabase(dir string) string { return linkTarget(dir, DatabaseFile) }

func linkTarget(dir, name string) string {
	path := filepath.Join(dir, name)
	target, err := durable.Resolve(path)
	if err != nil || target == path {
		return ""
	}
	return target
}

// SharedFile returns the target of a symbolic link in a copy, and the copy's original, if that
// original uses the same file. Otherwise both are "".
func SharedFile(dir, name string) (target, original string) {
	target = linkTarget(dir, name)
	if target == "" {
		return "", ""
	}

	original = Original(dir)
	if original == "" || !SameFile(target, filepath.Join(original, name)) {
		return "", ""
	}
	return target, original
}

// CheckUnshared precedes a change to a file in dir. It fails if the change would reach the folder's original.
func CheckUnshared(dir, name string) error {
	target, original := SharedFile(dir, name)
	if target == "" {
		return nil
	}
	return fmt.Errorf("%s is a symbolic link to %s, which the original data folder %s uses too: replace the symbolic link with a copy of that file",
		filepath.Join(dir, name), target, original)
}
