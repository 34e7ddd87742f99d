package tray

import (
	"context"
	"errors"
	"html"
	"slices"
	"sync"
	"time"

	"fyne.io/fyne/v2"
	"github.com/godbus/dbus/v5"
)

const (
	notifyName = "org.freedesktop.Notifications"
	notifyPath = "/org/freedesktop/Notifications"

	// notifyTimeout lets the bus start the notification service.
	notifyTimeout = 10 * time.Second

	// maxClickable is the number of recent notifications that respond to a click.
	maxClickable = 256
)

// notifier is a client of the notification service. Unlike Fyne, it reports failures and clicks.
type notifier struct {
	mu    sync.Mutex
	conn  *dbus.Conn     // stays open, because a service may signal a click only to the sender
	shown []notification // oldest first
}

// notification is a notification that waits for a click.
type notification struct {
	service string // unique bus name; a restarted service reuses the IDs
	id      uint32
	onClick func()
}

var sessionNotifier notifier

// notifyDesktop sends n to the notification service of the session.
func notifyDesktop(a fyne.App, n *fyne.Notification, onClick func()) error {
	if !Possible() {
		return errors.New("no session bus")
	}

	ctx, cancel := context.WithTimeout(context.Background(), notifyTimeout)
	defer cancel()
	return sessionNotifier.send(ctx, a.UniqueID(), n, onClick)
}

// send shows a message until the user closes it. app is also the name of the installed icon.
func (n *notifier) send(ctx context.Context, app string, message *fyne.Notification, onClick func()) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.connect(ctx); err != nil {
		return err
	}

	service := n.conn.Object(notifyName, notifyPath)
	var capabilities, actions []string
	err := service.CallWithContext(ctx, notifyName+".GetCapabilities", 0).Store(&capabilities)
	if err == nil && onClick != nil && slices.Contains(capabilities, "actions") {
		actions = []string{"default", "Open"}
	}

	body := message.Content
	if err == nil && !slices.Contains(capabilities, "body-markup") {
		body = html.UnescapeString(body) // undoes escape.Notification
	}

	const replacesNone, neverExpires = uint32(0), int32(0)
	sent := notification{onClick: onClick}
	err = service.CallWithContext(ctx, notifyName+".Notify", 0,
		app, replacesNone, app, message.Title, body, actions, map[string]dbus.Variant{}, neverExpires).Store(&sent.id)
	if err != nil {
		return err
	}

	err = n.conn.BusObject().CallWithContext(ctx, "org.freedesktop.DBus.GetNameOwner", 0, notifyName).Store(&sent.service)
	if err != nil {
		return err
	}
	n.shown = append(n.shown[max(0, len(n.shown)+1-maxClickable):], sent)
	return nil
}

// connect opens the connection unless it is open. The caller must hold n.mu.
func (n *notifier) connect(ctx context.Context) error {
	if n.conn != nil && n.conn.Connected() {
		return nil
	}

	conn, err := dbus.ConnectSessionBus()
	if err != nil {
		return err
	}
	err = conn.AddMatchSignalContext(ctx, dbus.WithMatchInterface(notifyName), dbus.WithMatchMember("ActionInvoked"))
	if err != nil {
		return errors.Join(err, conn.Close())
	}

	signals := make(chan *dbus.Signal, 16)
	conn.Signal(signals)
	go func() {
		for s := range signals {
			n.handle(s)
		}
	}()
	n.conn = conn
	return nil
}

// handle responds to a click on one of this program's notifications.
func (n *notifier) handle(s *dbus.Signal) {
	if s.Name != notifyName+".ActionInvoked" || len(s.Body) == 0 {
		return
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	for _, shown := range n.shown {
		if s.Sender == shown.service && s.Body[0] == shown.id && shown.onClick != nil {
			fyne.Do(shown.onClick)
		}
	}
}
