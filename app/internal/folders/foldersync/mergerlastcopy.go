package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"hearth/internal/base/cause"
)

// This file holds the rule that protects a local file: it is replaced or deleted only if the
// relay can return its content now, the owner has expired it, or a conflict copy holds it.

// secure fails unless the head may replace l. It uploads a last copy first.
func (m *merger) secure(ctx context.Context, l local, f fileState) error {
	c, err := m.custody(ctx, l, f.head)
	if err != nil || c != lastCopy {
		return err
	}

	if err := m.uploadLastCopy(ctx, l, f.base); err != nil {
		return err
	}
	if err := m.batch.commit(ctx); err != nil {
		return err
	}

	lacks, err := m.uploads.lacksAny(l.record)
	if err != nil {
		return err
	}

	refusal := m.uploads.paused
	if lacks {
		refusal = cmp.Or(m.uploads.refusal, errChanged)
	}
	if refusal != nil {
		return m.queue.postpone(m.log.index, l, fmt.Errorf("%w: %s", errLastCopy, cause.Text(refusal)))
	}
	return nil
}

// uploadLastCopy adds what the history lacks of l to the batch. The caller finds out about a refusal.
func (m *merger) uploadLastCopy(ctx context.Context, l local, base record) error {
	purged, err := m.isPurged(l)
	if err != nil {
		return err
	}
	if purged {
		return m.queue.postpone(m.log.index, l, errPurged)
	}

	logged, err := m.log.index.hasVersion(l.Path, l.sameContent)
	if err != nil {
		return err
	}

	err = m.uploads.addChunks(ctx, m.tree, l)
	if err == nil && !logged {
		m.uploads.addVersion(l.syncedAs(base))
	}

	if m.uploads.refusal != nil && errors.Is(err, m.uploads.refusal) {
		return nil
	}
	return err
}

// custody is [replica.custodyOf]. Its first call also covers the files that are merged next, so
// that they share their requests.
func (m *merger) custody(ctx context.Context, l local, next record) (custody, error) {
	if l.Kind == kindFile && len(m.upcoming) > 0 {
		if err := m.examineUpcoming(ctx); err != nil {
			return lastCopy, err
		}
	}
	return m.log.custodyOf(ctx, l.record, next)
}

func (m *merger) examineUpcoming(ctx context.Context) error {
	var hashes []hash
	for _, name := range m.upcoming {
		f, err := m.log.index.file(name)
		if err != nil {
			return err
		}

		_, waits := m.queue.postponed[name]
		if waits || f.hasApplied() || f.base.Kind != kindFile {
			continue
		}
		if at, _ := m.tree.lookup(name); at.isFile() { // a renamed file has moved
			hashes = append(hashes, dropped(f.base, f.head)...)
		}
	}
	m.upcoming = nil

	losses := m.log.losses()
	if err := m.log.examine(ctx, hashes); err != nil || m.log.losses() == losses {
		return err
	}

	// A clean-up may have deleted the blobs since the pull.
	maps.DeleteFunc(m.log.evidence.chunks, func(_ hash, c custody) bool { return c == lastCopy })
	m.pulled = true
	if err := m.log.pull(ctx); err != nil {
		return err
	}
	return m.log.examine(ctx, hashes)
}
