package foldersync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// maxAttempts limits how often a move or a clean-up loses the race for the stream's head.
const maxAttempts = 50

// ErrNameTaken means that the target of a move exists and has another passphrase.
var ErrNameTaken = errors.New("exists and has another passphrase; choose a new name")

// ErrStaleMove means that the target of a move is left from before a recovery file was reported lost.
var ErrStaleMove = errors.New("is left from a move that began before the recovery file was reported lost; choose a new name")

var (
	errBusy        = errors.New("other computers keep changing the folder; try again later")
	errOtherFolder = errors.New("holds another folder; choose a new name")
)

// Move moves the folder to a new stream with a new key, in format 2. It copies the current
// content, all version records and the earlier keys, and then ends the old stream. It also resumes
// such a move, or follows that of another computer. The caller must then save [Folder.Key].
func (f *Folder) Move(ctx context.Context, name, passphrase string) error {
	if _, err := protocol.ParseName(name); err != nil {
		return err
	}
	if name == admin.RecoveryStream {
		return errReserved
	}
	if name == f.options.Stream {
		return fmt.Errorf("the folder already uses the stream %q; choose a new name", name)
	}

	// The old stream refuses everything once it has been erased.
	_, syncErr := f.Sync(ctx)
	moved, isMoved := errors.AsType[*MovedError](syncErr)
	follow := isMoved || errors.Is(syncErr, client.ErrForbidden)
	if syncErr != nil && !follow {
		return syncErr
	}

	from := []string{f.options.Stream}
	switch {
	case isMoved && moved.Stream == name:
		from = append(from, f.db.earlierNames()...) // after a restore, the move can have begun there
	case isMoved:
		from = []string{moved.Stream} // it may have moved again, but an abandoned move must not split the folder
	}

	target, err := f.openTarget(ctx, from, name, normalizePassphrase(passphrase), !follow)
	if follow && isAny(err, client.ErrNotFound, errOtherFolder) {
		return fmt.Errorf("the folder has not moved to %q: %w", name, syncErr)
	}
	if err != nil {
		return err
	}
	defer target.Close()

	if !follow || isMoved && moved.forked {
		if err := f.copyTo(ctx, name, target); err != nil {
			return err
		}
	}

	f.crashPoint()
	if err := f.disconnect(); err != nil {
		return err
	}

	first, err := firstEntry(ctx, target)
	if err != nil {
		return err
	}

	// A move by an earlier release leaves the key out of the new stream.
	keys := streamKeys{f.options.Stream: f.Key()}
	maps.Copy(keys, first.Keys)
	if err := saveKeys(f.stateDir, name, target, keys); err != nil {
		return err
	}

	if err := f.saveUnannounced(); err != nil {
		return err
	}

	// This is the commit point on this computer.
	next := marker{Stream: name, Device: f.marker.Device}
	if err := next.save(f.stateDir); err != nil {
		return err
	}

	f.marker = next
	f.options.Stream = name
	f.options.Key = target.Key()
	f.options.Passphrase = ""
	f.repaired = time.Time{}
	f.mass = massWatch{}
	f.crashPoint()
	if err := f.completeMove(); err != nil {
		return err
	}

	// These let the folder recreate the new stream, if a restore drops it before the next sync.
	// That sync repeats both steps, so a failure must not keep the caller from saving the key.
	_ = f.db.setStart(first.Start)
	_ = f.connect(ctx)
	return nil
}

// completeMove forgets the old stream if the folder's marker still names it. As after a wipe
// of the relay, the bases stay, and with them the unsynced edits.
func (f *Folder) completeMove() error {
	if found, err := readMarker(f.options.Dir); err != nil || found == f.marker {
		return err
	}
	if err := removeDatabases(f.stateDir, streamFile); err != nil {
		return err
	}
	if err := f.forgetStream(); err != nil {
		return err
	}
	return f.marker.write(f.options.Dir, f.dataFolderPath)
}

// openTarget opens or creates a stream that continues one of the streams in from.
func (f *Folder) openTarget(ctx context.Context, from []string, name, passphrase string, create bool) (*client.Stream, error) {
	if passphrase == "" {
		return nil, errors.New("the new passphrase is empty")
	}

	if _, err := client.BlobStreams(ctx, f.relay); err != nil {
		return nil, err
	}

	if create {
		if old, err := (Options{Relay: f.options.Relay, Passphrase: passphrase}).openStream(ctx, f.options.Stream); err == nil {
			return nil, errors.Join(errors.New("this is the folder's current passphrase; choose a new one"), old.Close())
		}
	}

	o := Options{Passphrase: passphrase, KDF: f.options.KDF}.clientOptions(f.relay, name, nil)
	tooShort := input.CheckPassphrase(passphrase) // still resumes a move that an earlier release has begun
	if create && tooShort == nil {
		e, err := f.nextStart(ctx)
		if err != nil {
			return nil, err
		}
		o.Create = true
		o.Initial = [][]byte{encodeEntry(e)}
	}

	target, err := client.Open(ctx, o)
	if create && tooShort != nil && isAny(err, client.ErrNotFound, client.ErrWrongPassphrase) {
		return nil, tooShort
	}
	if create && errors.Is(err, client.ErrWrongPassphrase) {
		return nil, fmt.Errorf("the stream %q %w", name, ErrNameTaken)
	}
	if err != nil {
		return nil, err
	}

	first, err := firstEntry(ctx, target)
	if err == nil && !continues(first.Start, from) {
		err = fmt.Errorf("%q on the relay %w", name, errOtherFolder)
	}
	if err == nil {
		err = f.adoptLost(name, first.Start, create)
	}
	if err != nil {
		return nil, errors.Join(err, target.Close())
	}
	return target, nil
}

// continues reports whether s starts a stream to which a folder has moved from any of some streams.
func continues(s *start, from []string) bool {
	return s != nil && slices.ContainsFunc(from, func(name string) bool { return slices.Contains(s.From, name) })
}

// adoptLost remembers the lost recovery files that the target of a move names. If this computer
// makes the move, the target must name every lost file that it knows, or other computers would wrap to them.
func (f *Folder) adoptLost(name string, s *start, moving bool) error {
	lost, err := addLost(f.options.Data, s.Lost)
	if err != nil {
		return err
	}

	if moving && slices.ContainsFunc(lost, func(h hash) bool { return !slices.Contains(s.Lost, h) }) {
		return fmt.Errorf("the stream %q %w", name, ErrStaleMove)
	}
	return nil
}

// nextStart returns the start entry of a stream that continues the folder's.
func (f *Folder) nextStart(ctx context.Context) (entry, error) {
	keys, err := earlierKeys(ctx, f.stateDir, f.options.Stream, f.client)
	if err != nil {
		return entry{}, err
	}
	keys[f.options.Stream] = f.Key()

	s := &start{From: []string{f.options.Stream}}
	if f.db.start != nil {
		s.From = append(s.From, f.db.start.From...)
		s.Lost = f.db.start.Lost
	}

	if s.Lost, err = addLost(f.options.Data, s.Lost); err != nil {
		return entry{}, err
	}
	return entry{format: format2, Start: s, Keys: keys}, nil
}

// LeftBehind returns what a move would leave in the folder's stream, as of the last sync: the
// number of earlier versions, and of the deleted files that have one.
func (f *Folder) LeftBehind() (versions, deleted int, err error) {
	err = f.db.heads(func(head record) error {
		before := versions
		err := f.db.versions(head.Path, func(v record, _ uint64) error {
			if len(v.Chunks) == 0 || v.sameContent(head) {
				return nil
			}

			current, err := f.db.isCurrent(v)
			if current || err != nil {
				return err
			}

			exists, err := f.db.hasChunks(v, nil)
			if exists {
				versions++
			}
			return err
		})

		if versions > before && head.Kind != kindFile {
			deleted++
		}
		return err
	})
	return versions, deleted, err
}

// copyTo copies the folder to target, and ends its stream.
func (f *Folder) copyTo(ctx context.Context, name string, target *client.Stream) error {
	if err := removeDatabases(f.stateDir, moveFile); err != nil {
		return err
	}
	defer removeDatabases(f.stateDir, moveFile) //nolint:errcheck // the next move removes it

	x, err := openIndex(filepath.Join(f.stateDir, moveFile))
	if err != nil {
		return err
	}
	defer x.Close()

	return f.runMover(ctx, &mover{from: f.newReplica(), to: newReplica(x, target)}, name)
}

// runMover copies until the entry that ends the old stream follows all copied entries. name is the new stream.
func (f *Folder) runMover(ctx context.Context, m *mover, name string) error {
	if err := m.to.stream.EnableBlobs(ctx); err != nil {
		return err
	}

	t, err := openTree(f.options.Dir, MaxFileSizeLimit, nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	m.tree = t
	m.entries = newEntryWriter(format2)
	m.progress = &f.progress
	m.crashPoint = f.crashPoint
	m.packer = newPacker(m.to, blobSize)
	defer m.packer.wait()

	var copied client.Cursor
	for range maxAttempts {
		if err := m.copyAfter(ctx, copied.Seq); err != nil {
			return err
		}
		if copied, err = m.from.index.cursor(); err != nil {
			return err
		}

		f.crashPoint()
		ended, err := m.from.appendAtHead(ctx, func(after client.Cursor) entry {
			return entry{format: format2, MovedTo: name, After: after.String()}
		})
		if ended || err != nil {
			return err
		}
	}
	return errBusy
}

// reportRepeatedMove calls [Options.OnMoveRepeated] once for the moves of a pass.
func (f *Folder) reportRepeatedMove(ctx context.Context) {
	if f.moveRepeated && f.options.OnMoveRepeated != nil {
		f.options.OnMoveRepeated(ctx, f)
	}
	f.moveRepeated = false
}
