package foldersync

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
)

// findWork returns the paths to merge. Early are received deletions with children first, and
// then the rest with parents first, so a name is free before it is reused. Late are the other
// deletions, with children first.
func (s *scanner) findWork(ctx context.Context) (early, late []string, err error) {
	dirty := s.queue.dirty
	if dirty["."] {
		dirty = everything()
	}

	s.queue.dirty = make(map[string]bool)
	for dir := range dirty {
		if err := s.scan(ctx, dir); err != nil {
			return nil, nil, err
		}
	}

	s.ignore.syntaxErrors(func(name string, err error) { s.log.invalid[name] = err })

	if err := s.addPending(); err != nil {
		return nil, nil, err
	}
	s.renames.delay(s.queue.work)

	var others []string
	var incoming int64
	for _, name := range slices.Sorted(maps.Keys(s.queue.work)) {
		t := s.queue.work[name]
		s.progress.expect(1, t.size)
		if t.from != "" {
			incoming += t.size
			s.progress.status.From = t.from
		}

		switch {
		case t.late:
			late = append(late, name)
		case t.deletion:
			early = append(early, name)
		default:
			others = append(others, name)
		}
	}

	if incoming < s.progress.status.TotalBytes/2 {
		s.progress.status.From = ""
	}
	slices.Reverse(early)
	slices.Reverse(late)
	return append(early, others...), late, nil
}

// addPending adds the paths whose head differs from their base to the work. It deletes the
// partial downloads that no head needs any more.
func (s *scanner) addPending() error {
	for name, err := range s.queue.problems {
		if isAny(err, errRenaming, errOccupied, errPurged, errDeleted, errLastCopy) { // cheap to retry, and their parents depend on them
			delete(s.queue.problems, name)
			s.queue.work[name] = task{deletion: true, late: true}
		}
		if isAny(err, errJournal, errRemoteLibrary) { // they last only while their heads do
			delete(s.queue.problems, name)
		}
		if errors.Is(err, errLost) { // it is postponed until the log has another head or copy
			delete(s.queue.problems, name)
		}
	}

	needed := make(map[string]bool)
	err := s.log.index.pending(func(name string, f fileState) {
		if s.ignore.excludes(f.head, f.base) {
			s.reportNotReceived(f.head)
			return
		}

		sending := f.hasApplied()
		newer := f.base
		if !sending {
			newer = f.head
			s.renames.add(f)
		}
		if len(s.temps.parts) > 0 && resumable(f.head) {
			needed[partName(f.head)] = true
		}

		// A path with a problem is retried when it is scanned.
		if s.queue.problems[name] == nil {
			t := s.queue.work[name]
			t.deletion = t.deletion || newer.Kind == kindNone
			t.late = t.deletion && sending
			t.size = max(t.size, newer.size())
			if !sending {
				t.from = newer.Computer
			}
			s.queue.work[name] = t
		}
	})
	if err != nil {
		return err
	}

	for disk := range s.temps.parts {
		if !needed[path.Base(disk)] {
			_ = s.tree.root.Remove(disk) // a leftover only wastes space
			delete(s.temps.parts, disk)
		}
	}
	return nil
}

// reportNotReceived reports an excluded head that the user has written no rule for, and may miss.
func (s *scanner) reportNotReceived(head record) {
	name := head.Path
	if s.queue.problems[name] != nil || s.ignore.scope(path.Dir(name)).err != nil {
		return
	}

	switch {
	case head.Kind == kindDir && errors.Is(s.ignore.check(name, true), errLibrary):
		s.queue.problems[name] = errRemoteLibrary
	case strings.HasSuffix(name, "-wal") && head.size() > 0 && errors.Is(s.ignore.check(name, false), errJournal):
		s.queue.problems[name] = errJournal
	}
}
