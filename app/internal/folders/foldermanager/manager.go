// Package foldermanager runs the window's synced folders in the background and remembers
// them across restarts.
package foldermanager

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/internal/connect/throttle"
	"hearth/internal/data/appstate"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// listFile, in the data folder, holds the saved folders.
const listFile = "folders.json"

type savedFolder struct {
	Dir    string `json:"dir"`
	Stream string `json:"stream"`
	Paused bool   `json:"paused,omitempty"`

	// PausedByAll marks a pause by PauseAll.
	PausedByAll bool `json:"paused_by_all,omitempty"`
}

var _ computer.Folders = (*Manager)(nil)

// Manager implements [computer.Folders].
type Manager struct {
	data    string
	kdf     client.KDF
	changed chan struct{}
	ctx     context.Context // ends all workers
	cancel  context.CancelFunc

	stopReports func() // nil until Start; guarded by editing

	traffic atomic.Pointer[computer.Traffic] // never nil
	limiter *throttle.Limiter

	wanted        chan struct{} // Joinable was called
	surveyor      sync.WaitGroup
	listed        atomic.Pointer[[]client.BlobStream] // never nil
	joinableKnown atomic.Bool
	commandDirs   atomic.Pointer[map[string]string] // the folders of "hearth sync", by stream; never nil

	editing sync.Mutex // serializes changes, which may be slow

	mu      sync.Mutex // writing folders takes both locks
	taken   []string   // streams that the relay does not list, but has refused to create
	folders []*folder
}

// readList returns the saved folders, at the paths to which they have moved since.
func readList(data string) (saved []savedFolder, err error) {
	if _, err := appstate.ReadRequired(data, listFile, &saved); err != nil {
		return nil, cause.WithHint(err, "repair the file, or delete it and join the folders again")
	}
	for i, s := range saved {
		saved[i].Dir = foldersync.Follow(data, s.Dir)
	}
	return saved, nil
}

// Paused returns the folders that are paused in the window.
func Paused(data string) (dirs []string, err error) {
	saved, err := readList(data)
	for _, s := range saved {
		if s.Paused {
			dirs = append(dirs, s.Dir)
		}
	}
	return dirs, err
}

// Load reads the saved folders of a data folder. They do not sync until Start.
func Load(data string) (*Manager, error) {
	saved, err := readList(data)
	if err != nil {
		return nil, err
	}
	traffic, err := readTraffic(data)
	if err != nil {
		return nil, err
	}

	m := &Manager{data: data, limiter: throttle.New(traffic.Limit), changed: make(chan struct{}, 1), wanted: make(chan struct{}, 1)}
	m.traffic.Store(&traffic)
	m.listed.Store(new([]client.BlobStream))
	m.commandDirs.Store(new(map[string]string))
	m.ctx, m.cancel = context.WithCancel(m.limited(context.Background()))
	for _, s := range saved {
		m.folders = append(m.folders, m.newFolder(s))
	}
	return m, nil
}

// Start syncs the folders that are not paused. The caller must call Close.
func (m *Manager) Start() {
	m.editing.Lock()
	defer m.editing.Unlock()
	m.deleteCopies()
	for _, f := range m.folders {
		m.restart(f, request{})
	}
	m.surveyor.Go(m.survey)
	m.stopReports = StartReports(m.ctx, m.data)
}

// Close stops all folders and waits for them.
func (m *Manager) Close() {
	m.cancel()
	m.surveyor.Wait()
	m.editing.Lock()
	defer m.editing.Unlock()
	for _, f := range m.folders {
		f.stop()
	}
	m.deleteCopies()
	if m.stopReports != nil {
		m.stopReports()
	}
}

// List implements [computer.Folders].
func (m *Manager) List() (list []computer.Folder) {
	for _, f := range m.all() {
		f.mu.Lock()
		status := f.status
		status.From = f.transfer.sourceComputer
		status.BothWays = f.transfer.last.BothWays
		status.Left = f.transfer.left(time.Now())
		f.transfer.overlay(&status, time.Now())
		f.mu.Unlock()
		if failure := f.weeklyFailure.Load(); failure != nil && status.Message == "" {
			status.Message = *failure
		}
		list = append(list, status)
	}
	return list
}

// Changed implements [computer.Folders].
func (m *Manager) Changed() <-chan struct{} { return m.changed }

// Pause implements [computer.Folders].
func (m *Manager) Pause(dir string) error {
	return m.edit(dir, func(f *folder) error { return m.setPause(pausedSingly, request{}, f) })
}

// Resume implements [computer.Folders].
func (m *Manager) Resume(dir string, o computer.FolderResume) error {
	return m.edit(dir, func(f *folder) error {
		if stream := f.movedTo.Load(); stream != nil && o.Passphrase != "" {
			return m.move(m.ctx, f, *stream, o.Passphrase, func(uint64, uint64) {}, func(*foldersync.Folder) {})
		}
		if o.AcceptRelay {
			if err := localrelay.UnpinRelay(f.stateDir); err != nil {
				return err
			}
		}
		return m.setPause(notPaused, request{passphrase: o.Passphrase}, f)
	})
}

// UploadPurged implements [computer.Folders].
func (m *Manager) UploadPurged(dir string, paths []string) error {
	return m.edit(dir, func(f *folder) error { return m.setPause(notPaused, request{uploadPurged: paths}, f) })
}

// Remove implements [computer.Folders].
func (m *Manager) Remove(ctx context.Context, dir string) error {
	return m.edit(dir, func(f *folder) error {
		f.stop()
		state := foldersync.StateDir(m.data, dir) // not f.state, which may have moved on with the folder
		err := foldersync.Forget(m.data, dir)
		if err == nil || errors.Is(err, foldersync.ErrNotSynced) {
			err = m.save(slices.DeleteFunc(slices.Clone(m.folders), func(other *folder) bool { return other == f }))
		}
		if err != nil {
			f.fail(err)
			return err
		}
		return folderkey.Delete(ctx, state)
	})
}

func (m *Manager) edit(dir string, change func(*folder) error) error {
	m.editing.Lock()
	defer m.editing.Unlock()
	f, err := m.find(dir)
	if err != nil {
		return err
	}
	return change(f)
}

func (m *Manager) all() []*folder {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.folders
}

func (m *Manager) find(dir string) (*folder, error) {
	for _, f := range m.all() {
		if f.options.Dir == dir {
			return f, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", dir, foldersync.ErrNotSynced)
}

// save writes the list and then makes it current.
func (m *Manager) save(folders []*folder) error {
	saved := make([]savedFolder, len(folders))
	for i, f := range folders {
		saved[i] = savedFolder{Dir: f.options.Dir, Stream: f.stream(), Paused: f.pause != notPaused, PausedByAll: f.pause == pausedByAll}
	}
	if err := appstate.WriteJSON(m.data, listFile, saved); err != nil {
		return fmt.Errorf("cannot save the list of folders: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.folders = folders
	wake.Signal(m.changed)
	return nil
}
