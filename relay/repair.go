package relay

import (
	"context"
	"errors"
	"iter"

	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store/blobstore"
)

// RepairDatabase replaces the damaged database of the stopped relay in dir with a verified one,
// and keeps the damaged database in a subfolder. It copies what is readable, and takes the rest from
// backups, which may be nil. It records the blobs that only a backup has as missing, for a repair of
// the blobs. An intact database stays as it is, unless it lacks a revocation that its newest backup has.
// A crash leaves either the old or the new database.
//
// Errors include [*InUseError], fs.ErrNotExist, and the three with which a repair refuses:
// [admin.ErrRepairLoses], [admin.ErrOtherStreams] and [admin.ErrRestoreOnly].
func RepairDatabase(ctx context.Context, dir string, backups iter.Seq[backup.RepairSource], r admin.DatabaseRepairRequest) (_ admin.DatabaseRepair, err error) {
	if _, err := datafolder.FindDatabase(dir); err != nil && !maintenance.RestoreInterrupted(dir) {
		return admin.DatabaseRepair{}, err
	}

	lock, err := datafolder.LockDatabase(ctx, dir)
	if err != nil {
		return admin.DatabaseRepair{}, lockError(ctx, dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()

	if _, err := maintenance.FinishRestore(dir); err != nil {
		return admin.DatabaseRepair{}, err
	}
	return maintenance.Repair(ctx, dir, backups, r)
}

func (e stoppedEditor) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	live := maintenance.OpenBlobs(e.dir, e.Store)
	defer live.Close()

	view := adminservice.NewStoreView("", e.dir, e.Store, live, nil, nil)
	return adminservice.VerifyStopped(ctx, view, newBlobService(ctx, e.dir, live, e.Store), only, progress)
}

func (e stoppedEditor) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
	live := maintenance.OpenBlobs(e.dir, e.Store)
	defer live.Close()

	return adminservice.Repair(ctx, e.dir, newBlobService(ctx, e.dir, live, e.Store), r)
}

// BlobRepairer returns a repairer that writes only to the blob store. It replaces the blobs that
// its own verification has found lost.
func (r *ReadOnlyRelay) BlobRepairer(ctx context.Context) admin.BlobRepairer {
	return readOnlyRepairer{relay: r, blobs: newBlobService(ctx, r.dir, r.blobs, blobstore.NewOverlay(r.reader))}
}

type readOnlyRepairer struct {
	relay *ReadOnlyRelay
	blobs *blobstore.Service
}

func (r readOnlyRepairer) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return adminservice.VerifyStopped(ctx, r.relay.StoreView, r.blobs, only, progress)
}

func (r readOnlyRepairer) RepairBlobs(ctx context.Context, request admin.RepairRequest) (admin.Repair, error) {
	return adminservice.Repair(ctx, r.relay.dir, r.blobs, request)
}
