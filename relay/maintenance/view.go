package maintenance

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"

	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// View is a verified backup that can be read like a relay's data. A temporary database holds its
// streams, except those of events. The blobs stay in the backup.
type View struct {
	Contents    backup.Contents // without the files, which hold secrets
	Encrypted   bool
	DamagedFile bool // the backup's file has damaged blobs, so its checksum confirms nothing

	Store *sqlite.Store
	Blobs *blobstore.Service

	blobs *viewBlobs
}

// OpenView verifies a backup's file and loads it into the empty directory dir. It ignores
// b.AsCaller and b.Force. The caller must close the view, and then b.File.
func OpenView(ctx context.Context, dir string, b Backup) (*View, error) {
	in, err := backup.NewReader(b.File, b.Identities)
	if err != nil {
		return nil, err
	}
	in.Salvage()
	in.UsePacks(b.Packs)

	blobs, err := newViewBlobs(dir, b, in)
	if err != nil {
		return nil, err
	}

	v := &View{Encrypted: in.Encrypted, blobs: blobs}
	path := filepath.Join(dir, datafolder.DatabaseFile)
	err = v.load(ctx, path, b, in)
	if err == nil {
		v.Store, err = sqlite.Open(ctx, path, sqlite.Options{})
	}
	if err != nil {
		return nil, errors.Join(err, blobs.spool.Close())
	}

	v.DamagedFile = in.Salvaged()
	v.Contents.Files = nil
	v.Blobs = &blobstore.Service{Store: blobs, Database: v.Store}
	return v, nil
}

func (v *View) load(ctx context.Context, path string, b Backup, in *backup.Reader) (err error) {
	info, err := b.File.Stat()
	if err != nil {
		return err
	}

	loader, err := sqlite.Load(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, loader.Close()) }()

	var current archive.Record // of the stream that is being loaded, if any
	var blobs []blobstore.Blob
	end := func() error {
		if current.Stream == nil {
			return nil
		}
		if err := loader.End(*current.Stream); err != nil || !current.BlobsEnabled {
			return err
		}
		return loader.Blobs(blobs...)
	}

	v.Contents, err = in.Prove(ctx, func(record archive.Record) error {
		if b.Progress != nil {
			position, _ := b.File.Seek(0, io.SeekCurrent) // only for display
			b.Progress(uint64(position), uint64(info.Size()))
		}

		switch {
		case record.Stream != nil:
			if err := end(); err != nil {
				return err
			}
			current = archive.Record{}
			blobs = nil
			if record.Stream.Kind == store.Entries {
				current = record
				return loader.Stream(*record.Stream)
			}
		case current.Stream == nil:
		case record.Blob != nil:
			blob, err := v.blobs.add(*current.Stream, *record.Blob, in.Offset())
			blobs = append(blobs, blob)
			return err
		case record.Segment != nil:
			return loader.Segment(*record.Segment, nil)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return end()
}

// VerifyBlobs reads the blobs that [OpenView] has not verified, and records their states.
func (v *View) VerifyBlobs(ctx context.Context, progress func(done, total uint64)) error {
	streams, err := v.Store.BlobStreams(ctx)
	if err != nil {
		return err
	}

	var done uint64
	for _, u := range streams {
		if !v.Contents.Incremental && u.Lost == 0 {
			continue
		}

		verifier := blobstore.Verifier{
			Store: v.blobs, Inventory: v.Store, Service: v.Blobs, Only: u.Ref,
			Progress: func(bytes uint64) { progress(done+bytes, max(done+bytes, v.Contents.BlobBytes)) },
		}
		if _, err := verifier.Run(ctx); err != nil {
			return err
		}
		done += u.Bytes
	}
	return nil
}

// LostBlobs returns at most limit of the blobs that are known to be missing or corrupt.
func (v *View) LostBlobs(ctx context.Context, limit int) (ids []protocol.BlobID, err error) {
	streams, err := v.Store.BlobStreams(ctx)
	if err != nil {
		return nil, err
	}

	for _, u := range streams {
		if u.Lost == 0 {
			continue
		}

		blobs, err := blobstore.All(ctx, v.Store, u.Stream)
		if err != nil {
			return nil, err
		}
		for _, b := range blobs {
			if b.State != blobstore.Intact && len(ids) < limit {
				ids = append(ids, b.ID)
			}
		}
	}
	return ids, nil
}

// HasOnlySnapshots reports whether a stream has blobs, and each is a snapshot of the JavaScript
// client. A snapshot repeats the stream's identity where a folder's blob has a random nonce. A blob
// that cannot be read counts as no snapshot.
func (v *View) HasOnlySnapshots(ctx context.Context, ref store.Ref) bool {
	stream, err := v.Store.Stream(ctx, ref)
	if err != nil {
		return false
	}

	s := blobstore.StreamOf(stream)
	blobs, err := blobstore.All(ctx, v.Store, s)
	if err != nil || len(blobs) == 0 {
		return false
	}
	return !slices.ContainsFunc(blobs, func(b blobstore.Blob) bool { return !v.isSnapshot(ctx, s, b.ID) })
}

func (v *View) isSnapshot(ctx context.Context, s blobstore.Stream, id protocol.BlobID) bool {
	const offset = 8 // see docs/design/javascript.md
	var identity protocol.Identity

	content, err := v.blobs.Open(ctx, s.Dir(), id, offset, int64(len(identity)))
	if err != nil {
		return false
	}
	defer content.Close()

	_, err = io.ReadFull(content, identity[:])
	return err == nil && identity == s.Identity
}

// Close closes the files in the view's directory.
func (v *View) Close() error { return errors.Join(v.Store.Close(), v.blobs.spool.Close()) }
