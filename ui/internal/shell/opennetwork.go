package shell

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/widgets"
)

// OpenWarning explains the risk of allowing network access.
const OpenWarning = "Anyone on this network can read and write all streams without a key. Use this only if you trust every device on the network."

// ConfirmOpenNetwork asks the user to confirm network access.
func ConfirmOpenNetwork(w fyne.Window, onAnswer func(yes bool)) {
	widgets.Confirm(w, "Allow network access?",
		OpenWarning, "Allow", onAnswer)
}
