package overview

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// nextSteps is the card that a relay shows while it has no streams or is on trial.
type nextSteps struct {
	content, steps  *fyne.Container
	addDevice       *widgets.Clickable
	last            *fyne.Container // holds connect or backUp
	connect, backUp fyne.CanvasObject
}

func newNextSteps(env *shell.Env) *nextSteps {
	n := new(nextSteps)
	n.connect = newStep(theme.ListIcon(), "Connect an app", "Give an app the address of this relay.",
		func() { env.Navigate(shell.Link{To: shell.ToStreams}) })
	n.backUp = newStep(theme.HistoryIcon(), "Set up backups", "Do this before you store real data.",
		func() { env.Navigate(shell.Link{To: shell.SetUpBackups}) })
	n.last = container.NewStack(n.connect)

	n.addDevice = newStep(theme.ComputerIcon(), "Add a device", "Pair another computer or a phone with this relay.", func() { env.AddDevice() })
	n.steps = widgets.NewContainer(layout.NewGridLayoutWithRows(1), n.addDevice)
	if env.Folders != nil {
		n.steps.Add(newStep(theme.FolderIcon(), "Sync a folder", "Keep its files equal on your computers, encrypted.",
			func() { env.Navigate(shell.Link{To: shell.AddFolder}) }))
	}
	n.steps.Add(n.last)

	heading := widgets.Padded(widgets.Bold("Next steps"), style.Gap, 10)
	body := widgets.Padded(n.steps, style.SmallGap, style.SmallGap)
	n.content = widgets.VBox(0, widgets.Card(widgets.VBox(0, heading, widget.NewSeparator(), body)))
	return n
}

func (n *nextSteps) show(empty, onTrial, hasDevices bool) {
	n.content.Hidden = !empty && !onTrial
	if n.addDevice.Hidden != hasDevices {
		n.addDevice.Hidden = hasDevices
		n.steps.Refresh()
	}
	if onTrial {
		widgets.Swap(n.last, n.backUp)
	} else {
		widgets.Swap(n.last, n.connect)
	}
}

func newStep(icon fyne.Resource, title, text string, onTap func()) *widgets.Clickable {
	tile := widgets.NewPanel(style.ColorTint, style.ColorNone, 8, widgets.Padded(widget.NewIcon(theme.NewPrimaryThemedResource(icon)), 10, 10))
	name := widgets.Bold(title)
	name.Color = theme.ColorNamePrimary

	lines := widgets.VBox(3, name, widgets.NewParagraph(text, style.ColorMuted))
	row := container.NewBorder(nil, nil, widgets.VBox(0, tile), nil, widgets.NewContainer(widgets.LeftMargin(style.SmallGap), lines))
	return widgets.NewClickable(widgets.Padded(row, style.SmallGap, 12), onTap)
}
