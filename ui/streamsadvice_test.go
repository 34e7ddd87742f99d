package ui

import (
	"testing"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestStreamsFollowTheRights(t *testing.T) {
	const advice = "To browse streams and refusals here, turn on Administrator for this computer"
	h, l := screentest.New(t), newFakeLink()
	h.Write("groceries", "milk")
	m, reload := newModes(h, l)
	m.main.showTitle(streamsTitle)
	want := func(text string) {
		t.Helper()
		m.followLink()
		reload()
		uitest.WantText(t, m.main.slot, text)
	}
	want(advice)

	l.released.Current.Status = console.LinkUnreachable
	want(advice)

	l.remote = h.Env.Console
	want("This screen needs the relay")
	l.released.Current.Status = console.LinkConnected
	want("groceries")

	l.remote = nil
	want(advice)

	l.released.Current.Status = console.LinkRevoked
	want("pair this computer again")
	l.released.Current = console.LinkState{Status: console.LinkConnected, Access: console.AccessRead}
	want("pair this computer again")

	uitest.TapText(t, m.main.slot, "Connection")
	want("To browse streams and refusals, and to manage devices")
}
