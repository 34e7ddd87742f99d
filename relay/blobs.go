package relay

import (
	"context"

	"hearth/internal/data/diskspace"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// newBlobService returns the service for the blobs in live. The relay also starts without its store.
func newBlobService(ctx context.Context, dir string, live *maintenance.LiveBlobs, db blobstore.Database) *blobstore.Service {
	disk := func() (free, total uint64) { return 0, 0 }
	if files, ok := live.Store.(*blobstore.Directory); ok {
		_ = files.RemoveTemp(ctx)
		disk = func() (free, total uint64) { return diskspace.Of(live.Path("")) }
	}

	return &blobstore.Service{
		Store: live.Store, Database: db, Disk: disk,
		Protected: func(ctx context.Context, s blobstore.Stream) (map[protocol.BlobID]bool, error) {
			return maintenance.ProtectedBlobs(ctx, dir, s)
		},
	}
}

// watchBucket reports when the bucket with the blobs, if any, goes offline or returns.
func (r *Relay) watchBucket() {
	b, ok := r.blobs.Store.(*blobstore.Bucket)
	if !ok {
		return
	}

	b.Watch(r.ctx, func(err error) {
		if err != nil {
			r.options.Logger.Error("blob store unavailable", "error", err)
		} else {
			r.options.Logger.Info("blob store available", "bucket", r.liveBlobs.URL())
		}
		r.automation.problems.Wake()
		r.hub.Nudge()
	})
}
