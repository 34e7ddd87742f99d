// Package tray shows the icon in the system tray, its menu, and desktop notifications.
package tray

import (
	"cmp"
	"runtime"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// ClickShowsWindow reports whether a left click on the icon shows the window. On macOS it opens
// the menu, as for other icons in the menu bar.
const ClickShowsWindow = runtime.GOOS != "darwin"

// Tray is the system tray icon and its menu.
type Tray struct {
	desk      desktop.App
	actions   Actions
	isService bool // the relay outlives this process
	state     trayState
	menu      *fyne.Menu

	setTooltip func(text string)
}

// Actions holds the callbacks of the tray menu.
type Actions struct {
	Show       func()
	ShowIssue  func(i int)   // i is an index for [Tray.UpdateIssues], or -1 for the alerts and for further issues
	Share      func(on bool) // turns sharing on, or all network access off
	Disconnect func()        // ends the link
	Quit       func()

	PauseFolders func(pause bool) // pauses all folders, or resumes the folders that it has paused
}

// Folders is the state of the synced folders. It is zero without folders.
type Folders struct {
	Summary   string
	CanPause  bool // a folder is not paused
	CanResume bool // the tray has paused a folder
}

// trayState is the data that the tray displays.
type trayState struct {
	status    trayStatus
	name      string
	url       string // for apps on this computer
	linked    bool
	onNetwork bool
	fixed     bool // a flag or environment variable sets network access
	trayNotes
}

// trayNotes is the part of the state that does not depend on the mode.
type trayNotes struct {
	folders   Folders
	issues    [4]string // the first lines; more would crowd the menu
	hasMore   bool      // the last line counts the further issues
	warn      bool      // the icon has a warning sign
	hasAlerts bool      // of rules, which are no issues
}

// iconStatus returns the status that selects the icon.
func (s trayState) iconStatus() trayStatus {
	if s.warn {
		return statusError
	}
	return s.status
}

// Reserve shows an error icon until [New] replaces it. Fyne starts the tray only if
// it exists when the app begins to run.
func Reserve(a fyne.App, w fyne.Window, quit func()) {
	if desk, ok := a.(desktop.App); ok && Possible() {
		item := widgets.NewMenuItem("Quit Hearth", quit)
		item.IsQuit = true
		desk.SetSystemTrayIcon(statusError.icon())
		desk.SetSystemTrayMenu(fyne.NewMenu("Hearth", item))
		keepTrayIcon()
		setTrayTooltip(trayState{status: statusError}.tooltip())
		if ClickShowsWindow {
			desk.SetSystemTrayWindow(w)
		}
	}
}

// New creates the icon and menu. Call it, or [Reserve], before the Fyne app runs.
func New(desk desktop.App, actions Actions, isService bool) *Tray {
	t := &Tray{desk: desk, actions: actions, isService: isService, state: trayState{name: "Hearth"}, setTooltip: setTrayTooltip}
	desk.SetSystemTrayIcon(t.state.iconStatus().icon())
	t.menu = fyne.NewMenu("Hearth", t.items()...)
	desk.SetSystemTrayMenu(t.menu)
	keepTrayIcon()
	t.setTooltip(t.state.tooltip())
	return t
}

// Update shows the relay's status. It does nothing if the status is unchanged, because
// rebuilding an open menu closes it.
func (t *Tray) Update(o admin.Overview, fixed bool) {
	s := trayState{status: statusOf(o), name: o.Name, onNetwork: o.Open || o.Shared, fixed: fixed, trayNotes: t.state.trayNotes}
	s.url = format.LocalURL(o.URLs)
	t.set(s)
}

// UpdateLink shows the state of the link to another computer's relay.
func (t *Tray) UpdateLink(s computer.LinkState) {
	t.set(trayState{status: linkStatusOf(s), name: s.Relay, url: s.URL, linked: true, trayNotes: t.state.trayNotes})
}

// UpdateFolders shows the state of the synced folders.
func (t *Tray) UpdateFolders(folders Folders) {
	s := t.state
	s.folders = folders
	t.set(s)
}

// UpdateIssues shows the titles of the issues, a warning icon if warn is set, and a line for any alerts.
func (t *Tray) UpdateIssues(titles []string, warn, hasAlerts bool) {
	s := t.state
	s.warn = warn
	s.hasAlerts = hasAlerts
	clear(s.issues[:])
	shown := copy(s.issues[:], titles)
	s.hasMore = shown < len(titles)
	if s.hasMore {
		s.issues[shown-1] = format.Number(len(titles)-shown+1) + " more issues"
	}
	t.set(s)
}

// ShowUnreachable switches to the error status.
func (t *Tray) ShowUnreachable() {
	s := t.state
	s.status = statusError
	s.trayNotes = trayNotes{folders: s.folders}
	t.set(s)
}

func (t *Tray) set(s trayState) {
	before := t.state
	if s == before {
		return
	}
	t.state = s
	if s.iconStatus() != before.iconStatus() {
		t.desk.SetSystemTrayIcon(s.iconStatus().icon())
	}
	t.menu.Items = t.items()
	t.desk.SetSystemTrayMenu(t.menu)
	t.setTooltip(s.tooltip())
}

// Reapply sets the title, icon and tooltip again. Fyne can lose updates that race with the
// icon's registration.
func (t *Tray) Reapply() {
	setTrayTitle("Hearth")
	t.desk.SetSystemTrayIcon(t.state.iconStatus().icon())
	t.setTooltip(t.state.tooltip())
}

func (t *Tray) items() []*fyne.MenuItem {
	s := t.state
	state := widgets.NewMenuItem(s.name+": "+s.status.String(), func() {})
	state.Disabled = true
	window := widgets.NewMenuItem("Open Hearth", t.actions.Show)
	network := widgets.NewMenuItem("Share on this network", func() { t.actions.Share(true) })
	if s.onNetwork {
		network = widgets.NewMenuItem("Turn off network access", func() { t.actions.Share(false) })
	}
	if s.linked {
		network = widgets.NewMenuItem("Disconnect…", t.actions.Disconnect)
	}
	network.Disabled = s.fixed
	quit := widgets.NewMenuItem("Quit Hearth", t.actions.Quit)
	if t.isService {
		quit.Label = "Quit (relay keeps running)"
	}
	quit.IsQuit = true
	items := []*fyne.MenuItem{state}
	if s.folders.Summary != "" {
		folders := widgets.NewMenuItem(s.folders.Summary, func() {})
		folders.Disabled = true
		items = append(items, folders)
	}
	for i, title := range s.issues {
		if s.hasMore && i == len(s.issues)-1 {
			i = -1
		}
		if title != "" {
			items = append(items, widgets.NewMenuItem(render.Line(title, format.MaxLineLen), func() { t.actions.ShowIssue(i) }))
		}
	}
	if s.hasAlerts {
		items = append(items, widgets.NewMenuItem("View alerts", func() { t.actions.ShowIssue(-1) }))
	}
	items = append(items, fyne.NewMenuItemSeparator(), window)
	items = append(items, t.pauseItems()...)
	items = append(items, s.copyItem())
	return append(items, network, fyne.NewMenuItemSeparator(), quit)
}

// pauseItems returns the menu items that pause and resume the folders. Both appear if the user
// has resumed or added a folder during the pause.
func (t *Tray) pauseItems() []*fyne.MenuItem {
	folders := t.state.folders
	pause := widgets.NewMenuItem("Pause all folders", func() { t.actions.PauseFolders(true) })
	pause.Disabled = !folders.CanPause
	resume := widgets.NewMenuItem("Resume folders", func() { t.actions.PauseFolders(false) })

	switch {
	case folders.Summary == "":
		return nil
	case !folders.CanResume:
		return []*fyne.MenuItem{pause}
	case !folders.CanPause:
		return []*fyne.MenuItem{resume}
	default:
		return []*fyne.MenuItem{pause, resume}
	}
}

// copyItem returns the menu item that copies the address for apps on this computer.
func (s trayState) copyItem() *fyne.MenuItem {
	label := "Copy " + cmp.Or(strings.TrimPrefix(s.url, "http://"), "address")
	item := widgets.NewMenuItem(label, func() { fyne.CurrentApp().Clipboard().SetContent(s.url) })
	item.Disabled = s.url == ""
	return item
}
