package overview

import (
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// newOutOfReach returns the card for a linked relay that does not answer. That is not an issue,
// because a laptop is often away from home. The status bar warns of a fault.
func newOutOfReach(env *shell.Env) *shell.ReachHelp {
	help := shell.NewReachHelp(env, widgets.NewButton("Connection", func() { env.Navigate(toConnection) }))
	lines := widgets.VBox(3, widgets.Bold("The relay is out of reach"), help.Content)
	help.Content = widgets.Card(widgets.Padded(lines, style.Gap, 10))
	help.Content.Hide()
	return help
}
