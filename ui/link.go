package ui

import (
	"cmp"
	"context"
	"reflect"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// linkPollInterval is how often a linked window reads the link's state.
const linkPollInterval = time.Second

// maxOffline is how long a linked computer can be offline without a warning.
const maxOffline = format.Day

// linkState returns the link's state, in which a long outage counts as a fault. It saves the
// start of an outage, so that a restart does not hide its length.
func (v *mainWindow) linkState() computer.LinkState {
	s := v.env.Link.State()
	s.Device = cmp.Or(v.env.Link.DeviceStatus().Device, s.Device) // the report follows a renaming

	since := v.env.State.OfflineSince
	switch {
	case s.Status == computer.LinkConnected:
		since = time.Time{}
	case s.Status == computer.LinkUnreachable && (since.IsZero() || since.After(v.env.Now())):
		since = v.env.Now()
	case s.Offline && v.env.Now().Sub(since) >= maxOffline:
		s.Offline = false
		s.Reason = "Nothing has synced since " + format.DateTime(since) + ", so later changes are only on this computer. " + s.Reason
	}

	if !since.Equal(v.env.State.OfflineSince) {
		v.env.State.OfflineSince = since
		v.env.SaveState(shell.LogSaveError)
	}
	return s
}

// watchLink reloads v when the link's state changes, and replaces it when this computer's
// rights do, until ctx is done.
func (m *modeSwitcher) watchLink(ctx context.Context, v *mainWindow, shown mode) {
	var state computer.LinkState
	var status admin.DeviceStatus
	var reloaded time.Time
	for tick := time.Tick(linkPollInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}

		newState, newStatus := m.link.State(), m.link.DeviceStatus()
		newStatus.Time = time.Time{}                                    // every report has a new one, which Overview reads once a minute
		aged := newState.Offline && time.Since(reloaded) >= time.Minute // see maxOffline
		if aged || newState != state || !reflect.DeepEqual(newStatus, status) {
			state, status = newState, newStatus
			reloaded = time.Now()
			v.reload()
		}

		if m.link.Remote() != shown.owner {
			v.runner.Do(func() {
				if v.addDialog != nil {
					v.addDialog.Close() // its code has ended with the rights
				}
				if m.window.Canvas().Overlays().Top() == nil { // a dialog's work would be cancelled
					m.followLink()
				}
			})
		}
	}
}

// confirmDisconnect asks whether to return to the local relay, unless a dialog is open.
func (m *modeSwitcher) confirmDisconnect() {
	if m.disconnecting || m.window.Canvas().Overlays().Top() != nil {
		return
	}
	const text = "This computer gives up its access and starts its own relay again. Its files stay. To reconnect, you need a new code."
	shell.Confirm(m.window, "Disconnect from the relay?", text, "Disconnect", m.disconnect)
}

func (m *modeSwitcher) disconnect() {
	finish := func() {
		m.disconnecting = false
		m.followLink()
	}
	m.disconnecting = true
	m.runner.RunAsync(func(ctx context.Context) (func(), error) { return finish, m.link.Disconnect(ctx) }, func(err error) {
		finish()
		title := "Cannot disconnect"
		if !m.mode.linked {
			title = "Disconnected, but the relay was not told"
		}
		widgets.ShowError(m.window, title, err)
	})
}
