package foldersync

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

var errNeedsPassphrase = cause.New(`it needs the passphrase from before the move`, `pass that once with "hearth history DIR --old-passphrase-file FILE"`)

// streamKeys holds the keys of earlier streams, by name.
type streamKeys map[string][]byte

// earlierStream is a stream from which the folder has moved, and which the relay may still have.
type earlierStream struct {
	name   string
	stream *client.Stream // nil if err is set
	err    error
}

// openEarlier opens the earlier streams of the folder whose replica is log, newest first. It
// leaves out the erased ones. The caller must close the others.
func openEarlier(ctx context.Context, o Options, log *replica) (streams []earlierStream, err error) {
	if len(log.index.earlierNames()) == 0 {
		return nil, nil
	}

	state := StateDir(o.Data, o.Dir)
	keys, err := earlierKeys(ctx, state, SavedStream(state), log.stream)
	if err != nil {
		return nil, err
	}

	for _, name := range log.index.start.From {
		if _, err := protocol.ParseName(name); err != nil { // it becomes part of a file name
			continue
		}

		key, known := keys[name]
		if !known {
			key = log.stream.Key() // shows whether the stream exists
		}

		s := earlierStream{name: name}
		s.stream, s.err = Options{Relay: o.Relay, Key: key}.openStream(ctx, name)
		refused := errors.Is(s.err, client.ErrWrongPassphrase)
		switch {
		case errors.Is(s.err, client.ErrNotFound), refused && known: // erased, and perhaps used for something else
			_ = removeDatabases(state, retiredIndexFile(name)) // only a cache
			continue
		case refused:
			s.err = errNeedsPassphrase
		case s.err == nil:
			s.addKeys(ctx, state, keys)
		}
		streams = append(streams, s)
	}
	return streams, nil
}

// addKeys adds the keys that s knows, which a move by an earlier release has not passed on.
func (s *earlierStream) addKeys(ctx context.Context, state string, keys streamKeys) {
	more, err := earlierKeys(ctx, state, s.name, s.stream)
	if err != nil {
		s.err = errors.Join(err, s.stream.Close())
		s.stream = nil
	}
	maps.Copy(keys, more)
}

// earlierKeys returns the keys in a stream's start entry, and those that this computer has saved.
func earlierKeys(ctx context.Context, state, name string, stream *client.Stream) (streamKeys, error) {
	first, err := firstEntry(ctx, stream)
	if err != nil {
		return nil, err
	}

	keys, err := savedKeys(state, name, stream)
	if err != nil {
		return nil, err
	}

	maps.Copy(keys, first.Keys)
	return keys, nil
}

// keysFile returns the name of the file in the state directory that holds earlier keys. They are
// sealed with the key of the given stream, which may be in the keyring. The start entry has them
// too, but a restore of the relay can drop that entry.
func keysFile(stream string) string { return "keys-" + stream + ".json" }

func savedKeys(state, name string, stream *client.Stream) (streamKeys, error) {
	var sealed streamKeys
	if _, err := appstate.ReadRequired(state, keysFile(name), &sealed); err != nil {
		return nil, err
	}

	keys := make(streamKeys)
	for earlier, piece := range sealed {
		if key, err := stream.OpenPiece(piece, []byte(earlier)); err == nil { // else the stream was replaced
			keys[earlier] = key
		}
	}
	return keys, nil
}

// saveKeys remembers keys of earlier streams of the stream name.
func saveKeys(state, name string, stream *client.Stream, added streamKeys) error {
	keys, err := savedKeys(state, name, stream)
	if err != nil {
		return err
	}

	before := maps.Clone(keys)
	maps.Copy(keys, added)
	if maps.EqualFunc(keys, before, bytes.Equal) {
		return nil
	}

	sealed := make(streamKeys)
	for earlier, key := range keys {
		sealed[earlier] = stream.SealPiece(nil, key, []byte(earlier))
	}
	return appstate.WriteJSON(state, keysFile(name), sealed)
}

// withEarlier calls do with the folder's replica and its earlier streams.
func withEarlier(ctx context.Context, o Options, do func(*replica, []earlierStream) error) error {
	log, err := openReadOnly(ctx, o)
	if err != nil {
		return err
	}
	defer log.Close()

	streams, err := openEarlier(ctx, o, log)
	if err != nil {
		return err
	}

	err = do(log, streams)
	for _, s := range streams {
		if s.stream != nil {
			err = errors.Join(err, s.stream.Close())
		}
	}
	return err
}

// EarlierStreams returns the streams from which a folder has moved and that are not known to be
// erased, newest first. No clean-up removes content from them.
func EarlierStreams(ctx context.Context, o Options) (names []string, err error) {
	err = withEarlier(ctx, o.withDefaults(), func(_ *replica, streams []earlierStream) error {
		for _, s := range streams {
			names = append(names, s.name)
		}
		return nil
	})
	return names, err
}

// UnlockEarlier tries a passphrase on the earlier streams whose keys the folder lacks, as after a
// move by an earlier release. This computer remembers the keys. It fails if none of them opens.
func UnlockEarlier(ctx context.Context, o Options, passphrase string) error {
	o = o.withDefaults()
	state := StateDir(o.Data, o.Dir)
	old := Options{Relay: o.Relay, Passphrase: normalizePassphrase(passphrase)}

	return withEarlier(ctx, o, func(log *replica, streams []earlierStream) error {
		var refusal error
		for _, s := range streams {
			if !errors.Is(s.err, errNeedsPassphrase) {
				continue
			}

			stream, err := old.openStream(ctx, s.name)
			if errors.Is(err, client.ErrWrongPassphrase) {
				refusal = errors.Join(refusal, fmt.Errorf("the old passphrase does not open the stream %q", s.name))
				continue
			}
			if err != nil {
				return err
			}

			err = saveKeys(state, SavedStream(state), log.stream, streamKeys{s.name: stream.Key()})
			return errors.Join(err, stream.Close())
		}
		return refusal
	})
}

// JoinEnded joins a stream that a move has ended, so that its history can be read and restored in
// o.Dir, which must not be synced yet. It writes only the marker there, and returns the key.
func JoinEnded(ctx context.Context, o Options) (key []byte, err error) {
	if _, err := readState(StateDir(o.Data, o.Dir)); !errors.Is(err, ErrNotSynced) {
		return nil, cmp.Or(err, fmt.Errorf("%s is a synced folder; choose a new directory", o.Dir))
	}

	// A join without Confirm cannot be taken back, so the first one only looks for the move.
	o.Confirm = func(Preview) error { return fmt.Errorf("the stream %q has not ended; sync it instead", o.Stream) }
	_, err = Open(ctx, o)
	if !cause.Has[*MovedError](err) {
		_ = Forget(o.Data, o.Dir) // leftovers are harmless
		return nil, err
	}

	o.Confirm = nil
	f, err := Open(ctx, o)
	if err != nil {
		return nil, err
	}

	err = newReplica(f.db, f.client).pull(ctx)
	if cause.Has[*MovedError](err) {
		err = nil
	}

	key = f.Key()
	return key, errors.Join(err, f.Close())
}
