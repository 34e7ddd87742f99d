package adminservice

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// RepairBlobs implements [admin.Service]. Shutdown cancels the repair.
func (svc *Service) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()
	defer svc.relay.OnBlobsVerified(blobstore.Result{}, nil) // updates the warnings

	offsite, err := svc.resolve(r.Bucket)
	if err != nil && !errors.Is(err, errNoBucket) {
		return admin.Repair{}, err
	}

	r.Bucket = admin.Bucket(offsite)

	// A search of a folder that hangs would never end, and clean-ups wait for it.
	select {
	case <-svc.backups.Recheck(svc.relay.Context):
	case <-ctx.Done():
		return admin.Repair{}, ctx.Err()
	}
	saved := svc.backups.State()
	hangs := cause.Has[*backup.HangError](saved.Unlisted)
	if !hangs {
		r.Paths = append(slices.Clip(r.Paths), saved.Folder)
	}

	result, err := Repair(ctx, svc.dir, svc.relay.Blobs, r)
	if hangs && len(result.Streams) > 0 {
		result.Sources = append(result.Sources, admin.RepairSource{Location: saved.Folder, Problem: "it is not responding"})
	}
	return result, err
}

// VerifyStopped is [StoreView.Verify] for a stopped relay. It records the state of each blob in the
// database of blobs.
func VerifyStopped(ctx context.Context, sv StoreView, blobs *blobstore.Service, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return sv.verify(ctx, only, progress, &Relay{
		Blobs:           blobs,
		OnVerified:      func(admin.StreamRef, admin.Verification) {},
		OnBlobsVerified: func(blobstore.Result, error) {},
	})
}

// Repair searches the places that r names, and the default backup folder in the data folder dir
// if it exists.
func Repair(ctx context.Context, dir string, blobs *blobstore.Service, r admin.RepairRequest) (admin.Repair, error) {
	ownBackups := filepath.Join(dir, "backups")
	var paths []string
	for _, path := range r.Paths {
		if path != ownBackups && !filepath.IsAbs(path) {
			return admin.Repair{}, fmt.Errorf("backup folder %q is not an absolute path", path)
		}
		if path != ownBackups && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	if _, err := os.Stat(ownBackups); err == nil {
		paths = append(paths, ownBackups)
	}

	defer blobs.Pin()()
	repair, err := blobs.NewRepair(ctx, store.Ref(r.Stream))
	if err != nil || repair.Done() {
		return admin.Repair{}, err
	}

	search := backup.Search{Repair: repair, Identities: r.Identities, Paths: paths, Bucket: bucket.Config(r.Bucket), WithRights: r.WithRights}
	searched, err := search.Run(bucket.Patient(ctx))
	return toRepair(repair, searched), err
}

func toRepair(repair *blobstore.Repair, searched []backup.Searched) (result admin.Repair) {
	for _, s := range searched {
		source := admin.RepairSource{Location: s.Location, Repaired: s.Repaired}
		if s.Err != nil {
			source.Problem = cause.Text(s.Err)
		}
		result.Sources = append(result.Sources, source)
	}

	for i, b := range repair.Blobs {
		if i == 0 || b.Stream != repair.Blobs[i-1].Stream {
			result.Streams = append(result.Streams, admin.RepairedStream{StreamRef: admin.StreamRef(b.Stream.Ref)})
		}

		switch s := &result.Streams[len(result.Streams)-1]; b.State {
		case blobstore.Intact:
			s.Repaired++
		case blobstore.Corrupt:
			s.Corrupt++
		case blobstore.Missing:
			s.Missing++
		}
	}
	return result
}
