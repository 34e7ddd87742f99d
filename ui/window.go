package ui

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/automations"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/network"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/refusals"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
	"hearth/ui/internal/welcome"
	"hearth/ui/internal/widgets"
)

// mainWindow holds the sidebar, the status bar and the current screen.
type mainWindow struct {
	env            *shell.Env
	runner         *shell.TaskRunner
	window         fyne.Window
	reloadRequests chan struct{}
	liveRequests   chan struct{} // asks for the heads and refusals alone
	current        atomic.Int32  // index into screens
	version        string

	facts     problem.Facts
	fetches   []admin.Fetch
	loadedAt  time.Time     // of the last load, even if it failed
	reachable bool          // facts is up to date
	trialEnd  time.Time     // until then, a missing backup is a next step instead of an issue
	unused    bool          // the relay is on this computer and holds nothing
	welcome   *welcome.Page // nil unless it replaces the screens
	statusBar *statusBar
	sidebar   *sidebar
	screens   []shell.Screen
	overview  *overview.Screen
	settings  *settings.Screen
	folders   *folders.Screen // nil without Env.Folders

	// These are nil without Env.Owner.
	streams  *streams.Screen
	refusals *refusals.Screen
	network  *network.Screen

	// These are also nil if the relay has no keys.
	devices   *devices.Screen
	addDialog *devices.AddDialog

	automations *automations.Screen // also nil if the relay has none
	poller      automationPoller
	inbox       overview.Inbox

	phones              problem.List
	folderProblems      int
	backupsListedAt     time.Time
	firstScreenDeadline time.Time // until then, a new linked window may move to Folders

	desktop            *desktopIntegration // nil until attachDesktop
	slot               *fyne.Container
	offlinePlaceholder fyne.CanvasObject
	offlineHelp        *shell.ReachHelp // part of offlinePlaceholder
	blank              fyne.CanvasObject
	connecting         fyne.CanvasObject
	errorText          *widgets.Paragraph
	errorBanner        *fyne.Container
	loadErrors         struct{ live, rest error } // of the current screen
	body               *fyne.Container            // holds errorBanner and slot
	frame              fyne.CanvasObject          // sidebar, status bar and screen
	content            *fyne.Container            // holds frame or the welcome page
}

func newMainWindow(env *shell.Env, a *shell.TaskRunner, w fyne.Window, o Options) *mainWindow {
	v := &mainWindow{env: env, runner: a, window: w, version: o.Version}
	v.reloadRequests = make(chan struct{}, 1)
	v.liveRequests = make(chan struct{}, 1)
	env.Reload = v.reload
	env.Navigate = v.navigate
	env.SampleCommand = o.SampleCommand
	env.OnSettingsChanged = func(admin.Values) {}
	if env.Owner != nil {
		env.AddDevice = v.addDevice
	}

	v.statusBar = newStatusBar(func() { v.showScreen(v.overview) }, env.AddDevice, v.navigate, o.Service)
	v.addScreens(o)
	v.sidebar = newSidebar(v.screens, v.showScreen, v.requestQuit)
	v.errorText = widgets.NewParagraph("", theme.ColorNameError)
	retry := widgets.NewIconButton("Try again", theme.ViewRefreshIcon(), v.reload)
	v.errorBanner = container.NewBorder(nil, widgets.Padded(widget.NewSeparator(), 0, style.SmallGap), nil, retry, v.errorText)
	v.errorBanner.Hide()
	v.offlineHelp = shell.NewReachHelp(env, shell.NewRelayLostButton(env))
	v.offlinePlaceholder = widgets.EmptyState(theme.ComputerIcon(), "This screen needs the relay", "It returns as soon as the relay can be reached.", v.offlineHelp.Content)
	v.blank = widgets.VBox(0)
	v.connecting = widgets.Loading("this screen")
	v.slot = container.NewStack(v.offlinePlaceholder)
	v.body = container.NewBorder(v.errorBanner, nil, nil, nil, v.slot)
	right := container.NewBorder(v.statusBar.content, nil, nil, nil, widgets.Padded(v.body, style.Gap, style.Gap))
	v.frame = widgets.NewContainer(sidebarLayout{}, right, widget.NewSeparator(), v.sidebar.content)
	v.content = container.NewStack(v.frame)

	v.displayScreen(v.overview)
	v.bindKeys()
	return v
}

func (v *mainWindow) currentScreen() shell.Screen { return v.screens[v.current.Load()] }

// shows reports whether the user can see s. Drawing Overview or Folders makes the program ask the
// relay for its folders and measure them.
func (v *mainWindow) shows(s shell.Screen) bool { return v.currentScreen() == s && !v.hidden() }

// findScreen returns the screen with a title, or nil.
func (v *mainWindow) findScreen(title string) shell.Screen {
	for _, s := range v.screens {
		if s.Title() == title {
			return s
		}
	}
	return nil
}

// showTitle shows the screen with a title, or Overview if this window lacks it.
func (v *mainWindow) showTitle(title string) {
	v.showScreen(cmp.Or(v.findScreen(title), shell.Screen(v.overview)))
}

// showScreen shows a screen, now and at the next start.
func (v *mainWindow) showScreen(s shell.Screen) {
	v.displayScreen(s)
	v.env.State.Views.Screen = s.Title()
	v.env.SaveViews()
}

// displayScreen shows a screen that the user has not chosen.
func (v *mainWindow) displayScreen(s shell.Screen) {
	if c := v.window.Canvas(); c.Overlays().Top() == nil {
		if _, typing := c.Focused().(*widgets.Entry); typing {
			c.Unfocus() // saves a setting that is being typed
		}
	}
	if v.folders != nil {
		v.folders.CloseHistory()
	}
	v.endWelcome()
	v.firstScreenDeadline = time.Time{}
	if v.streams != nil {
		v.streams.SetOffScreen(s != v.streams)
	}

	v.current.Store(int32(slices.Index(v.screens, s)))
	v.sidebar.selectItem(s.Title())
	v.loadErrors.live = nil
	v.loadErrors.rest = nil
	v.showError("")
	v.fillSlot()
	s.RefreshTimes()
	v.updateIssues()
	v.reload()
}

// fillSlot shows the current screen, or a placeholder while the screen cannot reach its relay.
// The screen keeps its unsaved input meanwhile.
func (v *mainWindow) fillSlot() {
	s := v.currentScreen()
	usable := v.env.Connected() || v.env.Owner == nil || v.worksOffline(s)
	content := s.Content()
	switch {
	case cause.Has[*admin.MismatchError](v.facts.ReadErr) && !v.worksOffline(s):
		content = v.blank // the screen would load for ever below the banner
		usable = false
	case usable:
	case v.env.Link.State().Status == computer.LinkConnecting:
		content = v.connecting
	default:
		v.offlineHelp.Update()
		content = v.offlinePlaceholder
	}
	widgets.Swap(v.slot, content)
	v.statusBar.setScreen(s, usable)
}

func (v *mainWindow) showUnreachable(err error) {
	v.reachable = false
	v.endWelcome()
	if v.env.Link == nil {
		v.statusBar.showUnreachable(err)
		v.sidebar.setBadge(overviewTitle, 0)
		v.overview.ShowUnreachable()
		v.devices.ShowUnreachable()
	}
}

func (v *mainWindow) showOverview(o admin.Overview) {
	v.facts.Overview = o
	v.reachable = true
	v.env.RelayName = o.Name
	v.env.Started = o.Started
	v.env.Open = o.Open
	v.overview.SampleDisk(o)
	if v.addDialog != nil {
		v.addDialog.Update(o)
	}
	v.network.SetURLs(o.URLs)
	switch {
	case v.env.Link != nil:
		v.streams.SetURL(v.env.Link.State().URL)
	case len(o.URLs) > 0:
		v.streams.SetURL(format.LocalURL(o.URLs))
	}
}

// showError shows a message above the screen. An empty message hides the banner.
func (v *mainWindow) showError(message string) {
	v.errorText.Set(message)
	if v.errorBanner.Hidden == (message == "") {
		return
	}
	v.errorBanner.Hidden = message == ""
	v.errorBanner.Refresh()
	widgets.Relayout(v.body)
}

// refreshTimes updates relative times and reloads a screen that needs polling.
func (v *mainWindow) refreshTimes() {
	if !v.trialEnd.IsZero() && v.env.Now().After(v.trialEnd) { // the relay does not signal this
		v.trialEnd = time.Time{}
		v.updateIssues()
	}
	if v.hidden() {
		return
	}
	v.updateWelcome() // its search may have found nothing
	screen := v.currentScreen()
	if err := widgets.RecoverPanic(screen.RefreshTimes); err != nil {
		v.showError(format.Error(err))
	}
	// A request can fail while the link stays connected, and then nothing signals its recovery.
	failed := v.env.Link != nil && v.env.Owner != nil && (!v.reachable || v.loadErrors.rest != nil)
	aged := v.env.Now().Sub(v.loadedAt).Abs() >= maxLoadAge
	if failed || aged || screen.NeedsPolling() || v.addDialog != nil && v.addDialog.NeedsPolling() {
		v.reload()
	}
}

// newEnv returns the environment for the relay c, which may be nil.
func newEnv(c admin.Owner, a *shell.TaskRunner) *shell.Env {
	return &shell.Env{Owner: c, RunAsync: a.RunAsync, Now: time.Now, Reload: func() {}, KeepRendering: a.Throttle.KeepRendering}
}

// updateIssues recomputes the issues for the overview, and gives one list of them to the status bar, the badge and the tray.
func (v *mainWindow) updateIssues() {
	health := overview.Health{Folders: v.env.Folders, Phones: v.phones, Linked: v.env.Link != nil, Offline: !v.env.Connected()}
	if v.refusals != nil { // an administrator keeps the last list while the relay is out of reach
		health.Refusals = v.refusals.All
	}
	if v.env.Link != nil {
		health.KeyID = v.env.Link.DeviceStatus().KeyID
	}
	switch {
	case v.reachable:
		health.Facts = v.facts
		health.OnTrial = !v.trialEnd.IsZero()
		health.Fetches = v.fetches
		health.Inbox = v.inbox
		health.Network = v.network.Status
	case v.env.Link != nil:
		health.Device = new(v.env.Link.DeviceStatus())
		health.OnTrial = health.Device.OnTrial
	default:
		return // the status is stale
	}

	list := health.Issues()
	pending := slices.DeleteFunc(slices.Clone(list), func(i shell.Issue) bool { return !i.Counts() })
	v.sidebar.setBadge(overviewTitle, len(pending))
	v.statusBar.unknown = health.Unknown(v.env.Now())
	if v.env.Link != nil {
		v.statusBar.showLink(v.linkState(), pending)
	} else {
		v.statusBar.keysRequired = v.desktop != nil && v.desktop.values.RequireKeys
		v.statusBar.show(v.facts.Overview, pending)
	}
	if v.desktop != nil {
		v.desktop.onIssues(pending, len(health.Inbox.Alerts) > 0)
	}
	if v.shows(v.overview) {
		v.overview.SetStatus(health, list)
	}
}
