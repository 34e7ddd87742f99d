package ui

import (
	"context"
	"sync/atomic"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

const (
	// trayStartTimeout is how long a hidden start waits for a tray. At login the panel may start after
	// Hearth.
	trayStartTimeout = 20 * time.Second

	// trayReapplyDelay gives Fyne time to register the tray icon. Updates sent during those few
	// milliseconds can be lost.
	trayReapplyDelay = 2 * time.Second

	// trayLossTimeout is how long the tray may be missing before a hidden window reappears. Panels
	// restart occasionally.
	trayLossTimeout = 3 * time.Second
)

// desktopIntegration handles the tray, closing and notifications. All methods except watchTray run on the
// UI thread.
type desktopIntegration struct {
	app    fyne.App
	window fyne.Window
	env    *env
	tray   *tray // nil if no tray is possible
	alerts alertFilter

	isService bool // the relay outlives the window
	hasTray   bool
	hidden    atomic.Bool
	values    console.Values
	onShow    func() // called when the window is shown again
}

func newDesktopIntegration(a fyne.App, w fyne.Window, s *env, values console.Values, isService bool) *desktopIntegration {
	l := &desktopIntegration{app: a, window: w, env: s, isService: isService, values: values, onShow: func() {}}
	if desk, ok := a.(desktop.App); ok && mayHaveTray() {
		l.tray = newTray(desk, trayActions{show: l.show, open: l.setNetworkOpen, quit: l.quit}, isService)
		desk.SetSystemTrayWindow(w)
	}
	w.SetCloseIntercept(guard(l.onCloseRequest))
	return l
}

// watchTray tracks whether a tray is available until ctx is done.
func (l *desktopIntegration) watchTray(ctx context.Context, do func(func())) {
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
		timer = time.AfterFunc(timeout, func() { do(l.showWithoutTray) })
	}
	wait(trayStartTimeout)
	reapply := time.AfterFunc(trayReapplyDelay, func() { do(l.reapplyTray) })
	defer reapply.Stop()
	hadTray := false
	watchTrayHost(ctx, func(hasTray bool) {
		do(func() { l.setHasTray(hasTray) })
		if hadTray && !hasTray {
			wait(trayLossTimeout)
		}
		hadTray = hasTray
	})
	<-ctx.Done()
}

func (l *desktopIntegration) reapplyTray() {
	if l.tray != nil {
		l.tray.reapply()
	}
}

func (l *desktopIntegration) setHasTray(hasTray bool) {
	l.hasTray = hasTray
	l.env.reload() // updates the hint in Settings
}

// showWithoutTray shows a hidden window if there is no tray to restore it from.
func (l *desktopIntegration) showWithoutTray() {
	if l.hidden.Load() && !l.hasTray {
		l.show()
	}
}

// show brings the window to the front.
func (l *desktopIntegration) show() {
	l.hidden.Store(false)
	l.window.Show()
	l.window.RequestFocus()
	l.onShow()
}

// hide hides the window in the tray.
func (l *desktopIntegration) hide() {
	l.hidden.Store(true)
	l.window.Hide()
}

// onCloseRequest hides the window, quits, or asks which to do. Without a tray it quits, because a
// hidden window could not be restored. It never asks if the relay is a service.
func (l *desktopIntegration) onCloseRequest() {
	keep := l.values.Tray
	switch {
	case !l.hasTray:
		l.quit()
	case keep.Value:
		l.hide()
	case l.isService || keep.Origin != console.OriginDefault:
		l.quit()
	default:
		l.askKeepRunning()
	}
}

// askKeepRunning asks whether closing should hide the window, and saves the answer.
func (l *desktopIntegration) askKeepRunning() {
	text := newParagraph("Your devices can sync only while Hearth is running. It can keep running in the tray when you close this window. You can change this in Settings.", theme.ColorNameForeground)
	d := dialog.NewCustomConfirm("Keep Hearth running in the tray?", "Keep running", "Quit", text, guardArg(func(keep bool) {
		l.change(console.Change{DesktopChange: console.DesktopChange{Tray: &keep}}, func(values console.Values) {
			l.applySettings(values)
			l.onCloseRequest()
		})
	}), l.window)
	d.Resize(fyne.NewSize(440, 190)) // fits three lines of text
	d.Show()
}

func (l *desktopIntegration) quit() {
	l.app.Driver().Quit() // unlike App.Quit, safe after Fyne has stopped
}

// setNetworkOpen allows network access after confirmation, or turns it off.
func (l *desktopIntegration) setNetworkOpen(on bool) {
	change := func() {
		l.change(console.Change{Open: &on}, func(values console.Values) { l.applySettings(values); l.env.reload() })
	}
	if !on {
		change()
		return
	}
	l.show() // the dialog must be visible
	confirmOpenNetwork(l.window, func(yes bool) {
		if yes {
			change()
		}
	})
}

// change saves settings in the background.
func (l *desktopIntegration) change(c console.Change, done func(console.Values)) {
	l.env.runAsync(func(ctx context.Context) (func(), error) {
		if _, err := l.env.console.Change(ctx, c); err != nil {
			return nil, err
		}
		values, err := l.env.console.Settings(ctx)
		return func() { done(values) }, err
	}, func(err error) {
		l.show()
		dialog.ShowCustom("Cannot change the setting", "Close", newParagraph(sentence(err.Error()), theme.ColorNameForeground), l.window)
	})
}

// applySettings records new settings and applies the theme.
func (l *desktopIntegration) applySettings(values console.Values) {
	if choice := values.Theme.Value; choice != l.values.Theme.Value {
		defer l.app.Settings().SetTheme(hearthTheme{choice})
	}
	l.values = values
}

// onOverview updates the tray and sends new alerts.
func (l *desktopIntegration) onOverview(o console.Overview, refusals []console.Refusal) {
	if l.tray != nil {
		l.tray.update(o, l.values.Open.Fixed())
	}
	for _, a := range l.alerts.unsent(alertsOf(o, refusals)) {
		l.notify(a.title, a.text)
	}
}

func (l *desktopIntegration) showUnreachable() {
	if l.tray != nil {
		l.tray.showUnreachable()
	}
}

// showFailure reports a fatal relay error and quits when the dialog is closed.
func (l *desktopIntegration) showFailure(err error) {
	l.notify("Hearth has stopped", sentence(err.Error()))
	l.showUnreachable()
	l.show()
	text := newParagraph(sentence(err.Error())+" Saved data is safe. Fix the problem and restart Hearth.", theme.ColorNameForeground)
	d := dialog.NewCustom("The relay has stopped", "Quit", text, l.window)
	d.SetOnClosed(guard(l.quit))
	d.Resize(fyne.NewSize(440, 190)) // fits three lines of text
	d.Show()
}

func (l *desktopIntegration) notify(title, text string) {
	n := fyne.NewNotification(title, text)
	// Sending can block, so keep it off the UI thread.
	l.env.runAsync(func(context.Context) (func(), error) {
		l.app.SendNotification(n)
		return func() {}, nil
	}, func(error) {})
}
