package ui

import (
	"fyne.io/fyne/v2"
)

// openWarning explains the risk of allowing network access.
const openWarning = "Anyone on this network can read and write all streams without a key. Use this only if you trust every device on the network."

// confirmOpenNetwork asks the user to confirm network access.
func confirmOpenNetwork(w fyne.Window, onAnswer func(yes bool)) {
	confirm(w, "Allow network access?",
		openWarning, "Allow", onAnswer)
}
