package ui

import (
	"context"
	"fmt"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
)

// automationPoller reads notices on every reload, even while
// the window is hidden. Only the refresh loop uses it.
type automationPoller struct {
	owner admin.Automations

	// attached is set if the relay was running before the window opened. Notices from
	// before the first poll are then dropped.
	attached bool

	started time.Time // start time of the relay at the last poll
	after   uint64    // number of the last notice
}

// poll returns the notices since the last poll.
func (p *automationPoller) poll(ctx context.Context, started time.Time) (notices []admin.Notice, err error) {
	restarted := !p.started.Equal(started) // notice numbers restart at 1
	after := p.after
	if restarted {
		after = 0
	}
	for {
		list, err := p.owner.Notices(ctx, after)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			break
		}
		notices = append(notices, list...)
		after = list[len(list)-1].Number
	}
	if p.started.IsZero() && p.attached {
		notices = nil
	}
	p.started = started
	p.after = after
	return notices, nil
}

// pollAutomations polls and returns a function that displays the result.
func (v *mainWindow) pollAutomations(ctx context.Context, f problem.Facts) (func(), error) {
	if v.automations == nil {
		return func() {}, nil
	}
	notices, err := v.poller.poll(ctx, f.Overview.Started)
	return func() {
		v.automations.SetCounts(len(f.DeadLetters), f.HeldRuns)
		v.sidebar.setBadge(automationsTitle, len(f.DeadLetters))
		if v.desktop != nil {
			v.desktop.showNotices(notices)
		}
	}, err
}

// maxNotices limits notifications per poll, because they cover the user's work.
const maxNotices = 3

// showNotices sends rule notices as desktop notifications.
func (di *desktopIntegration) showNotices(notices []admin.Notice) {
	for _, n := range notices[:min(len(notices), maxNotices)] {
		title := n.Title
		if title == "" {
			title = n.Rule
		}
		di.notify(format.Shorten(title, format.MaxNoticeLen), format.Shorten(n.Text, format.MaxNoticeLen))
	}
	if more := len(notices) - maxNotices; more > 0 {
		di.notify(fmt.Sprintf("%s more from your rules", format.Number(more)), "Open Overview in Hearth to see them.")
	}
}
