package devices

import (
	"fmt"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// adminNote says what an administrator may do.
const adminNote = "An administrator can manage devices, backups, automations and settings, and delete the earlier versions of files."

// codePage shows a pairing code.
type codePage struct {
	code, validity   *widgets.Label
	copy, renew      *widgets.Button
	admin            *widget.Check
	keyless, failure *widgets.Paragraph
	center           *fyne.Container // holds code
	content          fyne.CanvasObject
}

func newCodePage(phoneHint, permissions, buttons fyne.CanvasObject, renew func()) *codePage {
	p := &codePage{
		code:     widgets.Mono(""),
		validity: widgets.NewLabel("", style.ColorMuted),
		renew:    widgets.PrimaryButton("New code", renew),
		admin:    widgets.NewCheck("Administrator", func(bool) { renew() }),
		keyless:  widgets.NewParagraph("Access without a key is on, so anyone on this network can also connect without a code.", theme.ColorNameError),
		failure:  widgets.NewMessage(theme.ColorNameError),
	}
	p.code.SizeName = theme.SizeNameHeadingText
	p.center = container.NewCenter(p.code)
	p.copy = widgets.NewCopyButton("Copy code", func() string { return p.code.Text }).Button
	p.content = widgets.Page(
		phoneHint,
		paragraph("On the other computer, open Hearth, choose “Connect to my Hearth” and enter this code. Keep this dialog open."),
		widgets.NewPanel(style.ColorTint, style.ColorNone, style.CornerRadius, widgets.Padded(p.center, 0, style.Gap)),
		widgets.HBoxGrow(style.SmallGap, 0, p.validity, p.copy, p.renew),
		permissions,
		widgets.VBox(0, widgets.HBoxLeft(p.admin), widgets.NewParagraph(adminNote, style.ColorMuted)),
		p.keyless, p.failure, buttons,
	)
	return p
}

func (p *codePage) show(source *codeSource, open bool, now time.Time) {
	pairing, err := source.current(), source.err
	code, validity := "", ""
	switch pairing.State {
	case console.PairingWaiting:
		minutes := max(1, pairing.Expires.Sub(now).Round(time.Minute).Minutes())
		code, validity = pairing.Code, fmt.Sprintf("Valid once, %.0f min left", minutes)
	case console.PairingExpired:
		validity = "The code has expired."
	case console.PairingDone:
	}
	p.code.Set(code)
	p.center.Refresh()
	p.validity.Set(validity)
	expired := pairing.State == console.PairingExpired
	p.copy.Hidden, p.renew.Hidden = expired, !expired
	p.keyless.Hidden = !open
	p.failure.SetOrHide(format.Error(err))
}

func paragraph(text string) *widgets.Paragraph {
	return widgets.NewParagraph(text, theme.ColorNameForeground)
}
