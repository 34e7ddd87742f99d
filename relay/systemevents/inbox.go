package systemevents

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxInboxScan limits the events that one call reads from a space, so that a long
	// backlog does not block the window.
	maxInboxScan = 100_000
)

// Inbox implements [admin.Inbox]. It derives alerts from the noticed events in the
// _relay streams when asked, so notifying costs no extra write. Its file is a snapshot that
// [Inbox.Start] creates. If the file is corrupt, only the dismissals are lost.
type Inbox struct {
	store   store.Store
	path    string
	changed func()      // wakes the windows
	started atomic.Bool // the file exists

	mu      sync.Mutex
	state   inboxState
	unsaved int // events read since the last snapshot
}

type inboxState struct {
	Cursors map[string]string `json:"cursors"` // end of the events read, by space
	Alerts  []inboxAlert      `json:"alerts"`  // newest first
}

// inboxAlert is an alert with the firing that raised it.
type inboxAlert struct {
	admin.Alert
	Stream  string `json:"stream,omitempty"`
	RunID   string `json:"run_id,omitempty"`  // cleared once the run has been looked up
	Scope   string `json:"scope,omitempty"`   // the scope's key, if an absence may have fired
	Absence bool   `json:"absence,omitempty"` // an absence is known to have fired
}

// NewInbox returns an Inbox that keeps its snapshot at path.
func NewInbox(s store.Store, path string, changed func()) *Inbox {
	b := &Inbox{store: s, path: path, changed: changed, state: readInbox(path)}
	_, err := os.Stat(path)
	b.started.Store(!errors.Is(err, fs.ErrNotExist))
	return b
}

// Start must be called before a notice is published. The first call in a data folder skips
// the existing notices, which come from a backup or from a version without an inbox.
func (b *Inbox) Start(ctx context.Context) error {
	if b.started.Load() {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.started.Load() {
		return nil
	}
	spaces, err := usedSpaces(ctx, b.store)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		// A stream that is missing or unreadable now is read from its beginning.
		if s, err := b.store.Stream(ctx, store.Ref{Space: space, Name: automation.RelayStream}); err == nil {
			b.state.Cursors[space] = protocol.Cursor{Stream: s.Identity, Seq: s.Head, Link: s.Link}.String()
		}
	}
	err = b.save(b.state)
	b.started.Store(err == nil)
	return err
}

// readInbox returns the snapshot, or an empty state if it is missing or unreadable.
func readInbox(path string) inboxState {
	saved := appstate.ReadOptional[inboxState](filepath.Dir(path), filepath.Base(path), nil)
	if saved.Cursors != nil {
		return saved
	}
	return inboxState{Cursors: make(map[string]string)}
}

// Alerts implements [admin.Inbox].
func (b *Inbox) Alerts(ctx context.Context) ([]admin.Alert, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.update(ctx); err != nil {
		return nil, err
	}
	cleared, err := b.clearAbsences(ctx)
	if err != nil {
		return nil, err
	}
	if cleared || b.unsaved >= maxInboxScan {
		_ = b.save(b.state) // without this snapshot, the next start repeats the work
	}

	list := make([]admin.Alert, len(b.state.Alerts))
	for i, a := range b.state.Alerts {
		list[i] = a.Alert
	}
	return list, nil
}

// DismissAlerts implements [admin.Inbox].
func (b *Inbox) DismissAlerts(ctx context.Context, refs []admin.AlertRef) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.update(ctx); err != nil || len(b.state.Alerts) == 0 {
		return err
	}
	// A dismissed absence must not uncover the earlier one that it replaces.
	if _, err := b.clearAbsences(ctx); err != nil {
		return err
	}

	next := b.state
	next.Alerts = slices.DeleteFunc(slices.Clone(next.Alerts), func(a inboxAlert) bool { return slices.Contains(refs, a.AlertRef) })
	if err := b.save(next); err != nil {
		return err
	}
	b.state = next
	b.changed()
	return nil
}

func (b *Inbox) save(state inboxState) error {
	b.unsaved = 0
	data, err := json.Marshal(state)
	if err != nil {
		return err
	}
	if err := durable.WriteFile(b.path, data); err != nil {
		return fmt.Errorf("cannot save the alerts: %w", err)
	}
	return nil
}

// update reads the new events of all spaces.
func (b *Inbox) update(ctx context.Context) error {
	if !b.started.Load() {
		return nil
	}
	spaces, err := usedSpaces(ctx, b.store)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		err := b.read(ctx, space)
		if cause.Has[*store.AheadError](err) || cause.Has[*store.DivergedError](err) || cause.Has[*store.ReplacedError](err) {
			// A backup was restored.
			delete(b.state.Cursors, space)
			b.state.Alerts = slices.DeleteFunc(b.state.Alerts, func(a inboxAlert) bool { return a.Space == space })
			err = b.read(ctx, space)
		}
		if err != nil && !cause.Has[*store.NotFoundError](err) && !cause.Has[*store.CorruptError](err) {
			return err
		}
	}
	return nil
}

// read adds the alerts that follow a space's cursor.
func (b *Inbox) read(ctx context.Context, space string) error {
	for count := 0; count < maxInboxScan; {
		request := store.Read{Space: space, Name: automation.RelayStream, Entries: 1000, Bytes: 1 << 20}
		if cursor, err := protocol.ParseCursor(b.state.Cursors[space]); err == nil {
			request.After = &cursor
		}
		page, err := b.store.Page(ctx, request)
		if err != nil {
			return err
		}
		list, err := alertsIn(space, page)
		if err != nil {
			return err
		}
		b.correctDates(ctx, request.Ref, list)
		list = append(list, b.state.Alerts...)
		sortAlerts(list)
		b.state.Alerts = trimAlerts(list)
		b.state.Cursors[space] = page.Cursor().String()
		count += page.Count
		b.unsaved += page.Count
		if page.Last == page.Head {
			return nil
		}
	}
	b.changed() // the window asks again
	return nil
}

// sortAlerts sorts list newest first. An alert from a clock that was ahead takes the date of
// the next one in its space.
func sortAlerts(list []inboxAlert) {
	slices.SortStableFunc(list, func(x, y inboxAlert) int { return cmp.Compare(y.Position, x.Position) })
	next := make(map[string]time.Time)
	for i, a := range list {
		if at, ok := next[a.Space]; ok && at.Before(a.At) {
			list[i].At = at
		}
		next[a.Space] = list[i].At
	}
	slices.SortStableFunc(list, func(x, y inboxAlert) int { return y.At.Compare(x.At) })
}

// trimAlerts shortens list, which is newest first, to admin.MaxAlerts. It drops the oldest
// alerts of the rules that have the most, so that one rule cannot displace another.
func trimAlerts(list []inboxAlert) []inboxAlert {
	counts := make(map[admin.RuleRef]int)
	ranks := make([]int, len(list)) // number of newer alerts from the same rule
	order := make([]int, len(list))
	for i, a := range list {
		rule := admin.RuleRef{Space: a.Space, Name: a.Rule}
		ranks[i] = counts[rule]
		counts[rule]++
		order[i] = i
	}

	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(ranks[i], ranks[j]) })
	order = order[:min(len(order), admin.MaxAlerts)]
	slices.Sort(order)

	kept := make([]inboxAlert, len(order))
	for n, i := range order {
		kept[n] = list[i]
	}
	return kept
}

// correctDates replaces dates in the future, which _relay has after a wrong clock, by the time
// of writing.
func (b *Inbox) correctDates(ctx context.Context, ref store.Ref, list []inboxAlert) {
	limit := clock.Now().Add(clock.Tolerance)
	for i, a := range list {
		if !a.At.After(limit) {
			continue
		}
		if record, err := b.store.Record(ctx, ref, a.Position); err == nil {
			list[i].At = record.WrittenAt
		}
	}
}

// alertsIn converts the noticed events of a page.
func alertsIn(space string, page store.Page) (list []inboxAlert, err error) {
	for entry, err := range page.All() {
		if err != nil {
			return nil, err
		}
		var n automation.Noticed
		if e, err := store.ReadEnvelope(entry.Data); err == nil && string(e.Type) == `"noticed"` && json.Unmarshal(e.Event, &n) == nil {
			alert := admin.Alert{
				Space: space, Position: entry.Seq, At: e.TS, Title: n.Title, Text: n.Text, Rule: n.Rule,
			}
			list = append(list, inboxAlert{Alert: alert, Stream: n.Stream, RunID: n.RunID})
		}
	}
	return list, nil
}
