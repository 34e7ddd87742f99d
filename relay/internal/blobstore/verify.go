package blobstore

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"hearth/internal/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// verifyDays is the number of daily shares in which all blobs are read.
	verifyDays = 30

	// minShare is the smallest daily share in bytes, so that a small store is read in full.
	minShare = 256 << 20

	// markBatch is the number of results per commit.
	markBatch = 256
)

// Verifier compares a store with its inventory.
type Verifier struct {
	Store     Store
	Inventory Inventory
	Service   *Service // if set, the results are recorded, and blobs without a record are adopted

	Only     store.Ref   // if set, the one stream to verify
	Daily    bool        // read only a share of the blobs, but look for all
	Rest     int         // ratio of sleep to work
	Progress func(int64) // if set, receives the size of each blob that was read
}

// Result is the result of verifying a stream's blobs.
type Result struct {
	Stream
	Blobs, Bytes     uint64 // found intact
	Missing, Corrupt uint64
}

// Run verifies the streams that have blobs enabled. During an outage it returns [ErrOffline].
func (v Verifier) Run(ctx context.Context) (results []Result, err error) {
	streams, err := v.Inventory.BlobStreams(ctx)
	if err != nil {
		return nil, err
	}

	for _, u := range streams {
		if v.Only != (store.Ref{}) && v.Only != u.Ref || u.Count+u.Lost == 0 && v.Store.Check(ctx) != nil {
			continue
		}
		result, err := v.verifyStream(ctx, u)
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	return results, nil
}

func (v Verifier) verifyStream(ctx context.Context, u Usage) (Result, error) {
	result := Result{Stream: u.Stream}
	blobs, err := All(ctx, v.Inventory, u.Stream)
	if err != nil {
		return result, err
	}
	present, err := v.Store.List(ctx, u.Dir())
	if err != nil {
		return result, err
	}
	if err := v.adopt(ctx, u.Stream, present, blobs); err != nil {
		return result, err
	}
	if v.Daily {
		blobs = dailyShare(blobs, present, int64(u.Bytes))
	}

	for batch := range slices.Chunk(blobs, markBatch) {
		var intact []Blob
		for _, b := range batch {
			b, err := v.verifyBlob(ctx, u.Stream, b)
			switch {
			case errors.Is(err, ErrNotFound): // deleted meanwhile
			case err != nil:
				return result, err
			case b.State == Missing:
				result.Missing++
			case b.State == Corrupt:
				result.Corrupt++
			default:
				result.Blobs++
				result.Bytes += uint64(b.Size)
				intact = append(intact, b)
			}
		}

		if v.Service != nil && len(intact) > 0 {
			if err := v.Service.Database.MarkBlobs(ctx, u.Stream, intact...); err != nil {
				return result, err
			}
		}
	}
	return result, nil
}

// dailyShare selects the blobs that are or were lost, and a share of those that were verified
// longest ago. What was verified today counts toward the share, because a restart repeats it.
func dailyShare(blobs []Blob, present []protocol.BlobID, total int64) []Blob {
	now := clock.Now()
	budget := max(total/verifyDays, minShare)
	for i, b := range blobs {
		if b.Verified.After(now) {
			blobs[i].Verified = time.Time{} // the clock was wrong
		} else if now.Sub(b.Verified) < 20*time.Hour && total > minShare {
			budget -= b.Size
		}
	}

	slices.SortFunc(blobs, func(a, b Blob) int { return a.Verified.Compare(b.Verified) })
	return slices.DeleteFunc(blobs, func(b Blob) bool {
		if _, found := slices.BinarySearchFunc(present, b.ID, compareIDs); !found || b.State != Intact {
			return false
		}
		skip := budget <= 0
		budget -= b.Size
		return skip
	})
}

func compareIDs(a, b protocol.BlobID) int { return bytes.Compare(a[:], b[:]) }

// verifyBlob reads a blob and returns its new record. It records a loss at once.
func (v Verifier) verifyBlob(ctx context.Context, s Stream, old Blob) (Blob, error) {
	start := time.Now()
	b, err := inspect(ctx, v.Store, s, old)
	if err == nil && b.State != Intact && v.Service != nil {
		b, err = v.Service.markLost(ctx, s, b.ID)
	}
	if err != nil {
		return b, err
	}

	if v.Progress != nil {
		v.Progress(b.Size)
	}
	select {
	case <-ctx.Done():
	case <-time.After(time.Since(start) * time.Duration(v.Rest)):
	}
	return b, ctx.Err()
}

// inspect reads a blob and returns its record with the state that it found.
func inspect(ctx context.Context, files Store, s Stream, b Blob) (Blob, error) {
	_, err := Verify(ctx, files, s.Dir(), b.ID)
	b.Verified = clock.Now()
	failed, _ := errors.AsType[*fs.PathError](err)
	switch {
	case err == nil:
		b.State = Intact
		return b, nil
	case errors.Is(err, ErrNotFound):
		b.State = Missing
	case errors.Is(err, ErrHash), failed != nil && failed.Op == "read":
		b.State = Corrupt
	default:
		return b, err // such as a wrong permission, which says nothing about the content
	}
	return b, files.Check(ctx)
}

// markLost records that a blob is missing or corrupt, unless a put or a deletion has just
// changed it. It returns the new record, or [ErrNotFound].
func (svc *Service) markLost(ctx context.Context, s Stream, id protocol.BlobID) (Blob, error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()

	b, err := svc.Database.Blob(ctx, s, id)
	if err != nil {
		return b, err
	}
	if b, err = inspect(ctx, svc.Store, s, b); err != nil {
		return b, err
	}
	return b, svc.Database.MarkBlobs(ctx, s, b)
}

// adopt records the blobs that a crash has left without a record, so that a clean-up sees them.
func (v Verifier) adopt(ctx context.Context, s Stream, present []protocol.BlobID, known []Blob) error {
	for _, id := range present {
		_, found := slices.BinarySearchFunc(known, id, func(b Blob, id protocol.BlobID) int { return compareIDs(b.ID, id) })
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
