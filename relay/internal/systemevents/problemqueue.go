package systemevents

import (
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"hearth/internal/appstate"
	"hearth/relay/internal/datadir"
)

// Unsent is a message that a channel has not accepted.
type Unsent struct {
	Message
	Channel string    `json:"channel"`
	Seen    time.Time `json:"seen"`  // when the problem was last known to exist
	Error   string    `json:"error"` // of the last attempt
}

// late returns the message for a time at which its problem is not in the list.
func (u Unsent) late() Message {
	m := u.Message
	m.Text = "This message could not be delivered on " + u.Seen.Local().Format(timeLayout) + ". The problem may have ended since.\n" + m.Text
	return m
}

// unsentQueue holds the newest unsent message for each channel and title, also across a restart.
// Only list may be called concurrently.
type unsentQueue struct {
	dir     string
	changed bool // since the last save

	mu       sync.Mutex
	messages []Unsent
}

func loadUnsent(dir string, log *slog.Logger) *unsentQueue {
	return &unsentQueue{dir: dir, messages: appstate.ReadOptional[[]Unsent](dir, datadir.UnsentFile, log)}
}

func (q *unsentQueue) list() []Unsent {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.messages)
}

func (q *unsentQueue) index(u Unsent) int {
	return slices.IndexFunc(q.messages, func(m Unsent) bool { return m.Channel == u.Channel && m.Title == u.Title })
}

func (q *unsentQueue) put(u Unsent) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.changed = true
	if i := q.index(u); i >= 0 {
		q.messages[i] = u
		return
	}
	q.messages = append(q.messages, u)
}

func (q *unsentQueue) remove(u Unsent) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if i := q.index(u); i >= 0 {
		q.messages = slices.Delete(q.messages, i, i+1)
		q.changed = true
	}
}

// save writes the queue if it has changed, and reports whether it has.
func (q *unsentQueue) save() (changed bool, err error) {
	if !q.changed {
		return false, nil
	}

	q.changed = false
	if len(q.messages) == 0 {
		return true, appstate.Remove(filepath.Join(q.dir, datadir.UnsentFile))
	}
	return true, appstate.WriteJSON(q.dir, datadir.UnsentFile, q.messages)
}
