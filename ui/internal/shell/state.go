package shell

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"hearth/relay/durable"
)

// State is what the window remembers between starts. It has its own file, because a
// service may own the settings. The zero value is kept in memory only. UI thread only.
type State struct {
	Width         float32         `json:"width,omitzero"`
	Height        float32         `json:"height,omitzero"`
	HiddenStreams map[string]bool `json:"hidden_streams,omitempty"` // by identity
	RefusalsSeen  time.Time       `json:"refusals_seen,omitzero"`   // time of the newest seen refusal
	Announced     []string        `json:"announced,omitempty"`      // mass changes that had a notification
	Welcomed      bool            `json:"welcomed,omitempty"`       // the first start is over

	// RecoveryDeclined lists the directories of the folders that the recovery file need not cover.
	RecoveryDeclined []string `json:"recovery_declined,omitempty"`

	path    string
	latest  atomic.Pointer[[]byte] // the newest snapshot
	writing sync.Mutex
}

// LoadState reads the state from a data folder. An unreadable file yields the defaults.
func LoadState(folder string) *State {
	if folder == "" {
		return &State{}
	}
	s := &State{path: filepath.Join(folder, "window.json")}
	data, err := durable.ReadFile(s.path)
	if err == nil {
		err = json.Unmarshal(data, s)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		slog.Warn("cannot read the window's state", "file", s.path, "error", err)
	}
	return s
}

// Save writes the state and waits for the disk.
func (s *State) Save() error { return s.snapshot()() }

// SaveState writes the state in the background.
func (e *Env) SaveState(onError func(error)) {
	write := e.State.snapshot()
	e.RunAsync(func(context.Context) (func(), error) { return func() {}, write() }, onError)
}

// snapshot returns a function that writes this or a later state from any goroutine.
func (s *State) snapshot() (write func() error) {
	data, err := json.Marshal(s)
	if err != nil || s.path == "" {
		return func() error { return err }
	}
	s.latest.Store(&data)
	return func() error {
		s.writing.Lock()
		defer s.writing.Unlock()
		return durable.WriteFile(s.path, *s.latest.Load())
	}
}
