package foldersync

import (
	"context"
	"errors"
	"path"
)

// scanner finds the work of a round. It decides nothing: the merge reads each path again.
type scanner struct {
	log      *replica
	tree     *tree
	ignore   *ignoreRules
	disk     *disk
	queue    *queue
	temps    *temps
	renames  *renames
	removals *removals
	watch    func(dir string) // receives each scanned directory

	withheld []string // the files of the log that the former rules keep from this computer
}

// scan adds the paths within dir that may have changed to the work.
func (s *scanner) scan(ctx context.Context, dir string) error {
	known, err := s.log.index.stamps(dir)
	if err != nil {
		return err
	}

	ignoredDirs := make(map[string]string) // the paths on disk
	w := walker{
		tree: s.tree, ignore: s.ignore, removeTemps: !s.temps.cleaned, part: s.temps.notice,
		visit: func(name string, at location) {
			if at.info.IsDir() {
				s.watch(at.disk)
			}
			if name != "." && known[name] != stampOf(at.info) {
				t := task{stamp: stampOf(at.info), dir: at.info.IsDir()}
				if at.isFile() {
					t.size = at.info.Size()
				}
				s.queue.addWork(name, t)
			}
			delete(known, name)
		},
		skip: func(name string, err error) { _ = s.queue.tolerate(failFile(name, err)) }, // file errors are always tolerated
		ignored: func(name string, at location) {
			parent := path.Dir(name)
			database, isJournal := databaseOf(name)
			switch {
			case s.ignore.scope(parent).leavesOffContents(parent):
				ignoredDirs[parent] = path.Dir(at.disk)
			case at.info.IsDir():
				ignoredDirs[name] = at.disk
			case isJournal:
				s.reportInUse(database)
			}
		},
	}
	at, err := s.tree.lookup(dir)
	if err != nil {
		return s.queue.tolerate(err)
	}
	if at.info != nil {
		w.walk(ctx, dir, at)
	}
	if at.isFile() {
		s.reportInUse(dir)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	s.temps.cleaned = s.temps.cleaned || dir == "."

	if err := s.addMissing(ctx, known); err != nil {
		return err
	}

	return s.reportUnsent(ctx, ignoredDirs)
}

// reportUnsent reports the files that the relay lacks in ignored directories, given with their paths on disk.
func (s *scanner) reportUnsent(ctx context.Context, ignoredDirs map[string]string) error {
	if len(ignoredDirs) == 0 {
		return nil
	}

	search := newUnsentSearch(s.log, s.tree, s.ignore)
	for name, disk := range ignoredDirs {
		unsent, err := search.check(ctx, name, disk)
		if err != nil {
			return err
		}
		if unsent.leftOff {
			s.queue.noteLeftOff(name)
			s.watch(disk)
		}
		if len(unsent.files) > 0 {
			s.queue.report(name, &unsent)
		}
	}
	return nil
}

// addMissing adds the synced paths that a scan has not visited to the work, unless they are
// excluded or stubs. If such a path vanishes, now or later, it is not deleted but forgotten,
// so that it is downloaded again.
func (s *scanner) addMissing(ctx context.Context, known map[string]stamp) error {
	var hidden []fileState
	var dropped []string
	for name, stamp := range known {
		excluded := s.ignore.check(name, stamp.isDir())
		if isAny(excluded, errBare, errBackup) {
			continue // once it is deleted, no rule would stop the download
		}
		if errors.Is(excluded, errJournal) {
			if err := s.forgetJournal(name); err != nil {
				return err
			}
			continue
		}

		if excluded == nil && s.removals.waiting[name] && !stamp.isDir() { // it is looked up before its deletion is sent
			s.queue.addWork(name, task{deletion: true, late: true})
			continue
		}

		switch at, err := s.tree.lookup(name); {
		case errors.Is(err, errUnmounted): // the mount point has the notice
		case excluded == nil && stamp != stampHidden && !errors.Is(err, errPlaceholder):
			s.queue.addWork(name, task{deletion: true, late: true, dir: stamp.isDir()})
			if stamp.isDir() && !s.disk.modes {
				f, _ := s.log.index.file(name) // its merge reports a failure
				parent, _ := s.tree.lookup(path.Dir(name))
				s.renames.lostDirs.add(name, f.base.Privacy, parent.info == nil)
			}
		case err == nil && at.info == nil:
			dropped = append(dropped, name)
		case stamp != stampHidden:
			f, err := s.hide(ctx, name, at)
			if err != nil {
				return err
			}
			hidden = append(hidden, f)
		}
	}
	return errors.Join(s.log.index.saveBases(hidden), s.log.index.dropBases(dropped))
}

// hide marks the base of a path that is now excluded. That drops its stamp, so hide first looks
// for an edit that the size and time do not show.
func (s *scanner) hide(ctx context.Context, name string, at location) (fileState, error) {
	f, err := s.log.index.file(name)
	if err != nil {
		return f, err
	}

	if at.isFile() && f.stamp != stampOf(at.info) && f.modified == clampedNanos(at.info.ModTime()) {
		if l, err := s.tree.readContext(ctx, name); err != nil || !l.sameContent(f.base) {
			f.modified = modifiedInPlace
		}
	}

	f.stamp = stampHidden
	return f, ctx.Err()
}

// reportInUse reports a database that is in use. Its file may be unchanged, so no merge would.
func (s *scanner) reportInUse(name string) {
	if _, err := s.tree.stat(name); errors.Is(err, errDatabaseUse) && !s.ignore.match(name, false) {
		s.queue.report(name, errDatabaseUse)
	}
}

// forgetJournal handles a journal that was synced before journals stayed local. Once it is gone
// here, its deletion is sent: computers with an earlier release would apply it to a newer database.
func (s *scanner) forgetJournal(name string) error {
	if at, err := s.tree.lookup(name); err != nil || at.info != nil {
		return nil //nolint:nilerr // the scan has reported it
	}

	f, err := s.log.index.file(name)
	if err != nil {
		return err
	}
	if !f.hasApplied() { // its author still changes it
		return s.log.index.dropBases([]string{name})
	}

	s.queue.addWork(name, task{deletion: true, late: true})
	return nil
}
