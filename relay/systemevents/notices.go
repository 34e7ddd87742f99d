package systemevents

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// maxNotices limits the notices kept for windows, which fetch new ones within a second.
const maxNotices = 100

// Notices implements the notify action. It publishes each notice once to the _relay
// stream of its space and keeps the latest ones for display.
type Notices struct {
	store   Store
	changed func() // wakes the windows

	mu     sync.Mutex
	latest []admin.Notice // oldest first
	ids    []string       // IDs of latest
	last   uint64         // number of the newest notice
}

// NewNotices returns Notices that publish to s and call changed for each new notice.
func NewNotices(s Store, changed func()) *Notices { return &Notices{store: s, changed: changed} }

// Notify publishes a notice durably. It is idempotent for a notice ID.
func (n *Notices) Notify(ctx context.Context, notice actions.Notice) error {
	origin, err := automation.Origin(automation.RelayStream, notice.Actor, &notice.Cause)
	if err != nil {
		return err
	}
	event, err := automation.MarshalSystemEvent(automation.Noticed{
		Title: notice.Title, Text: notice.Text, Stream: notice.Name, Rule: notice.Actor.Rule, RunID: notice.Actor.RunID,
	})
	if err != nil {
		return err
	}
	_, err = n.store.Publish(ctx, store.Publish{
		Space: notice.Space, Name: automation.RelayStream, Origin: origin, Events: []store.Event{{ID: notice.ID, JSON: event}},
	})
	if err != nil {
		return fmt.Errorf("publish notice: %w", err)
	}
	n.show(notice)
	return nil
}

// show keeps a notice for display unless it is already listed. A notice that was stored
// before a restart is listed again, since it may never have been displayed.
func (n *Notices) show(notice actions.Notice) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if slices.Contains(n.ids, notice.ID) {
		return
	}
	if len(n.latest) == maxNotices {
		n.latest, n.ids = slices.Delete(n.latest, 0, 1), slices.Delete(n.ids, 0, 1)
	}
	n.last++
	n.latest = append(n.latest, admin.Notice{
		Number: n.last, At: time.Now(), Title: notice.Title, Text: notice.Text, Rule: notice.Actor.Rule,
	})
	n.ids = append(n.ids, notice.ID)
	n.changed()
}

// After returns the retained notices with a higher number, oldest first.
func (n *Notices) After(number uint64) []admin.Notice {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := []admin.Notice{}
	for _, notice := range n.latest {
		if notice.Number > number {
			list = append(list, notice)
		}
	}
	return list
}
