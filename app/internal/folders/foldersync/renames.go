package foldersync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/client"
)

// The log has no renames: a rename is a new path and a deletion. This file makes the deletion
// wait for the new path, on the computer that sends them and on those that receive them.

// nameCacheTime limits the wait for a name to become free.
const nameCacheTime = 5 * time.Second

// renames finds the received deletions whose files are about to appear under other names.
type renames struct {
	index *index
	tree  *tree
	queue *queue

	lostDirs  lostDirs
	oldRights *oldRights

	deletes      bool              // the round has deletions that wait
	sizes        map[int64]bool    // of the files that were deleted here
	sent         map[hash]int64    // the sync times of the content that the round has sent with such a size
	deletions    []record          // the bases of the received deletions
	displaced    []record          // the bases of the files that received directories replace
	contents     map[hash]bool     // of the files that the round receives
	edgeChunks   map[int64]bool    // see edgeChunks; of the files to receive
	dirs         map[string]bool   // the directories to receive, in lowercase
	created      map[string]bool   // the directories that the round has received, until they inherit metadata
	similar      map[int64]string  // the deleted files that wait, by their edge chunks
	sources      map[hash][]string // the deleted files that can be moved, by their content
	oldNames     map[string]string // the deleted paths that wait, by their lowercase form
	waitingFiles map[string]error  // files that replace a directory in which a deletion waits
}

func newRenames(x *index, t *tree, q *queue, old *oldRights) *renames {
	return &renames{
		index: x, tree: t, queue: q, oldRights: old, sizes: make(map[int64]bool), sent: make(map[hash]int64),
		edgeChunks: make(map[int64]bool), dirs: make(map[string]bool), similar: make(map[int64]string),
		created: make(map[string]bool), sources: make(map[hash][]string), oldNames: make(map[string]string),
		waitingFiles: make(map[string]error), contents: make(map[hash]bool),
	}
}

// add notes a head that this computer has to apply.
func (n *renames) add(f fileState) {
	switch f.head.Kind {
	case kindNone:
		if f.base.Kind != kindNone {
			n.deletions = append(n.deletions, f.base)
		}
	case kindDir:
		n.dirs[strings.ToLower(f.head.Path)] = true
		if f.base.Kind == kindFile {
			n.displaced = append(n.displaced, f.base)
		}
	case kindFile:
		n.expect(edgeChunks(f.head))
	}
}

// expect notes the edge chunks of a file to receive.
func (n *renames) expect(edgeChunks []int64) {
	for _, edge := range edgeChunks {
		n.edgeChunks[edge] = true
	}
}

// noteSent notes a new version, which may be the new name of a file that was deleted here.
func (n *renames) noteSent(version record) {
	if len(version.Chunks) > 0 && n.sizes[version.size()] {
		n.sent[version.contentID()] = version.Synced
	}
}

// newNameTime returns the sync time with which the round has sent the content of base, or 0.
func (n *renames) newNameTime(base record) int64 {
	if len(n.sent) == 0 {
		return 0
	}
	return n.sent[base.contentID()]
}

// involves reports whether t may be the new name of a path that the round deletes. Both then
// belong in one round.
func (n *renames) involves(t task) bool {
	if t.incoming {
		return len(n.sources[t.content]) > 0
	}
	return n.sizes[t.size]
}

// delay marks the received deletions that may be part of a rename as late. It marks the
// parents of every late path too, because they cannot be deleted or replaced earlier.
func (n *renames) delay() error {
	work := n.queue.work
	for _, base := range n.deletions {
		lower := strings.ToLower(base.Path)
		t, ok := work[base.Path]
		if !ok || !n.dirs[lower] && !slices.ContainsFunc(edgeChunks(base), func(edge int64) bool { return n.edgeChunks[edge] }) {
			continue
		}
		t.late = true
		n.queue.addWork(base.Path, t)
		n.oldNames[lower] = base.Path
		n.sources[base.contentID()] = append(n.sources[base.contentID()], base.Path)
		for _, edge := range edgeChunks(base) {
			n.similar[edge] = base.Path
		}
	}
	n.deletions = nil

	for name, t := range work {
		// A received deletion has no size. Any other head may meet a path that was renamed here.
		if t.deletion && (!t.incoming || t.dir || t.size > 0) {
			f, err := n.index.file(name)
			if err != nil {
				return err
			}
			if !t.incoming {
				n.sizes[f.base.size()] = true
			}
			n.oldRights.add(f)
		}

		n.deletes = n.deletes || t.late
		for dir := path.Dir(name); t.late && dir != "."; dir = path.Dir(dir) {
			if parent, ok := work[dir]; ok {
				parent.late = true
				n.queue.addWork(dir, parent)
			}
		}
	}
	return nil
}

// advanceDisplaced marks a renamed file whose old name becomes a directory as an early deletion. The
// file then steps aside before its new name is merged, and can be moved there.
func (n *renames) advanceDisplaced() {
	for _, t := range n.queue.work {
		if t.incoming && t.size > 0 {
			n.contents[t.content] = true
		}
	}

	for _, base := range n.displaced {
		t, ok := n.queue.work[base.Path]
		if ok && n.receives(base) {
			t.deletion = true
			n.queue.addWork(base.Path, t)
		}
	}
}

// receives reports whether the round receives a file with the content of r.
func (n *renames) receives(r record) bool { return len(r.Chunks) > 0 && n.contents[r.contentID()] }

// takeSource returns a deleted file with the content of head, if this computer still has one.
func (n *renames) takeSource(ctx context.Context, head record) (*local, error) {
	if len(n.sources) == 0 || len(head.Chunks) == 0 {
		return nil, nil
	}

	content := head.contentID()
	for i, name := range n.sources[content] {
		f, err := n.index.file(name)
		if err != nil {
			return nil, err
		}
		if f.head.Kind != kindNone || f.base.Kind != kindNone && !f.headFollows() {
			continue
		}

		// Moving destroys nothing, so an unchanged stamp is proof enough.
		l, err := n.tree.stat(name)
		if err == nil && l.stamp != stampUnknown && l.stamp == f.stamp {
			l.Chunks = f.base.Chunks
		} else {
			l, err = n.tree.readContext(ctx, name)
		}

		if err == nil && l.sameContent(head) && n.tree.checkMovable(l) == nil {
			n.sources[content] = n.sources[content][i+1:]
			return &l, nil
		}
	}

	delete(n.sources, content)
	return nil, nil
}

// findSimilar returns a deleted file that begins or ends like head, if this computer still has one.
func (n *renames) findSimilar(head record) *local {
	for _, edge := range edgeChunks(head) {
		name, ok := n.similar[edge]
		if !ok {
			continue
		}
		if l, _ := n.tree.stat(name); l.Kind == kindFile {
			return &l
		}
	}
	return nil
}

// changeCase gives l's name to the deleted path that the file system takes for it, and
// reports whether there is one. A directory keeps what it holds, such as ignored files.
func (n *renames) changeCase(l local, computer string) (bool, error) {
	lower := strings.ToLower(l.Path)
	old, ok := n.oldNames[lower]
	if !ok {
		return false, nil
	}
	delete(n.oldNames, lower)
	old = path.Join(path.Dir(l.Path), path.Base(old)) // a parent may have changed its case too

	from, err := n.tree.stat(old)
	if from.info == nil || err != nil {
		return false, err
	}

	// Some systems ignore a rename that changes only the case. A crash between the two
	// steps leaves a conflict copy.
	via, err := n.tree.conflictCopy(record{Path: old, Computer: computer, Modified: n.tree.widen(from).Modified})
	if err != nil {
		return false, err
	}
	if err := n.tree.rename(from.disk, via.disk); err != nil {
		return false, failFile(l.Path, err)
	}

	for _, names := range n.sources {
		for i, name := range names {
			if within(name, old) {
				names[i] = l.Path + name[len(old):]
			}
		}
	}

	clear(n.tree.dirs)
	n.queue.rescan(l.Path)
	n.queue.rescan(via.Path)

	// FUSE and network shares remember for a moment that the name exists.
	for start := time.Now(); time.Since(start) < nameCacheTime; time.Sleep(nameCacheTime / 50) {
		if _, err := n.tree.root.Lstat(l.disk); isGone(err) {
			return true, failFile(l.Path, n.tree.rename(via.disk, l.disk))
		}
	}
	return false, failFile(l.Path, n.tree.rename(via.disk, from.disk))
}

// stuck describes the new paths that wait, or could not be sent or received. A file for which the relay
// has no room is not among them: a renamed one needs none.
type stuck struct {
	received map[int64]string // by the edge chunks of their content
	local    map[int64]string // by their size; their content may be unknown

	unscanned map[string]string // by their old names; see [renameSearch]
}

func (s stuck) isEmpty() bool { return len(s.received)+len(s.local)+len(s.unscanned) == 0 }

// add notes a path that waits.
func (s stuck) add(name string, t task) {
	for _, edge := range t.edgeChunks {
		s.received[edge] = name
	}
	if !t.incoming && t.size > 0 {
		s.local[t.size] = name
	}
}

func (n *renames) findStuck(unscanned map[string]string) (stuck, error) {
	s := stuck{received: make(map[int64]string), local: make(map[int64]string), unscanned: unscanned}
	for name, t := range n.queue.waiting {
		s.add(name, t)
	}

	for _, name := range slices.Concat(slices.Collect(maps.Keys(n.queue.problems)), n.queue.failed) {
		f, err := n.index.file(name)
		if err != nil {
			return s, err
		}

		if !f.hasApplied() {
			for _, edge := range edgeChunks(f.head) {
				s.received[edge] = name
			}
			continue
		}

		at, _ := n.tree.lookup(name)
		isNew := at.isFile() && at.info.Size() > 0 && f.base.Kind != kindFile
		if isNew && !isAny(n.queue.problems[name], errPurged, errRepository, errBackup, client.ErrQuota) {
			s.local[at.info.Size()] = name
		}
	}
	return s, n.findWaitingReplacements(s)
}

// findWaitingReplacements finds the files that replace a directory in which a deletion has to wait. Such a
// file waits too, because a directory that is not empty would win and make the file a conflict copy.
// The file is then stuck itself, so further deletions may have to wait for it.
func (n *renames) findWaitingReplacements(s stuck) error {
	if s.isEmpty() {
		return nil
	}

	for again := true; again; {
		again = false
		for name, t := range n.queue.work {
			if !t.deletion || !t.late {
				continue
			}

			file, replacement := n.replacementAbove(name)
			if file == "" || n.waitingFiles[file] != nil {
				continue
			}

			err := n.checkRenamed(name, s)
			wait, ok := errors.AsType[*fileError](err)
			if ok {
				n.waitingFiles[file] = fmt.Errorf("%w, and %w", errReplacing, wait.err)
				s.add(file, replacement)
				again = true
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}

// replacementAbove returns the parent of name that the round turns into a file, or "".
func (n *renames) replacementAbove(name string) (string, task) {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		t, ok := n.queue.work[dir]
		if !ok || t.deletion {
			continue
		}

		if t.incoming && !t.dir {
			return dir, t
		}

		at, _ := n.tree.lookup(dir) // its merge reports a failure
		if at.isFile() {
			return dir, task{size: at.info.Size()}
		}
	}
	return "", task{}
}

// checkReplacing fails if a file has to wait for a deletion in the directory that it replaces.
func (n *renames) checkReplacing(name string) error { return failFile(name, n.waitingFiles[name]) }

// checkRenamed fails if a deletion has to wait for a stuck path.
func (n *renames) checkRenamed(name string, s stuck) error {
	if s.isEmpty() {
		return nil
	}

	f, err := n.index.file(name)
	if err != nil {
		return err
	}

	if target := s.unscanned[name]; target != "" && f.hasApplied() {
		return failFile(name, fmt.Errorf("%w %s is synced, %s", errRenaming, escape.Quote(target), unscannedAdvice))
	}
	if f.hasApplied() && n.newNameTime(f.base) != 0 {
		return nil
	}

	target := s.local[f.base.size()]
	if !f.hasApplied() {
		target = ""
		for _, edge := range edgeChunks(f.base) {
			target = max(target, s.received[edge])
		}
	}

	if target == "" || target == name {
		return nil
	}
	return failFile(name, fmt.Errorf("%w %s is synced", errRenaming, escape.Quote(target)))
}
