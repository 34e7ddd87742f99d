package ui

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/widgets"
)

// loadInbox reads the alerts and returns a function that displays them.
func (v *mainWindow) loadInbox(ctx context.Context) (show func(), err error) {
	var status overview.Inbox
	status.Alerts, err = v.env.Owner.Alerts(ctx)
	if err != nil {
		return nil, err
	}

	return func() {
		status.DesktopFailed = v.desktop != nil && v.desktop.notifyFailed
		status.Jobs = v.facts.Jobs
		v.inbox = status
	}, nil
}

func (v *mainWindow) dismissAlerts(refs []admin.AlertRef) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) { return v.reload, v.env.Owner.DismissAlerts(ctx, refs) },
		func(err error) { widgets.ShowError(v.window, "Cannot dismiss the alert", err) })
}
