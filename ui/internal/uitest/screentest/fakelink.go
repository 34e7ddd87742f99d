package screentest

import (
	"context"
	"strconv"

	"hearth/relay/admin"
)

// FakeLink implements admin.BasicLink with preset values.
type FakeLink struct {
	Local   admin.Console
	Current admin.LinkState
	Calls   []string
	Err     error
}

// Console returns Local.
func (l *FakeLink) Console() admin.Console { return l.Local }

// State returns Current.
func (l *FakeLink) State() admin.LinkState { return l.Current }

// Desktop returns the default settings.
func (l *FakeLink) Desktop() (admin.Desktop, error) { return DefaultSettings.Desktop, nil }

// Connect records the call and returns Err.
func (l *FakeLink) Connect(_ context.Context, code, addr string) error {
	return l.record("connect " + code + " " + addr)
}

// Disconnect records the call and returns Err.
func (l *FakeLink) Disconnect(context.Context) error { return l.record("disconnect") }

// SetLogin records the call and returns Err.
func (l *FakeLink) SetLogin(on bool) error { return l.record("login " + strconv.FormatBool(on)) }

func (l *FakeLink) record(call string) error {
	l.Calls = append(l.Calls, call)
	return l.Err
}
