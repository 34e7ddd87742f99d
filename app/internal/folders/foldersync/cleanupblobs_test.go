package foldersync

import (
	"testing"

	"hearth/relay/client"
)

// Two interrupted clean-ups have retired both blobs with a kept chunk.
func TestPurgeCopiesAChunkThatOnlyRetiredBlobsHold(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, nil)
	cleanup := w.openCleanup(a)
	defer cleanup.Close()

	kept := piece{Hash: hash{1}, Length: 100}
	purged := piece{Hash: hash{2}, Length: 100}
	plain := announcement{ID: client.BlobID{1}, Pieces: []piece{kept}}
	mixed := announcement{ID: client.BlobID{2}, Pieces: []piece{kept, purged}}

	listed := make(map[client.BlobID]client.Blob)
	for _, blob := range []announcement{plain, mixed} {
		_, err := cleanup.log.index.announce(blob)
		check(t, err)
		check(t, cleanup.log.index.retire([]client.BlobID{blob.ID}))
		listed[blob.ID] = client.Blob{ID: blob.ID, Size: blob.size()}
	}

	for range 100 { // a map has no fixed order
		d := &decision{chunks: map[int64]chunkState{prefix(kept.Hash): chunkKept, prefix(purged.Hash): chunkPurged}}
		check(t, cleanup.chooseUnused(d, listed))
		if first := d.salvage[0]; first.ID != mixed.ID || len(first.Pieces) != 1 {
			t.Fatalf("the first step copies %d pieces of blob %s", len(first.Pieces), first.ID)
		}
	}
}
