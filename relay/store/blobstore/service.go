package blobstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Service keeps a running relay's store and inventory consistent. It writes a blob before
// its record and deletes the record first, so a crash can only leave a blob without a
// record, which a [Verifier] adopts.
//
// Set the fields before the first call. The methods are safe for concurrent use.
type Service struct {
	Store    Store
	Database Database

	// Disk returns the free and total bytes of the store's disk. Total is 0 if unknown.
	Disk func() (free, total uint64)

	// Protected, if set, returns those blobs of a stream that Delete must keep.
	Protected func(ctx context.Context, s Stream) (map[protocol.BlobID]bool, error)

	// mu is locked to delete blobs, and read-locked to record one.
	mu       sync.RWMutex
	pins     int
	released chan struct{} // closed when pins drops to 0

	uploads uploads
}

// Check returns [ErrOffline] if a store is unavailable. A lazy one may be missing until its
// inventory has blobs.
func Check(ctx context.Context, s Store, inventory Inventory) error {
	offline := s.Check(ctx)
	if offline == nil || !PropertiesOf(s).Lazy {
		return offline
	}

	streams, err := inventory.BlobStreams(ctx)
	if slices.ContainsFunc(streams, func(u Usage) bool { return u.Count > 0 }) {
		return s.Check(ctx) // the first blob may have arrived since the first check
	}
	return err
}

// Prepare creates the store for its first blob. It returns the error of [Check].
func (svc *Service) Prepare(ctx context.Context) error {
	if err := Check(ctx, svc.Store, svc.Database); err != nil {
		return err
	}
	return svc.Store.Create(ctx)
}

// Upload is a request to store a blob.
type Upload struct {
	Stream
	ID      protocol.BlobID
	Content io.Reader
	Size    int64 // upper bound in bytes

	IgnoreQuota bool

	// UseReserve lets the upload use the disk's reserve. The owner token alone is not enough: the
	// folder sync on the relay's computer has it too, and would take the room that a clean-up needs.
	UseReserve bool
}

// Put stores and records a blob, and enables blobs for its stream. It returns the errors of
// [Store.Put] and of the database, a *store.QuotaError or a *store.ErasedError.
func (svc *Service) Put(ctx context.Context, u Upload) (info protocol.BlobInfo, err error) {
	known, err := svc.Database.Blob(ctx, u.Stream, u.ID)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return info, err
	}
	if err == nil && known.State == Intact {
		u.IgnoreQuota = true // it already counts
	}

	// A restore brings an erased stream back under its blocked name.
	erased, err := svc.Database.ErasedNames(ctx)
	if err != nil {
		return info, err
	}
	if _, blocked := erased[u.Ref]; blocked {
		return info, &store.ErasedError{Ref: u.Ref}
	}

	if err := svc.Prepare(ctx); err != nil {
		return info, err
	}
	release, err := svc.admit(u)
	if err != nil {
		return info, err
	}
	defer release()

	size, err := svc.Store.Put(ctx, u.Dir(), u.ID, u.Content)
	if err != nil {
		return info, err
	}

	svc.mu.RLock()
	defer svc.mu.RUnlock()

	// A deletion of the same blob may have overtaken the put.
	if _, err := svc.Store.Size(ctx, u.Dir(), u.ID); err != nil {
		return info, err
	}

	b := Blob{ID: u.ID, Size: size, Stored: clock.Now()}
	return b.info(), svc.Database.RecordBlobs(context.WithoutCancel(ctx), u.Stream, b)
}

// Size returns the stored size of a recorded blob, or [ErrNotFound]. It also finds a corrupt
// blob, because most of it may be usable.
func (svc *Service) Size(ctx context.Context, s Stream, id protocol.BlobID) (int64, error) {
	b, err := svc.Database.Blob(ctx, s, id)
	if err != nil {
		return 0, err
	}
	if err := Check(ctx, svc.Store, svc.Database); err != nil {
		return 0, err
	}

	size, err := svc.Store.Size(ctx, s.Dir(), id)
	if errors.Is(err, ErrNotFound) && b.State != Missing {
		b.State = Missing
		_ = svc.Database.MarkBlobs(ctx, s, b) // so that clients repair it; verification tries again
	}
	return size, err
}

// List returns at most limit intact blobs that follow after. It returns [ErrOffline] during an
// outage, so that no client takes a listed blob for a usable copy.
func (svc *Service) List(ctx context.Context, s Stream, after *protocol.BlobID, limit int) (page protocol.BlobPage, err error) {
	if err := Check(ctx, svc.Store, svc.Database); err != nil {
		return page, err
	}

	for {
		blobs, err := svc.Database.Blobs(ctx, s, after, limit+1)
		if err != nil || len(blobs) == 0 {
			return page, err
		}

		for _, b := range blobs {
			if b.State != Intact {
				continue
			}
			if len(page.Blobs) == limit {
				page.More = true
				return page, nil
			}
			page.Blobs = append(page.Blobs, b.info())
		}
		after = &blobs[len(blobs)-1].ID
	}
}

// Pin makes deletions wait until release is called, once. A backup or export calls it
// before it reads the streams.
func (svc *Service) Pin() (release func()) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if svc.pins == 0 {
		svc.released = make(chan struct{})
	}
	svc.pins++

	return func() {
		svc.mu.Lock()
		defer svc.mu.Unlock()
		svc.pins--
		if svc.pins == 0 {
			close(svc.released)
		}
	}
}

// Delete waits until nothing pins the blobs, deletes those that are not protected, and
// returns their size in bytes. It ignores unknown blobs.
func (svc *Service) Delete(ctx context.Context, s Stream, ids []protocol.BlobID) (freed int64, err error) {
	if svc.Protected != nil {
		protected, err := svc.Protected(ctx, s)
		if err != nil {
			return 0, fmt.Errorf("finding the protected blobs: %w", err)
		}
		ids = slices.DeleteFunc(slices.Clone(ids), func(id protocol.BlobID) bool { return protected[id] })
	}

	svc.mu.Lock()
	for svc.pins > 0 {
		released := svc.released
		svc.mu.Unlock()
		select {
		case <-released:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
		svc.mu.Lock()
	}
	defer svc.mu.Unlock()

	if err := svc.Prepare(ctx); err != nil {
		return 0, err
	}
	if err := CheckOwner(svc.Store); err != nil { // before the records go
		return 0, err
	}

	freed, err = svc.Database.ForgetBlobs(ctx, s, ids...)
	if err != nil {
		return 0, err
	}
	return freed, svc.Store.Delete(context.WithoutCancel(ctx), s.Dir(), ids...)
}
