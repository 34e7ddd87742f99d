package blobstore

import (
	"context"

	"hearth/relay/protocol"
)

// Listing answers from one listing per directory which blobs a store has, because requests
// to a bucket cost money.
type Listing struct {
	Store Store
	sizes map[string]map[protocol.BlobID]int64
}

// NewListing returns a listing that reads each directory of s when it is first asked about it.
func NewListing(s Store) *Listing {
	return &Listing{Store: s, sizes: make(map[string]map[protocol.BlobID]int64)}
}

// Has reports whether the store has a blob, and with the given size.
func (l *Listing) Has(ctx context.Context, dir string, id protocol.BlobID, size int64) (bool, error) {
	if l.sizes[dir] == nil {
		sizes, err := l.Store.Sizes(ctx, dir)
		if err != nil {
			return false, err
		}
		l.sizes[dir] = sizes
	}

	listed, found := l.sizes[dir][id]
	return found && listed == size, nil
}

// Add records a blob that was stored after Has had missed it.
func (l *Listing) Add(dir string, id protocol.BlobID, size int64) { l.sizes[dir][id] = size }
