package ui

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
)

// automationPoller reads notifications on every reload, even while
// the window is hidden. Only the refresh loop uses it.
type automationPoller struct {
	owner admin.Automations

	// attached is set if the relay was running before the window opened. Notifications from
	// before the first poll are then dropped.
	attached bool

	started time.Time // start time of the relay at the last poll
	after   uint64    // number of the last notification
}

// poll returns the notifications since the last poll.
func (p *automationPoller) poll(ctx context.Context, started time.Time) (notifications []admin.Notification, err error) {
	restarted := !p.started.Equal(started) // notification numbers restart at 1
	after := p.after
	if restarted {
		after = 0
	}
	for {
		list, err := p.owner.Notifications(ctx, after)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			break
		}
		notifications = append(notifications, list...)
		after = list[len(list)-1].Number
	}
	if p.started.IsZero() && p.attached {
		notifications = nil
	}
	p.started = started
	p.after = after
	return notifications, nil
}

// pollAutomations polls and returns a function that displays the result.
func (v *mainWindow) pollAutomations(ctx context.Context, f problem.Facts) (func(), error) {
	if v.automations == nil {
		return func() {}, nil
	}
	notifications, err := v.poller.poll(ctx, f.Overview.Started)
	return func() {
		v.automations.SetCounts(len(f.DeadLetters), f.HeldRuns)
		v.sidebar.setBadge(automationsTitle, len(f.DeadLetters))
		if v.desktop != nil {
			v.desktop.showNotifications(notifications)
		}
	}, err
}

// maxNotifications limits notifications per poll, because they cover the user's work.
const maxNotifications = 3

// showNotifications sends rule notifications as desktop notifications.
func (di *desktopIntegration) showNotifications(notifications []admin.Notification) {
	for _, n := range notifications[:min(len(notifications), maxNotifications)] {
		title := cmp.Or(n.Title, n.Rule)
		di.notify(format.Shorten(title, format.MaxNotificationLen), format.Shorten(n.Text, format.MaxNotificationLen))
	}
	if more := len(notifications) - maxNotifications; more > 0 {
		di.notify(fmt.Sprintf("%s more from your rules", format.Number(more)), "Open Overview in Hearth to see them.")
	}
}
