package maintenance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// Source is the part of a store that an export reads.
type Source interface {
	archive.Source
	blobstore.Inventory
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
}

// exportedStream is a snapshot of a stream and its blobs.
type exportedStream struct {
	store.Stream
	blobs        []blobstore.Blob
	blobsEnabled bool
}

// Export writes streams and their blobs to an archive with the manifest m, stamped with the
// current time. The caller keeps blobs from being deleted meanwhile.
func Export(ctx context.Context, from Source, blobs blobstore.Store, to io.Writer, refs []admin.StreamRef, m archive.Manifest) error {
	// Check all streams first, so that nothing is written if one is missing.
	streams := make([]exportedStream, len(refs))
	for i, ref := range refs {
		s, err := from.Stream(ctx, store.Ref(ref))
		if err != nil {
			return err
		}
		if s.Damage != nil {
			return s.Damage
		}

		// Read after the head, the inventory has every blob that the entries announce.
		list, enabled, err := blobstore.Snapshot(ctx, from, s)
		if err != nil {
			return err
		}
		for _, b := range list {
			m.Blobs++
			m.BlobBytes += uint64(b.Size)
		}
		streams[i] = exportedStream{s, list, enabled}
	}

	m.Made = time.Now().UTC().Truncate(time.Second)
	w, err := archive.NewWriter(to, m)
	if err != nil {
		return err
	}

	for _, s := range streams {
		if err := s.start(ctx, from, blobs, w); err != nil {
			return err
		}
		if err := exportEntries(ctx, from, w, s.Stream); err != nil {
			return err
		}
	}

	return w.Close()
}

// start writes the stream's record and its blobs. It keeps what is left of a corrupt blob, and
// fails for a missing one.
func (s exportedStream) start(ctx context.Context, from Source, blobs blobstore.Store, w *archive.Writer) error {
	var buffer bytes.Buffer
	return blobstore.Archive(ctx, w, s.Stream, s.blobs, s.blobsEnabled, func(dir string, b blobstore.Blob) ([]byte, error) {
		data, err := blobstore.Read(ctx, blobs, dir, b.ID, &buffer)
		if !errors.Is(err, blobstore.ErrLost) {
			return data, err
		}

		data, err = blobstore.ReadDamaged(ctx, blobs, blobstore.Key{Dir: dir, ID: b.ID})
		if err != nil {
			return nil, err
		}
		if len(data) == 0 {
			return nil, cause.WithHint(fmt.Errorf("stream %q has missing blobs", s.Name), `run "hearth verify --repair", or use "hearth backup", which saves the rest`)
		}

		if running, ok := from.(blobstore.Database); ok {
			b.State = blobstore.Corrupt
			_ = running.MarkBlobs(ctx, blobstore.StreamOf(s.Stream), b) // so that the relay reports it; verification tries again
		}
		return data, blobstore.ErrLost
	})
}

// exportEntries verifies and writes the entries up to the head of s.
func exportEntries(ctx context.Context, from Source, w *archive.Writer, s store.Stream) error {
	verifier := store.NewChainVerifier(s.Ref, s.Kind, s.Identity)
	err := w.Entries(ctx, from, s, func(segment store.Segment) error {
		hashJob, err := verifier.Take([]store.Segment{segment})
		if err != nil {
			return err
		}
		return hashJob.Check()
	})
	if err != nil {
		return err
	}
	return verifier.End(s)
}
