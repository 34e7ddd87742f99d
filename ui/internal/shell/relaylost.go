package shell

import (
	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/widgets"
)

// RelayLostButton calls [Env.RelayLost].
type RelayLostButton struct {
	Content fyne.CanvasObject
	env     *Env
}

// NewRelayLostButton returns a visible button if the program can restore.
func NewRelayLostButton(env *Env) RelayLostButton {
	b := RelayLostButton{env: env, Content: widgets.HBoxLeft(widgets.NewButton("The relay is lost…", func() { env.RelayLost() }))}
	if env.RelayLost == nil {
		b.Content.Hide()
	}
	return b
}

// Update shows the button only while the relay cannot be reached.
func (b RelayLostButton) Update() {
	if b.env.RelayLost != nil && b.env.Link.State().Status == computer.LinkUnreachable {
		b.Content.Show()
	} else {
		b.Content.Hide()
	}
}
