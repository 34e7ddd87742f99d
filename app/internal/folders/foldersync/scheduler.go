package foldersync

import (
	"errors"
	"path"
	"slices"

	"golang.org/x/text/unicode/norm"
)

// roundFiles is the number of paths after which a round leaves files to the next one.
const roundFiles = 2 * batchFiles

// scheduler chooses the paths that a round merges: new changes first, then the files whose
// transfers have ended, and then a part of the backlog.
type scheduler struct {
	index     *index
	queue     *queue
	transfers *transferPool
	uploads   *uploader
	renames   *renames
	temps     *temps
	tree      *tree
	ignore    *ignoreRules
	metered   bool // large files must wait

	canceledAnyJob bool
	next           string // of the backlog; it is merged even if new changes fill every round
}

// cancelStale ends the jobs whose results would be of no use. Their paths are merged again.
func (s *scheduler) cancelStale(dirty map[string]bool) error {
	q := s.queue
	stale := s.transfers.remove(func(j *job) bool { return s.isStale(j, dirty) })
	for _, j := range stale {
		s.canceledAnyJob = true
		q.pushBacklog(j.file.Path)
		s.temps.release(j.staged)
	}

	for _, j := range stale {
		if j.isUpload() || !q.outdated[j.file.Path] {
			continue
		}

		f, err := s.index.file(j.file.Path)
		if err != nil {
			return err
		}
		s.temps.reassign(s.tree, j.staged.temp, f.head)
	}

	q.requeueOutdated()
	return nil
}

func (s *scheduler) isStale(j *job, dirty map[string]bool) bool {
	name := j.file.Path
	switch {
	case s.queue.outdated[name], s.queue.outdated["."] && j.isUpload():
		return true
	case s.metered && j.contentSize > waitSize && !j.hasEnded():
		return true
	case j.isUpload() && j.transfer == nil && j.contentSize > s.uploads.limit:
		return true
	case !covers(dirty, name):
		return false
	case j.file.Kind == kindFile && j.file.stamp == stampUnknown: // an edit may not show
		return true
	}

	_, err := s.tree.root.Lstat(path.Dir(j.file.disk))
	return err != nil || s.tree.checkStamp(j.file) != nil || s.ignore.match(name, false)
}

// plan returns the paths to merge. Early are received deletions with children first, and then
// the rest with parents first, so a name is free before it is reused. Late are the other
// deletions, with children first. wanted is the result of [scanner.findWork].
func (s *scheduler) plan(dirty map[string]bool, wanted map[hash]bool) (early, late []string, err error) {
	q := s.queue
	s.reviseWaiting(dirty, wanted)
	s.sweepParts(wanted)

	names := q.dateWork()
	names = append(names, s.takeEnded()...)
	names = append(names, s.takeBacklog()...)
	if err := s.renames.delay(); err != nil {
		return nil, nil, err
	}
	names = append(names, s.takeRenamed()...)
	s.renames.advanceDisplaced()

	var others []string
	for _, name := range names {
		switch t := q.work[name]; {
		case t.late:
			late = append(late, name)
		case t.deletion:
			early = append(early, name)
		default:
			others = append(others, name)
		}
	}

	slices.Sort(early)
	slices.Reverse(early)
	slices.Sort(late)
	slices.Reverse(late)
	return append(early, others...), late, nil
}

// reviseWaiting compares the waiting paths with what the scan has found. A path keeps its place
// unless it has changed.
func (s *scheduler) reviseWaiting(dirty map[string]bool, wanted map[hash]bool) {
	q := s.queue
	var blocked []string
	for name, t := range q.waiting {
		found, isFound := q.work[name]
		if isFound && t.differs(found) && s.transfers.jobs[name] == nil {
			q.dropWaiting(name)
			continue
		}
		if !isFound && t.blocked != nil && covers(dirty, name) { // it is gone or ignored, or a repair
			q.requeue(name)
			continue
		}

		q.dropWork(name)
		s.renames.expect(t.edgeChunks)
		if t.incoming && len(s.temps.parts) > 0 {
			wanted[t.content] = true
		}
		if t.blocked != nil {
			blocked = append(blocked, name)
		}
	}

	s.unblock(blocked)
}

// unblock moves the paths that can be transferred now to the backlog.
func (s *scheduler) unblock(blocked []string) {
	if len(blocked) == 0 {
		return
	}

	room := s.transfers.roomAt(s.tree.root.Name())
	var free []string
	for _, name := range blocked {
		t := s.queue.waiting[name]
		mustWait := errors.Is(t.blocked, errWaitMetered) && s.metered
		isTooLarge := errors.Is(t.blocked, errNoSpace) && t.need > room
		if mustWait || isTooLarge {
			continue
		}

		room -= t.need
		s.queue.unblock(name)
		free = append(free, name)
	}

	slices.Sort(free)
	s.queue.pushBacklog(free...)
}

// sweepParts deletes the partial downloads that no head needs any more. It moves the others out
// of the way of deletions.
func (s *scheduler) sweepParts(wanted map[hash]bool) {
	idle := s.temps.idle()
	if len(idle) == 0 {
		return
	}

	keys := make(map[string]bool)
	for content := range wanted {
		keys[partKey(content)] = true
	}

	for key, parts := range idle {
		for _, disk := range parts {
			dir := s.queue.work[norm.NFC.String(path.Dir(disk))]
			if !keys[key] {
				s.temps.remove(s.tree, disk)
			} else if dir.deletion || dir.size > 0 { // a file can replace it too
				s.temps.park(s.tree, disk)
			}
		}
	}
}

func (s *scheduler) takeEnded() (names []string) {
	for name, j := range s.transfers.jobs {
		if j.hasEnded() {
			s.queue.resume(name)
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// takeRenamed takes the waiting files whose old names the round deletes. A move needs neither
// space nor the connection.
func (s *scheduler) takeRenamed() (names []string) {
	if len(s.renames.sources) == 0 {
		return nil
	}

	q := s.queue
	for name, t := range q.waiting {
		if t.incoming && s.renames.involves(t) && s.transfers.jobs[name] == nil {
			q.unblock(name)
			q.resume(name)
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// takeBacklog takes many times as many paths as the last round could merge, because the window
// can grow that much during a round.
func (s *scheduler) takeBacklog() (names []string) {
	limit := min(32*s.queue.merged+16, roundFiles)
	hasJob := func(name string) bool { return s.transfers.jobs[name] != nil }
	names = s.queue.takeBacklog(limit, s.transfers.hasRoom, hasJob)
	if len(names) > 0 {
		s.next = names[0]
	}
	return names
}

// canWait reports whether a path of the work may be left to a later round.
func (s *scheduler) canWait(name string) bool {
	t := s.queue.work[name]
	movesContent := t.size > 0 && !t.deletion && !t.late
	isDue := name == s.next || s.transfers.jobs[name] != nil
	return movesContent && !isDue && !s.renames.involves(t)
}
