package systemevents

import (
	"cmp"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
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

func (u Unsent) sameKind(other Unsent) bool {
	return u.Channel == other.Channel && u.Kind == other.Kind
}

// covers reports whether u tells the same channel about every incident of other.
func (u Unsent) covers(other Unsent) bool {
	lacks := func(i Incident) bool { return !slices.Contains(u.Incidents, i) }
	return u.sameKind(other) && !slices.ContainsFunc(other.Incidents, lacks)
}

// unsentQueue holds the newest unsent message for each channel and incident, oldest first, also
// across a restart. Only list may be called concurrently.
type unsentQueue struct {
	dir              string
	changedSinceSave bool
	saveFailed       bool

	mu       sync.Mutex
	messages []Unsent
}

func loadUnsent(dir string, log *slog.Logger) *unsentQueue {
	messages := appstate.ReadOptional[[]Unsent](dir, datafolder.UnsentFile, log)
	for i, u := range messages {
		messages[i].Kind = cmp.Or(u.Kind, u.Title) // 0.12 and earlier store no kind
	}
	return &unsentQueue{dir: dir, messages: messages}
}

func (q *unsentQueue) list() []Unsent {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.messages)
}

// put queues u in place of the messages that it covers. If the channel would not get that many
// messages in a day, u also replaces the newest of them.
func (q *unsentQueue) put(u Unsent) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.changedSinceSave = true
	kept := 0
	q.messages = slices.DeleteFunc(q.messages, func(old Unsent) bool {
		if !u.sameKind(old) {
			return false
		}
		if u.covers(old) {
			return true
		}
		kept++
		return kept >= maxDaily
	})
	q.messages = append(q.messages, u)
	slices.SortStableFunc(q.messages, func(a, b Unsent) int { return a.Seen.Compare(b.Seen) })
}

// has reports whether a queued message covers u.
func (q *unsentQueue) has(u Unsent) bool {
	return slices.ContainsFunc(q.messages, func(old Unsent) bool { return old.covers(u) })
}

// remove drops the messages that u covers.
func (q *unsentQueue) remove(u Unsent) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if slices.ContainsFunc(q.messages, u.covers) {
		q.messages = slices.DeleteFunc(q.messages, u.covers)
		q.changedSinceSave = true
	}
}

// save writes the queue if it has changed or the last write has failed. It reports whether it has changed.
func (q *unsentQueue) save() (changed bool, err error) {
	if !q.changedSinceSave && !q.saveFailed {
		return false, nil
	}

	if len(q.messages) == 0 {
		err = appstate.Remove(filepath.Join(q.dir, datafolder.UnsentFile))
	} else {
		err = appstate.WriteJSON(q.dir, datafolder.UnsentFile, q.messages)
	}

	changed = q.changedSinceSave
	q.changedSinceSave = false
	q.saveFailed = err != nil
	return changed, err
}
