package streams

import (
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// newEmptyPage says how to create the first stream.
func (v *Screen) newEmptyPage() fyne.CanvasObject {
	empty := widgets.EmptyState(theme.ListIcon(), "No streams yet",
		"A stream appears here when an app first writes to it.",
		widgets.NewButton("Guide for apps", func() { v.env.Navigate(shell.Link{To: shell.ToAppGuide}) }),
	)
	steps := widgets.VBox(10,
		widgets.Field("On this computer", widgets.Copyable(v.urlLabel)),
		widgets.NewParagraph("An app on another device needs an access key, which “Add device…” creates.", style.ColorMuted),
		newSampleCommand(v.env.SampleCommand),
	)
	return widgets.Scrolled(widgets.VBox(style.Gap, widgets.Card(empty), widgets.Section("Connect an app", widgets.Padded(steps, 0, 6))))
}

// emptyActions returns the menu that stands in for the list. Its only stream can be the system stream.
func (v *Screen) emptyActions() []*fyne.MenuItem {
	items := v.listActions()
	for _, s := range v.All {
		items = append(items, widgets.NewMenuItem(format.SystemStreamTitle, func() { v.Open(s.StreamRef, 0) }))
	}
	return items
}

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
