package foldersync

import (
	"context"
	"maps"
	"slices"
	"time"

	"hearth/relay/protocol"
)

const (
	// promptAnnouncement is a time between a put and its announcement that is too short to stop a
	// relay, restore it and start it again.
	promptAnnouncement = time.Second

	// maxConfirmed is the number of blobs above which a list of all blobs costs the relay less than
	// hashing the new blobs.
	maxConfirmed = 16
)

// confirmUploads reports whether the relay is known to have the blobs that this computer has announced
// since the last call. If not, the caller must compare the log with the relay's blobs.
//
// A restore between a put and its announcement removes the blob, but perhaps no entry. No cursor shows
// that loss, and the announcement still succeeds. So the relay is asked once the announcement is in
// the log: any later restore keeps the blob or removes the announcement. A small edit is announced
// promptly, and needs no request.
//
// A blob that the relay knows as damaged is left to the daily comparison. Otherwise a faulty disk
// would receive the same file without end.
func (r *replica) confirmUploads(ctx context.Context) (bool, error) {
	if len(r.unconfirmed) > maxConfirmed {
		return false, nil
	}

	ids := slices.Collect(maps.Keys(r.unconfirmed))
	if err := r.checkBlobs(ctx, ids); err != nil {
		return false, err
	}
	clear(r.unconfirmed)

	for _, id := range ids {
		condition := r.evidence.blobs[id]
		if condition == protocol.BlobUnknown || condition == 0 {
			return false, nil
		}
	}
	return true, nil
}

// noteAnnounced records that the relay has just accepted the announcements of blobs. firstPut is the
// end of the earliest put.
func (r *replica) noteAnnounced(blobs []announcement, firstPut time.Time) {
	elapsed := time.Since(firstPut.Round(0)) // the monotonic clock can stop while the computer sleeps
	if elapsed.Abs() >= promptAnnouncement {
		return
	}

	for _, a := range blobs {
		r.prompt[a.ID] = true
	}
}
