package backup

import (
	"context"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

const (
	// maxSalvage limits the bytes of damaged blobs in the file of an incremental backup, which is
	// written in full each time.
	maxSalvage = 1 << 30

	// maxDamagedCopies limits entry.DamagedCopies, so that the marker stays small.
	maxDamagedCopies = 32
)

// salvage returns what the relay has left of a lost blob, with [blobstore.ErrLost]. That goes
// into the backup's file, because in BlobsFolder it would pass for a sound copy.
func (j *job) salvage(ctx context.Context, dir string, b blobstore.Blob) ([]byte, error) {
	if j.blobs.copies != nil && j.blobs.salvaged+b.Size > maxSalvage {
		return nil, blobstore.ErrLost
	}

	data, err := blobstore.ReadDamaged(ctx, j.Blobs, blobstore.Key{Dir: dir, ID: b.ID})
	if err != nil {
		return nil, err
	}

	j.blobs.salvaged += int64(len(data))
	return data, blobstore.ErrLost
}

// keepDamagedCopy makes the next backup check a copy again. The copy stays, because it may have
// pieces that the relay lacks.
func (b *blobJob) keepDamagedCopy(id protocol.BlobID) {
	if slices.Contains(b.damaged, id) {
		return
	}
	if len(b.damaged) == maxDamagedCopies {
		b.unrepaired = true
		return
	}
	b.damaged = append(b.damaged, id)
}

// last returns the backup that was made last, or a zero entry.
func (m marker) last() entry {
	if len(m.Backups) == 0 {
		return entry{}
	}
	return m.Backups[len(m.Backups)-1]
}
