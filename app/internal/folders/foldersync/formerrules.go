package foldersync

import (
	"cmp"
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
	state  string // the state directory

	joining bool // a join has begun, and has not ended
}

// keep copies the shared rules before a head replaces them, unless there is a copy. The copy takes
// over from the [keptRules], so that deleting it is enough to lift the rules.
func (r formerRules) keep(f fileState) error {
	if _, err := r.tree.root.Lstat(formerIgnoreName); err == nil || f.head.sameContent(f.base) {
		return nil
	}

	var rules ignoreRules
	_, _ = rules.load(r.tree, r.state) // the head may correct an unreadable file
	shared := rules.file(ignoreName)
	text := cmp.Or(shared.text, rules.kept.Shared)
	if text == "" && shared.name == "" && f.base.Kind == kindFile {
		return r.keepUnmarked()
	}

	isNew := f.base.Kind != kindFile && shared.name != "" && !shared.kept // and so stays, at least as a conflict copy
	if isNew || len(exclusions(text)) == 0 {
		return nil
	}

	if err := replaceFile(r.tree, formerIgnoreName, []byte(text)); err != nil {
		return err
	}
	rules.kept.Former = text
	rules.kept.Shared = ""
	return rules.kept.save(r.state)
}

// keepUnmarked copies a shared file in UTF-16 without a byte order mark. Releases up to 0.11 obeyed
// such a file and stored no [keptRules], so its rules would be lifted.
func (r formerRules) keepUnmarked() error {
	data, _ := readSmallFile(filepath.Join(r.tree.root.Name(), ignoreName), maxIgnoreSize) // an unreadable file has had no effect
	if missingMark(data) == "" {
		return nil
	}
	return replaceFile(r.tree, formerIgnoreName, data)
}

// drop deletes the copy if the ignore file shares a line with it, or if a full scan has found
// no unsynced file that waits for it. A missing or blank ignore file lifts no rule.
func (r formerRules) drop(scanned bool) error {
	former := r.ignore.file(formerIgnoreName)
	if former.name == "" || r.ignore.lacksShared() && len(exclusions(former.text)) > 0 {
		return nil
	}

	needed := !scanned || r.hasWaitingFile()
	edited := sharesLine(r.ignore.file(ignoreName).text, former.text)
	if needed && !edited {
		return nil
	}

	r.queue.rescanAll()
	if err := r.tree.root.Remove(formerIgnoreName); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// sharesLine reports whether two texts have a line in common that is not empty.
func sharesLine(text, other string) bool {
	lines := strings.Split(text, "\n")
	return slices.ContainsFunc(strings.Split(other, "\n"), func(line string) bool { return line != "" && slices.Contains(lines, line) })
}

// waitsForFormerRules reports whether err is the reason why the former rules exclude a path.
func waitsForFormerRules(err error) bool {
	doubt, ok := errors.AsType[*doubtError](err)
	return ok && doubt.file == formerIgnoreName
}

// hasWaitingFile reports whether the scans have found an unsynced file that the copy excludes.
func (r formerRules) hasWaitingFile() bool {
	for name, err := range r.queue.problems {
		if waitsForFormerRules(err) && r.hasUnsynced(name) {
			return true
		}
	}
	return false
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
