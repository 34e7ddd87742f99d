package relay

import (
	"context"
	"io"
	"time"

	"hearth/relay/archive"
	"hearth/relay/console"
	"hearth/relay/store"
)

// Archives returns the interface for exporting and importing streams.
func (r *Relay) Archives() console.Archives { return r.view() }

// Export implements [console.Archives].
func (v view) Export(ctx context.Context, to io.Writer, streams []console.StreamRef) error {
	return v.export(ctx, to, streams, archive.Manifest{Relay: v.relay.ID(), Version: v.relay.options.Version})
}

// Export writes an archive as [console.Archives] says it.
func (s *ReadOnlyRelay) Export(ctx context.Context, to io.Writer, streams []console.StreamRef) error {
	return s.export(ctx, to, streams, archive.Manifest{Relay: s.id})
}

func (l look) export(ctx context.Context, to io.Writer, refs []console.StreamRef, m archive.Manifest) error {
	// Check all streams first, so that nothing is written if one is missing.
	for _, ref := range refs {
		if s, err := l.store.Stream(ctx, store.Ref(ref)); err != nil {
			return mapNotFound(err)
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
		if err := l.exportStream(ctx, w, store.Ref(ref)); err != nil {
			return mapNotFound(err)
		}
	}
	return w.Close()
}

// exportStream verifies and writes a stream up to its current head.
func (l look) exportStream(ctx context.Context, w *archive.Writer, ref store.Ref) error {
	s, err := l.store.Stream(ctx, ref)
	if err != nil {
		return err
	}
	if err := w.Stream(s); err != nil {
		return err
	}
	verifier := store.NewWalk(ref, s.Kind, s.Identity)
	for verifier.Seq() < s.Head {
		segments, err := l.store.Runs(ctx, ref, verifier.Seq(), s.Head)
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
