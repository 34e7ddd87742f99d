package adminservice

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"hearth/internal/base/wording"
	"hearth/internal/bucket"
	"hearth/internal/data/diskspace"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// addBlobTotals sets the blob counts and sizes of streams.
func (sv StoreView) addBlobTotals(ctx context.Context, streams []admin.Stream) error {
	list, err := sv.store.BlobStreams(ctx)
	usage := make(map[store.Ref]blobstore.Usage, len(list))
	for _, u := range list {
		usage[u.Ref] = u
	}

	for i, s := range streams {
		u := usage[store.Ref(s.StreamRef)]
		streams[i].Blobs = u.Count
		streams[i].BlobBytes = u.Bytes
	}
	return err
}

// isAppSpace is [admin.IsAppSpace]. If the keys cannot be read, any space may hold folders.
func (sv StoreView) isAppSpace(ctx context.Context, space string) bool {
	stored, err := sv.store.AccessKeys(ctx)
	var keys []admin.Key
	for _, key := range stored {
		keys = append(keys, keyring.Describe(key))
	}
	return err == nil && admin.IsAppSpace(space, keys)
}

// addBlobStatus adds the totals of all blobs and the warnings about them to o.
func (sv StoreView) addBlobStatus(ctx context.Context, o *admin.Overview, list []blobstore.Usage) {
	var lost uint64
	var names []string
	onlyApps := true
	for _, u := range list {
		o.Blobs += u.Count
		o.BlobBytes += u.Bytes
		if u.Lost > 0 {
			lost += u.Lost
			names = append(names, qualifiedName(u.Ref))
			onlyApps = onlyApps && sv.isAppSpace(ctx, u.Space)
		}
	}

	if lost > 0 {
		advice := "Check the relay's disk or bucket. A repair takes sound copies from the backups. "
		if onlyApps {
			advice += "Then give up what has no copy. " + admin.GiveUpAppAdvice
		} else {
			advice += admin.CleanupAdvice + " As a last resort, hearth cleanup DIR --give-up lists what is still lost, and gives it up."
		}

		title := fmt.Sprintf("Stored files of %s are missing or corrupt (blobs affected: %d).", listNames(names), lost)
		p := problem.New(problem.BlobsLost, title, advice)
		p.Hint = "Before you give anything up, run hearth verify --repair."
		o.Problems = append(o.Problems, p)
	}

	if risk := blobstore.Risk(sv.blobs.Store); risk != "" {
		o.Problems = append(o.Problems, problem.New(problem.BlobsAtRisk, "The stored files in "+sv.blobs.URL()+" are at risk.", risk.Advice()))
	}
	if link := sv.blobs.ForeignLink(); link != "" {
		o.Problems = append(o.Problems, takeoverProblem("Clean-ups cannot free space", link))
	}

	err := blobstore.Status(ctx, sv.blobs.Store)
	offline := problem.New(problem.BlobsOffline, "Folders cannot sync, because the relay cannot find their stored files.", "")
	switch {
	case err == nil && blobstore.PropertiesOf(sv.blobs.Store).OnDisk:
		dir := sv.blobs.Path("")
		free, size := diskspace.Of(dir)
		o.Problems = append(o.Problems, problem.OfBlobDisk(dir, free, size, *o)...)
	case !errors.Is(err, blobstore.ErrOffline):
	case errors.Is(err, bucket.ErrOtherCopy):
		o.Problems = append(o.Problems, takeoverProblem("Folders cannot sync", sv.blobs.URL()))
	case !blobstore.PropertiesOf(sv.blobs.Store).OnDisk:
		offline.Title = "Folders cannot sync, because the relay cannot use its bucket."
		offline.Advice = wording.ErrorSentence(err)
		if errors.Is(err, bucket.ErrFull) {
			offline.Advice += " Delete nothing in the bucket yourself, because it holds your files. To free space, delete earlier versions in Folders."
			offline.Hint = "The command for that is hearth cleanup DIR."
		}
		o.Problems = append(o.Problems, offline)
	case o.Blobs > 0:
		offline.Advice = fmt.Sprintf("Connect or mount the disk that holds %s. If it is lost for good, create the empty file %s there, "+
			"and run hearth verify --repair. Computers then upload what no backup has.", sv.blobs.Path(""), blobstore.MarkerFile)
		o.Problems = append(o.Problems, offline)
	}
}

// blobFaults describes the lost blobs of each stream.
func blobFaults(result blobstore.Result) (faults []string) {
	for ref, lost := range result.Lost {
		faults = append(faults, fmt.Sprintf("Stream %q has missing or corrupt blobs: %d.", qualifiedName(ref), lost))
	}
	slices.Sort(faults)
	return faults
}

// DeleteBlobs implements [admin.Service].
func (svc *Service) DeleteBlobs(ctx context.Context, d admin.BlobDeletion) (int64, error) {
	if len(d.IDs) > admin.MaxDeletion {
		return 0, fmt.Errorf("a deletion names at most %d blobs, got %d", admin.MaxDeletion, len(d.IDs))
	}
	retirement, err := protocol.ParseCursor(d.Retirement)
	if err != nil {
		return 0, err
	}
	if retirement.Seq == 0 {
		return 0, errors.New("the cursor of a retirement must name an entry")
	}

	// After a restore, the stream may lack the retirement and still need the blobs.
	ref := store.Ref{Space: d.Space, Name: d.Stream}
	if _, err := svc.Store.Page(ctx, store.Read{Ref: ref, After: &retirement, Entries: 1, Bytes: 1}); err != nil {
		return 0, fmt.Errorf("cannot find the retirement, so nothing was deleted: %w", mapNotFound(err))
	}

	freed, err := svc.relay.Blobs.Delete(ctx, blobstore.Stream{Ref: ref, Identity: retirement.Stream}, d.IDs)
	svc.relay.Hub.Nudge()
	return freed, err
}

// StreamCutoff implements [admin.Service].
func (svc *Service) StreamCutoff(ctx context.Context, r admin.CutoffRequest) (admin.Cutoff, error) {
	if r.Age < 0 {
		return admin.Cutoff{}, fmt.Errorf("the age must not be negative, got %v", r.Age)
	}

	now := svc.relay.Clock.Now()
	position, err := svc.Store.WrittenUntil(ctx, store.Ref{Space: r.Space, Name: r.Stream}, now.Add(-r.Age))
	return admin.Cutoff{Now: now, Position: position}, mapNotFound(err)
}

// LostBlobs implements [admin.Service].
func (svc *Service) LostBlobs(ctx context.Context, stream admin.StreamRef) (ids []protocol.BlobID, err error) {
	list, err := svc.Store.BlobStreams(ctx)
	i := slices.IndexFunc(list, func(u blobstore.Usage) bool { return u.Ref == store.Ref(stream) && u.Lost > 0 })
	if i < 0 {
		return nil, err
	}

	blobs, err := blobstore.All(ctx, svc.Store, list[i].Stream)
	for _, b := range blobs {
		if b.State != blobstore.Intact {
			ids = append(ids, b.ID)
		}
	}
	return ids, err
}

// ProtectedBlobs implements [admin.Service].
func (svc *Service) ProtectedBlobs(ctx context.Context, stream admin.StreamRef) ([]protocol.BlobID, error) {
	s, err := svc.Store.Stream(ctx, store.Ref(stream))
	if err != nil {
		return nil, mapNotFound(err)
	}

	ids, err := svc.relay.Blobs.Protected(ctx, blobstore.StreamOf(s))
	return slices.SortedFunc(maps.Keys(ids), blobstore.CompareIDs), err
}
