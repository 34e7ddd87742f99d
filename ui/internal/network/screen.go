// Package network implements the diagnostics on the Network tab of Settings.
package network

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen shows the relay's addresses, its mDNS announcements and other relays.
type Screen struct {
	env       *shell.Env
	Status    admin.Neighbourhood
	urls      []string
	urlsKnown bool

	addresses   *fyne.Container
	announced   *announcedList
	test        *selfTest
	found       *foundList
	probe       *addressProbe
	errorText   *widgets.Paragraph
	form        *fyne.Container
	testSection fyne.CanvasObject
	scroll      *container.Scroll
	body        fyne.CanvasObject
}

// New returns the diagnostics. Page displays them.
func New(env *shell.Env) *Screen {
	v := &Screen{
		env: env, addresses: widgets.VBox(0), announced: newAnnouncedList(), found: newFoundList(env.Now),
		form: container.NewStack(), errorText: widgets.NewMessage(theme.ColorNameWarning),
	}
	v.test = newSelfTest(env, func() { v.body.Refresh() }, func() { v.scrollToTest() })
	v.probe = newAddressProbe(env, func() { v.body.Refresh() })
	v.testSection = widgets.Section("Network test", widgets.Unpadded(v.test.content))
	v.scroll = widgets.NewScroll(widgets.VBox(style.Gap,
		v.errorText,
		widgets.Section("Addresses", v.addresses),
		v.form,
		widgets.Section("Discovery (mDNS)", v.announced.content),
		v.testSection,
		widgets.Section("Relays on this network",
			widgets.Unpadded(widgets.VBox(0, v.probe.content, widget.NewSeparator(), v.found.content)), // the list grows, so it is last
		),
	))
	v.body = widgets.WithGutter(v.scroll)
	return v
}

// Page returns the tab's content, with form below the addresses.
func (v *Screen) Page(form fyne.CanvasObject) fyne.CanvasObject {
	v.form.Objects = []fyne.CanvasObject{form}
	return v.body
}

// Load reads the status off the UI thread and returns a function that displays it.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	n, err := v.env.Owner.Neighbourhood(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the network status: %w", err)
	}
	return func() { v.show(n) }, nil
}

// SetURLs displays the relay's addresses, and what each is for.
func (v *Screen) SetURLs(urls []string) {
	if v.urlsKnown && slices.Equal(v.urls, urls) {
		return
	}
	v.urlsKnown, v.urls = true, slices.Clone(urls)
	v.addresses.Objects = nil
	for i, url := range urls {
		hostPort, secure := strings.CutPrefix(url, "https://")
		switch {
		case isLocal(url):
			v.addresses.Add(addressRow(url, "for apps on "+v.env.RelayPlace()))
		case !secure:
			v.addresses.Add(addressRow(url, "for apps on other devices"))
		case i == 0: // the certificate is valid only for the first
			v.addresses.Add(addressRow(url, "for apps with a key and the CA"))
		default:
			v.addresses.Add(addressRow(hostPort, "for pairing a computer"))
		}
	}
	if len(urls) == 0 {
		v.addresses.Add(widgets.Padded(widgets.NewParagraph(
			"The relay is not listening on any address. See the log for details.",
			theme.ColorNameError,
		), 0, 4))
	}
	v.body.Refresh()
}

// addressRow shows a URL with a note and a copy button.
func addressRow(url, note string) fyne.CanvasObject {
	text := widgets.Mono(url)
	text.Truncate = true
	copyBtn := widgets.NewCopyButton("", func() string { return url })
	return widgets.NewContainer(
		widgets.FixedHeight(30),
		widgets.HBoxGrow(style.SmallGap, 0, text, widgets.Caption(note), copyBtn.Button),
	)
}

func (v *Screen) show(n admin.Neighbourhood) {
	v.Status = n
	toggled := v.errorText.SetOrHide(n.Trouble)
	// Call both before the test, which would short-circuit.
	announced, found := v.announced.show(n), v.found.show(n.Found)
	if toggled || announced || found {
		v.body.Refresh()
	}
}

// scrollToTest scrolls down if the self-test's progress bar is out of view.
func (v *Screen) scrollToTest() {
	top, height := v.testSection.Position().Y, v.testSection.Size().Height
	if top+height > v.scroll.Offset.Y+v.scroll.Size().Height {
		v.scroll.ScrollToOffset(fyne.NewPos(0, top))
	}
}

// RefreshTimes updates relative times.
func (v *Screen) RefreshTimes() {
	v.found.refreshTimes()
	v.test.refreshTimes()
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
