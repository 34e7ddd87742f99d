package ui

import (
	"context"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// Any linked computer finds the steps, but only while the relay is out of reach.
func TestRelayIsLost(t *testing.T) {
	const label = "The relay is lost…"
	for _, isAdmin := range []bool{false, true} {
		h, l := screentest.New(t), newFakeLink()
		if isAdmin {
			l.remote = h.Env.Owner
		}

		ctx, cancel := context.WithCancel(t.Context())
		cancel() // see newModes
		runner := shell.NewTaskRunner(ctx)
		m := newModeSwitcher(fyne.CurrentApp(), h.Frame, runner, screentest.DefaultSettings, Options{Link: l, Restorer: struct{ computer.Restorer }{}})
		m.enter(nil)
		reload := func() {
			runner.Group.Wait()
			m.main.load(t.Context())()
		}

		for _, link := range []shell.Link{{To: shell.ToBackups}, toConnection} {
			runner.Group.Wait() // background work reads the status
			l.Current.Status = computer.LinkConnected
			m.main.navigate(link)
			reload()
			uitest.WantNoText(t, h.Frame.Content(), label)

			runner.Group.Wait()
			l.Current.Status = computer.LinkUnreachable
			reload()
			uitest.TapText(t, h.Frame.Content(), label)
			uitest.WantText(t, h.Dialog(), "If “shelf” is only switched off", "Restore here…")
			h.TapDialog("Cancel")
		}
	}
}
