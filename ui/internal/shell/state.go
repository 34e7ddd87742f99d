package shell

import (
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
)

// State is what the window remembers between starts. It has its own file, because a
// service may own the settings. The zero value is kept in memory only. UI thread only.
type State struct {
	Width         float32         `json:"width,omitzero"`
	Height        float32         `json:"height,omitzero"`
	TextSize      int             `json:"text_size,omitzero"`       // in percent
	HiddenStreams map[string]bool `json:"hidden_streams,omitempty"` // by identity
	RefusalsSeen  time.Time       `json:"refusals_seen,omitzero"`   // time of the newest seen refusal
	Announced     []string        `json:"announced,omitempty"`      // mass changes that had a notification
	Welcomed      bool            `json:"welcomed,omitempty"`       // the first start is over
	OfflineSince  time.Time       `json:"offline_since,omitzero"`   // zero while the link is up
	Disk          []DiskSample    `json:"disk,omitempty"`           // oldest first

	// RecoveryDeclined lists the directories of the folders that the recovery file need not cover.
	RecoveryDeclined []string `json:"recovery_declined,omitempty"`

	// Views has its own file, and is saved with [Env.SaveViews].
	Views Views `json:"-"`

	file, viewsFile stateFile
	viewsFailed     bool // the last write
}

// IsUnseen reports whether a refusal needs a person, and occurred or recurred since all were
// marked as seen.
func (s *State) IsUnseen(r admin.Refusal) bool {
	return r.Last.After(s.RefusalsSeen) && !refusal.Explain(r).Routine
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
	s.file.path = filepath.Join(folder, name)

	s.Views = appstate.ReadOptional[Views](folder, viewsName, slog.Default())
	s.viewsFile.path = filepath.Join(folder, viewsName)
	return s
}

// Save writes the state and waits for the disk.
func (s *State) Save() error { return s.file.snapshot(s)() }

// SaveState writes the state in the background.
func (e *Env) SaveState(onError func(error)) {
	write := e.State.file.snapshot(e.State)
	e.RunAsync(func(context.Context) (func(), error) { return func() {}, write() }, onError)
}

// LogSaveError is the onError of [Env.SaveState] for a change that the user did not ask for.
func LogSaveError(err error) { slog.Warn("cannot save the window's state", "error", err) }
