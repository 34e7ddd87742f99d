package shell

import (
	"context"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/appstate"
	"hearth/relay/console"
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
	OfflineSince  time.Time       `json:"offline_since,omitzero"`   // zero while the link is up
	Disk          []DiskSample    `json:"disk,omitempty"`           // oldest first

	// RecoveryDeclined lists the directories of the folders that the recovery file need not cover.
	RecoveryDeclined []string `json:"recovery_declined,omitempty"`

	path    string
	latest  atomic.Pointer[[]byte] // the newest snapshot
	writing sync.Mutex
}

// IsUnseen reports whether a refusal needs a person, and occurred or recurred since all were
// marked as seen.
func (s *State) IsUnseen(r console.Refusal) bool {
	return r.Last.After(s.RefusalsSeen) && !console.Explain(r).Routine
}

// DiskSample is the state of a relay's disk at one time. Sizes are in bytes.
type DiskSample struct {
	Relay string    `json:"relay"` // its ID
	Time  time.Time `json:"time"`
	Used  uint64    `json:"used"` // by the relay
	Free  uint64    `json:"free"`
}

// LoadState reads the state from a data folder. An unreadable file yields the defaults.
func LoadState(folder string) *State {
	if folder == "" {
		return &State{}
	}

	const name = "window.json"
	s := appstate.ReadOptional[*State](folder, name, slog.Default())
	if s == nil {
		s = new(State)
	}
	s.path = filepath.Join(folder, name)
	return s
}

// Save writes the state and waits for the disk.
func (s *State) Save() error { return s.snapshot()() }

// SaveState writes the state in the background.
func (e *Env) SaveState(onError func(error)) {
	write := e.State.snapshot()
	e.RunAsync(func(context.Context) (func(), error) { return func() {}, write() }, onError)
}

// LogSaveError is the onError of [Env.SaveState] for a change that the user did not ask for.
func LogSaveError(err error) { slog.Warn("cannot save the window's state", "error", err) }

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
