package ui

import (
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// statusBar shows this computer's name, the health, how the relay is reached, and the screen's main button.
type statusBar struct {
	navigate    func(shell.Link)
	serviceHint string
	issues      int

	keysRequired bool   // even of apps on this computer
	unknown      string // replaces "Running normally" if the evidence is missing

	name                   *widgets.Label
	dot                    *widgets.Panel
	state, access, address *widgets.Label
	issuesLink             *widgets.Clickable // opens the overview
	overviewVisible        bool               // the issues are already on screen
	copy                   *widgets.CopyButton
	action                 *fyne.Container // holds the screen's main button
	addDevice              *widgets.Button
	problem                *widgets.Paragraph
	fixButton              *widgets.Button // follows fixLink
	fixLink                shell.Link
	bar, banner            *fyne.Container
	content                *fyne.Container
}

// newStatusBar returns a status bar. It shows serviceHint when a relay that runs as a
// service does not respond. addDevice may be nil.
func newStatusBar(showIssues, addDevice func(), navigate func(shell.Link), serviceHint string) *statusBar {
	b := &statusBar{
		navigate:    navigate,
		serviceHint: serviceHint,
		name:        widgets.Title(""),
		dot:         widgets.NewDot(),
		state:       widgets.Bold("Starting"),
		access:      widgets.NewLabel("", style.ColorMuted),
		address:     widgets.Mono(""),
		addDevice:   widgets.PrimaryButton("Add device…", addDevice),
		problem:     widgets.NewParagraph("", theme.ColorNameError),
	}
	b.name.TruncateMiddle = true
	b.address.Color = style.ColorMuted
	b.addDevice.Hidden = addDevice == nil
	b.action = container.NewStack(b.addDevice)

	viewIssues := widgets.Caption("View issues")
	viewIssues.Color = theme.ColorNamePrimary
	b.issuesLink = widgets.NewClickable(widgets.Padded(viewIssues, 7, 3), showIssues)
	b.issuesLink.SetSelected(true) // makes it look like a button
	b.issuesLink.Hide()
	b.copy = widgets.NewCopyButton("", func() string { return b.address.Text })
	b.copy.Hide()
	b.name.Hide()

	health := widgets.HBox(6, b.dot, b.state, b.issuesLink)
	nameLabels := []*widgets.Label{b.name}
	name := newShrinkingRow(headlineGap, nameLabels, b.name)
	access := newShrinkingRow(6, []*widgets.Label{b.address, b.access}, b.access, b.address, b.copy.Button)
	lines := widgets.VBox(0,
		widgets.NewContainer(&headlineLayout{labels: nameLabels}, name, health),
		widgets.NewContainer(widgets.FixedHeight(statusLineHeight), access),
	)
	b.bar = widgets.Padded(widgets.HBoxGrow(12, 0, lines, b.action), style.Gap, 8)
	b.fixButton = widgets.NewButton("", func() { b.navigate(b.fixLink) })
	problemRow := container.NewBorder(nil, nil, nil, container.NewCenter(b.fixButton), b.problem)
	b.banner = container.NewStack(widgets.NewPanel(
		style.ColorErrorTint, style.ColorNone, 0,
		widgets.Padded(problemRow, style.Gap, 10),
	))
	b.banner.Hide()
	b.content = widgets.VBox(0, widgets.NewPanel(style.ColorSurface, style.ColorNone, 0, b.bar), widget.NewSeparator(), b.banner)
	return b
}

// show displays a relay on this computer. "Shared on this network" rests on the setting, a LAN
// address and the announcement, which the relay polls every two seconds. It says nothing of a firewall.
func (b *statusBar) show(o admin.Overview, list []shell.Issue) {
	b.showIssues(list)

	notAnnounced := problem.List(o.Problems).Has(problem.NotAnnounced)
	access, color := "Not shared", style.ColorMuted
	switch {
	case o.Open:
		access, color = "Open to this network", theme.ColorNameError
	case o.Shared && netkit.LANAddress(o.URLs) == "":
		access, color = "Shared, but without a LAN address", theme.ColorNameWarning
	case o.Shared && notAnnounced:
		access, color = "Shared, but not announced", theme.ColorNameWarning
	case o.Shared:
		access = "Shared on this network"
	}
	if b.serviceHint != "" {
		access += " · Running as a service"
	}
	if b.keysRequired {
		access += " · Key required"
	}

	b.showComputer(o.Name, access, color, format.LocalURL(o.URLs))
}

// showLink displays this computer and its link to a relay.
func (b *statusBar) showLink(s computer.LinkState, list []shell.Issue) {
	b.showIssues(list)

	relay := format.ShortenMiddle(s.Relay, format.MaxTitleLen)
	access := "Not connected to " + relay
	switch s.Status {
	case computer.LinkConnected:
		access = "Connected to " + relay
	case computer.LinkUnreachable:
		if !s.Offline {
			b.setState("Cannot reach the relay", theme.ColorNameWarning, s.Reason)
			b.setFix("Connection", toConnection)
		} else if len(list) == 0 {
			b.setState("Offline. Changes sync when you are back.", style.ColorMuted, "")
		}
	case computer.LinkRevoked:
		b.setState("No access to the relay", theme.ColorNameError, wording.Sentence(s.Message))
		b.setFix("Connection", toConnection)
	case computer.LinkConnecting, computer.LinkOff:
		b.setState("Connecting", style.ColorMuted, "")
	}
	b.showComputer(s.Device, access, style.ColorMuted, s.URL)
}

// showComputer displays this computer's name, who can reach the relay, and the URL for apps on this
// computer. Other devices also need a key and the CA, so no address would work for them as it is shown.
func (b *statusBar) showComputer(name, access string, color fyne.ThemeColorName, url string) {
	if url != "" {
		access += " · Apps on this computer use"
	}

	b.name.Set(name)
	b.name.Hidden = name == ""
	b.copy.Hidden = url == ""
	b.access.SetColored(access, color)
	b.address.Set(url)
	b.refresh()
}

// showIssues counts the issues. "Running normally" means that the window has read the relay's problems and
// lasting refusals within maxLoadAge, and found no issue. On a computer that is not an administrator, it
// rests on the relay's report instead; see [overview.Health.Unknown].
func (b *statusBar) showIssues(list []shell.Issue) {
	n := len(list)
	b.issues = n
	switch {
	case n == 0 && b.unknown != "":
		b.setState(b.unknown, style.ColorMuted, "")
	case n == 0:
		b.setState("Running normally", theme.ColorNameSuccess, "")
	case list[0].Severity == shell.Critical:
		m := list[0]
		b.setState("Something is wrong", theme.ColorNameError, strings.TrimSpace(m.Title+" "+m.Advice))
		b.setFix(m.Button, m.Link)
		b.banner.Hidden = b.overviewVisible
	case n == 1:
		b.setState("1 issue needs attention", theme.ColorNameWarning, "")
	default:
		b.setState(format.Number(n)+" issues need attention", theme.ColorNameWarning, "")
	}
	b.issuesLink.Hidden = n == 0 || b.overviewVisible
}

func (b *statusBar) setFix(button string, link shell.Link) {
	b.fixLink = link
	b.fixButton.Hidden = button == ""
	b.fixButton.SetText(button)
}

// setScreen shows the screen's main button if it is usable, and hides the link to the overview on the overview.
func (b *statusBar) setScreen(s shell.Screen, usable bool) {
	b.overviewVisible = s.Title() == overviewTitle
	b.issuesLink.Hidden = b.issues == 0 || b.overviewVisible

	b.action.Objects = nil
	if actioner, ok := s.(shell.MainActioner); ok {
		b.action.Add(actioner.MainAction())
	} else if b.overviewVisible || s.Title() == devicesTitle {
		b.action.Add(b.addDevice)
	}
	b.action.Hidden = !usable || len(b.action.Objects) == 0
	b.refresh()
}

func (b *statusBar) showUnreachable(err error) {
	b.setState("Not reachable",
		theme.ColorNameError,
		strings.TrimSpace(wording.Sentence("cannot reach the relay: "+format.ErrorClause(err))+" "+b.serviceHint),
	)
	b.issues = 0
	b.fixButton.Hide()
	b.issuesLink.Hide()
	b.refresh()
}

func (b *statusBar) setState(state string, color fyne.ThemeColorName, problem string) {
	b.state.Set(state)
	b.dot.SetFill(color)
	b.problem.Set(problem)
	b.banner.Hidden = problem == ""
}

func (b *statusBar) refresh() {
	b.content.Refresh()
	b.bar.Refresh() // a panel does not refresh its content
}
