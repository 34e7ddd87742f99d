package relay

import (
	"context"
	"path/filepath"

	"hearth/relay/internal/blobstore"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/transfer"
	"hearth/relay/protocol"
	"hearth/relay/store/sqlite"
)

func newBlobService(ctx context.Context, dir string, db *sqlite.Store) *blobstore.Service {
	root := filepath.Join(dir, datadir.BlobsDir)
	files := blobstore.NewDirectory(root)
	_ = files.RemoveTemp(ctx) // the relay also starts without the store
	return &blobstore.Service{
		Store: files, Database: db, Disk: func() (free, total uint64) { return datadir.DiskSpace(root) },
		Protected: func(s blobstore.Stream) (map[protocol.BlobID]bool, error) {
			return transfer.ProtectedBlobs(dir, s)
		},
	}
}
