package shell_test

import (
	"slices"
	"testing"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestTryAgain(t *testing.T) {
	h := screentest.New(t)
	l := &screentest.FakeLink{Current: computer.LinkState{Status: computer.LinkUnreachable}}
	h.Env.Link = l
	help := shell.NewReachHelp(h.Env, shell.NewRelayLostButton(h.Env))
	h.Show(help.Content, help.Update)
	help.Update()

	uitest.TapText(t, help.Content, "Try again")
	uitest.WantText(t, help.Content, "Trying…")
	h.Drain()
	uitest.WantText(t, help.Content, "No answer at")

	uitest.TapText(t, help.Content, "Try again")
	l.Current.Status = computer.LinkConnected
	h.Drain()
	if help.Content.Visible() || !slices.Equal(l.Calls, []string{"retry", "retry"}) {
		t.Errorf("visible %t after the calls %q", help.Content.Visible(), l.Calls)
	}
}
