package ui

import (
	"context"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// networkScreen shows the relay's addresses, its mDNS announcements and other relays.
type networkScreen struct {
	env       *env
	status    console.Neighbourhood
	urls      []string
	urlsKnown bool

	addresses   *fyne.Container
	announced   *announcedList
	test        *selfTest
	found       *foundList
	probe       *addressProbe
	errorText   *paragraph
	testSection fyne.CanvasObject
	scroll      *container.Scroll
	body        fyne.CanvasObject
}

func newNetwork(s *env) *networkScreen {
	v := &networkScreen{
		env: s, addresses: vBox(0), announced: newAnnouncedList(), found: newFoundList(s.now),
		errorText: newParagraph("", theme.ColorNameWarning),
	}
	v.test = newSelfTest(s, func() { v.body.Refresh() }, func() { v.scrollToTest() })
	v.probe = newAddressProbe(s, func() { v.body.Refresh() })
	v.errorText.Hide()
	v.testSection = section("Network test", unpadded(v.test.content))
	v.scroll = newScroll(vBox(gap,
		v.errorText,
		section("Addresses", v.addresses),
		section("Discovery (mDNS)", v.announced.content),
		v.testSection,
		section("Relays on this network", unpadded(vBox(0, v.found.content, widget.NewSeparator(), v.probe.content))),
	))
	v.body = withGutter(v.scroll)
	return v
}

// section returns a card with a heading.
func section(title string, content fyne.CanvasObject) fyne.CanvasObject {
	return card(vBox(0, padded(bold(title), gap, 10), widget.NewSeparator(), padded(content, gap, 6)))
}

func (v *networkScreen) title() string              { return "Network" }
func (v *networkScreen) content() fyne.CanvasObject { return v.body }
func (v *networkScreen) needsPolling() bool         { return true }

func (v *networkScreen) load(ctx context.Context) (func(), error) {
	n, err := v.env.console.Neighbourhood(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the network status: %w", err)
	}
	return func() { v.show(n) }, nil
}

// startTest runs the network test.
func (v *networkScreen) startTest() { v.test.start() }

// setURLs displays the relay's addresses.
func (v *networkScreen) setURLs(urls []string) {
	if v.urlsKnown && slices.Equal(v.urls, urls) {
		return
	}
	v.urlsKnown, v.urls = true, slices.Clone(urls)
	v.addresses.Objects = nil
	for _, url := range urls {
		note := ""
		if isLocal(url) {
			note = "this machine only"
		}
		v.addresses.Add(addressRow(url, note))
	}
	if len(urls) == 0 {
		v.addresses.Add(padded(newParagraph("The relay is not listening on any address. See the log for details.", theme.ColorNameError), 0, 4))
	}
	v.body.Refresh()
}

// addressRow shows a URL with a note and a copy button.
func addressRow(url, note string) fyne.CanvasObject {
	text := mono(url)
	text.truncate = true
	copyBtn := newCopyButton("", func() string { return url })
	return newContainer(fixedHeight(30), hBoxGrow(smallGap, 0, text, caption(note), copyBtn.Button))
}

func (v *networkScreen) show(n console.Neighbourhood) {
	v.status = n
	toggled := v.errorText.Hidden == (n.Trouble != "")
	v.errorText.set(n.Trouble)
	v.errorText.Hidden = n.Trouble == ""
	// Call both before the test, which would short-circuit.
	announced, found := v.announced.show(n), v.found.show(n.Found)
	if toggled || announced || found {
		v.body.Refresh()
	}
}

// scrollToTest scrolls down if the self-test's progress bar is out of view.
func (v *networkScreen) scrollToTest() {
	top, height := v.testSection.Position().Y, v.testSection.Size().Height
	if top+height > v.scroll.Offset.Y+v.scroll.Size().Height {
		v.scroll.ScrollToOffset(fyne.NewPos(0, top))
	}
}

func (v *networkScreen) refreshTimes() {
	v.found.refreshTimes()
	v.test.refreshTimes()
}
