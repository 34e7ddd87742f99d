package ui

import (
	"strings"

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

// maxAddressLen is the number of characters that fit in the status bar. The Network
// screen shows longer IPv6 addresses in full.
const maxAddressLen = 34

// statusBar shows the relay's health, its address and whether it is open to the network.
type statusBar struct {
	navigate    func(shell.Link)
	serviceHint string

	dot                           *widgets.Panel
	state, address, open, waiting *widgets.Label
	issuesLink                    *widgets.Clickable // opens the overview
	overviewVisible               bool               // the issues are already on screen
	moreLabel                     *widgets.Label     // number of additional addresses
	more                          *widgets.Clickable // opens the Network screen
	copy                          *widgets.CopyButton
	url                           string
	problem                       *widgets.Paragraph
	fixButton                     *widget.Button // follows fixLink
	fixLink                       shell.Link
	banner                        *fyne.Container
	content                       *fyne.Container
}

// newStatusBar returns a status bar. It shows serviceHint when a relay that runs as a
// service does not respond.
func newStatusBar(showIssues, addDevice func(), navigate func(shell.Link), serviceHint string) *statusBar {
	b := &statusBar{
		navigate:    navigate,
		serviceHint: serviceHint,
		state:       widgets.Bold("Starting"),
		address:     widgets.Mono(""),
		open:        widgets.NewLabel("", style.ColorMuted),
		waiting:     widgets.NewLabel("", style.ColorMuted),
		problem:     widgets.NewParagraph("", theme.ColorNameError),
	}
	b.state.SizeName = theme.SizeNameSubHeadingText
	b.address.Color = style.ColorMuted
	b.waiting.Truncate = true
	b.dot = widgets.NewDot()
	details := widgets.Caption("Details")
	details.Color = theme.ColorNamePrimary
	b.issuesLink = widgets.NewClickable(widgets.Padded(details, 7, 3), showIssues)
	b.issuesLink.SetSelected(true) // makes it look like a button
	b.issuesLink.Hide()
	b.copy = widgets.NewCopyButton("", func() string { return b.url })
	b.copy.Hide()
	b.moreLabel = widgets.Caption("")
	b.moreLabel.Color = theme.ColorNamePrimary
	b.more = widgets.NewClickable(widgets.Padded(b.moreLabel, 5, 3), func() { navigate(shell.Link{To: shell.ToNetwork}) })
	b.more.Hide()
	lines := widgets.VBox(0,
		widgets.NewContainer(widgets.FixedHeight(24), widgets.HBox(10, b.dot, b.state, b.issuesLink)),
		widgets.NewContainer(widgets.FixedHeight(28), widgets.HBoxGrow(4, 4, b.address, b.copy.Button, b.more, b.open, b.waiting)),
	)
	bar := widgets.Padded(widgets.HBoxGrow(12, 0, lines, widgets.PrimaryButton("Add device…", addDevice)), style.Gap, 8)
	b.fixButton = widgets.NewButton("", func() { b.navigate(b.fixLink) })
	problemRow := container.NewBorder(nil, nil, nil, container.NewCenter(b.fixButton), b.problem)
	b.banner = container.NewStack(widgets.NewPanel(
		style.ColorErrorTint, style.ColorNone, 0,
		widgets.Padded(problemRow, style.Gap, 10),
	))
	b.banner.Hide()
	b.content = widgets.VBox(0, widgets.NewPanel(style.ColorSurface, style.ColorNone, 0, bar), widget.NewSeparator(), b.banner)
	return b
}

func (b *statusBar) show(o console.Overview, list []shell.Issue) {
	b.showIssues(list)
	b.url = ""
	if len(o.URLs) > 0 {
		b.url = o.URLs[0]
		b.copy.Show()
	} else {
		b.copy.Hide()
	}
	b.moreLabel.Set("+ " + format.Number(max(0, len(o.URLs)-1)) + " more")
	b.more.Hidden = len(o.URLs) < 2
	b.address.Set(format.Shorten(strings.TrimPrefix(b.url, "http://"), maxAddressLen))
	switch {
	case o.Open:
		b.open.SetColored("open to this network", theme.ColorNameError)
	case o.Shared:
		b.open.SetColored("shared on this network", style.ColorMuted)
	default:
		b.open.SetColored("this computer only", style.ColorMuted)
	}
	waiting := ""
	if o.Waiting > 0 {
		waiting = "· " + format.Plural(o.Waiting, "app", "apps") + " listening"
	}
	if b.serviceHint != "" {
		waiting += " · running as a service"
	}
	b.waiting.Set(strings.TrimSpace(waiting))
	b.content.Refresh()
}

func (b *statusBar) showIssues(list []shell.Issue) {
	n := len(list)
	switch {
	case n == 0:
		b.setState("Running normally", theme.ColorNameSuccess, "")
	case list[0].Severity == shell.Critical:
		m := list[0]
		b.setState("Something is wrong", theme.ColorNameError, strings.TrimSpace(m.Title+" "+m.Advice))
		b.fixLink = m.Link
		b.fixButton.SetText(m.Button)
		b.fixButton.Show()
	case n == 1:
		b.setState("1 issue needs attention", theme.ColorNameWarning, "")
	default:
		b.setState(format.Number(n)+" issues need attention", theme.ColorNameWarning, "")
	}
	b.issuesLink.Hidden = n == 0 || b.overviewVisible
}

// setOverviewVisible hides the link to the overview while the overview is on screen.
func (b *statusBar) setOverviewVisible(visible bool) {
	b.overviewVisible = visible
	if visible {
		b.issuesLink.Hide()
	}
}

func (b *statusBar) showUnreachable(err error) {
	b.setState("Not reachable",
		theme.ColorNameError,
		strings.TrimSpace(format.Sentence("cannot reach the relay: "+err.Error())+" "+b.serviceHint),
	)
	b.fixButton.Hide()
	b.issuesLink.Hide()
	b.content.Refresh()
}

func (b *statusBar) setState(state string, color fyne.ThemeColorName, problem string) {
	b.state.Set(state)
	b.dot.SetFill(color)
	b.problem.Set(problem)
	b.banner.Hidden = problem == ""
}
