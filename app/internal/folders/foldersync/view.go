package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

const (
	// maxEntries limits the memory and the size of a listing.
	maxEntries = 100_000

	// maxLacking is the number of paths that an [IncompleteError] names. More would bury its message.
	maxLacking = 5
)

var (
	// ErrLeftOff is an [ErrIncomplete] that no download will end.
	ErrLeftOff = fmt.Errorf("%w", ErrIncomplete)

	// ErrTargetLeftOff is an [ErrForbidden] for a path that only this computer's ignore file excludes.
	ErrTargetLeftOff = fmt.Errorf("%w, because it is left off this computer", ErrForbidden)
)

// IncompleteError is an [ErrIncomplete] or [ErrLeftOff] with examples of the paths that are lacking.
type IncompleteError struct {
	reason error
	paths  []string
}

func (e *IncompleteError) Error() string {
	return fmt.Sprintf("%v, such as %s", e.reason, e.Examples())
}

func (e *IncompleteError) Unwrap() error { return e.reason }

// Examples returns the quoted paths, separated by commas.
func (e *IncompleteError) Examples() string {
	var quoted []string
	for _, name := range slices.Sorted(slices.Values(e.paths)) {
		quoted = append(quoted, escape.Quote(name))
	}
	return strings.Join(quoted, ", ")
}

var (
	errJoining = errors.New("this computer has not read the folder's history yet")

	// hiddenReasons are the errors of paths that are not served.
	hiddenReasons = []error{
		errReservedName, errIgnored, errDoubtful, errRepository, errLibrary, errJournal, errBackup,
		errSymlink, errMount, errSpecial, errTooLarge, errPlaceholder, errDuplicate,
	}
)

// view is a folder for one call of [Served], or a few. It only reads the index.
type view struct {
	stateDir string
	patience time.Duration
	index    *index
	tree     *tree
	rules    ignoreRules
	stamps   [3]stamp // the stamps of the files that decide what is served
}

func openView(s *Served) (*view, error) {
	dir := s.dir
	state := StateDir(s.data, dir)
	x, m, err := openState(state, dir)
	if err != nil {
		return nil, err
	}

	t, err := openTree(dir, x.sizeLimit(), x.chunking)
	if err != nil {
		return nil, errors.Join(err, x.Close())
	}

	v := &view{stateDir: state, patience: s.historyWait, index: x, tree: t, rules: ignoreRules{admitsScratch: true}}
	v.stamps = v.readStamps()
	err = m.check(state, dir) // the open tree keeps the disk mounted
	if err == nil && !x.hasJoined {
		err = errJoining
	}
	if err == nil {
		err = t.loadMounts(state)
	}
	if err == nil {
		_, err = v.rules.load(t, state)
	}
	if err != nil {
		v.close()
		return nil, err
	}
	return v, nil
}

// readStamps returns the stamps of the files that decide what is served.
func (v *view) readStamps() (stamps [3]stamp) {
	for i, name := range []string{markerName, ignoreName, localIgnoreName} {
		if info, err := os.Stat(filepath.Join(v.tree.root.Name(), name)); err == nil {
			stamps[i] = stampOf(info)
		}
	}
	return stamps
}

func (v *view) close() {
	_ = v.tree.root.Close() // neither holds unwritten data
	_ = v.index.Close()
}

// checkName returns the reason why a path, which need not exist, is not served.
func (v *view) checkName(name string, isDir bool) error {
	if name == "." {
		return nil
	}
	if strings.Contains(strings.ToLower("/"+name), "/.hearth") || isIgnoreLike(name) {
		return errReservedName
	}
	if err := checkPath(name); err != nil {
		return fmt.Errorf("%w: %w", ErrName, err)
	}
	return v.rules.check(name, isDir)
}

// find looks up a path, and fails with [ErrForbidden] if it is hidden. A missing one is taken for
// a directory if isDir is set. The result has no chunks.
func (v *view) find(name string, isDir bool) (local, error) {
	var at location
	var err error
	if name == "." || checkPath(name) == nil {
		at, err = v.tree.lookup(name)
	}
	if at.info != nil {
		isDir = at.info.IsDir()
		err = v.tree.checkFile(at.info)
	}

	err = cmp.Or(v.checkName(name, isDir), err)
	switch {
	case errors.Is(err, errIgnored) && v.rules.ignoresOnlyHere(name, isDir):
		err = ErrTargetLeftOff
	case isAny(err, hiddenReasons...):
		err = fmt.Errorf("%w, because it does not sync: %s", ErrForbidden, cause.Text(err))
	}
	return newLocal(name, at), err
}

// findExisting is like find, but a hidden or missing path is [ErrNotFound], unless other computers have it.
func (v *view) findExisting(name string) (local, error) {
	l, err := v.find(name, false)
	isHidden := errors.Is(err, ErrForbidden)
	if !isHidden && (err != nil || l.info != nil) {
		return l, err
	}

	f, err := v.index.file(name)
	if err != nil {
		return l, err
	}

	var absent []string
	if isHidden || !f.hasApplied() {
		absent = []string{name}
	}
	return l, cmp.Or(v.checkComplete(name, nil, absent), ErrNotFound)
}

// findTarget is like find, for a path at which something is put.
func (v *view) findTarget(name string, isDir bool) (local, error) {
	l, err := v.find(name, isDir)
	switch {
	case err != nil:
		return l, err
	case l.collides:
		return l, ErrCollision
	case l.disk == "":
		return l, ErrNoParent
	}
	return l, nil
}

// list returns the entries of a directory that are served, and the paths of the others.
func (v *view) list(dir local) (children []local, hidden []string, err error) {
	names, duplicates, err := v.tree.list(dir.disk)
	if err != nil {
		return nil, nil, failFile(dir.Path, err)
	}
	if len(names) > maxEntries {
		return nil, nil, fmt.Errorf("the directory has more than %d entries", maxEntries)
	}

	if s := v.rules.enter(dir.Path, dir.disk, names); s.err != nil {
		return nil, nil, s.err
	}

	root, err := v.tree.root.OpenRoot(dir.disk)
	if err != nil {
		return nil, nil, failFile(dir.Path, err)
	}
	defer root.Close()

	children = make([]local, 0, len(names))
	for child, onDisk := range names {
		name := path.Join(dir.Path, child)
		info, err := root.Lstat(onDisk)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, nil, failFile(name, err)
		case duplicates[child] || v.tree.checkFile(info) != nil || v.checkName(name, info.IsDir()) != nil:
			hidden = append(hidden, stubTarget(name))
		default:
			children = append(children, newLocal(name, location{disk: path.Join(dir.disk, onDisk), info: info}))
		}
	}
	return children, hidden, nil
}

// checkComplete fails with an [IncompleteError] if other computers have a path below dir that is
// hidden here, or that has not arrived and is within none of the children.
func (v *view) checkComplete(dir string, children []local, hidden []string) error {
	known := make(map[string]bool, len(children)) // the paths that are listed or lacking
	for _, l := range children {
		known[l.Path] = true
	}

	var lacking []record
	add := func(head record) {
		if len(lacking) < maxLacking && v.belongs(head) {
			lacking = append(lacking, head)
			known[head.Path] = true
		}
	}

	for _, name := range hidden {
		f, err := v.index.file(name)
		if err != nil {
			return err
		}
		add(f.head)
	}

	skip := func(name string) bool { return len(lacking) == maxLacking || covers(known, name) }
	err := v.index.pendingBelow(dir, skip, func(_ string, f fileState) {
		if !f.hasApplied() {
			add(f.head)
		}
	})
	if err != nil || len(lacking) == 0 {
		return err
	}
	return v.explainLacking(lacking)
}

// explainLacking names the paths that are left off, or else the paths that have not arrived.
func (v *view) explainLacking(lacking []record) error {
	var leftOff, due []string
	for _, head := range lacking {
		if v.checkName(head.Path, head.Kind == kindDir) != nil {
			leftOff = append(leftOff, head.Path)
		} else {
			due = append(due, head.Path)
		}
	}

	if len(leftOff) > 0 {
		return &IncompleteError{reason: ErrLeftOff, paths: leftOff}
	}
	return &IncompleteError{reason: ErrIncomplete, paths: due}
}

// belongs reports whether a complete copy of the folder on this system would serve head.
func (v *view) belongs(head record) bool {
	isDir := head.Kind == kindDir
	if head.Kind == kindNone || v.rules.scopes["."].ignoresEverywhere(head.Path, isDir) {
		return false
	}
	if v.rules.isWithinNAS(head.Path, isDir) {
		return false
	}

	if isAny(v.checkName(head.Path, isDir), errReservedName, errRepository, errLibrary, errJournal, errBackup) {
		return false
	}

	at, err := v.tree.lookup(head.Path)
	return !at.collides && !errors.Is(err, errWindows)
}

// describe is like newInfo, but also has the right date on 32-bit ARM, where stat puts the years
// 2038 to 2106 before 1970. Other dates cost no system call, because a listing can have thousands.
func (v *view) describe(l local, info fs.FileInfo) Info {
	i := newInfo(l.Path, info)
	if cut := clampedNanos(i.Modified); cut < 0 {
		i.Modified = time.Unix(0, widenModified(v.tree.root, l.disk, cut))
	}
	return i
}

// newLocal returns the state of a path without its chunks. Checks of it compare only the metadata.
func newLocal(name string, at location) local {
	l := local{Path: name, location: at}
	if at.info == nil {
		return l
	}

	l.stamp = stampOf(at.info)
	l.Modified = clampedNanos(at.info.ModTime())
	l.Executable = isExecutable(at.info)
	l.Kind = kindFile
	if at.info.IsDir() {
		l.Kind = kindDir
	}
	return l
}

// walk implements [Served.Walk] for a directory.
func (v *view) walk(ctx context.Context, dir local, visit func(osPath string, info Info)) error {
	children, _, err := v.list(dir)
	for _, l := range children {
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case l.Kind == kindDir:
			_ = v.walk(ctx, l, visit) // see Walk
		default:
			top := strings.TrimSuffix(v.tree.root.Name(), string(os.PathSeparator))
			visit(top+string(os.PathSeparator)+l.disk, v.describe(l, l.info)) //nolint:gocritic // like os.Root, it must not clean the path
		}
	}
	return err
}
