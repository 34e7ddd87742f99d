package backups

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/internal/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// takeoverCard names the buckets and folders that another copy of the relay owns, and takes them over.
type takeoverCard struct {
	env    *shell.Env
	window fyne.Window

	about   *widgets.Paragraph
	button  *widgets.Button
	content *widgets.Panel
}

// newTakeoverCard returns a hidden card.
func newTakeoverCard(env *shell.Env, w fyne.Window) *takeoverCard {
	c := &takeoverCard{env: env, window: w, about: widgets.NewParagraph("", style.ColorMuted)}
	c.button = widgets.PrimaryButton(takeoverLabel, c.confirm)
	c.content = noticeCard("Another copy of this relay owns the storage", c.about, c.button)
	return c
}

const takeoverLabel = "Take over…"

// noticeCard returns a hidden card.
func noticeCard(title string, about *widgets.Paragraph, button *widgets.Button) *widgets.Panel {
	row := widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(3, widgets.Bold(title), about), button)
	card := widgets.Card(widgets.Padded(row, style.Gap, 10))
	card.Hidden = true
	return card
}

func (c *takeoverCard) show(foreign []string) {
	c.content.Hidden = len(foreign) == 0
	c.about.Set("After a restore or a move, this relay needs a takeover of " + strings.Join(foreign, " and ") + ".")
}

// confirm disables the button during a takeover, which may have to upload content.
func (c *takeoverCard) confirm() {
	const text = "The other copy of this relay stops its backups there and can delete nothing there. If that copy is still in use and this one is only a test, cancel."
	shell.Confirm(c.window, "Take over the storage?", text, "Take over", func() {
		c.button.Disable()
		c.button.SetText("Taking over…")
		c.content.Refresh()

		new(shell.Job).Start(c.env, func(ctx context.Context) (func(), error) {
			_, err := c.env.Console.TakeOver(ctx, admin.Takeover{})
			return c.env.Reload, err
		}, func(err error) {
			widgets.ShowError(c.window, "Cannot take over", err)
		}, func() {
			c.button.Enable()
			c.button.SetText(takeoverLabel)
		})
	})
}
