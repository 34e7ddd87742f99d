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

// maxNotifications limits the notifications kept for windows, which fetch new ones within a second.
const maxNotifications = 100

// Notifications implements the notify action. It publishes each notification once to the _relay
// stream of its space and keeps the latest ones for display.
type Notifications struct {
	store   Store
	changed func() // wakes the windows

	mu     sync.Mutex
	latest []admin.Notification // oldest first
	ids    []string             // IDs of latest
	last   uint64               // number of the newest notification
}

// NewNotifications returns Notifications that publish to s and call changed for each new notification.
func NewNotifications(s Store, changed func()) *Notifications {
	return &Notifications{store: s, changed: changed}
}

// Notify publishes a notification durably. It is idempotent for a notification ID.
func (n *Notifications) Notify(ctx context.Context, notification actions.Notification) error {
	origin, err := automation.Origin(automation.RelayStream, notification.Actor, &notification.Cause)
	if err != nil {
		return err
	}
	event, err := automation.MarshalSystemEvent(automation.Noticed{
		Title: notification.Title, Text: notification.Text, Stream: notification.Name, Rule: notification.Actor.Rule, RunID: notification.Actor.RunID,
	})
	if err != nil {
		return err
	}
	_, err = n.store.Publish(ctx, store.Publish{
		Space: notification.Space, Name: automation.RelayStream, Origin: origin, Events: []store.Event{{ID: notification.ID, JSON: event}},
	})
	if err != nil {
		return fmt.Errorf("publish the notification: %w", err)
	}
	n.show(notification)
	return nil
}

// show keeps a notification for display unless it is already listed. A notification that was stored
// before a restart is listed again, since it may never have been displayed.
func (n *Notifications) show(notification actions.Notification) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if slices.Contains(n.ids, notification.ID) {
		return
	}
	if len(n.latest) == maxNotifications {
		n.latest, n.ids = slices.Delete(n.latest, 0, 1), slices.Delete(n.ids, 0, 1)
	}
	n.last++
	n.latest = append(n.latest, admin.Notification{
		Number: n.last, At: time.Now(), Title: notification.Title, Text: notification.Text, Rule: notification.Actor.Rule,
	})
	n.ids = append(n.ids, notification.ID)
	n.changed()
}

// After returns the retained notifications with a higher number, oldest first.
func (n *Notifications) After(number uint64) []admin.Notification {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := []admin.Notification{}
	for _, notification := range n.latest {
		if notification.Number > number {
			list = append(list, notification)
		}
	}
	return list
}
