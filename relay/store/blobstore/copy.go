package blobstore

import (
	"bytes"
	"context"
	"errors"
	"sync"

	"golang.org/x/sync/errgroup"

	"hearth/relay/protocol"
)

// copyWorkers hide the latency of a bucket. Each holds one blob in memory.
const copyWorkers = 4

// Key locates a blob in a store.
type Key struct {
	Dir string
	ID  protocol.BlobID
}

// CopyAll copies blobs between stores, several at a time. It calls done, never concurrently,
// with the size of each, or with lost set if src has no sound copy.
func CopyAll(ctx context.Context, dst, src Store, keys []Key, done func(k Key, size int, lost bool)) error {
	var mu sync.Mutex
	next := func() (k Key, ok bool) {
		mu.Lock()
		defer mu.Unlock()
		if len(keys) == 0 {
			return k, false
		}
		k, keys = keys[0], keys[1:]
		return k, true
	}

	workers, ctx := errgroup.WithContext(ctx)
	for range min(copyWorkers, len(keys)) {
		workers.Go(func() error {
			buffer := bytes.NewBuffer(make([]byte, 0, protocol.MaxBlob)) // growing it would triple the memory in use
			for k, ok := next(); ok && ctx.Err() == nil; k, ok = next() {
				data, err := Read(ctx, src, k.Dir, k.ID, buffer)
				if err == nil {
					err = Write(ctx, dst, k, data)
				}
				if err != nil && !errors.Is(err, ErrLost) {
					return err
				}

				mu.Lock()
				done(k, len(data), err != nil)
				mu.Unlock()
			}
			return ctx.Err()
		})
	}
	return workers.Wait()
}

// Write stores the result of [Read].
func Write(ctx context.Context, s Store, k Key, data []byte) error {
	if b, ok := s.(*Bucket); ok {
		return b.putVerified(ctx, k.Dir, k.ID, data)
	}

	_, err := s.Put(ctx, k.Dir, k.ID, bytes.NewReader(data))
	return err
}
