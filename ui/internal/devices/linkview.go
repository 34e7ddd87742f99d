package devices

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// LinkView fills the window in link mode.
type LinkView struct {
	Content fyne.CanvasObject

	env      *shell.Env
	link     console.Link
	window   fyne.Window
	onSwitch func()

	dot                                        *widgets.Panel
	title, url, address, device, space, access *widgets.Label
	message, failure                           *widgets.Paragraph
	login                                      *widget.Check
	pairAgain, disconnect                      *widget.Button
	lines                                      *fyne.Container
}

// NewLinkView returns the view. login is the current start at login setting. The view calls
// onSwitch after every attempt to disconnect.
func NewLinkView(env *shell.Env, link console.Link, w fyne.Window, login bool, onSwitch func()) *LinkView {
	value := func() *widgets.Label {
		l := widgets.NewLabel("", theme.ColorNameForeground)
		l.Truncate = true
		return l
	}
	v := &LinkView{
		env: env, link: link, window: w, onSwitch: onSwitch,
		dot: widgets.NewDot(), title: value(), url: value(), address: value(), device: value(), space: value(), access: value(),
		message:   widgets.NewParagraph("", style.ColorMuted),
		failure:   widgets.NewMessage(theme.ColorNameError),
		pairAgain: widgets.PrimaryButton("Pair again…", env.ConnectToRelay),
	}
	v.title.SizeName, v.title.Style.Bold = theme.SizeNameHeadingText, true
	v.login = widgets.NewCheck("Start Hearth when I log in", v.setLogin)
	v.login.Checked = login
	v.disconnect = widgets.NewButton("Disconnect…", v.ConfirmDisconnect)
	v.lines = widgets.Page(
		widgets.HBoxGrow(10, 1, v.dot, v.title), v.message,
		widget.NewSeparator(),
		widgets.VBox(2,
			widgets.InfoRow("For apps", 0, widgets.Copyable(v.url)),
			widgets.InfoRow("Relay", 0, v.address),
			widgets.InfoRow("Device", 0, v.device),
			widgets.InfoRow("Space", 0, v.space),
			widgets.InfoRow("Access", 0, v.access),
		),
		widget.NewSeparator(),
		v.failure,
		widgets.HBoxGrow(style.SmallGap, 0, widgets.HBoxLeft(v.login), v.disconnect, v.pairAgain),
	)
	v.Content = container.NewCenter(widgets.FixedWidth(560, widgets.Card(widgets.Padded(v.lines, 24, 24))))
	return v
}

// Show displays the state of the link.
func (v *LinkView) Show(s console.LinkState) {
	relay := "“" + format.ShortenMiddle(s.Relay, format.MaxTitleLen) + "”"
	title, color := "Connecting to "+relay, style.ColorMuted
	switch s.Status {
	case console.LinkConnected:
		title, color = "Connected to "+relay, theme.ColorNameSuccess
	case console.LinkUnreachable:
		title, color = "Cannot reach "+relay, theme.ColorNameWarning
	case console.LinkRevoked:
		title, color = "No access to "+relay, theme.ColorNameError
	case console.LinkOff, console.LinkConnecting:
	}
	v.title.Set(title)
	v.dot.SetFill(color)
	if s.Message == "" {
		v.message.SetColored("Apps on this computer sync through the address below while Hearth is running.", style.ColorMuted)
	} else {
		v.message.SetColored(format.Sentence(s.Message), color)
	}
	v.url.Set(s.URL)
	v.address.Set(s.Address)
	v.device.Set(s.Device)
	v.space.Set(s.Space)
	v.access.Set(format.Access(s.Access))
	if s.Status == console.LinkRevoked {
		v.access.Set("none")
	}
	v.pairAgain.Hidden = s.Status != console.LinkRevoked && !s.WrongRelay
	v.refresh()
}

func (v *LinkView) refresh() {
	v.lines.Refresh() // a card does not refresh its content
	v.Content.Refresh()
}

func (v *LinkView) showError(err error) {
	v.failure.SetOrHide(format.Error(err))
	v.refresh()
}

func (v *LinkView) setLogin(on bool) {
	v.env.RunAsync(func(context.Context) (func(), error) {
		return func() { v.showError(nil) }, v.link.SetLogin(on)
	}, func(err error) {
		v.login.Checked = !on
		v.showError(err)
	})
}

// ConfirmDisconnect asks whether to return to the local relay, unless a dialog is open.
func (v *LinkView) ConfirmDisconnect() {
	if v.disconnect.Disabled() || v.window.Canvas().Overlays().Top() != nil {
		return
	}
	const text = "This computer deletes its key and starts its own relay again. To reconnect, you need a new code."
	widgets.Confirm(v.window, "Disconnect from the relay?", text, "Disconnect", func(yes bool) {
		if !yes {
			return
		}
		v.disconnect.Disable()
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			return v.onSwitch, v.link.Disconnect(ctx)
		}, func(err error) {
			v.disconnect.Enable()
			v.onSwitch()
			widgets.ShowError(v.window, "Cannot disconnect", err) // the view may be gone
		})
	})
}
