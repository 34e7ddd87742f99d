package foldersync

import (
	"context"
	"errors"
	"fmt"
)

// openSnapshot returns an up-to-date replica with a private copy of the folder's index, so that
// a sync can run beside it. The caller must call Close.
func (o Options) openSnapshot(ctx context.Context) (*replica, error) {
	r, err := o.openCopy(ctx)
	if err != nil {
		return nil, err
	}

	if err := r.update(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// openCopy is like openSnapshot, but does not pull.
func (o Options) openCopy(ctx context.Context) (*replica, error) {
	shared, err := o.openReadOnly(ctx)
	if err != nil {
		return nil, err
	}
	defer shared.index.Close()

	copied, err := shared.index.clone()
	if err != nil {
		return nil, errors.Join(err, shared.stream.Close())
	}
	return newReplica(copied, shared.stream), nil
}

// openReadOnly returns a replica with the folder's own index, into which it must not pull. The
// caller must call Close.
func (o Options) openReadOnly(ctx context.Context) (*replica, error) {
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
	err := r.pull(ctx)
	if isDataLoss(err) {
		return fmt.Errorf("sync the folder first: %w", err)
	}
	return err
}

// Close closes a snapshot.
func (r *replica) Close() error { return errors.Join(r.stream.Close(), r.index.Close()) }
