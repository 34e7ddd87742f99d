package screentest

import "hearth/relay/admin"

// Linked implements admin.Link in memory.
type Linked struct {
	FakeLink
	Report   admin.DeviceStatus
	Own      []string
	Settings admin.Desktop
	remote   admin.Console
}

// Link makes the harness a connected computer. Call it before creating a screen.
func (h *Harness) Link(administrator bool) *Linked {
	l := &Linked{Settings: DefaultSettings.Desktop}
	l.Current = admin.LinkState{
		Status: admin.LinkConnected, Relay: "shelf", Address: "192.0.2.20:2451", URL: "http://127.0.0.1:2451", Device: "Laptop",
	}
	h.Env.Link = l
	if administrator {
		l.remote = h.Env.Console
	} else {
		h.Env.Console = nil
	}
	return l
}

// DeviceStatus returns Report.
func (l *Linked) DeviceStatus() admin.DeviceStatus { return l.Report }

// Remote returns the harness's console for an administrator.
func (l *Linked) Remote() admin.Console { return l.remote }

// Addresses returns Own.
func (l *Linked) Addresses() []string { return l.Own }

// SetAddresses replaces Own unless Err is set.
func (l *Linked) SetAddresses(addresses []string) error {
	if l.Err == nil {
		l.Own = addresses
	}
	return l.Err
}

// Desktop returns Settings.
func (l *Linked) Desktop() (admin.Desktop, error) { return l.Settings, nil }

// ChangeDesktop applies a change of the theme unless Err is set, and records one of start at login.
func (l *Linked) ChangeDesktop(c admin.DesktopChange) error {
	if c.Login != nil {
		return l.SetLogin(*c.Login)
	}
	if l.Err == nil && c.Theme != nil {
		l.Settings.Theme.Value = *c.Theme
	}
	return l.Err
}
