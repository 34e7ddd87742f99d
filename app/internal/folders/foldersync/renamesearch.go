package foldersync

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"golang.org/x/text/unicode/norm"
)

// unscannedAdvice ends the notice of a deletion that waits for a name which cannot sync.
const unscannedAdvice = "so the other computers keep the file. Move it to a directory that syncs, " +
	"or ignore its new directory if the other computers should delete it"

// fileKey is the size and the modification time of a file, which a rename keeps.
type fileKey struct{ size, modified int64 }

func keyOf(info fs.FileInfo) fileKey {
	return fileKey{size: info.Size(), modified: clampedNanos(info.ModTime())}
}

// renameSearch looks for the new names of missing files in the directories that no scan enters.
//
// A file in a left-off directory is sent as a rename, because the relay has its content. The deletion
// of a file in a skipped directory waits, or this computer would have the only current copy. A directory
// that the user ignores is not searched, so a file that moves there counts as deleted.
type renameSearch struct {
	merger   *merger
	missing  map[fileKey][]missingPath // that have not been found yet
	skipped  []string                  // directories
	cache    skippedCache
	targets  map[string]string // the new names that cannot be sent, by the old names
	sentDirs map[string]bool   // the left-off directories above the files that were sent
}

// searchRenames sends the renames into left-off directories. It returns the new names for which
// deletions have to wait, by the old names.
//
// A library can be large, so previous holds the last round's result for the skipped directories,
// with "" for a file that was not found. searchRenames updates it.
func searchRenames(ctx context.Context, m *merger, missing []missingPath, previous map[string]string, cache skippedCache) (map[string]string, error) {
	s := &renameSearch{
		merger: m, cache: cache, missing: make(map[fileKey][]missingPath), targets: make(map[string]string), sentDirs: make(map[string]bool),
	}
	for _, p := range missing {
		if p.last.Kind == kindFile && m.renames.newNameTime(p.last) == 0 {
			s.missing[p.key] = append(s.missing[p.key], p)
		}
	}

	if len(s.missing) > 0 {
		for name, err := range m.queue.problems {
			s.noteSkipped(m.ignore, name, err)
		}
		if err := s.searchLeftOff(ctx); err != nil {
			return nil, err
		}
		maps.DeleteFunc(cache, func(dir string, _ *skippedDir) bool { return !slices.Contains(s.skipped, dir) })
	}

	s.searchSkipped(ctx, previous)
	return s.targets, ctx.Err()
}

// noteSkipped notes a path with a problem if it is a directory whose files are not scanned. It leaves out
// git's data, to which no user moves a file, and another file system, which is outside the folder.
func (s *renameSearch) noteSkipped(rules *ignoreRules, name string, problem error) {
	if isAny(problem, errUnsent, errRepository, errRemoving, errRenaming) {
		return
	}

	if d, _ := s.merger.tree.directory(name); d == nil {
		return
	}
	if name != "." && (checkPath(name) != nil || rules.scope(name).err != nil) {
		s.skipped = append(s.skipped, name)
	}
}

// searchLeftOff searches the directories that Hearth has left off, except what other rules exclude.
func (s *renameSearch) searchLeftOff(ctx context.Context) error {
	m := s.merger
	dirs := leftOffDirs(m.ignore.localFile().text)
	if len(dirs) == 0 {
		return nil
	}

	rules := &ignoreRules{admitsLeftOff: true}
	if _, err := rules.load(m.tree, m.ignore.state); err != nil {
		return err
	}

	found := make(map[string]location)
	w := walker{
		tree: m.tree, ignore: rules,
		visit: func(name string, at location) {
			if at.isFile() && len(s.missing[keyOf(at.info)]) > 0 && m.ignore.match(name, false) {
				found[name] = at
			}
		},
		skip: func(name string, err error) {
			if at, _ := m.tree.lookup(name); at.isFile() {
				s.wait(ctx, name, at.info)
			}
			s.noteSkipped(rules, name, err)
		},
		ignored: func(string, location) {},
	}
	for _, dir := range dirs {
		if at, _ := m.tree.lookup(dir); at.info != nil { // the scan reports a failure
			w.walk(ctx, dir, at)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(found)) {
		if err := s.send(ctx, name, found[name].info); err != nil {
			return err
		}
	}

	for _, dir := range dirs {
		if s.sentDirs[dir] {
			m.queue.rescan(dir) // its notice lists the files that were just sent
		}
	}
	return nil
}

// send adds a file in a left-off directory to the batch, if it is a missing file.
func (s *renameSearch) send(ctx context.Context, name string, info fs.FileInfo) error {
	m := s.merger
	f, err := m.log.index.file(name)
	if err != nil {
		return err
	}

	key := keyOf(info)
	isHead := func(p missingPath) bool { return p.last.sameContent(f.head) }
	if len(s.missing[key]) == 0 || slices.ContainsFunc(s.missing[key], isHead) {
		return nil
	}

	canSend, err := s.canSend(name, f, s.missing[key][0].last)
	if err != nil {
		return err
	}

	var l local
	if canSend {
		l, err = m.tree.readContext(ctx, name)
	}
	if !canSend || err != nil {
		s.wait(ctx, name, info)
		return ctx.Err()
	}

	p, found := s.take(key, l.sameContent)
	if !found {
		return nil
	}

	if err := s.sendDirectory(ctx, path.Dir(name)); err != nil {
		return err
	}
	l = m.withRights(l, f)
	l.Executable = p.last.Executable
	if !l.change.opens() {
		l.Privacy = p.last.Privacy.orStricter(l.Privacy)
	}

	err = s.upload(ctx, l, f)
	if _, failed := errors.AsType[*fileError](err); failed || isAny(err, errTransfer, errWaitMetered) {
		s.targets[p.name] = name
		return nil
	}
	return err
}

// canSend reports whether the relay takes a new file at name, and already has the content of last.
func (s *renameSearch) canSend(name string, f fileState, last record) (bool, error) {
	if f.head.Kind != kindNone || s.merger.uploads.paused != nil {
		return false, nil //nolint:nilerr // the pass returns the refusal
	}

	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		parent, err := s.merger.log.index.file(dir)
		if err != nil || parent.head.Kind == kindFile {
			return false, err
		}
	}

	lacks, err := s.merger.uploads.lacksAny(last)
	return !lacks, err
}

// sendDirectory adds a left-off directory and its parents to the batch, unless the log has them.
func (s *renameSearch) sendDirectory(ctx context.Context, dir string) error {
	m := s.merger
	if s.sentDirs[dir] || !m.ignore.match(dir, true) {
		return nil
	}
	s.sentDirs[dir] = true

	f, err := m.log.index.file(dir)
	if err != nil {
		return err
	}

	if err := s.sendDirectory(ctx, path.Dir(dir)); err != nil || f.head.Kind == kindDir {
		return err
	}

	l, _ := m.tree.stat(dir) // a receiver creates a missing parent itself
	if l.Kind != kindDir {
		return nil
	}
	return s.upload(ctx, m.withModes(l, f), f)
}

// upload adds a new version of a left-off path to the batch.
func (s *renameSearch) upload(ctx context.Context, l local, f fileState) error {
	l.stamp = stampHidden // so that freeing its space deletes nothing elsewhere
	return s.merger.upload(ctx, l, f, s.merger.newVersion(l.record, f))
}

// searchSkipped searches the skipped directories for the files about which previous is silent or outdated.
func (s *renameSearch) searchSkipped(ctx context.Context, previous map[string]string) {
	t := s.merger.tree
	var names []string
	for key, paths := range s.missing {
		for _, p := range paths {
			names = append(names, p.name)
		}

		s.missing[key] = slices.DeleteFunc(paths, func(p missingPath) bool {
			target, searched := previous[p.name]
			if target == "" {
				return searched
			}

			at, _ := t.lookup(target)
			if !at.isFile() || keyOf(at.info) != key || !withinOne(target, s.skipped) {
				return false
			}
			s.targets[p.name] = target
			return true
		})
	}

	maps.DeleteFunc(s.missing, func(_ fileKey, paths []missingPath) bool { return len(paths) == 0 })
	for _, dir := range s.skipped {
		s.searchDirectory(ctx, dir)
	}

	clear(previous)
	for _, name := range names {
		if ctx.Err() == nil {
			previous[name] = s.targets[name]
		}
	}
}

// searchDirectory searches a skipped directory.
func (s *renameSearch) searchDirectory(ctx context.Context, dir string) {
	t := s.merger.tree
	at, _ := t.lookup(dir)
	if at.info == nil {
		return
	}

	top := filepath.Join(t.root.Name(), at.disk)
	s.cache.dir(dir).search(top, skippedSearch{
		fileSystem: t.rootFileSystem,
		wants:      func(key fileKey) bool { return len(s.missing[key]) > 0 },
		isDone:     func() bool { return len(s.missing) == 0 || ctx.Err() != nil },
		found: func(disk string, info fs.FileInfo) {
			s.wait(ctx, dir+norm.NFC.String(filepath.ToSlash(disk[len(top):])), info)
		},
	})
}

// wait makes the deletion of a missing file wait if name is that file. It reads only a small file,
// because a large file hardly shares its size and time by chance.
func (s *renameSearch) wait(ctx context.Context, name string, info fs.FileInfo) {
	key := keyOf(info)
	if len(s.missing[key]) == 0 {
		return
	}

	matches := func(record) bool { return true }
	if key.size <= smallFile {
		if l, err := s.merger.tree.readContext(ctx, name); err == nil {
			matches = l.sameContent
		}
	}

	if p, found := s.take(key, matches); found {
		s.targets[p.name] = name
	}
}

// take removes a missing file from the search, if its last version matches.
func (s *renameSearch) take(key fileKey, matches func(record) bool) (p missingPath, found bool) {
	paths := s.missing[key]
	i := slices.IndexFunc(paths, func(p missingPath) bool { return matches(p.last) })
	if i < 0 {
		return missingPath{}, false
	}

	p = paths[i]
	s.missing[key] = slices.Delete(paths, i, i+1)
	if len(paths) == 1 {
		delete(s.missing, key)
	}
	return p, true
}
