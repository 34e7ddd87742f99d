package foldersync

import (
	"context"
	"errors"
	"path"

	"hearth/relay/client"
)

// merger applies the merge rules during one round. It adds its results to the batch.
type merger struct {
	log       *replica
	tree      *tree
	ignore    *ignoreRules
	disk      *disk
	queue     *queue
	renames   *renames
	uploads   *uploader
	downloads *downloader
	transfers *transferPool
	batch     *batch
	deletions *ownDeletions
	closings  closings

	device       uint64
	author       author
	foundAt      int64          // when a round first found the current path, in Unix seconds
	pulledBefore uint64         // the position that the index had reached before the round
	joinPosition uint64         // the last position of the log that is older than the join
	lastReset    uint64         // when the relay was last found restored or wiped, in Unix milliseconds
	metered      bool           // large files must wait
	attempts     map[string]int // jobs of the pass, by path
	uploadPurged []string       // paths that are uploaded even if their content was purged

	currentContent map[hash]bool // the content IDs that a head has
	inTheWay       []*fileError  // files that could not become conflict copies
	upcoming       []string      // paths that are being merged, until examineUpcoming has seen them
	pulled         bool          // during the round, so another one must follow
}

// merge reconciles three states of a path: the local file, the base from which it derives,
// and the stream's head.
//
// If only the file has changed since the base, merge uploads it. If only the head has changed, merge
// downloads it. If both have changed, no edit may be lost: an edit wins over a deletion, and of two
// edits the head keeps the name, because all computers agree on the head. The local edit becomes a
// conflict copy. Version vectors decide what is newer, because the computers' clocks may be wrong.
//
// A base that is ahead of the head never counts as a change to download. It means that an upload was
// interrupted or that the relay was restored, so this computer may have the only copy. The same
// cases therefore repair a crash and a restore, and the sync needs no journal.
func (m *merger) merge(ctx context.Context, name string) error {
	if err := m.log.index.checkHead(name); err != nil {
		return err
	}
	if err := m.checkInTheWay(name); err != nil {
		return err
	}
	if err := m.renames.checkReplacing(name); err != nil {
		return err
	}

	f, err := m.log.index.file(name)
	if err != nil {
		return err
	}

	l, err := m.tree.stat(name)
	if l.info == nil && f.isNeedlessDeletion() {
		// The file never existed here, so it does not matter whether its name is valid.
		m.batch.bases = append(m.batch.bases, fileState{base: f.head})
		return nil
	}
	if errors.Is(err, errTooLarge) {
		m.markOutgrown(l, f)
	}
	if err != nil || m.ignore.excludes(l.record) {
		return err
	}

	if m.hasJustVanished(l, f) {
		return failFile(name, errChanged)
	}

	if err := m.queue.checkDue(m.log, m.tree, l, f); err != nil {
		if errors.Is(err, client.ErrQuota) && m.uploads.refusal == nil {
			m.uploads.refusal = errors.Unwrap(err) // the folder keeps showing it
		}
		return err
	}

	if l, err = m.applyRights(l, f); err != nil {
		return err
	}

	if l, err = m.readForUpload(ctx, l, f); err != nil {
		return err
	}

	switch head, base := f.head, f.base; {
	case f.isUnsent() && l.matches(base) && !l.touched(f):
		// The relay lacks the base. Reusing its vector avoids conflicts on the other computers.
		return m.upload(ctx, l, f, base)
	case f.isUnsent():
		// The relay lacks the base, and the file has changed again.
		return m.uploadChange(ctx, l, f)
	case l.matches(head) && f.hasApplied() && l.touched(f):
		// Only the file's date or privacy has changed.
		return m.uploadChange(ctx, l, f)
	case l.matches(head) && m.mayBeNamesake(f):
		// The user has put the file back, so it must not be deleted with the namesake.
		return m.uploadChange(ctx, l, f)
	case l.matches(head):
		// Both sides agree. The file can still replace chunks that the relay has lost.
		if head.Vector != nil {
			m.adopt(l, f)
		}
		if len(m.log.damaged) > 0 {
			return m.sendChunks(ctx, l)
		}
		return nil
	case f.hasApplied() && head.matches(base):
		// Only the local file has changed.
		return m.uploadChange(ctx, l, f)
	case l.Kind == kindNone && base.Vector == nil:
		// Without a base, a missing file is new to this computer and was not deleted here.
		return m.download(ctx, l, f)
	}

	return m.mergeExisting(ctx, l, f)
}

// mayBeNamesake reports whether the head may be one of the [namesakes], at a path that this computer
// knows as deleted. A copy of the folder has no base there, but the vector shows its device.
func (m *merger) mayBeNamesake(f fileState) bool {
	overrides := f.head.Kind == kindFile && f.head.Restored && m.lastReset > 0
	known := f.base.Vector != nil || f.head.Vector[m.device] > 0
	return overrides && known && f.base.Kind == kindNone
}

// mergeExisting handles a new head for a path whose local state differs from it.
func (m *merger) mergeExisting(ctx context.Context, l local, f fileState) error {
	head, base := f.head, f.base
	d := newDescent(base.Vector, m.device, m.lastReset)
	n, err := readLineage(m.log.index, l, f, d, m.pulledBefore, m.joinPosition)
	if err != nil {
		return err
	}

	keep, err := m.mustKeep(ctx, l, n)
	if err != nil {
		return err
	}

	unchanged := n.descends && l.sameContent(base)
	deletedBeforeJoin := head.Kind == kindNone && n.joining && n.ancestor
	switch {
	case keep && head.Kind == kindNone:
		return m.uploadChange(ctx, l, f) // which refuses purged content
	case keep:
		return m.resolveConflict(ctx, l, f)
	case l.Kind == kindNone && n.nothingNew && m.transfers.result(l) == nil: // a download may have freed the name
		return m.uploadChange(ctx, l, f)
	case l.Kind == kindNone: // an edit wins over the local deletion
		return m.download(ctx, l, f)
	case unchanged, n.applied: // after a crash, the base lags behind the file
		return m.download(ctx, l, f)
	case deletedBeforeJoin && !m.uploadsAgain(l.Path):
		return m.mergeDeleted(ctx, l, f)
	case head.Kind == kindNone: // an edit wins over a deletion
		return m.uploadChange(ctx, l, f)
	case l.sameContent(head):
		return m.download(ctx, l, f)
	case l.Kind == kindFile && n.nothingNew:
		return m.uploadChange(ctx, l, f)
	}

	return m.mergeConcurrent(ctx, l, f)
}

// mustKeep reports whether l must stay in the folder, whatever the head says: its content was
// replaced while it was lost, or it is purged and the relay no longer has it.
func (m *merger) mustKeep(ctx context.Context, l local, n lineage) (bool, error) {
	purged, err := m.log.index.isPurged(l.record)
	if err != nil || !purged && !n.unseen {
		return false, err
	}

	c, err := m.custody(ctx, l, record{}) // an upload then knows the damaged blobs
	return n.unseen || c != stored, err
}

// mergeConcurrent handles a local change that the head's author has not seen. The head keeps
// the name, unless the relay has lost its content.
func (m *merger) mergeConcurrent(ctx context.Context, l local, f fileState) error {
	if err := m.tree.checkSize(f.head.size()); err != nil {
		return failFile(l.Path, err)
	}

	c, err := m.log.custodyOf(ctx, f.head, record{})
	switch {
	case err != nil:
		return err
	case c == stored && l.Kind == kindDir:
		return m.download(ctx, l, f)
	case c == stored:
		return m.resolveConflict(ctx, l, f)
	case m.downloads.foundLosses():
		m.queue.rescan(l.Path)
		return nil
	}

	version := m.newVersion(l.record, f)
	version.Lost = new(f.head.contentID())
	m.batch.dates.changed[path.Dir(l.Path)] = true
	return m.upload(ctx, l, f, version)
}

// resolveConflict keeps l as a conflict copy and applies the head.
func (m *merger) resolveConflict(ctx context.Context, l local, f fileState) error {
	if err := m.tree.checkSize(f.head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if err := m.checkDownload(l.removed(), f.head); err != nil {
		return err
	}

	err := m.moveAside(l)
	if errors.Is(err, errWriting) {
		return m.queue.postpone(m.log.index, l, errWriting)
	}
	if err != nil {
		return err
	}

	free := l.removed()
	if f.base.Kind == kindFile && f.head.Kind == kindFile { // the head replaces an existing copy, and keeps its mode
		free.rights = l.rights
		free.modeChange = l.modeChange
	}
	return m.download(ctx, free, f)
}

// readLocal reads a path and completes it with what its base knows.
func (m *merger) readLocal(ctx context.Context, name string, f fileState) (local, error) {
	l, err := m.tree.stat(name)
	if err != nil {
		return l, err
	}
	return m.readContent(l, f, func(chunk, []byte) error { return ctx.Err() })
}

func (m *merger) readContent(l local, f fileState, visit func(chunk, []byte) error) (_ local, err error) {
	l.Chunks, err = m.tree.split(l, visit)
	return m.withBase(l, f), err
}

// withBase completes l, which has its chunks, with what its base knows.
func (m *merger) withBase(l local, f fileState) local {
	l = m.withModes(l, f)
	l.Computer = m.author.computer
	if l.sameContent(f.base) {
		l.Computer = f.base.Computer
	}
	return l
}
