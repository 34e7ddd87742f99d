package screentest

import (
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// Linked is a [FakeLink] with desktop settings.
type Linked struct {
	FakeLink
	Settings admin.Desktop
}

// Link makes the harness a connected computer. Call it before creating a screen.
func (h *Harness) Link(administrator bool) *Linked {
	l := &Linked{Settings: DefaultSettings.Desktop}
	l.Current = computer.LinkState{
		Status: computer.LinkConnected, Relay: "shelf", Address: "192.0.2.20:2451", URL: "http://127.0.0.1:2451", Device: "Laptop",
	}
	h.Env.Link = l
	if administrator {
		l.remote = h.Env.Owner
	} else {
		h.Env.Owner = nil
	}
	return l
}

// Desktop returns Settings.
func (l *Linked) Desktop() (admin.Desktop, error) { return l.Settings, nil }

// ChangeDesktop applies a change of the theme unless Err is set, and records one of start at login.
func (l *Linked) ChangeDesktop(c admin.DesktopChange) error {
	if l.Err == nil && c.Theme != nil {
		l.Settings.Theme.Value = *c.Theme
	}
	return l.FakeLink.ChangeDesktop(c)
}
