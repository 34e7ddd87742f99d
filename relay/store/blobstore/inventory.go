package blobstore

import (
	"context"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// State is the result of a blob's last verification.
type State uint8

// States of a blob. The values are stored.
const (
	Intact  State = 0
	Missing State = 1
	Corrupt State = 2
)

// Blob is a record of the inventory.
type Blob struct {
	ID       protocol.BlobID
	Size     int64
	Stored   time.Time // of the latest put
	State    State
	Verified time.Time // zero if the blob was never read back
}

func (b Blob) info() protocol.BlobInfo {
	return protocol.BlobInfo{ID: b.ID, Size: b.Size, Stored: b.Stored.UnixMilli()}
}

// Usage holds the totals of a stream that has blobs enabled.
type Usage struct {
	Stream
	Count, Bytes uint64 // of the intact blobs
	Lost         uint64 // number of missing or corrupt blobs
}

// Inventory reads the records of blobs. *sqlite.Reader implements and documents it.
type Inventory interface {
	BlobStreams(ctx context.Context) ([]Usage, error)
	Blobs(ctx context.Context, s Stream, after *protocol.BlobID, limit int) ([]Blob, error)
	Blob(ctx context.Context, s Stream, id protocol.BlobID) (Blob, error)
}

// Database is an inventory that can change. *sqlite.Store implements and documents it.
type Database interface {
	Inventory
	RecordBlobs(ctx context.Context, s Stream, blobs ...Blob) error
	MarkBlobs(ctx context.Context, s Stream, blobs ...Blob) error
	ForgetBlobs(ctx context.Context, s Stream, ids ...protocol.BlobID) (bytes int64, err error)
	ErasedNames(ctx context.Context) (map[store.Ref]time.Time, error)
	Quota(space string) (limit, used uint64, ok bool)
}

// All returns every record of a stream, ordered by ID. It reads them in short snapshots.
func All(ctx context.Context, inventory Inventory, s Stream) ([]Blob, error) {
	return appendAll(ctx, nil, inventory, s)
}

func appendAll(ctx context.Context, all []Blob, inventory Inventory, s Stream) ([]Blob, error) {
	var after *protocol.BlobID
	for {
		page, err := inventory.Blobs(ctx, s, after, protocol.MaxPageBlobs)
		if err != nil {
			return nil, err
		}

		all = append(all, page...)
		if len(page) < protocol.MaxPageBlobs {
			return all, nil
		}
		after = &page[len(page)-1].ID
	}
}
