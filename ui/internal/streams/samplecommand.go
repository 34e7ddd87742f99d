package streams

import (
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// newSampleCommand shows a command with a button that copies it. It hides an empty command.
func newSampleCommand(command string) fyne.CanvasObject {
	terminal := "a terminal"
	if runtime.GOOS == "windows" {
		terminal = "PowerShell"
	}
	intro := widgets.NewParagraph("To try it without an app, run this command in "+terminal+":", style.ColorMuted)

	text := widgets.NewParagraph("", theme.ColorNameForeground)
	text.Style.TextStyle.Monospace = true
	text.Set(command)
	button := widgets.NewCopyButton("Copy command", func() string { return command })
	row := widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0, text, button.Button), style.Gap, style.SmallGap)

	box := widgets.VBox(10, intro, widgets.Card(row))
	box.Hidden = command == ""
	return box
}
