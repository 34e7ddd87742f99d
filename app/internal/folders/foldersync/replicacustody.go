package foldersync

import (
	"context"
	"maps"
	"slices"

	"hearth/relay/client"
	"hearth/relay/protocol"
)

// custody says what the relay has of some content. That of a file is the highest of its chunks.
type custody uint8

const (
	stored   custody = iota // the relay can return it now
	retired                 // the log has given it up, but the owner has not deleted its blob
	lastCopy                // the relay has lost it, or never had it
	expired                 // the owner has deleted it
)

// evidence is what the relay has answered. It is valid for one round.
type evidence struct {
	blobs  map[client.BlobID]protocol.BlobCondition
	chunks map[hash]custody
}

func newEvidence() evidence {
	return evidence{blobs: make(map[client.BlobID]protocol.BlobCondition), chunks: make(map[hash]custody)}
}

// custodyOf asks the relay about the content that is gone once next replaces old. A merge, a restore
// and the choice in a conflict call it before they replace or delete a file.
//
// A file may go only if the relay can return its content now, the owner has expired that content, or
// a conflict copy holds it. The log alone proves nothing, because the relay may have lost a blob since
// the upload. So the relay hashes the blobs, and its answer counts for one round. Reading the content
// back would prove more, but every computer would then download all that the user deletes.
//
// Content that the path's history lacks is a last copy even if its chunks exist, because the user
// would find no version to restore.
//
// A merge goes on if the content is stored, retired or expired. It uploads a last copy first, or
// else leaves the file and reports it. Unless the content is stored, the restore of a file keeps a
// conflict copy, and the choice in a conflict is refused.
func (r *replica) custodyOf(ctx context.Context, old, next record) (custody, error) {
	if old.Kind != kindFile || old.sameContent(next) {
		return stored, nil
	}

	logged, err := r.index.hasVersion(old.Path, old.sameContent)
	if err != nil || !logged {
		return lastCopy, err
	}

	hashes := dropped(old, next)
	if err := r.examine(ctx, hashes); err != nil {
		return lastCopy, err
	}

	result := stored
	for _, h := range hashes {
		result = max(result, r.evidence.chunks[h])
	}
	return result, nil
}

// dropped returns the chunks of old that next lacks.
func dropped(old, next record) (hashes []hash) {
	kept := make(map[hash]bool)
	for _, c := range next.Chunks {
		kept[c.Hash] = true
	}

	for _, c := range old.Chunks {
		if !kept[c.Hash] {
			hashes = append(hashes, c.Hash)
		}
	}
	return hashes
}

// examine adds the custody of chunks to the evidence. The relay hashes their blobs, which spares
// the connection. A piece is read back only if its blob is corrupt.
func (r *replica) examine(ctx context.Context, hashes []hash) error {
	places := make(map[hash][]place)
	unplaced := make(map[hash][]client.BlobID)
	var blobs []client.BlobID
	for _, h := range hashes {
		if _, known := r.evidence.chunks[h]; known {
			continue
		}

		live, err := r.index.places(h)
		switch {
		case err != nil:
			return err
		case len(live) == 0:
			unplaced[h] = nil
		case r.index.format() == format1: // the log holds it
			r.evidence.chunks[h] = stored
		default:
			places[h] = live
			for _, p := range live {
				blobs = append(blobs, p.blob)
			}
		}
	}

	if err := r.examineRetired(ctx, unplaced); err != nil {
		return err
	}
	if err := r.checkBlobs(ctx, blobs); err != nil {
		return err
	}

	var doubtful []hash
	isIntact := func(p place) bool { return r.evidence.blobs[p.blob] == protocol.BlobIntact && !r.corrupt[p] }
	for h, live := range places {
		r.evidence.chunks[h] = stored
		if !slices.ContainsFunc(live, isIntact) {
			r.evidence.chunks[h] = lastCopy
			doubtful = append(doubtful, h)
		}
	}

	return r.fetch(ctx, doubtful, func(h hash, _ []byte) error {
		r.evidence.chunks[h] = stored
		return nil
	})
}

// examineRetired is examine for the keys of holders, which the log has no place for. Any writer
// can retire a blob, but only the owner can make the relay forget it.
func (r *replica) examineRetired(ctx context.Context, holders map[hash][]client.BlobID) error {
	if len(holders) == 0 {
		return nil
	}

	var blobs []client.BlobID
	err := r.index.retiredBlobs(func(a announcement) {
		for _, p := range a.Pieces {
			if ids, wanted := holders[p.Hash]; wanted {
				holders[p.Hash] = append(ids, a.ID)
				blobs = append(blobs, a.ID)
			}
		}
	})
	if err != nil {
		return err
	}

	if err := r.checkBlobs(ctx, blobs); err != nil {
		return err
	}

	for h, ids := range holders {
		result := expired
		if len(ids) == 0 { // as after a move
			result = lastCopy
		}

		for _, id := range ids {
			switch r.evidence.blobs[id] {
			case protocol.BlobUnknown:
			case protocol.BlobMissing, protocol.BlobCorrupt:
				result = min(result, lastCopy)
			default:
				result = retired
			}
		}
		r.evidence.chunks[h] = result
	}
	return nil
}

// checkBlobs adds the condition of blobs to the evidence, and notes their damage.
func (r *replica) checkBlobs(ctx context.Context, ids []client.BlobID) error {
	unchecked := make(map[client.BlobID]bool)
	for _, id := range ids {
		if _, known := r.evidence.blobs[id]; !known {
			unchecked[id] = true
		}
	}
	ids = slices.Collect(maps.Keys(unchecked))

	for len(ids) > 0 {
		conditions, err := r.stream.CheckBlobs(ctx, ids)
		if err != nil {
			return err
		}

		for i, condition := range conditions {
			r.noteCondition(ids[i], condition)
		}
		ids = ids[len(conditions):]
		r.onPull()
	}
	return nil
}

func (r *replica) noteCondition(id client.BlobID, condition protocol.BlobCondition) {
	r.evidence.blobs[id] = condition
	switch condition {
	case protocol.BlobIntact:
		delete(r.damaged, id)
	case protocol.BlobCorrupt:
		r.damaged[id] = true
	case protocol.BlobMissing, protocol.BlobUnknown:
		r.damaged[id] = true
		r.lost[id] = true
	}
}
