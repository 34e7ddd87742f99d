package blobstore

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Repair replaces lost blobs by copies that its caller finds. Only the hash decides whether a
// copy is sound, so it may come from anywhere. Call [Service.Pin] first.
type Repair struct {
	Blobs []*LostBlob // ordered by stream

	service *Service
	wanted  map[protocol.BlobID][]*LostBlob // several streams can have the same blob
}

// LostBlob is a blob that was lost when a repair began. Its state follows the repair.
type LostBlob struct {
	Stream Stream
	Blob
}

// NewRepair returns a repair of the blobs that the inventory lists as missing or corrupt, in one
// stream or, if only is zero, in all.
func (svc *Service) NewRepair(ctx context.Context, only store.Ref) (*Repair, error) {
	streams, err := svc.Database.BlobStreams(ctx)
	if err != nil {
		return nil, err
	}

	r := &Repair{service: svc, wanted: make(map[protocol.BlobID][]*LostBlob)}
	for _, u := range streams {
		if u.Lost == 0 || only != (store.Ref{}) && only != u.Ref {
			continue
		}

		blobs, err := All(ctx, svc.Database, u.Stream)
		if _, corrupt := errors.AsType[*store.CorruptError](err); err != nil && !corrupt { // the database needs a repair first
			return nil, err
		}

		for _, b := range slices.DeleteFunc(blobs, func(b Blob) bool { return b.State == Intact }) {
			lost := &LostBlob{Stream: u.Stream, Blob: b}
			r.Blobs = append(r.Blobs, lost)
			r.wanted[b.ID] = append(r.wanted[b.ID], lost)
		}
	}

	if r.Done() {
		return r, nil
	}
	return r, svc.Prepare(ctx)
}

// Done reports whether no blob is lost any more.
func (r *Repair) Done() bool { return len(r.wanted) == 0 }

// Wants reports whether a blob is still lost.
func (r *Repair) Wants(id protocol.BlobID) bool { return r.wanted[id] != nil }

// Offer stores a copy of a lost blob, and returns the number of blobs that this has repaired.
// It keeps a damaged copy only if the store has none.
func (r *Repair) Offer(ctx context.Context, id protocol.BlobID, data []byte) (repaired int, err error) {
	sound := sha256.Sum256(data) == id
	for _, b := range r.wanted[id] {
		if sound {
			err = r.replace(ctx, b, data)
		} else if b.State == Missing {
			err = r.salvage(ctx, b, data)
		}
		if err != nil {
			return 0, err
		}
	}

	if sound {
		repaired = len(r.wanted[id])
		delete(r.wanted, id)
	}
	return repaired, nil
}

// admit reserves room for a copy. The quota does not apply to what a space had before.
func (r *Repair) admit(b *LostBlob, data []byte) (release func(), err error) {
	return r.service.admit(Upload{Stream: b.Stream, Size: int64(len(data)), IgnoreQuota: true})
}

func (r *Repair) replace(ctx context.Context, b *LostBlob, data []byte) error {
	release, err := r.admit(b, data)
	if err != nil {
		return err
	}
	defer release()

	if err := Write(ctx, r.service.Store, Key{Dir: b.Stream.Dir(), ID: b.ID}, data); err != nil {
		return err
	}

	// The new time keeps a concurrent verification from recording its older result.
	b.Blob = Blob{ID: b.ID, Size: int64(len(data)), Stored: clock.Now()}
	return r.service.Database.RecordBlobs(context.WithoutCancel(ctx), b.Stream, b.Blob)
}

func (r *Repair) salvage(ctx context.Context, b *LostBlob, data []byte) error {
	release, err := r.admit(b, data)
	if err != nil {
		return err
	}
	defer release()

	b.State, _, err = KeepDamaged(ctx, r.service.Store, Key{Dir: b.Stream.Dir(), ID: b.ID}, data)
	if err != nil {
		return err
	}
	return r.service.Database.MarkBlobs(context.WithoutCancel(ctx), b.Stream, b.Blob)
}
