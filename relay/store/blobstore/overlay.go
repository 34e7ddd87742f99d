package blobstore

import (
	"context"
	"errors"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Overlay is a [Database] that keeps the states of lost blobs in memory. With it, a [Verifier] and
// then a [Repair] work without writing to the inventory. It is not safe for concurrent use.
type Overlay struct {
	Inventory
	lost map[Stream]map[protocol.BlobID]State
}

// NewOverlay returns an overlay in which no blob is marked.
func NewOverlay(inventory Inventory) *Overlay {
	return &Overlay{Inventory: inventory, lost: make(map[Stream]map[protocol.BlobID]State)}
}

// BlobStreams counts the marked blobs as the lost blobs.
func (o *Overlay) BlobStreams(ctx context.Context) ([]Usage, error) {
	list, err := o.Inventory.BlobStreams(ctx)
	for i, u := range list {
		list[i].Lost = uint64(len(o.lost[u.Stream]))
	}
	return list, err
}

// Blobs returns the records with the marked states. The other blobs are intact.
func (o *Overlay) Blobs(ctx context.Context, s Stream, after *protocol.BlobID, limit int) ([]Blob, error) {
	list, err := o.Inventory.Blobs(ctx, s, after, limit)
	for i, b := range list {
		list[i].State = o.lost[s][b.ID]
	}
	return list, err
}

// MarkBlobs implements [Database].
func (o *Overlay) MarkBlobs(_ context.Context, s Stream, blobs ...Blob) error {
	if o.lost[s] == nil {
		o.lost[s] = make(map[protocol.BlobID]State)
	}

	for _, b := range blobs {
		delete(o.lost[s], b.ID)
		if b.State != Intact {
			o.lost[s][b.ID] = b.State
		}
	}
	return nil
}

// RecordBlobs is MarkBlobs. It adds no record.
func (o *Overlay) RecordBlobs(ctx context.Context, s Stream, blobs ...Blob) error {
	return o.MarkBlobs(ctx, s, blobs...)
}

// ForgetBlobs always fails.
func (*Overlay) ForgetBlobs(context.Context, Stream, ...protocol.BlobID) (int64, error) {
	return 0, errors.ErrUnsupported
}

// ErasedNames always fails.
func (*Overlay) ErasedNames(context.Context) (map[store.Ref]time.Time, error) {
	return nil, errors.ErrUnsupported
}

// Quota reports that there is none.
func (*Overlay) Quota(string) (limit, used uint64, ok bool) { return 0, 0, false }
