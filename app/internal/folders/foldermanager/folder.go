package foldermanager

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/wake"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/relay/client"
)

// reopenInterval is how often a stopped folder checks whether its disk or relay is back.
const reopenInterval = 3 * time.Second

// folder is a listed folder and its worker.
type folder struct {
	options  foldersync.Options // without the stream and secrets, which a move changes
	stateDir string
	changed  chan struct{}

	// Guarded by Manager.editing.
	pause pauseState
	stop  func() // ends the worker and waits for it

	key atomic.Pointer[[]byte] // nil until loaded

	mu       sync.Mutex
	status   computer.Folder // guarded by mu
	copies   []string        // the paths behind status.Conflicts; guarded by mu
	transfer transfer        // guarded by mu
	settled  transfer        // as of the last pass that changed a file; guarded by mu

	measured      atomic.Bool // the summary in status is current
	leftOffLoaded atomic.Bool // and so are its left-off directories
	position      uint64      // in the stream; used only by the worker while there is one

	movedTo       atomic.Pointer[string] // the stream whose passphrase the folder waits for, or nil
	weeklyFailure atomic.Pointer[string] // nil unless the last weekly clean-up failed
	cleaning      sync.Mutex             // makes a clean-up wait until a canceled one has ended
}

// request is what the user has supplied for a new worker.
type request struct {
	passphrase   string
	uploadPurged []string
}

func (m *Manager) newFolder(s savedFolder) *folder {
	f := &folder{stateDir: foldersync.StateDir(m.data, s.Dir), changed: m.changed, pause: s.pauseState(), stop: func() {}}
	f.options = foldersync.Options{
		Dir: s.Dir, Data: m.data, KDF: m.kdf, Metered: m.metered,
		Relay: localrelay.LocalRelay(m.data, f.stateDir), Computer: localrelay.DeviceName(m.data), OnMoveRepeated: f.reportRepeatedMove,
		OnCopy: f.reportCopy,
	}
	f.status = computer.Folder{Dir: s.Dir, Stream: s.Stream}
	for _, p := range savedProblems(f.stateDir) {
		if p.Code == problem.FilesDropped { // the folder may not open
			f.status.Dropped = p.Advice
		}
	}
	return f
}

// restart ends the folder's worker, and starts a new one unless the folder is paused.
func (m *Manager) restart(f *folder, r request) {
	f.stop()
	f.movedTo.Store(nil)
	f.position = 0 // after a move, the new stream can reach the same position
	f.measured.Store(false)
	f.leftOffLoaded.Store(false)
	f.endTransfer()
	m.adoptStream(f)
	f.update(func(d *computer.Folder) { d.PausedByAll = f.pause == pausedByAll })
	if f.pause != notPaused {
		recordPause(f.stateDir)
		f.publish(computer.FolderPaused, "")
		return
	}

	if len(m.folders) > 1 {
		CollectEarly()
	}

	f.publish(computer.FolderStarting, "")
	ctx, cancel := context.WithCancel(m.ctx)
	var worker sync.WaitGroup
	worker.Go(func() { f.run(ctx, r) })
	f.stop = func() {
		cancel()
		worker.Wait()
	}
}

// withOpen replaces the folder's worker for the duration of do.
func (m *Manager) withOpen(ctx context.Context, f *folder, onStatus func(foldersync.Status), do func(*foldersync.Folder) error) error {
	f.stop()
	defer m.restart(f, request{})

	o, err := f.withSecrets(ctx, "")
	if err != nil {
		return err
	}
	o.OnStatus = func(s foldersync.Status) {
		f.report(s)
		onStatus(s)
	}

	open, err := foldersync.Open(ctx, o)
	if err != nil {
		return reword(err)
	}
	err = do(open)
	return reword(errors.Join(err, open.Close()))
}

// run syncs until ctx is canceled or an error needs the user.
func (f *folder) run(ctx context.Context, r request) {
	sync := func() error { return f.sync(ctx, r) }
	Retry(ctx, f.stateDir, sync, func(err error) time.Duration {
		RecordStatus(f.stateDir, f.options.Dir, foldersync.Status{Phase: foldersync.Retrying, Err: err})
		f.fail(err)
		isElsewhere := errors.Is(err, localrelay.ErrOtherRelay) || errors.Is(err, foldersync.ErrCopy)
		mayReturn := errors.Is(err, foldersync.ErrMissing) || errors.Is(err, foldersync.ErrStateReplaced)
		if IsOffline(err) || mayReturn || isElsewhere {
			return reopenInterval
		}

		slog.Warn("a folder has stopped syncing", "folder", f.options.Dir, "error", err)
		return 0
	})
}

func (f *folder) sync(ctx context.Context, r request) error {
	// A new folder at the old path must not take the place of one that "hearth sync" has found elsewhere.
	if dir := foldersync.Follow(f.options.Data, f.options.Dir); dir != f.options.Dir {
		return fmt.Errorf("the folder has moved to %s. Choose it in Add folder and leave the passphrase empty, or restart Hearth", dir)
	}

	o, err := f.withSecrets(ctx, r.passphrase)
	if err != nil {
		return err
	}
	o.UploadPurged = r.uploadPurged

	runner := Runner{
		Options: &o,
		Weekly:  &localrelay.Weekly{RelayData: o.Data, OnResult: f.reportWeekly},
		Open:    func(ctx context.Context) (*foldersync.Folder, error) { return f.open(ctx, o) },
		Sync:    f.syncAndClose,
		SaveKey: func(ctx context.Context, open *foldersync.Folder, _ foldersync.Status) {
			o.Key = open.Key()
			if err := f.saveKey(ctx, o.Key); err != nil {
				slog.Warn("cannot save a folder's key; the next start needs the passphrase", "folder", o.Dir, "error", err)
			}
		},
		Report: f.report,
	}
	return runner.Run(ctx)
}

func (f *folder) open(ctx context.Context, o foldersync.Options) (*foldersync.Folder, error) {
	open, err := foldersync.Open(ctx, o)
	if errors.Is(err, client.ErrWrongPassphrase) {
		f.key.Store(nil) // a corrupt key would also block the right passphrase
	}
	return open, err
}

func (f *folder) syncAndClose(ctx context.Context, open *foldersync.Folder) error {
	if err := clearExpected(f.stateDir); err != nil { // quitting the window is no problem
		slog.Warn("cannot record that the window syncs a folder", "folder", f.options.Dir, "error", err)
	}
	return errors.Join(open.Run(ctx), open.Close())
}

// withSecrets completes the options. It reads the keyring only if it has to.
func (f *folder) withSecrets(ctx context.Context, passphrase string) (o foldersync.Options, err error) {
	o = f.options
	o.Stream = f.stream()
	o.Passphrase = passphrase
	if key := f.key.Load(); key != nil {
		o.Key = *key
	} else if passphrase == "" {
		if o.Key, err = folderkey.Load(ctx, f.stateDir); err == nil {
			f.key.CompareAndSwap(nil, new(o.Key))
		}
	}
	return o, err
}

func (f *folder) stream() string { return f.snapshot().Stream }

// saveKey stores key if it is known and has changed.
func (f *folder) saveKey(ctx context.Context, key []byte) error {
	if old := f.key.Load(); key == nil || old != nil && bytes.Equal(*old, key) {
		return nil
	}
	f.key.Store(&key)
	return folderkey.Save(ctx, f.stateDir, key)
}

func (f *folder) report(s foldersync.Status) {
	RecordStatus(f.stateDir, f.options.Dir, s)
	if s.Position != f.position {
		f.position = s.Position
		f.measured.Store(false)
	}

	f.update(func(d *computer.Folder) { d.Recovered = s.Recovered })
	if s.Downloaded {
		f.leftOffLoaded.Store(false) // the user may have edited the rules
		if s.Sent+s.Received > 0 || !slices.Equal(s.Conflicts, f.conflictCopies()) {
			f.loadConflicts(s.Conflicts)
		}
		f.update(func(d *computer.Folder) {
			d.MassChanges = s.MassChanges
			d.Revision += s.Sent + s.Received
		})
	}

	// A pass can end while large files still move. A failed pass lists no problems.
	if s.Phase == foldersync.Idle || s.Phase == foldersync.Syncing && s.Downloaded {
		var largeWaiting string
		if i := slices.IndexFunc(s.Problems, func(p foldersync.Problem) bool { return p.WaitsMetered }); i >= 0 {
			largeWaiting = s.Problems[i].Message
		}
		f.update(func(d *computer.Folder) {
			d.Problems = convertProblems(s.Problems)
			d.LargeWaiting = largeWaiting
			d.Warning = s.Warning
			d.Closed = s.Closed
			d.Dropped = s.Dropped
		})
	}

	switch s.Phase {
	case foldersync.Syncing:
		f.track(s, time.Now())
		wake.Signal(f.changed) // List shows a transfer that lasts
	case foldersync.Idle:
		f.track(s, time.Now())
		f.update(func(d *computer.Folder) { d.LastSync = s.LastSync })
		f.publish(computer.FolderUpToDate, "")
	case foldersync.Retrying:
		f.fail(s.Err)
	}
}

// reportCopy implements [foldersync.Options.OnCopy].
func (f *folder) reportCopy(notice string) {
	slog.Warn(`a folder was replaced by a copy; "hearth history" lists the changes`, "folder", f.options.Dir, "notice", notice)
	f.update(func(d *computer.Folder) {
		d.Copy = notice
		d.CopyFound = time.Now()
	})
}

func convertProblems(problems []foldersync.Problem) (list []computer.FileProblem) {
	for _, p := range problems {
		if p.WaitsMetered { // see computer.Folder.LargeWaiting
			continue
		}
		list = append(list, computer.FileProblem{
			Path: p.Path, Message: p.Message, Skipped: p.Skipped, Purged: p.Purged, TooLarge: p.TooLarge, OnlyHere: p.OnlyHere, NoSpace: p.NoSpace,
		})
	}
	return list
}

func (f *folder) loadConflicts(copies []string) {
	conflicts, err := foldersync.Conflicts(f.options.Data, f.options.Dir, copies)
	if err != nil {
		slog.Warn("cannot read a folder's conflicts", "folder", f.options.Dir, "error", err)
		conflicts = namedConflicts(copies)
	}
	f.update(func(d *computer.Folder) {
		d.Conflicts = conflicts
		f.copies = copies
	})
}

// namedConflicts returns conflicts that have only the paths of their copies.
func namedConflicts(copies []string) (list []computer.Conflict) {
	for _, name := range copies {
		list = append(list, computer.Conflict{Copy: computer.FileVersion{Path: name}})
	}
	return list
}

func (f *folder) conflictCopies() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.copies
}

func (f *folder) update(change func(*computer.Folder)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.status)
	wake.Signal(f.changed)
}

func (f *folder) reportWeekly(_ int64, err error) {
	f.weeklyFailure.Store(nil)
	if err != nil {
		slog.Warn("cannot free up space", "folder", f.options.Dir, "error", err)
		f.weeklyFailure.Store(new(cause.Text(reword(err))))
	}
	wake.Signal(f.changed)
}

func (f *folder) fail(err error) {
	f.endTransfer()
	f.update(func(d *computer.Folder) {
		d.NeedsSpace = needsSpace(err)
		d.ProxyLimit = cause.Of(err) == cause.ProxyLimit
	})

	state, message := computer.FolderFailed, cause.Text(reword(err))
	switch moved, isMoved := errors.AsType[*foldersync.MovedError](err); {
	case isMoved:
		state = computer.FolderLocked
		f.movedTo.Store(&moved.Stream)
	case cause.Of(err) == cause.Erased:
		message += ". If it has moved to a new passphrase, enter that under More > Move to a new passphrase, or remove it here and join it again"
	case IsOffline(err):
		state = computer.FolderOffline
		if cause.Of(err) == cause.Unreachable {
			message = "" // the link's state has it
		}
	case errors.Is(err, folderkey.ErrNoKey), errors.Is(err, client.ErrWrongPassphrase):
		state = computer.FolderLocked
	case errors.Is(err, localrelay.ErrOtherRelay):
		state = computer.FolderOtherRelay
	case errors.Is(err, foldersync.ErrMissing):
		message += ". Syncing continues when it is back. If you moved it, choose its new place in Add folder and leave the passphrase empty. " +
			"The other computers then get back the files that they lost during the move"
	case errors.Is(err, foldersync.ErrCopy):
		message += ". To sync from this copy instead, quit Hearth on the other copy, and rename that copy"
	case needsSpace(err), errors.Is(err, cause.ErrNoMmap):
	case errors.Is(err, foldersync.ErrState), errors.Is(err, foldersync.ErrOtherStream):
		message += ". To start over, remove the folder here and join it again, which needs its passphrase or the recovery file"
	}
	f.publish(state, message)
}

func (f *folder) publish(state computer.FolderState, message string) {
	f.update(func(d *computer.Folder) {
		d.State = state
		d.Message = message
	})
}

// snapshot returns the status without the running transfer.
func (f *folder) snapshot() computer.Folder {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.status
}

// needsSpace reports whether err comes from a full disk or quota, on this computer or on the relay.
func needsSpace(err error) bool {
	return errors.Is(err, client.ErrQuota) || foldersync.IsDatabaseFull(err) || durable.DiskFull(err)
}

// IsOffline reports whether the relay is out of reach. That includes a refused token, which means
// that the relay or link has restarted.
func IsOffline(err error) bool {
	return errors.Is(err, client.ErrUnavailable) || errors.Is(err, client.ErrRevoked)
}
