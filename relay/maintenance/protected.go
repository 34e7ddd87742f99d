package maintenance

import (
	"context"
	"errors"
	"path/filepath"

	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// ProtectedBlobs returns the blobs of a stream that must not be deleted, because a
// before-restore folder in dir needs them: those in its inventory, and the adopted ones, which
// stand in for an inventory that is unreadable.
func ProtectedBlobs(ctx context.Context, dir string, s blobstore.Stream) (map[protocol.BlobID]bool, error) {
	asides, err := Asides(dir)
	if err != nil || len(asides) == 0 {
		return nil, err
	}
	adopted, err := ReadAdopted(dir)
	if err != nil {
		return nil, err
	}

	ids := adoptedIDs(adopted, s.Dir())
	for _, aside := range asides {
		// Data that lacks the stream or is corrupt must not prevent clean-ups.
		blobs, err := readInventory(ctx, aside, s)
		if _, denied := errors.AsType[*sqlite.AccessError](err); denied {
			return nil, err
		}

		for _, b := range blobs {
			ids[b.ID] = true
		}
	}
	return ids, ctx.Err()
}

// readInventory returns the records of a stream in a before-restore folder.
func readInventory(ctx context.Context, aside string, s blobstore.Stream) ([]blobstore.Blob, error) {
	db, err := sqlite.OpenReader(filepath.Join(aside, datafolder.DatabaseFile))
	if err != nil {
		return nil, err
	}
	defer db.Close()

	return blobstore.All(ctx, db, s)
}
