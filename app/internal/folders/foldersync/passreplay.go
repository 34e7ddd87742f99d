package foldersync

import (
	"context"
	"time"
)

// replay logs the former heads again whose content the relay has. It precedes the merge, so that
// new names are in the log before the deletions of the old names.
func (p *pass) replay(ctx context.Context) error {
	f := p.folder
	cursor, err := f.db.cursor()
	if err != nil {
		return err
	}

	last := &f.replayed
	search := !last.searched && len(f.db.earlierNames()) > 0 && !f.isMetered()
	hasNews := search || last.time.IsZero() || cursor.Seq != last.position
	if !hasNews || time.Since(last.time) < retryInterval {
		return nil
	}

	lacking, err := p.logFormerHeads(ctx)
	if err == nil && search && len(lacking) > 0 {
		err = p.replayFromEarlier(ctx, lacking)
	}
	if err != nil || p.uploads.paused != nil {
		return err
	}

	last.position = cursor.Seq
	last.time = time.Now()
	last.searched = last.searched || search && p.uploads.refusal == nil
	return nil
}

// replayFromEarlier replays the files whose content a move has left behind.
func (p *pass) replayFromEarlier(ctx context.Context, files [][]record) error {
	err := copyEarlier(ctx, p.folder.options, p.log, files)
	if endsPass(err) || isPermanent(err) || isAny(err, ErrState, context.Canceled, context.DeadlineExceeded) {
		return err
	}
	if err != nil {
		p.uploads.restrict(err)
	}

	_, err = p.logFormerHeads(ctx)
	return err
}

// logFormerHeads returns, for each file, the versions that still wait for their content.
func (p *pass) logFormerHeads(ctx context.Context) ([][]record, error) {
	x := p.log.index
	// A version can lose a race, and then becomes a conflict copy. Releasing namesakes takes one more turn.
	for range maxAttempts + 1 {
		heads, err := x.missingHeads()
		if err != nil || p.uploads.paused != nil {
			return nil, err
		}

		kept, err := loadNamesakes(p.log)
		if err != nil {
			return nil, err
		}

		var lacking [][]record
		w := newEntryWriter(x.format())
		for _, h := range heads {
			versions, err := h.replay(x, w, kept)
			if err != nil {
				return nil, err
			}
			if len(versions) > 0 {
				lacking = append(lacking, versions)
			}
		}

		if err := kept.release(ctx, w, author{computer: p.computerName, run: p.folder.runID}); err != nil {
			return nil, err
		}
		if err := kept.save(); err != nil {
			return nil, err
		}

		entries := w.take()
		if len(entries) == 0 {
			return lacking, nil
		}

		if err := p.log.stream.Push(entries...); err != nil {
			return nil, err
		}
		p.folder.crashPoint()
		if err := p.uploads.sendQueue(ctx, p.log.stream); err != nil {
			return nil, err
		}
		p.folder.status.Sent += w.records

		if err := p.log.pull(ctx); err != nil {
			return nil, err
		}
	}
	return nil, errBusy
}
