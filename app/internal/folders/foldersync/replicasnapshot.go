package foldersync

import (
	"context"
	"errors"
	"fmt"

	"hearth/relay/client"
)

// openSnapshot returns an up-to-date replica that never writes to the folder's index, so that
// a sync can run beside it. It copies the index only if it has to write. The caller must call Close.
func openSnapshot(ctx context.Context, o Options) (*replica, error) {
	r, err := openFrozen(ctx, o)
	if err != nil {
		return nil, err
	}

	if err := r.update(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// openFrozen is like openSnapshot, but does not pull.
func openFrozen(ctx context.Context, o Options) (*replica, error) {
	r, err := openReadOnly(ctx, o)
	if err != nil {
		return nil, err
	}

	if err := r.index.freeze(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// openReadOnly returns a replica with the folder's own index, into which it must not pull. The
// caller must call Close.
func openReadOnly(ctx context.Context, o Options) (*replica, error) {
	x, m, err := openHistory(o.Data, o.Dir)
	if err != nil {
		return nil, err
	}

	stream, err := o.openStream(ctx, m.Stream)
	if err != nil {
		return nil, errors.Join(err, x.Close())
	}
	return newReplica(x, stream), nil
}

// update pulls into a snapshot. Only a sync can recover from a restore of the relay.
func (r *replica) update(ctx context.Context) error {
	err := r.pullIfBehind(ctx)
	if isDataLoss(err) {
		return fmt.Errorf("sync the folder first: %w", err)
	}
	return err
}

// pullIfBehind is like pull, but leaves a frozen index alone if the stream has nothing new.
func (r *replica) pullIfBehind(ctx context.Context) error {
	if !r.index.isSnapshot {
		return r.pull(ctx)
	}

	if _, err := acknowledge(r.index, r.stream); err != nil {
		return err
	}

	behind := false
	for _, err := range r.stream.Pull(ctx) {
		if err != nil {
			return err
		}
		behind = true
		break
	}
	if !behind {
		return nil
	}
	return r.pull(ctx)
}

// readUpTo fills an empty index with the log up to end. The next pull continues there.
func (r *replica) readUpTo(ctx context.Context, end client.Cursor) error {
	err := r.index.transaction(func() error {
		first := true
		for e, err := range r.stream.Read(ctx, client.Cursor{}, int(end.Seq)) {
			if err != nil {
				return err
			}
			if err := r.indexEntry(e, first); err != nil {
				return err
			}
			first = false
		}
		return nil
	})
	if err != nil {
		return err
	}
	return r.stream.Resume(end)
}

// Close closes a snapshot.
func (r *replica) Close() error { return errors.Join(r.stream.Close(), r.index.Close()) }
