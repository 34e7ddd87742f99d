package relay

import (
	"context"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/internal/consoleservice"
	"hearth/relay/internal/transfer"
)

func (e stoppedEditor) Verify(ctx context.Context, only console.StreamRef, progress func(done, total uint64)) (console.Verification, error) {
	live := transfer.OpenBlobs(e.dir, e.Store)
	defer live.Close()

	view := consoleservice.NewStoreView("", e.dir, e.Store, live, nil, nil)
	return consoleservice.VerifyStopped(ctx, view, newBlobService(ctx, e.dir, live, e.Store), only, progress)
}

func (e stoppedEditor) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
	live := transfer.OpenBlobs(e.dir, e.Store)
	defer live.Close()

	return consoleservice.Repair(ctx, e.dir, newBlobService(ctx, e.dir, live, e.Store), r)
}
