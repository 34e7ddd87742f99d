package overview

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
)

var toConnection = shell.Link{To: shell.ToSettings, Tab: settings.ConnectionTab}

// showDevices lists this computer, the relay, the other devices with the most recently seen first,
// and this computer's phones. Refused devices come before all others.
func (v *Screen) showDevices() {
	toDevices := shell.Link{To: shell.ToDevices}
	lines, self := []line{statusLine(v.health.Overview.Name, "this computer", "Online", theme.ColorNameSuccess, toDevices)}, ""
	fetches := admin.FetchesByKey(v.health.Fetches)
	if v.env.Link != nil {
		lines, self = v.linkLines(), v.env.Link.DeviceStatus().KeyID
		if self != "" {
			lines[0] = withState(lines[0], fetches[self])
		}
		if own := v.health.ownRefusal(); own != nil {
			lines[0] = withState(lines[0], own)
			lines[0].link = toConnection // only an administrator can open the refusal
		}
	}

	now, connected := v.env.Now(), v.env.Connected()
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
		lines = append(lines, withState(statusLine(k.Name, "", status, color, toDevices), fetches[k.ID]))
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

// withState adds the worst state of a device to its line. A refusal replaces the status.
func withState(l line, fetches []admin.Fetch) line {
	if len(fetches) == 0 {
		return l
	}

	worst := fetches[0]
	if worst.Refusal != nil {
		status := "Refused in " + format.StreamName(worst.StreamRef)
		return statusLine(l.cells[0], l.cells[1], status, theme.ColorNameWarning, shell.Link{To: shell.ToLastingRefusals, Key: worst.KeyID})
	}
	l.cells[1] = cmp.Or(l.cells[1], worst.State())
	return l
}

// linkLines describes a linked computer and its relay.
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
	case v.health.OnTrial && slices.Equal(report.Codes, []string{problem.NoBackup}):
		// The backup is still a next step.
	case len(report.Problems) > 0:
		relay, relayColor = "Needs attention", theme.ColorNameWarning
	default:
		relay = "Online and healthy"
	}
	return []line{
		statusLine(cmp.Or(report.Device, s.Device), "this computer", own, color, toConnection),
		statusLine(cmp.Or(report.Relay, s.Relay), "relay", relay, relayColor, toConnection),
	}
}
