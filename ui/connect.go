package ui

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
)

// connectDialog lists the relay's addresses and shows the selected one as a QR code.
type connectDialog struct {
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

func newConnectDialog(window fyne.Window, openNetwork func(onError func(error)), test func()) *connectDialog {
	return &connectDialog{window: window, openNetwork: openNetwork, test: test, code: newQRCode(), body: container.NewStack()}
}

// update sets the addresses and redraws the dialog if it is open.
func (c *connectDialog) update(o console.Overview) {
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

// open shows the dialog unless a dialog is already open.
func (c *connectDialog) open() {
	if c.dialog != nil || c.window.Canvas().Overlays().Top() != nil {
		return
	}
	c.window.Canvas().Unfocus() // so that Esc reaches the window
	c.render()
	c.dialog = dialog.NewCustom("Connect a device", "Close", c.body, c.window)
	c.dialog.SetOnClosed(guard(func() { c.dialog = nil }))
	c.dialog.Resize(fyne.NewSize(620, 0))
	c.dialog.Show()
}

// close hides the dialog if it is open.
func (c *connectDialog) close() {
	if c.dialog != nil {
		c.dialog.Hide()
	}
}

func (c *connectDialog) render() {
	if !slices.Contains(c.urls, c.selected) {
		c.selected = ""
		if len(c.urls) > 0 {
			c.selected = c.urls[0]
		}
	}
	lines := vBox(2)
	for _, u := range c.urls {
		lines.Add(c.address(u))
	}
	if len(c.urls) == 0 {
		lines.Add(newParagraph("The relay is not listening on any address. See the log or the Network screen for details.", theme.ColorNameError))
	}
	intro := "Enter one of these addresses in the app on your device, or scan the QR code."
	if !c.networkOpen {
		intro = "Apps on this machine can use this address:"
	}
	text := vBox(12, newParagraph(intro, theme.ColorNameForeground), lines)
	c.addHints(text)
	side := c.qrPanel()
	c.body.Objects = []fyne.CanvasObject{container.NewBorder(nil, nil, container.NewVBox(side), nil, newContainer(layout.NewCustomPaddedLayout(0, gap, gap, 0), text))}
	c.body.Refresh()
}

// address returns a selectable row with a copy button.
func (c *connectDialog) address(u string) fyne.CanvasObject {
	text := mono(u)
	text.truncate = true
	line := []fyne.CanvasObject{text}
	if isLocal(u) {
		line = append(line, caption("this machine only"))
	}
	choose := newClickable(newContainer(fixedHeight(32), padded(hBoxGrow(smallGap, 0, line...), 10, 0)), func() {
		c.selected = u
		c.render()
	})
	choose.setSelected(u == c.selected)
	return container.NewBorder(nil, nil, nil, newCopyButton("", func() string { return u }).Button, choose)
}

// addHints appends advice for the current network access setting.
func (c *connectDialog) addHints(box *fyne.Container) {
	if c.networkOpen {
		box.Add(newParagraph("Anyone on this network can read and write all streams without a key.", theme.ColorNameError))
		box.Add(newParagraph("If a device cannot connect, check that it is on the same network and that no firewall blocks Hearth.", colorMuted))
		box.Add(hBoxLeft(newButton("Test the network", func() {
			c.dialog.Hide()
			c.test()
		})))
		return
	}
	box.Add(newParagraph("Other devices cannot connect until you allow network access.", colorMuted))
	box.Add(hBoxLeft(newButton("Allow network access…", c.confirmOpen)))
	if c.openErr != nil {
		box.Add(newParagraph(sentence(c.openErr.Error()), theme.ColorNameError))
	}
}

// confirmOpen asks to allow network access, then reopens the dialog.
func (c *connectDialog) confirmOpen() {
	c.dialog.Hide()
	confirmOpenNetwork(c.window, func(yes bool) {
		c.openErr = nil
		if yes {
			c.openNetwork(c.showError)
		}
		c.open()
	})
}

func (c *connectDialog) showError(err error) {
	c.openErr = err
	if c.dialog != nil {
		c.render()
	}
}

// qrPanel returns the QR code of the selected address, or a placeholder.
func (c *connectDialog) qrPanel() fyne.CanvasObject {
	if c.selected == "" || isLocal(c.selected) {
		reason := newParagraph("Allow network access to get a QR code.", colorMuted)
		if c.networkOpen {
			reason.set("Select a network address to get a QR code.")
		}
		return fixedWidth(qrSide, newContainer(fixedHeight(qrSide), newPanel(theme.ColorNameButton, colorNone, cornerRadius, padded(reason, gap, gap))))
	}
	if err := c.code.set(c.selected); err != nil {
		return fixedWidth(qrSide, newParagraph(sentence("cannot create the QR code: "+err.Error()), theme.ColorNameError))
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
