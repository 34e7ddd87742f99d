package ui

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// showWelcome replaces the screens with the choices of a first start. The relay runs meanwhile.
// restore may be nil.
func (v *mainWindow) showWelcome(restore *backups.RestoreDialog) {
	title := widgets.Bold("Welcome to Hearth")
	title.SizeName = theme.SizeNameHeadingText
	purpose := widgets.NewLabel("Hearth keeps your folders and apps in sync through a computer in your own home.", style.ColorMuted)
	page := widgets.VBox(12,
		container.NewCenter(newLogo(64)), container.NewCenter(title), container.NewCenter(widgets.Padded(purpose, 0, 6)),
		newChoice(theme.ComputerIcon(), "Keep my data on this computer", "It becomes the relay for your devices. Best if it is usually on.",
			func() { v.showTitle(foldersTitle) }),
		newChoice(theme.LoginIcon(), "Connect to my Hearth", "Hearth already runs on another computer or a NAS.", v.env.ConnectToRelay),
	)
	if restore != nil {
		page.Add(newChoice(theme.HistoryIcon(), backups.RecoverLabel, "The relay is lost or replaced. Start from the recovery file.", restore.OpenRecoveryFile))
		page.Add(container.NewCenter(newTextLink("Restore without a recovery file", func() { restore.Open("") })))
	}

	v.welcoming = true
	widgets.Swap(v.content, container.NewCenter(page))
}

func newTextLink(text string, onTap func()) fyne.CanvasObject {
	return widgets.NewClickable(widgets.Padded(widgets.NewLabel(text, theme.ColorNamePrimary), style.SmallGap, 6), onTap)
}

func newChoice(icon fyne.Resource, title, text string, onTap func()) fyne.CanvasObject {
	tile := widgets.NewPanel(style.ColorTint, style.ColorNone, 8, widgets.Padded(widget.NewIcon(theme.NewPrimaryThemedResource(icon)), 12, 12))
	name := widgets.Bold(title)
	name.SizeName = theme.SizeNameSubHeadingText
	lines := widgets.VBox(4, name, widgets.NewLabel(text, style.ColorMuted))
	row := widgets.HBoxGrow(style.Gap, 1, tile, lines, widget.NewIcon(theme.NavigateNextIcon()))
	return widgets.Card(widgets.NewClickable(widgets.Padded(row, 20, 16), onTap))
}

// endWelcome shows the screens, now and at later starts.
func (v *mainWindow) endWelcome() {
	if !v.welcoming {
		return
	}
	v.welcoming = false
	v.env.State.Welcomed = true
	v.env.SaveState(shell.LogSaveError)
	widgets.Swap(v.content, v.frame)
}

// hasSetup reports whether the relay has devices, rules, schedules or hooks. If in doubt, it
// reports true.
func (v *mainWindow) hasSetup(ctx context.Context, keys []console.Key) bool {
	if len(keys) > 0 {
		return true
	}
	c := v.env.Console
	rules, err := c.Rules(ctx)
	if err != nil || len(rules) > 0 {
		return true
	}
	schedules, err := c.Schedules(ctx)
	if err != nil || len(schedules) > 0 {
		return true
	}
	hooks, err := c.ListHooks(ctx)
	return err != nil || len(hooks) > 0
}
