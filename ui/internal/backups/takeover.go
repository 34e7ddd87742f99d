package backups

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// takeoverCard names the buckets and folders that another copy of the relay owns, and takes them over.
type takeoverCard struct {
	env    *shell.Env
	window fyne.Window

	offersLogin bool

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

func (c *takeoverCard) confirm() {
	const effect = "The other copy of this relay stops its backups there and can delete nothing there. If that copy is still in use and this one is only a test, cancel."
	login := newLoginCheck(c.offersLogin)
	action := widgets.NewButton("Take over", func() { c.start(login.Checked) })
	action.Importance = widget.DangerImportance
	widgets.ShowDialog(c.window, "Take over the storage?", fyne.NewSize(dialogWidth, 0), widgets.Page(text(effect), login),
		widgets.NewButton("Cancel", func() {}), action)
}

// start disables the button during a takeover, which may have to upload content.
func (c *takeoverCard) start(login bool) {
	c.button.Disable()
	c.button.SetText("Taking over…")
	c.content.Refresh()

	new(shell.Job).Start(c.env, func(ctx context.Context) (func(), error) {
		return c.env.Reload, takeOver(ctx, c.env.Owner, login)
	}, func(err error) {
		widgets.ShowError(c.window, "Cannot take over", err)
	}, func() {
		c.button.Enable()
		c.button.SetText(takeoverLabel)
	})
}
