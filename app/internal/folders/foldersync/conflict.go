package foldersync

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin/computer"
)

const (
	// conflictTag identifies conflict copies. The index's schema depends on it.
	conflictTag = " (conflict from "

	maxNamePart = 32 // bytes of the computer name and of the extension in a copy's name
)

var (
	notPortable  = lazyregexp.New(`[^\pL\pN_.-]+`)
	conflictPart = lazyregexp.New(` \(conflict from [^ /]* \d+-\d\d-\d\d \d\d\.\d\d(?: #\d+)?\)(\.[^./]*)?$`)
)

// Conflicts describes the copies from [Status.Conflicts] that still exist. It needs no relay,
// and works during a sync.
func Conflicts(data, dir string, copies []string) (list []computer.Conflict, err error) {
	if len(copies) == 0 {
		return nil, nil
	}

	err = withTree(data, dir, func(x *index, t *tree) error {
		for _, name := range copies {
			c, err := describeConflict(x, t, name)
			if err != nil { // only the user can resolve it
				c = computer.Conflict{Copy: computer.FileVersion{Path: name}}
			}
			if !c.Copy.Deleted {
				list = append(list, c)
			}
		}
		return nil
	})
	return list, err
}

func describeConflict(x *index, t *tree, name string) (c computer.Conflict, err error) {
	var isDir bool // only the user can resolve that
	c.Copy, isDir, err = describeFile(x, t, name)
	if err != nil || c.Copy.Deleted || isDir {
		return c, err
	}

	original, err := findOriginal(t, name)
	if err != nil {
		return c, err
	}
	c.Original, c.IsDir, err = describeFile(x, t, original)
	return c, err
}

func describeFile(x *index, t *tree, name string) (v computer.FileVersion, isDir bool, err error) {
	l, err := t.stat(name)
	if err != nil {
		return v, false, err
	}

	f, err := x.file(name)
	v = computer.FileVersion{Path: name, Computer: f.base.Computer, Deleted: l.Kind == kindNone}
	if l.Kind == kindFile {
		v.Time = time.Unix(0, t.widen(l).Modified)
		v.Size = l.info.Size()
	}
	return v, l.Kind == kindDir, err
}

// ResolveConflict deletes the conflict copy at name, or renames it over its original if keepCopy
// is set. It refuses to discard content that the relay cannot return. It works during a sync.
func ResolveConflict(ctx context.Context, o Options, name string, keepCopy bool) error {
	o = o.withDefaults()
	r, err := openSnapshot(ctx, o)
	if err != nil {
		return err
	}
	defer r.Close()

	t, err := openSynced(o.Data, o.Dir, r.index)
	if err != nil {
		return err
	}
	defer t.root.Close()

	original, err := findOriginal(t, name)
	if err != nil {
		return err
	}

	source, err := t.read(name)
	if err != nil {
		return err
	}
	if source.Kind != kindFile {
		return fmt.Errorf("%s is no longer there", name)
	}
	if err := t.checkMovable(source); err != nil {
		return err
	}

	discarded := source
	var next record
	if keepCopy {
		next = source.record
		if discarded, err = t.read(original); err != nil {
			return err
		}
	}

	restorable, err := isRestorable(ctx, r, discarded, next)
	if err != nil {
		return err
	}
	if !restorable {
		return fmt.Errorf("%s has content that is not in the history, or that the relay has lost; try again when it is synced, or delete it yourself", discarded.Path)
	}

	if keepCopy {
		_, err = t.install(&stagedFile{version: source.record, target: discarded, temp: source.disk, source: &source})
	} else {
		err = t.remove(discarded)
	}
	if err != nil {
		return err
	}
	return t.syncDirs()
}

// isRestorable reports whether the history can bring l back after next has replaced it. It fails
// if a file cannot replace l.
func isRestorable(ctx context.Context, r *replica, l local, next record) (bool, error) {
	switch {
	case l.collides:
		return false, failFile(l.Path, errCollision)
	case l.Kind == kindDir:
		return false, fmt.Errorf("%s is now a folder; rename it first", l.Path)
	}

	c, err := r.custodyOf(ctx, l.record, next)
	return c == stored, err
}

// findOriginal is like conflictOriginal, but completes a truncated name from the directory.
func findOriginal(t *tree, name string) (string, error) {
	original := conflictOriginal(name)
	if original == name {
		return "", fmt.Errorf("%s is not a conflict copy", name)
	}

	dir, base := path.Split(name)
	parent, err := t.directory(path.Dir(name))
	if parent == nil || len(base) <= maxName-utf8.UTFMax {
		return original, err
	}
	siblings, _, err := t.list(parent.disk)

	stem := base[:strings.LastIndex(base, conflictTag)]
	ext := strings.TrimPrefix(original, dir+stem)
	matches := 0
	for sibling := range siblings {
		if strings.HasPrefix(sibling, stem) && strings.HasSuffix(sibling, ext) && conflictOriginal(sibling) == sibling {
			original = dir + sibling
			matches++
		}
	}
	if matches > 1 {
		return "", fmt.Errorf("the name of %s fits several files; rename or delete it", name)
	}
	return original, err
}

// withTree opens a folder and its index without taking the lock of a sync.
func withTree(data, dir string, do func(*index, *tree) error) error {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return err
	}
	defer x.Close()

	t, err := openSynced(data, dir, x)
	if err != nil {
		return err
	}
	defer t.root.Close()
	return do(x, t)
}

// openSynced opens a synced folder, unless it is missing, replaced or synced by another data folder.
func openSynced(data, dir string, x *index) (*tree, error) {
	state := StateDir(data, dir)
	m, err := readState(state)
	if err != nil {
		return nil, err
	}
	if err := m.check(state, dir); err != nil {
		return nil, err
	}

	t, err := openTree(dir, MaxFileSizeLimit, x.chunking)
	if err != nil {
		return nil, err
	}
	t.state = state

	if err := t.loadMounts(state); err != nil {
		return nil, errors.Join(err, t.root.Close())
	}
	return t, nil
}

// conflictName returns the nth candidate, from 1, for the path of a conflict copy of r.
func conflictName(r record, n int) string {
	dir, name := path.Split(r.Path)
	ext := path.Ext(name)
	if ext == name || len(ext) > maxNamePart {
		ext = ""
	}
	suffix := conflictTag + escape.Truncate(notPortable().ReplaceAllString(r.Computer, "-"), maxNamePart) +
		time.Unix(0, r.Modified).Format(" 2006-01-02 15.04")
	if n > 1 {
		suffix += fmt.Sprintf(" #%d", n)
	}
	suffix += ")" + ext
	return norm.NFC.String(dir + escape.Truncate(strings.TrimSuffix(name, ext), maxName-len(suffix)) + suffix)
}

// conflictOriginal returns the path of the file of which name is a conflict copy, or else name.
// The result can be a prefix of a very long name.
func conflictOriginal(name string) string { return conflictPart().ReplaceAllString(name, "$1") }

// firstOriginal is like conflictOriginal, but also follows a copy of a copy.
func firstOriginal(name string) string {
	for strings.Contains(name, conflictTag) && conflictPart().MatchString(name) {
		name = conflictOriginal(name)
	}
	return name
}

// originalPath applies firstOriginal to each element of a path, because a directory can be a conflict copy too.
func originalPath(name string) string {
	if !strings.Contains(name, conflictTag) {
		return name
	}
	return path.Join(originalPath(path.Dir(name)), firstOriginal(path.Base(name)))
}
