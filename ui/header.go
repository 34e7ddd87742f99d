package ui

import (
	"image/color"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// maxAddressLen is the number of characters that fit in the status bar. The connect dialog shows
// longer IPv6 addresses in full.
const maxAddressLen = 28

// statusBar shows the relay's health, its address and whether it is open to the network.
type statusBar struct {
	navigate    func(link)
	serviceHint string

	dot                           *panel
	state, address, open, waiting *label
	issuesLink                    *clickable // opens the overview
	overviewVisible               bool       // the issues are already on screen
	moreLabel                     *label     // number of additional addresses
	more                          *clickable // opens the connect dialog
	copy                          *copyButton
	url                           string
	problem                       *paragraph
	fixButton                     *widget.Button // follows fixLink
	fixLink                       link
	banner                        *fyne.Container
	content                       *fyne.Container
}

// newStatusBar returns a status bar. It shows serviceHint when a relay that runs as a service does
// not respond.
func newStatusBar(showIssues, connect func(), navigate func(link), serviceHint string) *statusBar {
	h := &statusBar{
		navigate: navigate, serviceHint: serviceHint,
		state: bold("Starting"), address: mono(""), open: newLabel("", colorMuted), waiting: newLabel("", colorMuted),
		problem: newParagraph("", theme.ColorNameError),
	}
	h.state.sizeName = theme.SizeNameSubHeadingText
	h.address.color = colorMuted
	h.waiting.truncate = true
	disc := canvas.NewRectangle(color.Transparent)
	disc.SetMinSize(fyne.NewSquareSize(10))
	h.dot = newPanel(colorMuted, colorNone, 5, disc)
	details := caption("Details")
	details.color = theme.ColorNamePrimary
	h.issuesLink = newClickable(padded(details, 7, 3), showIssues)
	h.issuesLink.setSelected(true) // makes it look like a button
	h.issuesLink.Hide()
	h.copy = newCopyButton("", func() string { return h.url })
	h.copy.Hide()
	h.moreLabel = caption("")
	h.moreLabel.color = theme.ColorNamePrimary
	h.more = newClickable(padded(h.moreLabel, 5, 3), connect)
	h.more.Hide()
	connectButton := newButton("Connect a device", connect)
	connectButton.Importance = widget.HighImportance
	lines := vBox(0,
		newContainer(fixedHeight(24), hBox(10, h.dot, h.state, h.issuesLink)),
		newContainer(fixedHeight(28), hBoxGrow(4, 4, h.address, h.copy.Button, h.more, h.open, h.waiting)),
	)
	bar := padded(hBoxGrow(12, 0, lines, connectButton), gap, 8)
	h.fixButton = newButton("", func() { h.navigate(h.fixLink) })
	problemRow := container.NewBorder(nil, nil, nil, container.NewCenter(h.fixButton), h.problem)
	h.banner = container.NewStack(newPanel(colorErrorTint, colorNone, 0, padded(problemRow, gap, 10)))
	h.banner.Hide()
	h.content = vBox(0, newPanel(colorSurface, colorNone, 0, bar), widget.NewSeparator(), h.banner)
	return h
}

func (h *statusBar) show(o console.Overview, list []issue) {
	h.showIssues(list)
	h.url = ""
	if len(o.URLs) > 0 {
		h.url = o.URLs[0]
		h.copy.Show()
	} else {
		h.copy.Hide()
	}
	h.moreLabel.set("+ " + number(max(0, len(o.URLs)-1)) + " more")
	h.more.Hidden = len(o.URLs) < 2
	h.address.set(shorten(strings.TrimPrefix(h.url, "http://"), maxAddressLen))
	if o.Open {
		h.open.setColored("open to this network", theme.ColorNameError)
	} else {
		h.open.setColored("this machine only", colorMuted)
	}
	waiting := ""
	if o.Waiting > 0 {
		waiting = "· " + plural(o.Waiting, "app", "apps") + " listening"
	}
	if h.serviceHint != "" {
		waiting += " · running as a service"
	}
	h.waiting.set(strings.TrimSpace(waiting))
	h.content.Refresh()
}

func (h *statusBar) showIssues(list []issue) {
	n := countActionable(list)
	switch {
	case n == 0:
		h.setState("Running normally", theme.ColorNameSuccess, "")
	case list[0].severity == critical:
		m := list[0]
		h.setState("Something is wrong", theme.ColorNameError, strings.TrimSpace(m.title+" "+m.advice))
		h.fixLink = m.link
		h.fixButton.SetText(m.button)
		h.fixButton.Show()
	case n == 1:
		h.setState("1 issue needs attention", theme.ColorNameWarning, "")
	default:
		h.setState(number(n)+" issues need attention", theme.ColorNameWarning, "")
	}
	h.issuesLink.Hidden = n == 0 || h.overviewVisible
}

// setOverviewVisible hides the link to the overview while the overview is on screen.
func (h *statusBar) setOverviewVisible(visible bool) {
	h.overviewVisible = visible
	if visible {
		h.issuesLink.Hide()
	}
}

func (h *statusBar) showUnreachable(err error) {
	h.setState("Not reachable", theme.ColorNameError, strings.TrimSpace(sentence("cannot reach the relay: "+err.Error())+" "+h.serviceHint))
	h.fixButton.Hide()
	h.issuesLink.Hide()
	h.content.Refresh()
}

func (h *statusBar) setState(state string, color fyne.ThemeColorName, problem string) {
	h.state.set(state)
	h.dot.setFill(color)
	h.problem.set(problem)
	h.banner.Hidden = problem == ""
}
