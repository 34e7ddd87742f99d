package foldersync

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// findWork adds the local changes within the dirty paths to the work, and the paths whose head
// differs from their base. It returns the content of the heads that it has read.
func (s *scanner) findWork(ctx context.Context, dirty map[string]bool) (wanted map[hash]bool, err error) {
	start := time.Now()
	for dir := range dirty {
		if err := s.scan(ctx, dir); err != nil {
			return nil, err
		}
	}

	s.ignore.syntaxErrors(func(name string, err error) { s.log.invalid[name] = err })
	s.queue.retryProblems()
	if wanted, err = s.addPending(dirty); err != nil {
		return nil, err
	}

	if err := s.updateMounts(dirty); err != nil {
		return nil, err
	}

	if dirty["."] {
		s.queue.noteFullScan(start)
	}
	return wanted, nil
}

// widenForRenames asks for a full scan if the round would find a synced path missing, and no
// watcher reports its new name. The deletion would otherwise be sent long before that name.
func (s *scanner) widenForRenames() error {
	q := s.queue
	if !q.unwatched || q.dirty["."] {
		return nil
	}

	check := func(name string) {
		if at, err := s.tree.lookup(name); err == nil && at.info == nil {
			q.rescanAll()
		}
	}

	for _, dir := range slices.Collect(maps.Keys(q.dirty)) {
		known, err := s.log.index.stamps(dir)
		if err != nil {
			return err
		}
		for name := range known {
			check(name)
		}
	}

	isKnown := func(name string) bool {
		_, waits := q.waiting[name]
		return waits || q.excluded[name] || q.problems[name] != nil
	}
	return s.log.index.pendingExcept(isKnown, func(name string, f fileState) {
		if f.base.Kind != kindNone {
			check(name)
		}
	})
}

func (s *scanner) addPending(dirty map[string]bool) (wanted map[hash]bool, err error) {
	q := s.queue
	isKnown := func(name string) bool {
		_, waits := q.waiting[name]
		return (waits || q.excluded[name]) && !covers(dirty, name)
	}

	wanted = make(map[hash]bool)
	err = s.log.index.pendingExcept(isKnown, func(name string, f fileState) {
		q.include(name)
		if s.ignore.excludes(f.head, f.base) {
			s.reportNotReceived(f.head)
			if f.head.Kind == kindFile && waitsForFormerRules(s.ignore.check(name, false)) {
				s.withheld = append(s.withheld, name)
			}
			if _, isJournal := databaseOf(name); !isJournal && q.problems[name] == nil {
				q.exclude(name)
			}
			return
		}

		t := q.work[name].withPending(f)
		if t.incoming {
			s.renames.add(f)
		}
		if t.incoming && len(s.temps.parts) > 0 {
			wanted[t.content] = true
		}

		// A path with a problem is retried when it is scanned.
		if q.problems[name] == nil {
			q.addWork(name, t)
		}
	})
	return wanted, err
}

// reportNotReceived reports an excluded head that the user has written no rule for, and may miss.
func (s *scanner) reportNotReceived(head record) {
	name := head.Path
	if s.queue.problems[name] != nil || s.ignore.scope(path.Dir(name)).err != nil {
		return
	}

	switch {
	case head.Kind == kindDir && errors.Is(s.ignore.check(name, true), errLibrary):
		s.queue.report(name, errRemoteLibrary)
	case strings.HasSuffix(name, "-wal") && head.size() > 0 && errors.Is(s.ignore.check(name, false), errJournal):
		s.queue.report(name, errJournal)
	}
}
