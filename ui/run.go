// Package ui implements Hearth's desktop window. It accesses the relay only through
// package console.
//
// This package holds the entry point and the main window. Each screen has its own package
// under internal.
package ui

import (
	"context"
	"os"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/app"

	"hearth/relay/console"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// appID identifies the program to the desktop, which shows it for untitled windows.
const appID = "hearth"

// Options configures the window.
type Options struct {
	Version string
	Raise   <-chan struct{} // each value brings the window to the front
	Failed  <-chan error    // delivers a fatal relay error
	Folder  string          // the data folder

	// Service is the advice to show when a relay that runs as a separate service does not
	// respond. It is empty if the relay runs in this process.
	Service string

	// Lost is called when the display connection is lost. The process exits as soon as it
	// returns.
	Lost func()

	// Hidden starts with only the tray icon. The window opens if no tray appears.
	Hidden bool

	// Link lets the user connect to another machine's relay. It may be nil.
	Link console.Link
}

// Run shows the window until the user quits or ctx is done. It must be called once, from
// the main goroutine, after [HasDisplay] succeeds. It does not stop the relay. An error
// received from o.Failed is shown to the user and returned. If c is nil, the window
// starts in link mode, which requires o.Link.
func Run(ctx context.Context, c console.Console, o Options) error {
	values, err := loadSettings(ctx, c, o.Link)
	if err != nil {
		return err
	}
	windowCtx, cancel := context.WithCancel(ctx)
	defer cancel()

	a := newApp(o.Version, style.Theme{Variant: values.Theme.Value})
	w := a.NewWindow("Hearth")
	w.SetPadded(false)
	w.SetMaster()
	w.SetOnClosed(widgets.Guard(cancel))

	runner := shell.NewTaskRunner(windowCtx)
	defer runner.Throttle.Start()()
	widgets.SetErrorWindow(w)
	modes := newModeSwitcher(a, w, runner, values, o)
	l := modes.desktop
	modes.enter(c)
	w.Resize(fyne.NewSize(1180, 760)) // shows all columns and fits a typical laptop screen
	w.CenterOnScreen()

	platform.OnDisplayLost(o.Lost)
	runner.Group.Go(func() { l.watchTray(windowCtx, runner.Do) })
	var failure error
	runner.Group.Go(func() { failure = handleEvents(windowCtx, o, l, runner.Do) })
	// Unlike App.Quit, Driver.Quit is safe after Fyne has stopped, which happens when one
	// signal stops Fyne and cancels ctx.
	stop := context.AfterFunc(ctx, func() { fyne.Do(a.Driver().Quit) })
	defer stop()

	if o.Hidden && platform.MayHaveTray() {
		l.hidden.Store(true)
	} else {
		w.Show()
	}
	a.Run()
	cancel()
	runner.Group.Wait()
	return failure
}

// handleEvents serves o.Raise and o.Failed until ctx is done. It returns the relay's
// fatal error, if any.
func handleEvents(ctx context.Context, o Options, l *desktopIntegration, do func(func())) (failure error) {
	for {
		select {
		case <-ctx.Done():
			return failure
		case _, ok := <-o.Raise:
			if !ok {
				o.Raise = nil
				continue
			}
			do(l.show)
		case err := <-o.Failed:
			failure, o.Failed = err, nil // report only the first
			do(func() { l.showFailure(err) })
		}
	}
}

// newApp creates the Fyne app. A process can have only one.
func newApp(version string, th fyne.Theme) fyne.App {
	platform.DisableBusAutostart()
	// Fyne creates its own cache folder but not the parent.
	if cache, err := os.UserCacheDir(); err == nil {
		_ = os.MkdirAll(cache, 0o700) // Fyne logs an unusable cache folder
	}
	app.SetMetadata(fyne.AppMetadata{ID: appID, Name: "Hearth", Version: version, Icon: style.AppIcon})
	a := app.NewWithID(appID)
	a.Settings().SetTheme(th)
	a.SetIcon(style.AppIcon)
	return a
}

// HasDisplay returns an error with advice if no window can be shown. It always returns
// nil on Windows and macOS.
func HasDisplay() error { return platform.CheckDisplay() }
