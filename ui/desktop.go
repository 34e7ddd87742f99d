package ui

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/tray"
	"hearth/ui/internal/widgets"
)

const (
	// trayStartTimeout is how long a hidden start waits for a tray, if nothing else can
	// show the window. At login the panel may start after Hearth.
	trayStartTimeout = 20 * time.Second

	// trayReapplyDelay gives Fyne time to register the tray icon. Updates sent during
	// those few milliseconds can be lost.
	trayReapplyDelay = 2 * time.Second

	// trayLossTimeout is how long the tray may be missing before such a window
	// reappears. Panels restart occasionally.
	trayLossTimeout = 3 * time.Second
)

// desktopIntegration handles the tray, closing and notifications. All methods except
// watchTray run on the UI thread.
type desktopIntegration struct {
	app      fyne.App
	window   fyne.Window
	viewport *viewport
	env      *shell.Env // of the current mode
	tray     *tray.Tray // nil if no tray is possible
	notified notificationFilter

	sendNotification func(a fyne.App, title, text string, onClick func()) error
	notifyFailed     bool        // the last notification was not shown
	isExplaining     atomic.Bool // a dialog says why there is no window

	isService    bool  // the relay outlives the window
	failure      error // why the relay has stopped, or nil
	hasTray      bool
	canRaise     bool // a second start shows the window
	hidden       atomic.Bool
	wasMaximized bool // when the window was hidden
	values       admin.Values
	issues       []shell.Issue // as the tray lists them

	question *widgets.Dialog // the last one about closing; may be nil

	quit        func()
	onHide      func()
	onShowIssue func(shell.Link)
}

func newDesktopIntegration(a fyne.App, w fyne.Window, env *shell.Env, values admin.Values, isService bool) *desktopIntegration {
	di := &desktopIntegration{app: a, window: w, viewport: newViewport(w), env: env, isService: isService, values: values, onHide: func() {}}
	di.quit = a.Driver().Quit // unlike App.Quit, safe after Fyne has stopped
	if desk, ok := a.(desktop.App); ok && tray.Possible() {
		di.tray = tray.New(tray.SurviveBusLoss(desk), tray.Actions{
			Show: di.show, ShowIssue: di.showIssue, Share: di.setShared, Disconnect: di.disconnect, Quit: di.requestQuit,
			PauseFolders: di.pauseFolders,
		}, isService)
		if tray.ClickShowsWindow {
			tray.OnClick(widgets.Guard(di.show))
		}
	}
	di.sendNotification = tray.Notify
	w.SetCloseIntercept(widgets.Guard(di.onCloseRequest))
	return di
}

// watchTray tracks whether a tray is available until ctx is done.
func (di *desktopIntegration) watchTray(ctx context.Context, do func(func())) {
	var timer *time.Timer
	defer func() {
		if timer != nil {
			timer.Stop()
		}
	}()
	wait := func(timeout time.Duration) {
		if timer != nil {
			timer.Stop()
		}
		timer = time.AfterFunc(timeout, func() { do(di.showIfStranded) })
	}
	wait(trayStartTimeout)
	reapply := time.AfterFunc(trayReapplyDelay, func() { do(di.reapplyTray) })
	defer reapply.Stop()
	hadTray := false
	tray.WatchHost(ctx, func(hasTray bool) {
		do(func() { di.setHasTray(hasTray) })
		if hadTray && !hasTray {
			wait(trayLossTimeout)
		}
		hadTray = hasTray
	})
	<-ctx.Done()
}

func (di *desktopIntegration) reapplyTray() {
	if di.tray != nil {
		di.tray.Reapply()
	}
}

func (di *desktopIntegration) setHasTray(hasTray bool) {
	di.hasTray = hasTray
	di.env.Reload() // updates the hint in Settings
}

// showIfStranded shows a hidden window that the user could not reopen.
func (di *desktopIntegration) showIfStranded() {
	if di.hidden.Load() && !di.canReopen() {
		di.show()
	}
}

// show brings the window to the front, or says why it cannot open.
func (di *desktopIntegration) show() {
	platform.Unminimize(di.window)
	if err := di.viewport.show(); err != nil {
		di.explainNoWindow(err)
		return
	}

	di.hidden.Store(false)
	if di.wasMaximized { // a window manager forgets the state of a hidden window
		di.wasMaximized = false
		platform.Maximize(di.window)
	}
	di.window.RequestFocus()
	di.env.Reload()
}

// explainNoWindow shows one alert at a time. Quitting does not wait for it.
func (di *desktopIntegration) explainNoWindow(err error) {
	slog.Error("the window cannot open", "error", err)
	if di.isExplaining.Swap(true) {
		return
	}

	go func() {
		defer di.isExplaining.Store(false)
		alertNoWindow(di.app, "Hearth keeps running in the background. "+format.Error(err))
	}()
}

func alertNoWindow(a fyne.App, text string) {
	if err := tray.Alert(a, "Hearth cannot open its window", text); err != nil {
		slog.Warn("cannot show a notification", "error", err)
	}
}

// showIssue shows the screen of di.issues[i], or Overview if there is no such issue.
func (di *desktopIntegration) showIssue(i int) {
	link := shell.Link{To: shell.ToOverview}
	if i >= 0 && i < len(di.issues) {
		link = di.issues[i].Screen()
	}

	di.show()
	di.onShowIssue(link)
}

// hide hides the window. Hearth keeps running.
func (di *desktopIntegration) hide() {
	di.hidden.Store(true)
	di.wasMaximized = platform.IsMaximized(di.window)
	di.window.Hide()
	di.onHide()
}

// setShared turns sharing on, or turns off every kind of network access that is not fixed.
func (di *desktopIntegration) setShared(on bool) {
	var c admin.Change
	if !di.values.Share.Fixed() {
		c.Share = &on
	}
	if !on && !di.values.Open.Fixed() {
		c.Open = &on
	}
	di.change(c, func() {})
}

// disconnect asks whether to end the link.
func (di *desktopIntegration) disconnect() {
	if di.env.Disconnect != nil {
		di.show()
		di.env.Disconnect()
	}
}

// change saves settings in the background.
func (di *desktopIntegration) change(c admin.Change, done func()) {
	di.env.ChangeSettings(c, func(admin.Values, string) { done() }, di.showChangeError)
}

func (di *desktopIntegration) showChangeError(err error) {
	di.show()
	widgets.ShowError(di.window, "Cannot change the setting", err)
}

// applySettings records new settings and applies the theme. A linked computer keeps its own
// desktop settings.
func (di *desktopIntegration) applySettings(values admin.Values) {
	if di.env.Link != nil {
		own, err := di.env.Link.Desktop()
		if err != nil {
			own = di.values.Desktop // Settings reports the error
		}
		values.Desktop = own
	}
	if choice := values.Theme.Value; choice != di.values.Theme.Value && di.viewport.failure == nil {
		defer di.app.Settings().SetTheme(style.Theme{Variant: choice})
	}
	di.values = values
}

// onOverview updates the tray and notifies of new problems.
func (di *desktopIntegration) onOverview(o admin.Overview, list problem.List) {
	if di.tray != nil {
		setting := di.values.Share
		if o.Open {
			setting = di.values.Open
		}
		di.tray.Update(o, setting.Fixed())
	}
	di.notifyOfProblems(notificationsOf(list))
}

// onLinkState updates the tray, and notifies of new problems and a revocation. An unreachable relay is
// normal for a laptop, so it causes no notification.
func (di *desktopIntegration) onLinkState(s computer.LinkState, list problem.List) {
	if di.tray != nil {
		di.tray.UpdateLink(s)
	}
	current := notificationsOf(list)
	if s.Status == computer.LinkRevoked {
		current = []problemNotification{{code: "revoked", title: "Hearth has stopped syncing", text: wording.Sentence(s.Message)}}
	}
	di.notifyOfProblems(current)
}

// onIssues lists the issues in the tray. Reminders and notices leave the icon as it is, because the user
// may have chosen their causes.
func (di *desktopIntegration) onIssues(list []shell.Issue, hasAlerts bool) {
	di.issues = list

	var titles []string
	warn := false
	for _, issue := range list {
		titles = append(titles, issue.Title)
		warn = warn || issue.Severity <= shell.Warning
	}
	if di.tray != nil {
		di.tray.UpdateIssues(titles, warn, hasAlerts)
	}
}

func (di *desktopIntegration) notifyOfProblems(current []problemNotification) {
	for _, n := range di.notified.unsent(current) {
		di.notifyOfIssue(n.code, n.title, n.text)
	}
}

func (di *desktopIntegration) showUnreachable() {
	if di.tray != nil {
		di.tray.ShowUnreachable()
	}
}

// showFailure reports a fatal relay error and quits when the dialog is closed.
func (di *desktopIntegration) showFailure(err error) {
	di.failure = err
	di.notify("Hearth has stopped", format.Error(err))
	di.showUnreachable()
	di.show()
	di.showFailureDialog()
}

// keepFailureVisible reopens the dialog of a fatal error, which Fyne removes when a dialog
// below it closes.
func (di *desktopIntegration) keepFailureVisible() {
	if di.failure != nil && di.window.Canvas().Overlays().Top() == nil {
		di.showFailureDialog()
	}
}

func (di *desktopIntegration) showFailureDialog() {
	text := format.Error(di.failure) + " Saved data is safe. Fix the problem and restart Hearth."
	d := widgets.ShowMessage(di.window, "The relay has stopped", text, widgets.NewButton("Quit", di.quit))
	d.OnEscape = func() {}
}

// notify sends a notification that opens Overview.
func (di *desktopIntegration) notify(title, text string) { di.notifyOfIssue("", title, text) }

// notifyOfIssue sends a notification that opens the issue with a problem's code, or else Overview.
func (di *desktopIntegration) notifyOfIssue(code admin.ProblemCode, title, text string) {
	hasCode := func(issue shell.Issue) bool { return code != "" && issue.Code == code }
	onClick := widgets.Guard(func() { di.showIssue(slices.IndexFunc(di.issues, hasCode)) })

	// Sending can block, so keep it off the UI thread.
	di.env.RunAsync(func(context.Context) (func(), error) {
		err := di.sendNotification(di.app, title, text, onClick)
		if err != nil {
			slog.Warn("cannot show a notification", "error", err)
		}
		return func() {
			if failed := err != nil; failed != di.notifyFailed {
				di.notifyFailed = failed
				di.env.Reload()
			}
		}, nil
	}, func(error) {})
}

// attachDesktop connects the window to the tray and notifications.
func (v *mainWindow) attachDesktop(l *desktopIntegration) {
	v.desktop = l
	l.env = v.env
	v.env.OnSettingsChanged = l.applySettings
	v.settings.ReopenHint = l.reopenHint
	v.settings.HidesByDefault = l.hidesByDefault
	v.settings.OnTextSize = l.setTextSize
	l.viewport.onFit = v.showTextSize
	v.showTextSize()
	l.onShowIssue = func(link shell.Link) {
		// A dialog belongs to its screen, and the welcome would never return.
		if v.window.Canvas().Overlays().Top() == nil && v.welcome == nil {
			v.navigate(link)
		}
	}
	l.onHide = func() {
		if v.streams != nil {
			v.streams.Suspend()
		}
	}
}

// hidden reports whether the window is hidden.
func (v *mainWindow) hidden() bool { return v.desktop != nil && v.desktop.hidden.Load() }

// updateDesktop passes the relay's status to the tray and notifications.
func (v *mainWindow) updateDesktop() {
	list := v.facts.Problems().WithDetails(v.phones) // one notification for each code; only an administrator has facts
	switch {
	case v.desktop == nil:
	case v.env.Link != nil:
		v.desktop.onLinkState(v.linkState(), list)
	case v.reachable:
		v.desktop.onOverview(v.facts.Overview, list)
	default:
		v.desktop.showUnreachable()
	}
}
