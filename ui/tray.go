package ui

import (
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/relay/console"
)

// tray is the system tray icon and its menu.
type tray struct {
	desk      desktop.App
	actions   trayActions
	isService bool // the relay outlives this process
	state     trayState
	menu      *fyne.Menu
}

// trayActions holds the callbacks of the tray menu.
type trayActions struct {
	show func()
	open func(on bool) // turns network access on or off
	quit func()
}

// trayState is the data that the tray displays.
type trayState struct {
	status trayStatus
	name   string
	url    string
	open   bool
	fixed  bool // a flag or environment variable sets network access
}

// newTray creates the icon and menu. Call it before the Fyne app runs.
func newTray(desk desktop.App, actions trayActions, isService bool) *tray {
	t := &tray{desk: desk, actions: actions, isService: isService, state: trayState{name: "Hearth"}}
	desk.SetSystemTrayIcon(t.state.status.icon())
	t.menu = fyne.NewMenu("Hearth", t.items()...)
	desk.SetSystemTrayMenu(t.menu)
	return t
}

// update shows the relay's status. It does nothing if the status is unchanged, because
// rebuilding an open menu closes it.
func (t *tray) update(o console.Overview, fixed bool) {
	s := trayState{status: statusOf(o), name: o.Name, open: o.Open, fixed: fixed}
	if len(o.URLs) > 0 {
		s.url = o.URLs[0]
	}
	t.set(s)
}

// showUnreachable switches to the error status.
func (t *tray) showUnreachable() {
	s := t.state
	s.status = statusError
	t.set(s)
}

func (t *tray) set(s trayState) {
	before := t.state
	if s == before {
		return
	}
	t.state = s
	if s.status != before.status {
		t.desk.SetSystemTrayIcon(s.status.icon())
	}
	t.menu.Items = t.items()
	t.desk.SetSystemTrayMenu(t.menu)
}

// reapply sets the title and icon again. Fyne can lose updates that race with the icon's
// registration.
func (t *tray) reapply() {
	setTrayTitle("Hearth")
	t.desk.SetSystemTrayIcon(t.state.status.icon())
}

func (t *tray) items() []*fyne.MenuItem {
	s := t.state
	state := newMenuItem(s.name+": "+s.status.String(), func() {})
	state.Disabled = true
	window := newMenuItem("Open Hearth", t.actions.show)
	address := newMenuItem("Copy address", func() { fyne.CurrentApp().Clipboard().SetContent(s.url) })
	address.Disabled = s.url == ""
	if s.url != "" {
		address.Label = "Copy " + strings.TrimPrefix(s.url, "http://")
	}
	network := newMenuItem("Allow network access…", func() { t.actions.open(true) })
	if s.open {
		network = newMenuItem("Turn off network access", func() { t.actions.open(false) })
	}
	network.Disabled = s.fixed
	quit := newMenuItem("Quit Hearth", t.actions.quit)
	if t.isService {
		quit.Label = "Quit (relay keeps running)"
	}
	quit.IsQuit = true
	return []*fyne.MenuItem{
		state, fyne.NewMenuItemSeparator(), window, address, network, fyne.NewMenuItemSeparator(), quit,
	}
}
