package ui

import (
	"testing"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOutOfReachHelps(t *testing.T) {
	const advice = "Check the relay."
	h, l := screentest.New(t), newFakeLink()
	l.remote = h.Env.Owner
	m, reload := newModes(h, l)
	connected := l.Current
	reload()
	uitest.WantNoText(t, overview.New(h.Env, nil).Content(), "out of reach") // before its first load

	for _, open := range []func(){
		func() { m.main.showTitle(overviewTitle) },
		func() { m.main.navigate(shell.Link{To: shell.ToStreams}) },
		func() { m.main.navigate(toConnection) },
	} {
		open()
		reload()
		uitest.WantNoText(t, h.Frame.Content(), advice)
		uitest.WantNoText(t, h.Frame.Content(), "out of reach")

		l.Current = computer.LinkState{Status: computer.LinkUnreachable, Offline: true, Message: "no answer", Advice: advice}
		reload()
		uitest.WantText(t, h.Frame.Content(), "No answer since", "Try again", advice)
		uitest.WantNoText(t, m.main.statusBar.content, "issue")

		l.Current = connected
		reload()
	}
}
