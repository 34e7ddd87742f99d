package network

import (
	"net/netip"
	"net/url"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// ConnectDialog lists the relay's addresses and shows the selected one as a QR code.
type ConnectDialog struct {
	window      fyne.Window
	openNetwork func(onError func(error)) // allows network access
	test        func()                    // starts the network test
	urls        []string
	networkOpen bool
	selected    string
	openErr     error // error from openNetwork

	dialog *dialog.CustomDialog // nil while closed
	code   *qrCode
	body   *fyne.Container
}

// NewConnectDialog returns a closed dialog.
func NewConnectDialog(window fyne.Window, openNetwork func(onError func(error)), test func()) *ConnectDialog {
	return &ConnectDialog{
		window:      window,
		openNetwork: openNetwork,
		test:        test,
		code:        newQRCode(),
		body:        container.NewStack(),
	}
}

// Update sets the addresses and redraws the dialog if it is open.
func (c *ConnectDialog) Update(o console.Overview) {
	if slices.Equal(c.urls, o.URLs) && c.networkOpen == o.Open {
		return
	}
	if c.networkOpen != o.Open {
		c.selected, c.openErr = "", nil // the preferred address has changed
	}
	c.urls, c.networkOpen = slices.Clone(o.URLs), o.Open
	if c.dialog != nil {
		c.render()
	}
}

// Open shows the dialog unless a dialog is already open.
func (c *ConnectDialog) Open() {
	if c.dialog != nil || c.window.Canvas().Overlays().Top() != nil {
		return
	}
	c.window.Canvas().Unfocus() // so that Esc reaches the window
	c.render()
	c.dialog = dialog.NewCustom("Connect a device", "Close", c.body, c.window)
	c.dialog.SetOnClosed(widgets.Guard(func() { c.dialog = nil }))
	c.dialog.Resize(fyne.NewSize(620, 0))
	c.dialog.Show()
}

// Close hides the dialog if it is open.
func (c *ConnectDialog) Close() {
	if c.dialog != nil {
		c.dialog.Hide()
	}
}

func (c *ConnectDialog) render() {
	if !slices.Contains(c.urls, c.selected) {
		c.selected = ""
		if len(c.urls) > 0 {
			c.selected = c.urls[0]
		}
	}
	lines := widgets.VBox(2)
	for _, u := range c.urls {
		lines.Add(c.address(u))
	}
	if len(c.urls) == 0 {
		lines.Add(widgets.NewParagraph(
			"The relay is not listening on any address. See the log or the Network screen for details.",
			theme.ColorNameError,
		))
	}
	intro := "Enter one of these addresses in the app on your device, or scan the QR code."
	if !c.networkOpen {
		intro = "Apps on this machine can use this address:"
	}
	text := widgets.VBox(12, widgets.NewParagraph(intro, theme.ColorNameForeground), lines)
	c.addHints(text)
	side := c.qrPanel()
	c.body.Objects = []fyne.CanvasObject{container.NewBorder(nil, nil,
		container.NewVBox(side),
		nil,
		widgets.NewContainer(layout.NewCustomPaddedLayout(0, style.Gap, style.Gap, 0), text),
	)}
	c.body.Refresh()
}

// address returns a selectable row with a copy button.
func (c *ConnectDialog) address(u string) fyne.CanvasObject {
	text := widgets.Mono(u)
	text.Truncate = true
	line := []fyne.CanvasObject{text}
	if isLocal(u) {
		line = append(line, widgets.Caption("this machine only"))
	}
	choose := widgets.NewClickable(widgets.NewContainer(
		widgets.FixedHeight(32),
		widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0, line...), 10, 0),
	), func() {
		c.selected = u
		c.render()
	})
	choose.SetSelected(u == c.selected)
	return container.NewBorder(nil, nil, nil, widgets.NewCopyButton("", func() string { return u }).Button, choose)
}

// addHints appends advice for the current network access setting.
func (c *ConnectDialog) addHints(box *fyne.Container) {
	if c.networkOpen {
		box.Add(widgets.NewParagraph("Anyone on this network can read and write all streams without a key.", theme.ColorNameError))
		box.Add(widgets.NewParagraph(
			"If a device cannot connect, check that it is on the same network and that no firewall blocks Hearth.",
			style.ColorMuted,
		))
		box.Add(widgets.HBoxLeft(widgets.NewButton("Test the network", func() {
			c.dialog.Hide()
			c.test()
		})))
		return
	}
	box.Add(widgets.NewParagraph("Other devices cannot connect until you allow network access.", style.ColorMuted))
	box.Add(widgets.HBoxLeft(widgets.NewButton("Allow network access…", c.confirmOpen)))
	if c.openErr != nil {
		box.Add(widgets.NewParagraph(format.Sentence(c.openErr.Error()), theme.ColorNameError))
	}
}

// confirmOpen asks to allow network access, then reopens the dialog.
func (c *ConnectDialog) confirmOpen() {
	c.dialog.Hide()
	shell.ConfirmOpenNetwork(c.window, func(yes bool) {
		c.openErr = nil
		if yes {
			c.openNetwork(c.showError)
		}
		c.Open()
	})
}

func (c *ConnectDialog) showError(err error) {
	c.openErr = err
	if c.dialog != nil {
		c.render()
	}
}

// qrPanel returns the QR code of the selected address, or a placeholder.
func (c *ConnectDialog) qrPanel() fyne.CanvasObject {
	if c.selected == "" || isLocal(c.selected) {
		reason := widgets.NewParagraph("Allow network access to get a QR code.", style.ColorMuted)
		if c.networkOpen {
			reason.Set("Select a network address to get a QR code.")
		}
		return widgets.FixedWidth(qrSide, widgets.NewContainer(widgets.FixedHeight(qrSide), widgets.NewPanel(
			theme.ColorNameButton, style.ColorNone, style.CornerRadius,
			widgets.Padded(reason, style.Gap, style.Gap),
		)))
	}
	if err := c.code.set(c.selected); err != nil {
		return widgets.FixedWidth(qrSide, widgets.NewParagraph(
			format.Sentence("cannot create the QR code: "+err.Error()),
			theme.ColorNameError,
		))
	}
	return c.code.image
}

// isLocal reports whether a URL has a loopback host.
func isLocal(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	return u.Hostname() == "localhost" || err == nil && ip.IsLoopback()
}
