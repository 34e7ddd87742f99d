package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// A restore can undo a move. The earlier stream then holds the only copy of left-off files, and
// takes changes under the retired key. So after a restore, a computer syncs only once the earlier
// streams have ended. It also recreates and ends a missing stream, or a computer that has not
// followed yet would recreate it and continue there.

var errMoveWaits = errors.New("it has large files, which wait until this computer is on the home network")

// cannotRepeat explains why the move from a stream stays undone. It does not wrap the cause,
// because callers would take a refusal for an erased folder.
func cannotRepeat(from string, err error) error {
	return cause.New(fmt.Sprintf("the relay was restored to before the folder's move from %q, and this computer cannot repeat the move: %s", from, cause.Text(err)),
		`you can also run "hearth sync DIR --once" on another computer that has made or followed the move`)
}

// repeatMoves completes the moves that a restore has undone.
func (p *pass) repeatMoves(ctx context.Context) error {
	f := p.folder
	err := f.saveEarlierKeys(ctx)
	if !f.db.moveMayBeUndone {
		return nil // nothing needs the keys yet, and the next round tries again
	}
	if err != nil {
		return err
	}

	keys, err := savedKeys(f.stateDir, f.options.Stream, f.client)
	if err != nil {
		return err
	}
	if err := p.endStreams(ctx, f.db.earlierNames(), keys); err != nil {
		return err
	}

	f.crashPoint()
	return f.db.setRestored(false)
}

// endStreams moves the folder out of earlier streams, which are listed newest first. It ends the
// oldest first, so a stream that has ended proves that its predecessors have too.
func (p *pass) endStreams(ctx context.Context, names []string, keys streamKeys) (err error) {
	if len(names) == 0 {
		return nil
	}

	f := p.folder
	name := names[0]
	stream, err := p.openPredecessor(ctx, names, keys)
	if err != nil {
		return err
	}
	if stream == nil {
		return p.endStreams(ctx, names[1:], keys)
	}
	defer stream.Close()

	// The index stays for the next attempt, because in format 1 it costs a download of all content.
	file := "move-" + name + ".db"
	defer func() {
		if err == nil || isDataLoss(err) || errors.Is(err, ErrState) {
			_ = removeDatabases(f.stateDir, file) // only a cache
		}
	}()

	x, err := openIndex(filepath.Join(f.stateDir, file))
	if err != nil {
		return err
	}
	defer x.Close()

	from := newReplica(x, stream)
	from.onPull = p.log.onPull
	err = from.pull(ctx)
	if err == nil {
		err = p.endStreams(ctx, names[1:], keys)
	}
	if err == nil {
		err = p.moveAgain(ctx, name, from)
	}

	moved, ok := errors.AsType[*MovedError](err)
	switch {
	case !ok:
		return err
	case moved.Stream == f.options.Stream || slices.Contains(f.db.earlierNames(), moved.Stream):
		return nil
	}
	return &MovedError{Stream: moved.Stream, forked: true}
}

// openPredecessor opens or recreates the first of the earlier streams, and adds the keys that it
// holds. It returns nil if the stream is erased, or holds something else now.
func (p *pass) openPredecessor(ctx context.Context, names []string, keys streamKeys) (*client.Stream, error) {
	f := p.folder
	s := earlierStream{name: names[0]}
	if _, err := protocol.ParseName(s.name); err != nil || s.name == f.options.Stream {
		return nil, nil //nolint:nilerr // no move has written this name
	}

	key, known := keys[s.name]
	if !known {
		key = f.Key() // shows whether the stream exists
	}

	o := Options{Key: key}.clientOptions(f.relay, s.name, &start{From: names[1:]})
	o.Create = known
	s.stream, s.err = client.Open(ctx, o)
	switch {
	case s.err == nil:
		s.addKeys(ctx, f.stateDir, keys)
	case errors.Is(s.err, client.ErrWrongPassphrase) && !known:
		// Only an empty stream shows that the move was undone, and that nobody has repeated it.
		filled, err := f.db.hasHeads()
		if err != nil || filled {
			return nil, err
		}
		return nil, cannotRepeat(s.name, errNeedsPassphrase)
	case isAny(s.err, client.ErrNotFound, client.ErrForbidden, client.ErrWrongPassphrase, client.ErrCorrupt):
		return nil, nil
	}
	return s.stream, s.err
}

// moveAgain copies an earlier stream to the folder's stream, and ends it.
func (p *pass) moveAgain(ctx context.Context, name string, from *replica) error {
	f := p.folder
	metered := f.isMetered()
	err := from.index.heads(func(head record) error {
		if metered && head.size() > waitSize {
			return errMoveWaits
		}
		return nil
	})
	if err == nil {
		err = f.runMover(ctx, &mover{from: from, to: p.log, onLost: f.keepLost}, f.options.Stream)
	}
	if err == nil {
		f.moveRepeated = true
		return nil
	}

	if endsPass(err) || isPermanent(err) {
		return err
	}
	return cmp.Or(ctx.Err(), cannotRepeat(name, err))
}
