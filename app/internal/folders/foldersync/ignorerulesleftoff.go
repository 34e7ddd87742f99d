package foldersync

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"hearth/internal/base/durable"
)

// localFile returns the local ignore file, which has no name if it does not exist.
func (r *ignoreRules) localFile() ignoreFile { return r.file(localIgnoreName) }

// ignoresOnlyHere reports whether the local ignore file excludes a path that the shared rules admit.
func (r *ignoreRules) ignoresOnlyHere(name string, isDir bool) bool {
	local := r.localFile()
	return local.name != "" && local.exact.MatchPath(name, isDir) && !r.scopes["."].ignoresEverywhere(name, isDir)
}

// writeLocal replaces the local ignore file durably, and loads the rules again.
func (r *ignoreRules) writeLocal(text string) error {
	if text == r.localFile().text {
		return nil
	}
	if isBlank(text) {
		text = "#\n" // a blank file would lift no rule
	}
	if len(text) > maxIgnoreSize {
		return fmt.Errorf("%s would be larger than %d bytes", localIgnoreName, maxIgnoreSize)
	}

	t := r.tree
	if err := replaceFile(t, localIgnoreName, []byte(text)); err != nil {
		return err
	}
	if _, err := r.load(t, r.state); err != nil {
		return err
	}
	return r.keep()
}

// replaceFile is like [durable.WriteFile] for a file at the top, but no sync uploads its temporary file.
func replaceFile(t *tree, name string, data []byte) error {
	if info, err := t.root.Lstat(name); err == nil && info.Mode()&fs.ModeSymlink != 0 {
		return durable.WriteFile(filepath.Join(t.root.Name(), name), data)
	}

	temp := tempName(name) // a scan deletes a leftover
	release := pinTemp(temp)
	defer release()

	if err := t.root.WriteFile(temp, data, 0o600); err != nil {
		return err
	}
	if err := t.syncFile(temp); err != nil {
		return err
	}
	if err := t.rename(temp, name); err != nil {
		return err
	}
	return t.syncDirs()
}

// lift disables the rules for r.leaving and their parents in the local ignore file f, and the rules
// that r.admitsLeftOff lifts. It keeps f.text.
func (r *ignoreRules) lift(f ignoreFile) ignoreFile {
	text := filterRules(f.text, func(rule leftOffRule) bool {
		covers := slices.ContainsFunc(r.leaving, func(dir string) bool { return within(dir, rule.dir) })
		if covers {
			r.lifted = append(r.lifted, rule.dir)
		}
		return covers || r.admitsLeftOff && rule.generated
	})

	lifted := parseIgnoreFile(f.name, text, filepath.Base(r.tree.root.Name()))
	lifted.text = f.text
	lifted.kept = f.kept
	return lifted
}

// staysOff reports whether a path is excluded while directories are being left off. Only their
// paths that exist here are synced, so the others are neither downloaded nor deleted.
func (r *ignoreRules) staysOff(name string) bool {
	if !withinOne(name, r.lifted) {
		return false
	}
	if !slices.ContainsFunc(r.leaving, func(dir string) bool { return within(name, dir) || within(dir, name) }) {
		return true
	}

	at, err := r.tree.lookup(name)
	return err == nil && at.info == nil
}

func withinOne(name string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return within(name, dir) })
}
