package blobstore

import (
	"context"
	"errors"
	"fmt"
	"io"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/store"
)

// NewLiveBucket returns a store for a relay's live blobs. It is offline while admit fails.
// admit receives the same store without that condition.
func NewLiveBucket(client *bucket.Client, admit func(ctx context.Context, b *Bucket) error) *Bucket {
	b := NewBucket(client, "")
	b.live = &monitor{probing: make(chan struct{}, 1), wake: make(chan struct{}, 1)}
	b.live.probe = func(ctx context.Context) ([]string, error) {
		direct := NewBucket(client, "")
		if err := admit(ctx, direct); err != nil {
			return nil, err
		}
		return direct.Dirs(ctx)
	}
	return b
}

// do sends requests unless the store is closed to this relay, and converts their error.
func (b *Bucket) do(ctx context.Context, request func() error) error {
	if b.live == nil {
		if err := request(); !errors.Is(err, bucket.ErrNotFound) {
			return err
		}
		return ErrNotFound
	}

	if status := b.live.current(ctx); !status.admitted {
		return status.err
	}

	err := request()
	if errors.Is(err, bucket.ErrNotFound) {
		// A deleted bucket, or a proxy without its server, has none of the blobs either.
		if err = b.client.CheckOwner(ctx); err == nil {
			return ErrNotFound
		}
	}
	return b.live.convert(ctx, err)
}

// convert converts the error of a request for live blobs.
func (m *monitor) convert(ctx context.Context, err error) error {
	switch {
	case err == nil, ctx.Err() != nil, errors.Is(err, errSender):
		return err
	case errors.Is(err, bucket.ErrFull):
		return cause.With(cause.BucketFull, &store.FullError{Err: err})
	}

	m.suspect()
	return fmt.Errorf("%w: %w", ErrOffline, err)
}

// write is like do, and keeps a refusal for [Status], because a probe only reads.
func (b *Bucket) write(ctx context.Context, request func() error) error {
	return b.do(ctx, func() error {
		err := request()
		if b.live != nil && (err == nil || errors.Is(err, bucket.ErrFull) || bucket.Retained(err)) {
			b.live.lastPutRefusal.Store(&err)
		}
		return err
	})
}

// liveBody reports a failed download as an outage.
type liveBody struct {
	io.ReadCloser
	ctx  context.Context
	live *monitor
}

func (l liveBody) Read(p []byte) (int, error) {
	n, err := l.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		return n, err
	}
	return n, l.live.convert(l.ctx, err)
}

// Status returns why a store is offline or refuses puts. It does not wait for a live bucket.
func Status(ctx context.Context, s Store) error {
	b, ok := s.(*Bucket)
	if !ok {
		return s.Check(ctx)
	}

	if status := b.live.status.Load(); status != nil && status.err != nil {
		return status.err
	}
	if refusal := b.live.lastPutRefusal.Load(); refusal != nil && *refusal != nil {
		return fmt.Errorf("%w: %w", ErrOffline, *refusal)
	}
	return nil
}

// Risk returns why a store in a bucket may not return its blobs later. It sends no request.
func Risk(s Store) bucket.Risk {
	if b, ok := s.(*Bucket); ok && b.client != nil {
		return b.client.Risk()
	}
	return ""
}

// KnownDirs returns the directories of a store, or those that a live bucket had at its last probe.
func KnownDirs(ctx context.Context, s Store) (dirs []string) {
	if b, ok := s.(*Bucket); !ok {
		dirs, _ = s.Dirs(ctx) // Status reports an outage
	} else if status := b.live.status.Load(); status != nil {
		dirs = status.dirs
	}
	return dirs
}
