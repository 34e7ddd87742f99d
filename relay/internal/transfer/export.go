// Package transfer moves data between archives and a relay: it exports and
// imports streams and restores backups.
package transfer

import (
	"context"
	"io"
	"time"

	"hearth/relay/archive"
	"hearth/relay/console"
	"hearth/relay/store"
)

// Source is the part of a store that an export reads.
type Source interface {
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Runs(ctx context.Context, ref store.Ref, after, head uint64) ([]store.Segment, error)
}

// Export writes streams to an archive with the manifest m, stamped with the
// current time.
func Export(ctx context.Context, from Source, to io.Writer, refs []console.StreamRef, m archive.Manifest) error {
	// Check all streams first, so that nothing is written if one is missing.
	for _, ref := range refs {
		if s, err := from.Stream(ctx, store.Ref(ref)); err != nil {
			return err
		} else if s.Damage != nil {
			return s.Damage
		}
	}

	m.Made = time.Now().UTC().Truncate(time.Second)
	w, err := archive.NewWriter(to, m)
	if err != nil {
		return err
	}

	for _, ref := range refs {
		if err := exportStream(ctx, from, w, store.Ref(ref)); err != nil {
			return err
		}
	}

	return w.Close()
}

// exportStream verifies and writes a stream up to its current head.
func exportStream(ctx context.Context, from Source, w *archive.Writer, ref store.Ref) error {
	s, err := from.Stream(ctx, ref)
	if err != nil {
		return err
	}

	if err := w.Stream(s); err != nil {
		return err
	}

	verifier := store.NewChainVerifier(ref, s.Kind, s.Identity)
	for verifier.Seq() < s.Head {
		segments, err := from.Runs(ctx, ref, verifier.Seq(), s.Head)
		if err != nil {
			return err
		}

		hashJob, err := verifier.Take(segments)
		if err == nil {
			err = hashJob.Check()
		}
		if err != nil {
			return err
		}

		for _, r := range segments {
			if err := w.Run(r); err != nil {
				return err
			}
		}
	}

	return verifier.End(s)
}
