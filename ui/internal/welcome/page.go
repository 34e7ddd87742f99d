// Package welcome implements the choices of a first start.
package welcome

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// maxRelays bounds the list, because announcements are untrusted. The Connect dialog lists more.
	maxRelays = 3

	choiceWidth = 600
	textIndent  = 80 // aligns a row with the title of its choice
)

// Actions are the results of the choices.
type Actions struct {
	// Run receives the settings that the ticks change. An unchanged setting is nil.
	Run func(share, login *bool)

	// Connect receives the chosen relay, or nil, and login as Run does.
	Connect func(chosen *devices.AnnouncedRelay, login *bool)

	// Recover restores with a recovery file, and Restore without one. Both may be nil.
	Recover, Restore func()
}

// Page offers to run a relay, to connect to one, or to restore one.
type Page struct {
	Content fyne.CanvasObject

	actions      Actions
	login        *tick // of connect
	run, connect fyne.CanvasObject
	choices      *fyne.Container // run and connect, in either order
	relays       []devices.AnnouncedRelay
	relayRows    *fyne.Container
}

// New returns the page for a relay with the given settings.
func New(logo fyne.CanvasObject, values admin.Values, actions Actions) *Page {
	p := &Page{actions: actions, login: newLoginTick(values.Login), relayRows: widgets.VBox(0)}
	p.run = p.newRunChoice(values)
	connect := newHeading(theme.LoginIcon(), "Connect to my Hearth", "Hearth already runs on another computer or a NAS.", func() { p.connectTo(nil) })
	p.connect = widgets.Card(widgets.VBox(0, connect, indentTicks(p.login.content), p.relayRows))
	p.choices = widgets.VBox(12, p.run, p.connect)

	title := widgets.Bold("Welcome to Hearth")
	title.SizeName = theme.SizeNameHeadingText
	purpose := widgets.NewLabel("Hearth is a relay in your own home. Your devices and apps sync through it.", style.ColorMuted)
	page := widgets.VBox(12, container.NewCenter(widgets.HBox(12, logo, title)), container.NewCenter(purpose), p.choices)

	if actions.Recover != nil {
		page.Add(widgets.Card(newHeading(theme.HistoryIcon(), backups.RecoverLabel, "The relay is lost or replaced. Start from the recovery file.", actions.Recover)))
		link := widgets.NewLabel("Restore without a recovery file", theme.ColorNamePrimary)
		page.Add(container.NewCenter(widgets.NewClickable(widgets.Padded(link, style.SmallGap, 6), actions.Restore)))
	}

	p.Content = widgets.NewScroll(container.NewCenter(widgets.FixedWidth(choiceWidth, widgets.Padded(page, 0, style.Gap))))
	return p
}

// newRunChoice returns the choice that makes this computer a home relay.
func (p *Page) newRunChoice(values admin.Values) fyne.CanvasObject {
	share := newShareTick(values)
	login := newLoginTick(values.Login)
	login.mirror(p.login)

	heading := newHeading(theme.ComputerIcon(), "Run the relay on this computer", "Best on a computer that is usually on.", func() {
		p.actions.Run(share.change(), login.change())
	})
	return widgets.Card(widgets.VBox(0, heading, indentTicks(share.content, login.content)))
}

func (p *Page) connectTo(chosen *devices.AnnouncedRelay) { p.actions.Connect(chosen, p.login.change()) }

// ShowRelays lists the announced relays, and makes connecting the first choice. It stays first
// when the relays leave, so that a click for a relay cannot share this computer instead.
func (p *Page) ShowRelays(relays []devices.AnnouncedRelay) {
	if slices.Equal(relays, p.relays) {
		return
	}
	p.relays = relays
	p.choices.Objects = []fyne.CanvasObject{p.connect, p.run}

	var rows []fyne.CanvasObject
	for _, r := range relays[:min(len(relays), maxRelays)] {
		rows = append(rows, widget.NewSeparator(), newRow(widgets.Bold(r.Name), r.LAN, func() { p.connectTo(&r) }))
	}
	if more := len(relays) - maxRelays; more > 0 {
		text := widgets.NewLabel(format.Plural(more, "more relay", "more relays"), theme.ColorNameForeground)
		rows = append(rows, widget.NewSeparator(), newRow(text, "", func() { p.connectTo(nil) }))
	}
	p.relayRows.Objects = rows
	p.relayRows.Refresh()
	p.Content.Refresh()
}

// newHeading returns the part of a choice that makes it.
func newHeading(icon fyne.Resource, title, text string, onTap func()) fyne.CanvasObject {
	tile := widgets.NewPanel(style.ColorTint, style.ColorNone, 8, widgets.Padded(widget.NewIcon(theme.NewPrimaryThemedResource(icon)), 12, 12))
	name := widgets.Bold(title)
	name.SizeName = theme.SizeNameSubHeadingText
	lines := widgets.VBox(4, name, widgets.NewLabel(text, style.ColorMuted))
	row := widgets.HBoxGrow(style.Gap, 1, tile, lines, widget.NewIcon(theme.NavigateNextIcon()))
	return widgets.NewClickable(widgets.Padded(row, 20, 12), onTap)
}

// newRow returns a line in the list of relays.
func newRow(name *widgets.Label, address string, onTap func()) fyne.CanvasObject {
	name.Truncate = true
	row := widgets.HBoxGrow(style.Gap, 0, name, widgets.NewLabel(address, style.ColorMuted), widget.NewIcon(theme.NavigateNextIcon()))
	return widgets.NewClickable(widgets.Padded(widgets.NewContainer(widgets.LeftMargin(textIndent-20), row), 20, 10), onTap)
}
