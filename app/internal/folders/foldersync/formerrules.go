package foldersync

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
)

// formerRules manages the file [formerIgnoreName].
type formerRules struct {
	index  *index
	tree   *tree
	ignore *ignoreRules
	queue  *queue
}

// keep copies the ignore file before a head replaces it, unless there is a copy.
func (r formerRules) keep(f fileState) error {
	t := r.tree
	if _, err := t.root.Lstat(formerIgnoreName); err == nil || f.base.Kind != kindFile || f.head.sameContent(f.base) {
		return nil
	}
	if _, err := readIgnoreFile(t, ignoreName, ignoreName); err != nil {
		return nil //nolint:nilerr // there are no rules to keep
	}

	data, err := readSmallFile(filepath.Join(t.root.Name(), ignoreName), maxIgnoreSize)
	if err == nil {
		err = t.root.WriteFile(formerIgnoreName, data, 0o600)
	}
	if err != nil {
		return err
	}
	return t.syncFile(formerIgnoreName)
}

// drop deletes the copy if the ignore file shares a line with it, or if it has held
// no unsynced file back in a full scan.
func (r formerRules) drop(scanned bool) error {
	texts := make(map[string]string)
	for _, f := range r.ignore.scope(".").files {
		texts[f.name] = f.text
	}
	former, ok := texts[formerIgnoreName]
	if !ok {
		return nil
	}

	needed := !scanned
	for name, err := range r.queue.problems {
		if doubt, ok := errors.AsType[*doubtError](err); ok && doubt.file == formerIgnoreName {
			needed = needed || r.hasUnsynced(name)
		}
	}

	current := strings.Split(texts[ignoreName], "\n")
	edited := slices.ContainsFunc(strings.Split(former, "\n"), func(line string) bool { return line != "" && slices.Contains(current, line) })
	if needed && !edited {
		return nil
	}

	r.queue.rescanAll()
	if err := r.tree.root.Remove(formerIgnoreName); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// hasUnsynced reports whether a path may hold a file that is new, or has changed since it was synced.
func (r formerRules) hasUnsynced(name string) bool {
	return fs.WalkDir(r.tree.root.FS(), name, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}

		f, _ := r.index.file(name)
		if l, _ := r.tree.stat(name); l.Kind != kindFile || l.Modified != f.modified {
			return errChanged
		}
		return nil
	}) != nil
}
