package foldersync

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

func (w *world) ProtectedBlobs(ctx context.Context, stream string) ([]client.BlobID, error) {
	return w.owner().ProtectedBlobs(ctx, admin.StreamRef{Space: "default", Name: stream})
}

func (w *world) BackupExpiry(context.Context) string { return admin.UnknownExpiry }

func TestPurgeWaitsForProtectedBlobs(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, photos(2))
	a.apply(files{"photos/1": gone})
	syncAll(a)

	folder := t.TempDir()
	b, err := w.owner().BackUp(t.Context(), folder, nil)
	check(t, err)
	w.stop()
	restored, err := relay.Restore{File: filepath.Join(folder, b.Name), Force: true}.Run(t.Context(), w.dir)
	check(t, err)
	w.start(w.dir)

	plan := w.plan(a, computer.CleanupPolicy{Purge: []string{"photos/1"}})
	wantError(t, w.runPlan(a, plan), errPurgeProtected)
	if plan.Frees != 0 || plan.Protected/1000 != 100 || len(plan.Emptied) > 0 || w.blobBytes()/1000 != 200 {
		t.Errorf("%+v left %d bytes", plan, w.blobBytes())
	}

	check(t, os.RemoveAll(restored.Aside))
	w.runCleanup(a, computer.CleanupPolicy{})
	if size := w.blobBytes(); size/1000 != 100 {
		t.Errorf("the blobs have %d bytes", size)
	}
}
