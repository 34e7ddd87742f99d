package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"

	"hearth/relay/client"
	"hearth/relay/protocol"
)

// This recipe survives a restore of the relay. It loses nothing and keeps the order, even if the
// app is killed at any step.
//
// Open the stream, call Load, and then call Run. After ErrNotFound or ErrReplaced, ask the user
// whether this is the right relay and account, and then call Recover and Run. Add waits while
// Recover runs.
//
// The recipe searches and saves whole lists. An app with many thousands of changes should keep
// them in a database, indexed by ID.

// Change is one edit. Its random ID tells a repeated change from a new change. A comparison of
// the text alone would drop a lost change that equals an earlier change.
type Change struct{ ID, Text string }

// Data is what the app stores. The user sees Log, and then Pending.
type Data struct {
	Cursor     string   // of the last applied entry
	Log        []Change // in the stream's order
	Pending    []Change // not yet read back from the relay
	Recovering bool
}

type App struct {
	stream *client.Stream
	save   func(Data) error // stores all of Data durably, or nothing

	mu   sync.Mutex
	data Data
}

// Load starts from the saved data. After a kill, the queue can have changes that the data lacks.
// With a new or older state file, the data can have changes that the queue lacks.
func (a *App) Load(data Data) error {
	var queued []Change
	for e, err := range a.stream.Unsent() {
		if err != nil {
			return err
		}
		if queued, err = appendNew(queued, e); err != nil {
			return err
		}
	}

	if err := a.push(without(data.Pending, queued)...); err != nil {
		return err
	}
	a.data = data
	a.data.Pending = slices.Concat(data.Pending, without(queued, data.Pending))
	return a.apply(nil)
}

// Add makes a change, also offline.
func (a *App) Add(c Change) error {
	a.mu.Lock()
	defer a.mu.Unlock()

	if err := a.push(c); err != nil {
		return err
	}
	a.data.Pending = append(a.data.Pending, c)
	return a.save(a.data)
}

// Run syncs until ctx is done. After ErrUnavailable, call it again later.
func (a *App) Run(ctx context.Context) error {
	for lost := a.data.Recovering; ; lost = true {
		if lost {
			if err := a.Recover(ctx); err != nil {
				return err
			}
		}

		cursor, _ := protocol.ParseCursor(a.data.Cursor) // "" gives the zero cursor, which is the start
		if err := a.stream.Resume(cursor); err != nil {
			return err
		}

		err := a.stream.Sync(ctx, func(entries []client.Entry) error {
			a.mu.Lock()
			defer a.mu.Unlock()
			return a.apply(entries)
		})
		if !errors.Is(err, client.ErrAhead) && !errors.Is(err, client.ErrDiverged) {
			return err
		}
	}
}

// Recover queues the changes that the relay has lost. It can start over after any step.
func (a *App) Recover(ctx context.Context) error {
	a.mu.Lock()
	defer a.mu.Unlock()

	// 1. Save every change as pending, and clear the cursor.
	a.data = Data{Pending: slices.Concat(a.data.Log, a.data.Pending), Recovering: true}
	if err := a.save(a.data); err != nil {
		return err
	}

	// 2. Discard the queue, whose changes are all in Pending, and apply what the relay still has.
	if err := a.stream.ResetAndDiscard(ctx); err != nil {
		return err
	}
	var entries []client.Entry
	for e, err := range a.stream.Pull(ctx) {
		if err != nil {
			return err
		}
		entries = append(entries, e)
	}
	if err := a.apply(entries); err != nil {
		return err
	}

	// 3. Queue the remaining changes in their original order.
	if err := a.push(a.data.Pending...); err != nil {
		return err
	}
	a.data.Recovering = false
	return a.save(a.data)
}

// apply moves the changes in entries from Pending to Log, and saves.
func (a *App) apply(entries []client.Entry) (err error) {
	for _, e := range entries {
		if a.data.Log, err = appendNew(a.data.Log, e); err != nil {
			return err
		}
		a.data.Cursor = e.Cursor.String()
	}
	a.data.Pending = without(a.data.Pending, a.data.Log)
	return a.save(a.data)
}

// appendNew skips a known change, because several devices may send a lost change again.
func appendNew(list []Change, e client.Entry) ([]Change, error) {
	var c Change
	err := json.Unmarshal(e.Data, &c) // an app with several formats looks at e.Epoch
	if err != nil || slices.Contains(list, c) {
		return list, err
	}
	return append(list, c), nil
}

func without(list, others []Change) []Change {
	return slices.DeleteFunc(slices.Clone(list), func(c Change) bool { return slices.Contains(others, c) })
}

func (a *App) push(changes ...Change) error {
	items := make([][]byte, len(changes))
	for i, c := range changes {
		items[i], _ = json.Marshal(c) // cannot fail for strings
	}
	return a.stream.Push(items...)
}
