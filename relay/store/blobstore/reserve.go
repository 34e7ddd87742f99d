package blobstore

import (
	"errors"
	"sync"

	"hearth/internal/data/diskspace"
	"hearth/relay/store"
)

// Puts leave a reserve on the disk and in a quota, so that the log can still record
// deletions. A small blob may use half of it.
const (
	maxQuotaReserve = 64 << 20 // or a tenth of a smaller quota
	smallBlob       = 512 << 10
)

var errReserve = &store.FullError{Err: errors.New("the blob store's disk has only its reserve left")}

// uploads counts the bytes of the puts in progress.
type uploads struct {
	mu      sync.Mutex
	total   uint64
	bySpace map[string]uint64
}

// admit reserves room for u on the disk and in its quota until release is called.
func (svc *Service) admit(u Upload) (release func(), err error) {
	free, total := svc.Disk()
	pending := &svc.uploads
	pending.mu.Lock()
	defer pending.mu.Unlock()

	limit, used, limited := svc.Database.Quota(u.Space)
	floor := diskspace.FileFloor
	quotaReserve := min(limit/10, maxQuotaReserve)
	switch {
	case u.UseReserve:
		floor = diskspace.RepackFloor
	case u.Size <= smallBlob:
		floor = diskspace.SmallBlobFloor
		quotaReserve /= 2
	}

	size := uint64(u.Size)
	if limited && !u.IgnoreQuota && used+pending.bySpace[u.Space]+size+quotaReserve > limit {
		return nil, &store.QuotaError{Space: u.Space, Limit: limit}
	}
	if total > 0 && pending.total+size+floor.Bytes(total) > free {
		return nil, errReserve
	}

	if pending.bySpace == nil {
		pending.bySpace = make(map[string]uint64)
	}
	pending.total += size
	pending.bySpace[u.Space] += size
	return func() {
		pending.mu.Lock()
		defer pending.mu.Unlock()
		pending.total -= size
		pending.bySpace[u.Space] -= size
	}, nil
}
