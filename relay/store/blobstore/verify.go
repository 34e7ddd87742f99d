package blobstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/wake"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// verifyDays is the number of daily shares in which all blobs are read.
	verifyDays = 30

	// minShare is the smallest daily share in bytes, so that a small store is read in full.
	minShare = 256 << 20

	// remoteShare is the daily share of a bucket in bytes, because reading it costs money.
	remoteShare = 64 << 20

	// sameDay is the time after which a blob no longer counts toward the daily share.
	sameDay = 20 * time.Hour

	// markBatch is the number of results per commit.
	markBatch = 256
)

// Verifier compares a store with its inventory.
type Verifier struct {
	Store     Store
	Inventory Inventory
	Service   *Service // if set, the results are recorded, and blobs without a record are adopted

	Only     store.Ref          // if set, the one stream to verify
	Daily    bool               // read only a share of the blobs, but look for all
	Rest     int                // ratio of sleep to work
	Progress func(bytes uint64) // if set, receives the bytes verified so far
}

// Result is the result of a verification.
type Result struct {
	Blobs, Bytes uint64               // found intact
	Lost         map[store.Ref]uint64 // missing or corrupt blobs
}

// Run verifies the streams that have blobs enabled. It continues with the next stream after
// an error, and returns the first one, such as [ErrOffline].
func (v Verifier) Run(ctx context.Context) (Result, error) {
	result := Result{Lost: make(map[store.Ref]uint64)}
	streams, err := v.Inventory.BlobStreams(ctx)
	if err != nil {
		return result, err
	}

	for _, u := range streams {
		unused := u.Count+u.Lost == 0 && v.Store.Check(ctx) != nil // the first put creates the store
		if unused || v.Only != (store.Ref{}) && v.Only != u.Ref {
			continue
		}
		failure := v.verifyStream(ctx, u, &result)
		err = cmp.Or(err, failure)
	}
	return result, err
}

func (v Verifier) verifyStream(ctx context.Context, u Usage, result *Result) error {
	blobs := make([]Blob, 0, u.Count+u.Lost) // growing it would double the peak memory
	blobs, err := appendAll(ctx, blobs, v.Inventory, u.Stream)
	if err != nil {
		return err
	}
	present, err := v.Store.List(ctx, u.Dir())
	if err != nil {
		return err
	}
	if err := v.adopt(ctx, u.Stream, present, blobs); err != nil {
		return err
	}
	if v.Daily {
		share := max(int64(u.Bytes)/verifyDays, minShare)
		metered := PropertiesOf(v.Store).MeteredReads
		if metered {
			share = remoteShare
		}
		blobs = dailyShare(blobs, present, share, share < int64(u.Bytes) || metered)
	}

	for batch := range slices.Chunk(blobs, markBatch) {
		for i := range batch {
			if err := v.verifyBlob(ctx, u.Stream, &batch[i], result); err != nil {
				return err
			}
		}
		if v.Service != nil {
			if err := v.Service.Database.MarkBlobs(ctx, u.Stream, batch...); err != nil {
				return err
			}
		}
	}
	return nil
}

// dailyShare selects the blobs that are or were lost, and budget bytes of those that were verified
// longest ago. If once is set, what was verified today counts toward the budget, because a restart
// repeats the verification.
func dailyShare(blobs []Blob, present []protocol.BlobID, budget int64, once bool) []Blob {
	now := clock.Now()
	for i, b := range blobs {
		if b.Verified.After(now) {
			blobs[i].Verified = time.Time{} // the clock was wrong
		} else if now.Sub(b.Verified) < sameDay && once {
			budget -= b.Size
		}
	}

	slices.SortFunc(blobs, func(a, b Blob) int { return a.Verified.Compare(b.Verified) })
	return slices.DeleteFunc(blobs, func(b Blob) bool {
		if _, found := slices.BinarySearchFunc(present, b.ID, CompareIDs); !found || b.State != Intact {
			return false
		}
		skip := budget <= 0 || once && now.Sub(b.Verified) < sameDay
		budget -= b.Size
		return skip
	})
}

// CompareIDs orders IDs as [Store.List] does.
func CompareIDs(a, b protocol.BlobID) int { return bytes.Compare(a[:], b[:]) }

// verifyBlob reads a blob, updates b and counts it in result.
func (v Verifier) verifyBlob(ctx context.Context, s Stream, b *Blob, result *Result) error {
	start := time.Now()
	_, err := Verify(ctx, v.Store, s.Dir(), b.ID)
	b.Verified = clock.Now()
	switch {
	case err == nil:
		b.State = Intact
	case errors.Is(err, ErrNotFound):
		b.State = Missing
	case errors.Is(err, ErrHash), badSector(err):
		b.State = Corrupt
	default:
		return err // such as a wrong permission, which says nothing about the content
	}

	if b.State == Intact {
		result.Blobs++
		result.Bytes += uint64(b.Size)
	} else if _, err := v.Inventory.Blob(ctx, s, b.ID); !errors.Is(err, ErrNotFound) { // or else it was just deleted
		result.Lost[s.Ref]++
	}
	if v.Progress != nil {
		v.Progress(result.Bytes)
	}

	wake.Sleep(ctx, time.Since(start)*time.Duration(v.Rest))
	return v.Store.Check(ctx) // a disk that has gone fails every read
}

// adopt records the blobs that a crash has left without a record, so that a clean-up sees them.
func (v Verifier) adopt(ctx context.Context, s Stream, present []protocol.BlobID, known []Blob) error {
	for _, id := range present {
		_, found := slices.BinarySearchFunc(known, id, func(b Blob, id protocol.BlobID) int { return CompareIDs(b.ID, id) })
		if found || v.Service == nil {
			continue
		}
		if err := v.Service.adopt(ctx, s, id); err != nil {
			return err
		}
	}
	return nil
}

func (svc *Service) adopt(ctx context.Context, s Stream, id protocol.BlobID) error {
	svc.mu.RLock()
	defer svc.mu.RUnlock()

	if _, err := svc.Database.Blob(ctx, s, id); !errors.Is(err, ErrNotFound) {
		return err
	}
	size, err := Verify(ctx, svc.Store, s.Dir(), id)
	if errors.Is(err, ErrNotFound) || errors.Is(err, ErrHash) {
		return nil // deleted meanwhile, or not a blob
	}
	if err != nil {
		return err
	}
	return svc.Database.RecordBlobs(ctx, s, Blob{ID: id, Size: size, Stored: clock.Now(), Verified: clock.Now()})
}
