// Package welcome implements the choices of a first start.
package welcome

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// maxRelays bounds the names, because announcements are untrusted. The Connect dialog lists more.
	maxRelays = 3

	// searchTime is how long the search may take before the page says that it has found nothing.
	searchTime = 5 * time.Second

	choiceWidth = 600
	textIndent  = 76 // aligns a row with the title of its choice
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

// Page offers to run a relay, to connect to one, or to restore one. The search for relays changes
// only the text of one row, so that no choice moves under the pointer.
type Page struct {
	Content fyne.CanvasObject

	actions Actions
	login   *tick // of the choice to connect
	run     fyne.CanvasObject

	started   time.Time               // of the search
	found     *devices.AnnouncedRelay // nil unless there is exactly one
	result    *widgets.Label
	resultRow *widgets.Clickable
}

// New returns the page for a relay with the given settings.
func New(logo fyne.CanvasObject, values admin.Values, actions Actions, now time.Time) *Page {
	p := &Page{actions: actions, login: newLoginTick(values.Login), started: now}
	p.run = p.newRunChoice(values)
	connect := p.newConnectChoice()
	p.ShowSearch(admin.Neighbourhood{}, now)

	title := widgets.Bold("Welcome to Hearth")
	title.SizeName = theme.SizeNameHeadingText
	purpose := widgets.NewLabel("Hearth is a relay in your own home. Your devices and apps sync through it.", style.ColorMuted)
	page := widgets.VBox(12, container.NewCenter(widgets.HBox(12, logo, title)), container.NewCenter(purpose), p.run, connect)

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

// newConnectChoice returns the choice that pairs with another relay, above the result of the search.
func (p *Page) newConnectChoice() fyne.CanvasObject {
	p.result = widgets.NewLabel("", theme.ColorNameForeground)
	p.result.Truncate = true
	line := widgets.HBoxGrow(style.Gap, 0, p.result, widget.NewIcon(theme.NavigateNextIcon()))
	indented := widgets.NewContainer(widgets.LeftMargin(textIndent-20), line)
	p.resultRow = widgets.NewClickable(widgets.Padded(indented, 20, 10), func() { p.connectTo(p.found) })

	heading := newHeading(theme.LoginIcon(), "Connect to my Hearth", "Hearth already runs on another computer or a NAS.", func() { p.connectTo(nil) })
	return widgets.Card(widgets.VBox(0, heading, indentTicks(p.login.content), widget.NewSeparator(), p.resultRow))
}

func (p *Page) connectTo(chosen *devices.AnnouncedRelay) { p.actions.Connect(chosen, p.login.change()) }

// ShowSearch names the announced relays, or says why there are none.
func (p *Page) ShowSearch(network admin.Neighbourhood, now time.Time) {
	relays := devices.AnnouncedRelays(network.Found)
	p.found = nil

	var text string
	switch {
	case len(relays) == 1:
		p.found = &relays[0]
		text = p.found.Label()
	case len(relays) > 1:
		names := wording.ListFunc(relays, maxRelays, func(r devices.AnnouncedRelay) string { return r.Name })
		text = format.Plural(len(relays), "relay", "relays") + ": " + names
	case network.Trouble != "":
		text = "Cannot search this network. Enter the relay's address."
	case now.Sub(p.started) < searchTime:
		text = "Searching this network for a relay…"
	default:
		text = "No relay found yet. Share it, or enter its address."
	}

	p.result.Style.Bold = len(relays) > 0
	p.result.Set(text)
	p.resultRow.SetSelected(len(relays) > 0)
}

// newHeading returns the part of a choice that makes it.
func newHeading(icon fyne.Resource, title, text string, onTap func()) fyne.CanvasObject {
	tile := widgets.NewPanel(style.ColorTint, style.ColorNone, 8, widgets.Padded(widget.NewIcon(theme.NewPrimaryThemedResource(icon)), 12, 12))
	name := widgets.Title(title)
	lines := widgets.VBox(4, name, widgets.NewLabel(text, style.ColorMuted))
	row := widgets.HBoxGrow(style.Gap, 1, tile, lines, widget.NewIcon(theme.NavigateNextIcon()))
	return widgets.NewClickable(widgets.Padded(row, 20, 12), onTap)
}
