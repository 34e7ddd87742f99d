package maintenance

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// blobLister returns the function that lists a stream's stored blobs for a new inventory. expected
// says that the stream is known to have some, so that an absent disk cannot pass for an empty store.
func (r *repairJob) blobLister(ctx context.Context) func(s blobstore.Stream, expected bool) (map[protocol.BlobID]int64, error) {
	return func(s blobstore.Stream, expected bool) (map[protocol.BlobID]int64, error) {
		sizes, err := r.blobs.local.Sizes(ctx, s.Dir())
		if err != nil && (expected || !r.neverHadBlobs(err)) {
			return nil, r.explainStore(err)
		}
		return sizes, nil
	}
}

// explainStore adds how to go on to an error from listing the blob store.
func (r *repairJob) explainStore(err error) error {
	const failure = "nothing was changed, because the repair must list the stored files"
	if !errors.Is(err, blobstore.ErrOffline) || !blobstore.PropertiesOf(r.blobs.local).OnDisk {
		return fmt.Errorf("%s: %w", failure, err)
	}

	marker := filepath.Join(r.dir, datafolder.BlobsDir, blobstore.MarkerFile)
	return fmt.Errorf("%s: %w: mount its disk or, if that is lost for good, create the empty file %s", failure, err, marker)
}

// protectBlobs keeps clean-ups from deleting the blobs that the damaged database needs. Its own
// inventory does that. If it is unreadable or a stream is removed, all blobs are adopted, as in a restore.
func (r *repairJob) protectBlobs(ctx context.Context, staged string) error {
	db, err := sqlite.OpenReader(staged)
	if err != nil {
		return err
	}
	defer db.Close()

	streams, err := db.BlobStreams(ctx)
	if err != nil {
		return err
	}

	r.blobs.seen = make(map[string]bool)
	r.blobs.names = make(map[string]store.Ref)
	earlier, _ := ReadAdopted(r.dir) // an unreadable record must not prevent a repair
	for _, a := range earlier {
		r.blobs.names[a.Dir] = a.Ref
	}

	old := openCurrent(ctx, r.damagedPath)
	defer func() { _ = old.close() }() // nothing was written
	for _, s := range old.streams {
		r.blobs.names[blobstore.StreamOf(s).Dir()] = s.Ref
	}

	adopt := slices.ContainsFunc(r.report.Cut, func(c admin.CutStream) bool { return c.Head == 0 })
	for _, u := range streams {
		r.blobs.names[u.Dir()] = u.Ref
		adopt = adopt || !old.listsBlobs(ctx, u)
	}
	if !adopt {
		return nil
	}

	err = r.stageAdopted(ctx)
	if errors.Is(err, blobstore.ErrOffline) {
		return r.explainStore(err)
	}
	return err
}

// listsBlobs reports whether the data has a readable record for each blob that u counts.
func (d *currentData) listsBlobs(ctx context.Context, u blobstore.Usage) bool {
	if d.reader == nil {
		return false
	}

	blobs, err := blobstore.All(ctx, d.reader, u.Stream)
	return err == nil && uint64(len(blobs)) == u.Count+u.Lost
}
