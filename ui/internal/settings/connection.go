package settings

import (
	"cmp"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const administratorAdvice = "To browse streams and refusals, and to manage devices, backups and automations here, " +
	"turn on Administrator for this computer under Devices on the relay. " +
	"If the relay has no window, run “hearth keys admin NAME” on it, with the name of this computer."

// connectionPage is the Connection tab of a linked computer. It sends no request to the relay.
type connectionPage struct {
	link computer.Link

	dot                           *widgets.Panel
	title, url                    *widgets.Label
	message                       *widgets.Paragraph
	address, device, access, told *widgets.Paragraph
	own                           *textField
	help                          *shell.ReachHelp
	content                       fyne.CanvasObject
}

func (v *Screen) newConnectionPage() *connectionPage {
	value := func() *widgets.Paragraph { return widgets.NewParagraph("", theme.ColorNameForeground) }
	p := &connectionPage{
		link: v.env.Link, dot: widgets.NewDot(), title: widgets.Bold(""), url: widgets.Mono(""),
		message: value(), address: value(), device: value(), access: value(), told: value(),
		help: shell.NewReachHelp(v.env, shell.NewRelayLostButton(v.env)),
	}
	p.title.Truncate = true
	p.own = v.newField(func(done func(error)) {
		addresses := *p.own.ChangedList()
		v.saveLocal(func() error { return p.link.SetAddresses(addresses) }, done)
	})
	p.own.Entry.SetPlaceHolder(addressesPlaceholder)

	heading := widgets.HBoxGrow(style.SmallGap, 1, p.dot, p.title,
		widgets.NewButton("Pair again…", v.env.ConnectToRelay), widgets.NewButton("Disconnect…", v.env.Disconnect))
	p.content = formPage(
		widgets.Padded(widgets.VBox(5, heading, p.message, p.help.Content), style.Gap, 12),
		shell.FormRow("Address for apps", "On this computer only", widgets.Copyable(p.url)),
		shell.FormRow("This computer", "Its name and access on the relay", p.device, p.access),
		shell.FormRow("Address in use", "The relay's last known address", p.address),
		shell.FormRow("Addresses from the relay", "Updated automatically", p.told),
		p.own.row("Your own addresses", "Also tried; separate with commas"),
	)
	return p
}

// show displays the link's current state.
func (p *connectionPage) show() {
	s, status := p.link.State(), p.link.DeviceStatus()
	relay := "“" + format.ShortenMiddle(s.Relay, format.MaxTitleLen) + "”"
	access := wording.Sentence(format.Access(s.Access)) + " Not an administrator. " + administratorAdvice
	switch {
	case p.link.Remote() != nil:
		access = wording.Sentence(format.Access(s.Access)) + " Administrator."
	case s.Mismatch != "":
		access = wording.Sentence(format.Access(s.Access)) + " Administrator, once both sides run the same version."
	case s.Access == admin.AccessRead: // such a key cannot be promoted
		access = "Read only. To browse streams and refusals here, pair again with a code for an administrator."
	}

	title, color := "Connecting to "+relay, style.ColorMuted
	switch s.Status {
	case computer.LinkConnected:
		title, color = "Connected to "+relay, theme.ColorNameSuccess
	case computer.LinkUnreachable:
		title, color = "Cannot reach "+relay, theme.ColorNameWarning
	case computer.LinkRevoked:
		title, color = "No access to "+relay, theme.ColorNameError
		access = "No access."
	case computer.LinkOff, computer.LinkConnecting:
	}
	p.title.Set(title)
	p.dot.SetFill(color)
	if s.Message == "" {
		p.message.SetColored("Folders and apps on this computer sync while Hearth is running.", style.ColorMuted)
	} else {
		p.message.SetColored(cmp.Or(s.Reason, wording.Sentence(s.Message)), color)
	}

	p.help.Update()
	p.url.Set(s.URL)
	p.device.Set(cmp.Or(status.Device, s.Device))
	p.access.SetColored(access, style.ColorMuted)
	p.address.Set(s.Address)
	p.told.Set(cmp.Or(strings.Join(status.Addresses, "\n"), "None yet"))
	if own := p.link.Addresses(); strings.Join(own, ", ") != p.own.Saved {
		p.own.ShowList(admin.Value[[]string]{Value: own})
	}
}
