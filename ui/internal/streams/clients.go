package streams

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// collapsedClients is the number of devices listed by default, enough for a typical
	// home.
	collapsedClients = 8

	// OnlineWindow is how long a device counts as online after a request. Long polls
	// repeat within a minute, so a device that has left is online for at most this long.
	OnlineWindow = 2 * time.Minute
)

var clientColumns = widgets.Columns{MinFlexWidth: 120, List: []widgets.Column{
	{Title: "Device", Width: 150, Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground},
	{Title: "Last action", Color: theme.ColorNameForeground},
	{Title: "Last seen", Width: 84, Color: style.ColorMuted},
	{Title: "Writes", Width: 76, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Reads", Width: 76, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 1},
}}

// clientList shows recently seen clients.
type clientList struct {
	env      *shell.Env
	devices  []admin.Device
	expanded bool

	summary   *widgets.Label
	rows      []*widgets.Row
	lines     *fyne.Container
	emptyView *fyne.Container
	more      *widgets.Button
	content   fyne.CanvasObject
}

func newClientList(env *shell.Env) *clientList {
	l := &clientList{env: env, summary: widgets.Caption(""), lines: widgets.VBox(0)}
	l.emptyView = widgets.Padded(widgets.NewParagraph(
		"No device has connected since Hearth started. Enter one of the relay's addresses in an app to connect it.",
		style.ColorMuted,
	), style.Gap, 10)
	l.more = widgets.NewButton("", func() { l.expanded = !l.expanded; l.render() })
	l.more.Importance = widget.LowImportance
	l.more.Hide()
	l.content = widgets.VBox(0, l.emptyView, l.lines, l.more)
	return l
}

func (l *clientList) show(devices []admin.Device) {
	l.devices = slices.Clone(devices)
	for _, key := range l.env.Keys {
		l.addKey(key)
	}
	l.render()
}

// addKey adds what an access key says about its device. The relay's activity lacks a device that
// is connected, but has not used a stream.
func (l *clientList) addKey(key admin.Key) {
	now := l.env.Now()
	seen := key.LastSeen
	if key.Waiting > 0 {
		seen = now
	}
	recent := now.Sub(seen) < OnlineWindow || seen.After(l.env.Started)
	if !recent || !key.Active(now) {
		return
	}

	i := slices.IndexFunc(l.devices, func(d admin.Device) bool { return d.Key == key.ID })
	switch {
	case i < 0:
		l.devices = append(l.devices, admin.Device{Key: key.ID, Seen: seen})
	case seen.After(l.devices[i].Seen):
		l.devices[i].Seen = seen
	}
}

func (l *clientList) render() {
	n := len(l.devices)
	if !l.expanded {
		n = min(n, collapsedClients)
	}
	for len(l.rows) < n {
		r := widgets.NewRow(&clientColumns, style.DenseRowHeight)
		if len(l.rows) == 0 {
			l.lines.Add(widgets.NewHeader(&clientColumns))
		}
		l.rows = append(l.rows, r)
		l.lines.Add(widget.NewSeparator())
		l.lines.Add(r)
	}
	online, now := 0, l.env.Now()
	for _, d := range l.devices {
		if now.Sub(d.Seen) < OnlineWindow {
			online++
		}
	}
	for i, r := range l.rows {
		if i < n {
			d := l.devices[i]
			cells := []string{l.clientName(d), lastAction(d), format.Ago(d.Seen, now), format.Number(d.Writes), format.Number(d.Reads)}
			if !slices.Equal(r.State.Cells, cells) {
				r.Set(widgets.RowState{Cells: cells})
			}
		}
		l.lines.Objects[2*i+1].(*widget.Separator).Hidden, r.Hidden = i >= n, i >= n
	}
	l.lines.Hidden = n == 0
	l.emptyView.Hidden = n > 0
	summary := "counted since " + format.DateTime(l.env.Started)
	if n > 0 {
		summary = format.Number(online) + " online · " + summary
	}
	l.summary.Set(summary)
	l.more.Hidden = len(l.devices) <= collapsedClients
	label := "Show all " + format.Number(len(l.devices))
	if l.expanded {
		label = "Show fewer"
	}
	if l.more.Text != label {
		l.more.SetText(label)
	}
}

// clientName returns the name of the client's key, or its address if it has none.
func (l *clientList) clientName(d admin.Device) string {
	if d.Key != "" {
		return l.env.DeviceName(d.Key)
	}
	name := d.Client
	if a, err := netip.ParseAddr(d.Client); err == nil && a.IsLoopback() {
		name = l.env.RelayComputer()
	}
	return cmp.Or(name, "unknown")
}

func lastAction(d admin.Device) string {
	stream := format.StreamName(admin.StreamRef{Name: d.Stream})
	stream = cmp.Or(stream, "a stream")
	switch d.Action {
	case admin.ActionWrite:
		return "wrote to " + stream
	case admin.ActionRead:
		return "read " + stream
	case admin.ActionWait:
		return "waited for changes"
	case admin.ActionFollow:
		return "followed " + stream
	case admin.ActionRefused:
		if d.Stream == "" {
			return "request refused"
		}
		return "request refused for " + stream
	default:
		return "used the relay"
	}
}
