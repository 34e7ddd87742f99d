package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// Folder is an open synced folder. It is not safe for concurrent use.
type Folder struct {
	options        Options
	stateDir       string
	marker         marker
	dataFolderPath string // as the marker records it
	lock           *flock.Flock
	db             *index
	relay          client.Relay
	client         *client.Stream // nil until the relay's address is known

	joining          bool   // a join has begun, and has not ended
	indexChecked     bool   // the index is known to skip no entry of the log
	lastReset        uint64 // when the relay was last found restored or wiped, in Unix milliseconds
	earlierKeysSaved bool
	startKeys        streamKeys // for the start entry, if a reset recreates the stream

	fingerprint  fingerprint // of the directory that the index describes
	restingDate  int64       // the marker's date after the previous pass, in Unix nanoseconds
	isDateShared bool        // the marker has a newer date in the same second; see nextDate

	previewed *replica // has read the log for Confirm; the first pass takes it

	queue          *queue
	transfers      *transferPool
	poll           *poll // the long poll of Run
	ignore         ignoreRules
	status         Status
	mass           massWatch
	wrapping       wrapSchedule
	disk           disk
	progress       progress
	windows        windowsNames
	closings       closings
	oldRights      oldRights
	dropped        unrecovered
	deletions      ownDeletions
	removals       removals
	awaitedRenames map[string]string // new names for which deletions wait, by the old names
	skipped        skippedCache      // nil unless Run can rely on the times of directories
	replayed       replaySchedule
	moveRepeated   bool   // the sync has repeated a move that a restore had undone
	runID          uint16 // random for each start of a sync

	temps    temps
	repaired time.Time // when the relay's blobs were last compared with the log
	foreign  time.Time // when a foreign entry was last skipped

	damagedBlobs       map[client.BlobID]bool // missing or corrupt on the relay
	unconfirmedUploads map[client.BlobID]bool

	// crashPoint is called between the steps that change files, the index or the stream.
	// Tests abort there.
	crashPoint func()
}

// Check reports the errors that [Open] would find without a passphrase or the relay. It
// returns the folder's stream, and whether Open would continue from an earlier sync.
func Check(o Options) (stream string, known bool, err error) {
	dir := Resolve(o.Dir)
	state := StateDir(o.Data, o.Dir)
	switch info, err := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return "", false, fmt.Errorf("%w: %s", ErrMissing, dir)
	case err != nil:
		return "", false, err
	case !info.IsDir():
		return "", false, fmt.Errorf("%s is not a folder", dir)
	}

	if _, inside := Rel(dir, state); inside {
		return "", false, fmt.Errorf("the data folder %s must be outside the synced folder %s", o.Data, dir)
	}

	if err := CheckNesting(o.Data, dir); err != nil {
		return "", false, err
	}

	saved, err := readState(state)
	if errors.Is(err, ErrNotSynced) {
		name, err := protocol.ParseName(cmp.Or(o.Stream, StreamName(dir)))
		if name == admin.RecoveryStream {
			return "", false, errReserved
		}
		return string(name), false, err
	}
	if err != nil {
		return "", false, err
	}

	file, err := readMarkerFile(dir)
	if err != nil {
		return "", false, err
	}

	found := file.marker()
	if found.Device == saved.Device {
		if err := file.checkOwner(state); err != nil {
			return "", false, err
		}
		found = saved // Open completes an interrupted move
	}

	for _, other := range []string{o.Stream, found.Stream} {
		if other != "" && other != saved.Stream {
			return "", false, fmt.Errorf("%w: %s was synced with %q, not %q", ErrOtherStream, dir, saved.Stream, other)
		}
	}

	return saved.Stream, found == saved && !isLost(state, indexFile), nil
}

// Open locks a folder for syncing. The first time, it joins or creates the stream and
// writes the marker; later it needs no network. The caller must call Close.
func Open(ctx context.Context, o Options) (*Folder, error) {
	o = o.withDefaults()
	stream, known, err := Check(o)
	if err != nil {
		return nil, err
	}

	o.Stream = stream
	f := &Folder{
		options: o, stateDir: StateDir(o.Data, o.Dir), dataFolderPath: ownerPath(o.Data), queue: newQueue(), temps: temps{parts: make(map[string]bool)},
		damagedBlobs:       make(map[client.BlobID]bool),
		unconfirmedUploads: make(map[client.BlobID]bool),
		awaitedRenames:     make(map[string]string),
		closings:           make(closings),
		runID:              newRun(), crashPoint: func() {},
	}
	f.transfers = newTransferPool(filepath.Join(f.stateDir, indexFile))
	f.progress = progress{status: &f.status, notify: f.notify, backgroundBytes: f.transfers.moved, outage: f.transfers.outage}

	if err := durable.MakeFolder(f.stateDir); err != nil {
		return nil, err
	}

	if f.lock, err = lockState(f.stateDir, lockFile); err != nil {
		return nil, err
	}

	if known {
		err = f.resume(ctx)
	} else {
		err = f.join(ctx)
	}
	if err == nil {
		f.restingDate = readRemembered(f.stateDir).fingerprint.dated
		err = f.relocate(ctx)
	}
	if err == nil {
		err = f.claimMarker()
	}
	if err == nil {
		err = f.db.setMaxFileSize(o.MaxFileSize)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}

	if o.Passphrase != "" {
		debug.FreeOSMemory() // or Argon2id's 64 MiB would set the collector's next target
	}
	return f, nil
}

func (f *Folder) resume(ctx context.Context) (err error) {
	if f.marker, err = readState(f.stateDir); err != nil {
		return err
	}
	f.joining = appstate.ReadOptional[bool](f.stateDir, joiningFile, nil)
	f.lastReset = appstate.ReadOptional[uint64](f.stateDir, resetFile, nil)
	if f.db, err = openIndex(filepath.Join(f.stateDir, indexFile)); err != nil {
		return err
	}
	if isLost(f.stateDir, streamFile) { // the index and the relay have all that it held
		if err := removeDatabases(f.stateDir, streamFile); err != nil {
			return err
		}
	}
	if err := f.completeMove(); err != nil {
		return err
	}
	if err := f.connect(ctx); err != nil && !errors.Is(err, client.ErrUnavailable) {
		return err
	}
	return nil
}

// join starts with an empty index, so the first pass deletes nothing on either side.
func (f *Folder) join(ctx context.Context) (err error) {
	if err := removeDatabases(f.stateDir, indexFile, streamFile); err != nil {
		return err
	}

	relay, err := f.options.Relay()
	if err != nil {
		return err
	}

	s, err := f.options.newStart(ctx, relay)
	if err != nil {
		return err
	}

	if err := f.dial(ctx, relay, s); err != nil {
		return err
	}

	first, err := firstEntry(ctx, f.client)
	if err != nil {
		return err
	}

	if f.db, err = openIndex(filepath.Join(f.stateDir, indexFile)); err != nil {
		return err
	}
	if err := f.db.setStart(first.Start); err != nil {
		return err
	}
	f.indexChecked = true

	if err := f.adoptWrapped(ctx); err != nil {
		return err
	}

	if err := f.confirmJoin(ctx); err != nil {
		return err
	}

	if err := f.beginJoin(); err != nil {
		return err
	}

	f.marker = marker{Stream: f.options.Stream, Device: rand.Uint64()} //nolint:gosec // unique, not secret
	if err := f.marker.write(f.options.Dir, f.dataFolderPath); err != nil {
		return err
	}

	return f.marker.save(f.stateDir)
}

// firstEntry returns the entry after the key entry, if there is one.
func firstEntry(ctx context.Context, stream *client.Stream) (entry, error) {
	for e, err := range stream.Read(ctx, client.Cursor{}, 2) {
		if err != nil || e.Foreign {
			return entry{}, err
		}
		return decodeEntry(e.Data)
	}
	return entry{}, nil
}

// checkMarker is stricter than [marker.check]: it also stops for a new owner that this process
// cannot see, as from within a container.
func (f *Folder) checkMarker() error {
	found, err := readMarkerFile(f.options.Dir)
	if err != nil {
		return err
	}

	hasOtherOwner := len(found.Owner) > 0 && string(found.Owner) != f.dataFolderPath
	if found.marker() != f.marker || hasOtherOwner {
		return markerChanged(f.options.Dir)
	}
	return nil
}

// connect opens the stream, or reopens it if the relay's address or access key has changed.
func (f *Folder) connect(ctx context.Context) error {
	relay, err := f.options.Relay()
	if err != nil {
		return err
	}

	if f.client == nil || relay != f.relay {
		if err := f.disconnect(); err != nil {
			return err
		}
		if err := f.dial(ctx, relay, f.db.start); err != nil {
			return err
		}
	}
	return f.checkIndex(ctx)
}

func (f *Folder) dial(ctx context.Context, relay client.Relay, s *start) (err error) {
	o := f.options.clientOptions(relay, f.options.Stream, s)
	o.State = filepath.Join(f.stateDir, streamFile)
	o.Create = f.options.Create
	o.Exclusive = f.options.Exclusive
	if s != nil {
		o.Initial = [][]byte{encodeEntry(entry{format: format2, Start: s, Keys: f.startKeys})}
	}

	f.relay = relay
	f.wrapping = wrapSchedule{} // the relay may have been restored, or the folder has moved
	f.client, err = client.Open(ctx, o)
	return err
}

func (f *Folder) disconnect() error {
	f.poll.stop()
	f.stopTransfers()

	stream := f.client
	if stream == nil {
		return nil
	}
	f.options.Key = stream.Key()
	f.client = nil
	return stream.Close()
}

// Key returns the stream's key, or nil if it is not known yet. It can change when
// [Status.Recovered] does. [Options.OnStatus] may call it.
func (f *Folder) Key() []byte {
	if f.client == nil {
		return f.options.Key
	}
	return f.client.Key()
}

// Stream returns the name of the folder's stream.
func (f *Folder) Stream() string { return f.options.Stream }

// Close releases the folder. It can take a second after two syncs in quick succession.
func (f *Folder) Close() error {
	f.settleDate()

	err := f.disconnect()
	if f.db != nil {
		err = errors.Join(err, f.db.Close())
	}
	return errors.Join(err, f.lock.Unlock())
}

func (f *Folder) newReplica() *replica {
	r := newReplica(f.db, f.client)
	if f.previewed != nil && f.previewed.stream == f.client {
		r = f.previewed
	}
	f.previewed = nil
	r.connection = connectionTo(f.relay.URL)
	r.damaged = f.damagedBlobs
	r.unconfirmed = f.unconfirmedUploads
	r.onPull = func() { f.progress.report(Syncing) }
	r.onVersion = f.queue.noteVersion
	r.onForeign = func() { f.foreign = time.Now() }
	return r
}
