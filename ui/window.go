package ui

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// screen is one page of the main window.
type screen interface {
	title() string
	content() fyne.CanvasObject

	// Load reads the screen's data off the UI thread and returns a function that displays
	// it.
	load(ctx context.Context) (show func(), err error)

	// RefreshTimes updates relative times such as "2 min ago".
	refreshTimes()

	// NeedsPolling reports whether the data changes without a signal from the console.
	needsPolling() bool
}

// mainWindow holds the sidebar, the status bar and the current screen.
type mainWindow struct {
	env            *env
	runner         *taskRunner
	window         fyne.Window
	reloadRequests chan struct{}
	current        atomic.Int32

	status     console.Overview
	reachable  bool // status is up to date
	statusBar  *statusBar
	connect    *connectDialog
	helpDialog *dialog.CustomDialog // nil until first opened
	sidebar    *sidebar
	overview   *overviewScreen
	streams    *streamsScreen
	refusals   *refusalsScreen
	network    *networkScreen
	settings   *settingsScreen
	screens    []screen

	automations      *automationsScreen // nil if the relay has none
	poller           automationPoller
	automationStatus automationStatus // the poller's latest result

	desktop     *desktopIntegration // nil until attachDesktop
	staleThemes staleThemes
	slot        *fyne.Container
	errorText   *paragraph
	errorBanner *fyne.Container
	content     fyne.CanvasObject
}

func newMainWindow(s *env, a *taskRunner, w fyne.Window, o Options) *mainWindow {
	v := &mainWindow{env: s, runner: a, window: w, reloadRequests: make(chan struct{}, 1), streams: newStreams(s), network: newNetwork(s)}
	setErrorWindow(w)
	s.reload = v.reload
	s.onSettingsChanged = func(console.Values) {}
	s.openStream = func(ref console.StreamRef) {
		v.streams.open(ref)
		v.showScreen(v.streams)
	}
	v.connect = newConnectDialog(w, func(onError func(error)) { v.settings.setNetworkOpen(true, onError) }, func() {
		v.showScreen(v.network)
		v.network.startTest()
	})
	v.statusBar = newStatusBar(func() { v.showScreen(v.overview) }, v.connect.open, v.navigate, o.Service)
	v.overview = newOverview(s, v.streams, v.network, v.navigate, v.connect.open)
	v.refusals = newRefusals(s, v.navigate, func(n int) {
		v.sidebar.items[v.screenIndex(v.refusals)].setBadge(n)
		v.updateIssues()
	})
	v.settings = newSettings(s, w, o.Folder, o.Service != "")
	v.screens = []screen{v.overview, v.streams, v.refusals, v.network, v.settings}
	if a, ok := s.console.(console.Automations); ok {
		v.automations = newAutomations(s, a)
		v.poller = automationPoller{console: a, attached: o.Service != ""}
		v.screens = slices.Insert(v.screens, v.screenIndex(v.network), screen(v.automations))
	}
	var titles []string
	for _, screen := range v.screens {
		titles = append(titles, screen.title())
	}
	v.sidebar = newSidebar(o.Version, titles, v.selectScreen, v.showHelp)
	v.errorText = newParagraph("", theme.ColorNameError)
	retry := newIconButton("Try again", theme.ViewRefreshIcon(), v.reload)
	v.errorBanner = container.NewBorder(nil, padded(widget.NewSeparator(), 0, smallGap), nil, retry, v.errorText)
	v.errorBanner.Hide()
	v.slot = container.NewStack()
	right := container.NewBorder(v.statusBar.content, nil, nil, nil, padded(container.NewBorder(v.errorBanner, nil, nil, nil, v.slot), gap, gap))
	v.content = newContainer(sidebarLayout{}, v.sidebar.content, widget.NewSeparator(), right)
	v.selectScreen(0)
	v.bindKeys()
	return v
}

func (v *mainWindow) screenIndex(s screen) int { return slices.Index(v.screens, s) }

func (v *mainWindow) showScreen(s screen) { v.selectScreen(v.screenIndex(s)) }

// selectScreen shows the screen with sidebar index i.
func (v *mainWindow) selectScreen(i int) {
	v.current.Store(int32(i))
	v.sidebar.selectItem(i)
	v.statusBar.setOverviewVisible(v.screens[i] == v.overview)
	v.showError("")
	v.slot.Objects = []fyne.CanvasObject{v.screens[i].content()}
	v.slot.Refresh()
	v.staleThemes.reapply(v.screens[i])
	v.screens[i].refreshTimes()
	v.reload()
}

// reload requests an immediate reload.
func (v *mainWindow) reload() {
	select {
	case v.reloadRequests <- struct{}{}:
	default: // already requested
	}
}

// runRefreshLoop keeps the window up to date until ctx is done.
func (v *mainWindow) runRefreshLoop(ctx context.Context) {
	changed, stop := v.env.console.Changes()
	defer stop()
	refreshLoop(ctx, changed, v.reloadRequests, func() { v.runner.do(v.load(ctx)) }, func() {
		v.runner.do(v.refreshTimes)
	})
}

// load reads all visible data and returns a function that displays it.
func (v *mainWindow) load(ctx context.Context) func() {
	overview, overviewErr := recoverValue(func() (console.Overview, error) { return v.env.console.Overview(ctx) })
	current := v.current.Load()
	screen := v.screens[current]
	show, err := func() {}, error(nil)
	hidden := v.hidden() // a hidden window updates only the tray and notifications
	if !hidden {
		show, err = recoverValue(func() (func(), error) { return screen.load(ctx) })
	}
	showRefusals := func() {}
	if screen != v.refusals || hidden { // the sidebar always counts refusals
		if f, err := recoverValue(func() (func(), error) { return v.refusals.load(ctx) }); err == nil {
			showRefusals = f
		}
	}
	showAutomations := func() {}
	if overviewErr == nil {
		if f, err := recoverValue(func() (func(), error) { return v.pollAutomations(ctx, overview) }); err == nil {
			showAutomations = f
		}
	}
	return func() {
		defer func() { v.updateDesktop(overview, overviewErr) }()
		if overviewErr == nil {
			overviewErr = recoverPanic(func() { v.showOverview(overview); showRefusals(); showAutomations(); v.updateIssues() })
		}
		if overviewErr != nil {
			v.reachable = false
			v.statusBar.showUnreachable(overviewErr)
		}
		if v.current.Load() != current || hidden {
			return // the screen is no longer visible
		}
		if err == nil {
			err = recoverPanic(func() { show(); v.updateIssues() })
		}
		// The status bar already reports an unreachable service.
		if err != nil && (v.reachable || v.statusBar.serviceHint == "") {
			v.showError(sentence(err.Error()))
		} else {
			v.showError("")
		}
	}
}

func (v *mainWindow) showOverview(o console.Overview) {
	v.status, v.reachable = o, true
	v.sidebar.show(o)
	v.network.setURLs(o.URLs)
	if len(o.URLs) > 0 {
		v.streams.setURL(o.URLs[0])
	}
}

// showError shows a message above the screen. An empty message hides the banner.
func (v *mainWindow) showError(message string) {
	v.errorText.set(message)
	if v.errorBanner.Hidden == (message == "") {
		return
	}
	v.errorBanner.Hidden = message == ""
	v.errorBanner.Refresh()
}

// refreshTimes updates relative times and reloads a screen that needs polling.
func (v *mainWindow) refreshTimes() {
	if v.hidden() {
		return
	}
	screen := v.screens[v.current.Load()]
	if err := recoverPanic(screen.refreshTimes); err != nil {
		v.showError(sentence(err.Error()))
	}
	if screen.needsPolling() {
		v.reload()
	}
}

func newEnv(c console.Console, a *taskRunner) *env {
	return &env{console: c, runAsync: a.runAsync, now: time.Now, keepRendering: a.throttle.keepRendering}
}
