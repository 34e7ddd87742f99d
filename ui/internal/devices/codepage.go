package devices

import (
	"fmt"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// adminNote says what an administrator may do.
const adminNote = "An administrator can browse streams and refusals, manage devices, backups, automations and settings, and delete the earlier versions of files."

// maxRelayNameLen leaves room for an IPv6 address beside the name.
const maxRelayNameLen = 24

// codePage shows a pairing code: the eight digits, or else the long code.
type codePage struct {
	code, validity, relay *widgets.Label
	copy, renew           *widgets.Button
	toggle                *widgets.Button // switches between the two forms
	wantLong              bool
	admin                 *widgets.Check
	steps                 *widgets.Paragraph
	note                  *widgets.Paragraph // why the long code is shown
	keyless, failure      *widgets.Paragraph
	panel                 *fyne.Container // holds code and relay
	content               fyne.CanvasObject
}

// newCodePage returns a page that calls renew for a new code, and redraw for the same code in its other form.
func newCodePage(permissions, obstacles fyne.CanvasObject, renew, redraw func()) *codePage {
	p := &codePage{
		code:     widgets.Mono(""),
		validity: widgets.NewLabel("", style.ColorMuted),
		relay:    widgets.NewLabel("", style.ColorMuted),
		renew:    widgets.PrimaryButton("New code", renew),
		admin:    widgets.NewCheck("Administrator", func(bool) { renew() }),
		steps:    paragraph(""),
		note:     widgets.NewMessage(style.ColorMuted),
		keyless:  widgets.NewParagraph("Access without a key is on, so anyone on this network can also connect without a code.", theme.ColorNameError),
		failure:  widgets.NewMessage(theme.ColorNameError),
	}
	p.panel = widgets.VBox(4, container.NewCenter(p.code), container.NewCenter(p.relay))
	p.copy = widgets.NewCopyButton("Copy code", func() string { return p.code.Text }).Button
	p.toggle = widgets.NewButton("", func() {
		p.wantLong = !p.wantLong
		redraw()
	})

	p.content = widgets.Page(
		p.steps,
		widgets.NewPanel(style.ColorTint, style.ColorNone, style.CornerRadius, widgets.Padded(p.panel, 0, 12)),
		p.note,
		widgets.HBoxGrow(style.SmallGap, 0, p.validity, p.toggle, p.copy, p.renew),
		permissions,
		widgets.VBox(0, widgets.HBoxLeft(p.admin), widgets.NewParagraph(adminNote, style.ColorMuted)),
		p.keyless, p.failure, obstacles,
	)
	return p
}

func (p *codePage) show(source *codeSource, status admin.Overview, now time.Time) {
	pairing := source.current()
	p.showCode(pairing)
	p.showSteps(status)

	relay := AnnouncedRelay{Name: format.ShortenMiddle(status.Name, maxRelayNameLen), LAN: netkit.LANAddress(status.URLs)}
	if relay.LAN == "" {
		p.relay.SetColored("The relay has no LAN address. Check its network connection.", theme.ColorNameWarning)
	} else {
		p.relay.SetColored(relay.Label(), style.ColorMuted)
	}
	p.panel.Refresh()

	validity := ""
	switch pairing.State {
	case admin.PairingWaiting:
		minutes := max(1, pairing.Expires.Sub(now).Round(time.Minute).Minutes())
		validity = fmt.Sprintf("Valid once, %.0f min left", minutes)
	case admin.PairingExpired:
		validity = "The code has expired."
	case admin.PairingDone:
	}
	p.validity.Set(validity)

	expired := pairing.State == admin.PairingExpired
	p.copy.Hidden = expired
	p.renew.Hidden = !expired && pairing.ShortCodeEnd == ""
	p.keyless.Hidden = !status.Open
	p.failure.SetOrHide(format.Error(source.err))
}

// showSteps says what to do on the other computer, which lists only an announced relay.
func (p *codePage) showSteps(status admin.Overview) {
	if problem.List(status.Problems).Has(problem.NotAnnounced) {
		p.steps.SetColored("The other computer cannot find this relay. Choose “Connect to my Hearth” there, and enter the code and the address. Keep this dialog open.", theme.ColorNameWarning)
		return
	}
	p.steps.SetColored("On the other computer, open Hearth, choose this relay and enter the code. Keep this dialog open.", theme.ColorNameForeground)
}

// showCode shows the digits if they work and the user has not asked for the long code.
func (p *codePage) showCode(pairing admin.Pairing) {
	if pairing.State != admin.PairingWaiting {
		pairing = admin.Pairing{}
	}

	code, toggle := pairing.Code, "Show digits"
	note := ""
	p.code.SizeName = theme.SizeNameHeadingText
	switch {
	case pairing.ShortCodeEnd == admin.ShortCodeExhausted:
		note = "The eight digits no longer work, after too many attempts. If the attempts were not yours, someone on this network is guessing. This long code still works."
	case pairing.ShortCodeEnd != "":
		note = "The eight digits no longer work, because a newer code was created. This long code still works."
	case pairing.ShortCode != "" && !p.wantLong:
		code, toggle = pairing.ShortCode, "Show long code"
		p.code.SizeName = style.SizeCode
	}

	p.code.Set(code)
	p.note.SetOrHide(note)
	p.note.SetColored(note, theme.ColorNameWarning)
	p.toggle.SetText(toggle)
	p.toggle.Hidden = pairing.ShortCode == ""
}

func paragraph(text string) *widgets.Paragraph {
	return widgets.NewParagraph(text, theme.ColorNameForeground)
}
