package foldersync

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	ignoreName      = ".hearthignore"
	localIgnoreName = ignoreName + ".local" // never synced
)

// Reasons why the rules exclude a path. The scan reports all but errIgnored. See also
// errLibrary, errJournal and errBackup.
var (
	errIgnored    = errors.New("ignored")
	errDoubtful   = errors.New("it is probably meant to be ignored")
	errRepository = errors.New("git's own data is not synced, because that can corrupt the repository; add it to " + ignoreName + " to hide this notice")
	errBare       = fmt.Errorf("%w", errRepository) // known only by its content
)

// ignoreRules decides which paths are excluded. A path is excluded if any ignore file excludes
// it. That includes conflict copies, or the computer that loses a conflict would upload the
// files that it excludes.
type ignoreRules struct {
	tree   *tree
	state  string // the state directory, or "" if the folder has none
	kept   keptRules
	scopes map[string]scope // by directory, since the last load

	admitsScratch bool // the default rules exclude no scratch files, only such directories
	admitsLeftOff bool // the lines that Hearth has written into the local ignore file do not apply

	leaving []string // the directories that [Folder.LeaveOff] is uploading; see staysOff
	lifted  []string // those, and their parents that are left off

	followedRenames []Problem // notices about left-off directories with a new name
}

// scope holds the rules for the children of a directory.
type scope struct {
	err        error // excludes all children
	files      []ignoreFile
	repository bool // the directory is within git's data
	backups    bool // the directory is a backup folder
}

// isIgnoreFile reports whether name is the shared ignore file or a conflict copy of it.
func isIgnoreFile(name string) bool { return firstOriginal(name) == ignoreName }

// load reads the rules of a folder and reports whether they have changed. An unreadable
// file is an error, because uploads cannot be undone. The rules read t until the next load.
func (r *ignoreRules) load(t *tree, state string) (changed bool, err error) {
	names, _, err := t.list(".")
	if err != nil {
		return false, err
	}

	kept, keptErr := readKeptRules(state)
	for _, name := range []string{ignoreName, localIgnoreName} {
		if kept.text(name) != "" && names["."+name+stubSuffix] == "" {
			names[name] = name // so that enter misses the file
		}
	}

	old := r.scopes["."]
	r.tree = t
	r.state = state
	r.kept = kept
	r.scopes = make(map[string]scope)
	r.lifted = slices.Clone(r.leaving)
	top := r.enter(".", ".", names)
	top.err = cmp.Or(keptErr, top.err)
	r.scopes["."] = top

	same := func(a, b ignoreFile) bool { return a.name == b.name && a.text == b.text }
	return !slices.EqualFunc(old.files, top.files, same), top.err
}

// scope returns the scope of a directory, which need not exist.
func (r *ignoreRules) scope(dir string) scope {
	if s, ok := r.scopes[dir]; ok || dir == "." {
		return s
	}

	if err := r.check(dir, true); err != nil {
		r.scopes[dir] = scope{err: err}
		return r.scopes[dir]
	}

	// Nothing in an unreadable directory is uploaded, so its rules do not matter.
	d, _ := r.tree.directory(dir)
	if d == nil {
		return r.enter(dir, "", nil)
	}
	names, _, _ := r.tree.list(d.disk)
	return r.enter(dir, d.disk, names)
}

// enter is like scope, for a directory that is not excluded and that the caller has listed.
func (r *ignoreRules) enter(dir, disk string, names map[string]string) scope {
	if s, ok := r.scopes[dir]; ok {
		return s
	}

	s := r.scope(path.Dir(dir))
	if isRepository(names) {
		if dir != "." && !s.repository && !s.includes(dir, true) {
			s.err = errBare
		}
		s.repository = true
	}

	for _, child := range slices.Sorted(maps.Keys(names)) {
		target := stubTarget(child)
		if !isIgnoreLike(target) || target != child && names[target] != "" {
			continue
		}
		f, err := r.read(path.Join(dir, child), path.Join(disk, names[child]))
		if f.name == localIgnoreName && (len(r.leaving) > 0 || r.admitsLeftOff) {
			f = r.lift(f)
		}
		if err == nil {
			s.files = append(slices.Clip(s.files), f)
		} else if !errors.Is(err, fs.ErrNotExist) {
			s.err = cmp.Or(s.err, err)
		}
	}

	s.backups = names[backupMarker] != "" && !s.includesBackups(dir)
	r.scopes[dir] = s
	return s
}

// read is like readIgnoreFile, but returns the kept rules of a file that is missing or blank.
func (r *ignoreRules) read(name, disk string) (ignoreFile, error) {
	f, err := readIgnoreFile(r.tree, name, disk)
	vanished := isAny(err, fs.ErrNotExist, errDanglingLink) || err == nil && isBlank(f.text)
	if !vanished || r.kept.text(name) == "" {
		return f, err
	}

	f = parseIgnoreFile(name, r.kept.text(name), filepath.Base(r.tree.root.Name()))
	f.kept = true
	return f, nil
}

// file returns an ignore file at the top of the folder, which has no name if it does not exist.
func (r *ignoreRules) file(name string) ignoreFile {
	for _, f := range r.scopes["."].files {
		if f.name == name {
			return f
		}
	}
	return ignoreFile{}
}

// isRepository applies git's own test to the names in a directory.
func isRepository(names map[string]string) bool {
	return names["HEAD"] != "" && names["objects"] != "" && names["refs"] != ""
}

// includes reports whether a "!" pattern matches name, which lifts the default rules.
func (s scope) includes(name string, isDir bool) bool {
	if isDir {
		name += "/"
	}
	return slices.ContainsFunc(s.files, func(f ignoreFile) bool { return f.exact.MatchDetail(name).Negate })
}

// includesBackups reports whether a "!" line in the local ignore file names the marker of the
// backup folder dir. Neither a wildcard nor another computer may expose backups to deletions.
func (s scope) includesBackups(dir string) bool {
	return slices.ContainsFunc(s.files, func(f ignoreFile) bool {
		match := f.exact.MatchDetail(path.Join(dir, backupMarker))
		return f.name == localIgnoreName && match.Negate && strings.HasSuffix(match.Pattern, backupMarker)
	})
}

// checkNAS is like classifyNAS, but returns nil if a "!" line names the directory. A wildcard
// such as "!*/" does not count, because it would expose a bin to deletions.
func (s scope) checkNAS(name string, isDir bool) error {
	err := classifyNAS(name, isDir)
	if err == nil {
		return nil
	}

	for _, f := range s.files {
		match := f.exact.MatchDetail(name + "/")
		if match.Negate && strings.Contains(match.Pattern, path.Base(name)) {
			return nil
		}
	}
	return err
}

// checkWithinNAS applies [scope.checkNAS] to a path and its parents; errBin takes precedence. Unlike
// [ignoreRules.check], it reads no directory, and also looks into left-off directories.
func (r *ignoreRules) checkWithinNAS(name string, isDir bool) error {
	if name == "." {
		return nil
	}

	own := r.scopes["."].checkNAS(name, isDir)
	inherited := r.checkWithinNAS(path.Dir(name), true)
	if inherited == nil || errors.Is(own, errBin) {
		return own
	}
	return inherited
}

func (r *ignoreRules) isWithinNAS(name string, isDir bool) bool {
	return r.checkWithinNAS(name, isDir) != nil
}

// checkDefaults returns the reason why a default rule excludes name, or nil.
func (s scope) checkDefaults(name string, isDir bool) (err error) {
	if err := s.checkNAS(name, isDir); err != nil {
		return err
	}

	base := path.Base(name)
	isGit := base == ".git" || isDir && path.Ext(base) == ".git"
	switch {
	case isScratch(name, isDir):
		err = errIgnored
	case isGit && !s.repository:
		err = errRepository
	case isDir && isLibrary(base):
		err = errLibrary
	}

	if err != nil && s.includes(name, isDir) {
		return nil
	}
	return err
}

// ignoresEverywhere reports whether the shared rules exclude a path.
func (s scope) ignoresEverywhere(name string, isDir bool) bool {
	return slices.ContainsFunc(s.files, func(f ignoreFile) bool { return isIgnoreFile(f.name) && f.exact.MatchPath(name, isDir) })
}

// leavesOffContents reports whether a local rule such as /Videos/* excludes whatever a directory
// holds. A rule such as *, which "!" lines follow, does not count.
func (s scope) leavesOffContents(dir string) bool {
	const anyName = "\x01"
	return slices.ContainsFunc(s.files, func(f ignoreFile) bool {
		return f.name == localIgnoreName && f.exact.MatchPath(path.Join(dir, anyName), false) && !f.exact.MatchPath(anyName, false)
	})
}

// check returns the reason why name is excluded, or nil. A conflict copy follows its original.
func (r *ignoreRules) check(name string, isDir bool) error {
	if name == "." || isIgnoreFile(name) {
		return nil
	}

	s := r.scope(path.Dir(name))
	actual := name
	name = firstOriginal(name)
	base := path.Base(name)
	original := originalPath(name)
	matches := func(f ignoreFile) bool {
		return f.exact.MatchPath(name, isDir) || original != name && f.exact.MatchPath(original, isDir)
	}

	switch {
	case s.err != nil:
		return s.err
	case r.staysOff(actual):
		return errIgnored
	case isStub(base), isIgnoreLike(base) && strings.Contains(strings.ToLower(base), "local"):
		return errIgnored
	case slices.ContainsFunc(s.files, matches):
		return errIgnored
	case s.backups && backupName().MatchString(base):
		return errBackup
	case !isDir && (r.tree.isJournal(actual) || name != actual && r.tree.isJournal(name)):
		return errJournal
	}

	err := s.checkDefaults(name, isDir)
	admitted := r.admitsScratch && !isDir && errors.Is(err, errIgnored)
	if err != nil && !admitted {
		return err
	}

	for _, f := range s.files {
		if err := f.doubt(name, isDir); err != nil {
			return err
		}
	}
	return nil
}

func (r *ignoreRules) match(name string, isDir bool) bool { return r.check(name, isDir) != nil }

// excludes reports whether the rules match any of the records that is not a deletion.
func (r *ignoreRules) excludes(records ...record) bool {
	return slices.ContainsFunc(records, func(v record) bool { return v.Kind != kindNone && r.match(v.Path, v.Kind == kindDir) })
}

// syntaxErrors calls report for each invalid pattern.
func (r *ignoreRules) syntaxErrors(report func(name string, err error)) {
	for _, f := range r.scopes["."].files {
		for _, err := range f.exact.Errors() {
			report(f.name, fmt.Errorf("line %d: %s", err.Line, err.Message))
		}
		for _, line := range f.lists {
			report(f.name, fmt.Errorf(`line %d includes no files: give each pattern its own "!" line, without braces`, line))
		}
	}
}

// readSmallFile reads a regular file of at most limit bytes.
func readSmallFile(name string, limit int64) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !isRegular(info) || info.Size() > limit {
		return nil, fmt.Errorf("%s must be a file of at most %d bytes", name, limit)
	}
	return os.ReadFile(name)
}
