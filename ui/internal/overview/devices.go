package overview

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
)

var toConnection = shell.Link{To: shell.ToSettings, Tab: settings.ConnectionTab}

// showDevices lists this computer, the relay, the other devices with the most recently seen first,
// and this computer's phones. Refused devices come before all others.
//
// "Online" means that the relay has answered the window's last load, and that the device then had an open
// request, or made a request within [streams.OnlineWindow]. That load is at most about a minute old.
func (v *Screen) showDevices() {
	toDevices := shell.Link{To: shell.ToDevices}
	lines, self := []line{statusLine(v.health.Overview.Name, "this computer", "Online", theme.ColorNameSuccess, toDevices)}, ""
	fetches := admin.FetchesByKey(v.health.fetches())
	switch {
	case v.env.Link != nil:
		lines, self = v.linkLines(), v.env.Link.DeviceStatus().KeyID
		if self != "" {
			lines[0] = withState(lines[0], admin.Key{ID: self}, fetches[self])
		}
	case v.health.Offline:
		lines[0] = statusLine(v.health.Overview.Name, "this computer", "Not reachable", style.ColorMuted, toDevices)
	}

	now := v.env.Now()
	connected := v.env.Connected() && !v.health.Offline
	others := slices.DeleteFunc(slices.Clone(v.env.Keys), func(k admin.Key) bool { return k.ID == self || !k.Active(now) })
	for i, k := range others {
		if connected && (k.Waiting > 0 || now.Sub(k.LastSeen) < streams.OnlineWindow) {
			others[i].LastSeen = now // keeps their order stable
		}
	}
	slices.SortStableFunc(others, func(a, b admin.Key) int { return b.LastSeen.Compare(a.LastSeen) })
	for _, k := range others {
		status, color := "Last seen "+format.Ago(k.LastSeen, now), style.ColorMuted
		switch {
		case k.LastSeen.IsZero():
			status = "Never connected"
		case connected && k.LastSeen.Equal(now):
			status, color = "Online", theme.ColorNameSuccess
		}
		lines = append(lines, withState(statusLine(k.Name, "", status, color, toDevices), k, fetches[k.ID]))
	}
	for _, p := range v.phones {
		status := "Last seen " + format.Ago(p.LastRequest, now)
		if p.LastRequest.IsZero() {
			status = "Never connected"
		}
		lines = append(lines, statusLine(p.Name, "phone", status, style.ColorMuted, shell.Link{To: shell.ToPhones}))
	}

	if len(lines) == 1 {
		v.devices.hide()
		return
	}
	lines = moveFirst(lines, func(l line) bool { return l.link.To == shell.ToLastingRefusals })
	v.devices.show(lines, "")
	v.devices.note.Set(moreNote(len(lines)))
}

// withState adds the state of a device to its line. A state that needs attention replaces the status.
func withState(l line, k admin.Key, fetches []admin.Fetch) line {
	if len(admin.RefusedDevices(fetches)) > 0 {
		l.link = shell.Link{To: shell.ToLastingRefusals, Key: k.ID}
	}
	if state, color := devices.State(k, fetches); color == theme.ColorNameWarning {
		return statusLine(l.cells[0], l.cells[1], state, color, l.link)
	}

	if len(fetches) > 0 {
		l.cells[1] = cmp.Or(l.cells[1], fetches[0].State())
	}
	return l
}

// linkLines describes a linked computer and its relay. "Online" rests on the link's last probe, which repeats
// every few seconds. "Healthy" also needs a report without problems that is not stale.
func (v *Screen) linkLines() []line {
	s, report := v.env.Link.State(), v.env.Link.DeviceStatus()
	own, relay, color := "Online", "Online", theme.ColorNameSuccess
	switch s.Status {
	case computer.LinkConnected:
	case computer.LinkUnreachable:
		own, relay, color = "Not connected", "Not reachable", style.ColorMuted // the status bar warns of a fault
	case computer.LinkRevoked:
		own, relay, color = "No access", "Unknown", theme.ColorNameError
	case computer.LinkOff, computer.LinkConnecting:
		own, relay, color = "Connecting…", "Unknown", style.ColorMuted
	}

	relayColor := color
	switch {
	case s.Status != computer.LinkConnected, report.Time.IsZero(), v.stale(report):
	case v.health.OnTrial && slices.Equal(report.Codes, []admin.ProblemCode{problem.NoBackup}):
		// The backup is still a next step.
	case len(report.Problems) > 0, v.health.Facts.Problems().Check() != nil: // an administrator knows more than the report
		relay, relayColor = "Needs attention", theme.ColorNameWarning
	default:
		relay = "Online and healthy"
	}
	return []line{
		statusLine(cmp.Or(report.Device, s.Device), "this computer", own, color, toConnection),
		statusLine(cmp.Or(report.Relay, s.Relay), "relay", relay, relayColor, toConnection),
	}
}
