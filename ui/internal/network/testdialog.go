package network

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// ShowTest runs the network test in a dialog above any open one.
func ShowTest(env *shell.Env, w fyne.Window) {
	var body fyne.CanvasObject
	test := newSelfTest(env, func() { body.Refresh() }, func() {})
	body = widgets.Scrolled(widgets.Unpadded(test.content))

	back := widgets.NewButton("Back", test.abort)
	dialog := widgets.ShowDialog(w, "Test the network", widgets.DialogSize(w.Content()), body, back)
	dialog.OnEscape = back.OnTapped
	test.start()
}
