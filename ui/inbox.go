package ui

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"hearth/relay/console"
	"hearth/ui/internal/alerts"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// maxListedAlerts is the number of alerts that Overview shows individually.
const maxListedAlerts = 5

// inboxStatus holds the alerts from rules and the obstacles to delivering them.
type inboxStatus struct {
	alerts        []console.Alert
	channels      []console.Channel
	desktopFailed bool // the last desktop notification was not shown
}

// loadInbox reads the alerts and channels and returns a function that displays them.
func (v *mainWindow) loadInbox(ctx context.Context) (show func(), err error) {
	var status inboxStatus
	if c, ok := v.env.Console.(console.Inbox); ok {
		if status.alerts, err = c.Alerts(ctx); err != nil {
			return nil, err
		}
	}
	if c, ok := v.env.Console.(console.ActionSettings); ok {
		resources, err := c.Resources(ctx)
		if err != nil {
			return nil, err
		}
		status.channels = resources.Channels
	}
	return func() {
		status.desktopFailed = v.desktop != nil && v.desktop.notifyFailed
		v.inbox = status
		v.sidebar.items[v.screenIndex(v.overview)].setBadge(len(status.alerts))
	}, nil
}

func (s inboxStatus) issues() (list []shell.Issue) {
	add := func(title, advice, button string, link shell.Link) {
		list = append(list, shell.Issue{Severity: shell.Warning, Title: title, Advice: advice, Button: button, Link: link})
	}
	for _, a := range s.alerts[:min(len(s.alerts), maxListedAlerts)] {
		text := format.Shorten(strings.Join(strings.Fields(a.Text), " "), maxNoticeLen)
		source := fmt.Sprintf("Rule “%s”, %s", format.WithSpace(a.Space, a.Rule), a.At.Local().Format("2 Jan 15:04"))
		add(cmp.Or(a.Title, a.Rule), strings.TrimSpace(text+"\n"+source), "Dismiss", shell.Link{To: shell.DismissAlerts, Alert: a.AlertRef})
	}
	if more := len(s.alerts) - maxListedAlerts; more > 0 {
		add(format.Plural(more, "older alert.", "older alerts."), "Dismiss newer alerts to see older ones.", "Dismiss all", shell.Link{To: shell.DismissAlerts})
	}
	toChannels := shell.Link{To: shell.ToSettings, Tab: alerts.TabTitle}
	if s.desktopFailed && len(s.alerts) > 0 {
		add("The desktop notification was not shown.", "This desktop has no working notification service. Alerts stay here, and can go to your phone.",
			"Channels", toChannels)
	}
	for _, c := range s.channels {
		if c.Warning != "" {
			add("Channel “"+c.Name+"” cannot send alerts.", format.Sentence(c.Warning), "Channels", toChannels)
		}
	}
	return list
}

// dismissAlerts dismisses one alert, or all loaded alerts if only is zero.
func (v *mainWindow) dismissAlerts(only console.AlertRef) {
	c, ok := v.env.Console.(console.Inbox)
	if !ok {
		return
	}
	var refs []console.AlertRef
	for _, a := range v.inbox.alerts {
		if only == a.AlertRef || only == (console.AlertRef{}) {
			refs = append(refs, a.AlertRef)
		}
	}
	v.env.RunAsync(func(ctx context.Context) (func(), error) { return v.reload, c.DismissAlerts(ctx, refs) },
		func(err error) { widgets.ShowError(v.window, "Cannot dismiss the alert", err) })
}
