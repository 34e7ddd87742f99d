package screentest

import (
	"context"
	"strconv"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// FakeLink implements computer.Link with preset values.
type FakeLink struct {
	Local   admin.Owner
	Current computer.LinkState
	Calls   []string
	Err     error
	Report  admin.DeviceStatus
	Own     []string
	remote  admin.Owner
}

// LocalRelay returns Local.
func (l *FakeLink) LocalRelay() admin.Owner { return l.Local }

// State returns Current.
func (l *FakeLink) State() computer.LinkState { return l.Current }

// Desktop returns the default settings.
func (l *FakeLink) Desktop() (admin.Desktop, error) { return DefaultSettings.Desktop, nil }

// Connect records the call and returns Err.
func (l *FakeLink) Connect(_ context.Context, code, addr string) error {
	return l.record("connect " + code + " " + addr)
}

// Retry records the call.
func (l *FakeLink) Retry(context.Context) { l.Calls = append(l.Calls, "retry") }

// Disconnect records the call and returns Err.
func (l *FakeLink) Disconnect(context.Context) error { return l.record("disconnect") }

// SetLogin records the call and returns Err.
func (l *FakeLink) SetLogin(on bool) error { return l.record("login " + strconv.FormatBool(on)) }

func (l *FakeLink) record(call string) error {
	l.Calls = append(l.Calls, call)
	return l.Err
}

// DeviceStatus returns Report.
func (l *FakeLink) DeviceStatus() admin.DeviceStatus { return l.Report }

// Remote returns the harness's relay for an administrator.
func (l *FakeLink) Remote() admin.Owner { return l.remote }

// Addresses returns Own.
func (l *FakeLink) Addresses() []string { return l.Own }

// SetAddresses replaces Own unless Err is set.
func (l *FakeLink) SetAddresses(addresses []string) error {
	if l.Err == nil {
		l.Own = addresses
	}
	return l.Err
}

// ChangeDesktop records a change of start at login, and returns Err.
func (l *FakeLink) ChangeDesktop(c admin.DesktopChange) error {
	if c.Login != nil {
		return l.SetLogin(*c.Login)
	}
	return l.Err
}
