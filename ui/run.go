// Package ui implements Hearth's desktop window. It accesses the relay only through
// the interfaces of package admin.
//
// This package holds the entry point and the main window. Each screen has its own package
// under internal. Only viewport.show may show the main window, because it probes OpenGL first.
package ui

import (
	"context"
	"os"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/app"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/tray"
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

	// SampleCommand is a shell command that writes an entry to the relay. If it is set, Streams
	// offers it while there are no streams.
	SampleCommand string

	// Lost is called when the display connection is lost. The process exits as soon as it
	// returns.
	Lost func()

	// Hidden starts without showing the window. If Raise is nil and no tray appears, the
	// window opens anyway.
	Hidden bool

	// Link lets the user connect to another computer's relay. It may be nil.
	Link computer.Link

	// Restorer lets the user restore backups. It may be nil, and requires Link.
	Restorer computer.Restorer

	// Folders lets the user sync folders. It may be nil.
	Folders computer.Folders

	// Phones lets the user serve the folders to phones. It may be nil, and requires Folders.
	Phones computer.Phones
}

// Run shows the window until the user quits or ctx is done. It must be called once, from
// the main goroutine, after [HasDisplay] succeeds. It does not stop the relay. An error
// received from o.Failed is shown to the user and returned. If c is nil, the window
// shows the linked relay, which requires o.Link.
//
// Run also returns an error if the window cannot open for lack of OpenGL, unless it starts hidden,
// and after a panic in the toolkit. The process cannot open another window then.
func Run(ctx context.Context, c admin.Owner, o Options) error {
	values, err := loadSettings(ctx, c, o.Link)
	if err != nil {
		return err
	}
	return runWindow(ctx, o.Version, values.Theme.Value, o.Hidden, func(p *program) { p.attach(c, values, o) })
}

// program is the Fyne app and its only window.
type program struct {
	app      fyne.App
	window   fyne.Window
	viewport *viewport
	runner   *shell.TaskRunner
	state    *shell.State
	hidden   bool  // start without showing the window
	quitting bool  // the user has asked for it
	failure  error // the relay's fatal error
}

// runWindow creates the window, calls fill to set its content, and runs the app. Unless mayHide
// is set, the app does not start without OpenGL.
func runWindow(ctx context.Context, version string, theme admin.Theme, mayHide bool, fill func(*program)) error {
	windowCtx, cancel := context.WithCancel(ctx)
	defer cancel()

	p := &program{runner: shell.NewTaskRunner(windowCtx), state: new(shell.State)}
	var err error
	panicked := widgets.RecoverPanic(func() {
		p.app = newApp(version, style.Theme{Variant: theme})
		err = p.run(ctx, cancel, mayHide, fill)
	})

	switch {
	case panicked == nil:
		return err
	case p.quitting || windowCtx.Err() != nil || p.app == nil:
		return panicked
	}

	notify := func(title, text string) error { return tray.Notify(p.app, title, text, nil) }
	return &computer.WindowPanic{Err: panicked, Notify: notify}
}

// run runs the app until the user quits or ctx is done. cancel ends the work of p.runner.
func (p *program) run(ctx context.Context, cancel func(), mayHide bool, fill func(*program)) error {
	w := p.app.NewWindow("Hearth")
	w.SetPadded(false)
	w.SetMaster()
	w.SetOnClosed(widgets.Guard(cancel))
	p.window = w
	p.viewport = newViewport(w)
	p.viewport.do = p.runner.Do

	defer p.runner.Throttle.Start()()
	widgets.SetErrorWindow(w)
	platform.HandleDialogKeys(w)
	if mayHide || p.viewport.probe() == nil { // fill adds the tray's icon
		fill(p)
	}
	saveSize := restoreSize(w, p.state)

	if p.hidden {
		p.viewport.startHidden()
	} else if err := p.viewport.show(); err != nil {
		cancel()
		alertNoWindow(p.app, format.Error(err))
		return err
	}

	// Unlike App.Quit, Driver.Quit is safe after Fyne has stopped, which happens when one
	// signal stops Fyne and cancels ctx.
	stop := context.AfterFunc(ctx, func() { fyne.Do(p.app.Driver().Quit) })
	defer stop()

	p.app.Run()
	cancel()
	p.runner.Group.Wait()
	saveSize(p.state)
	return p.failure
}

// quit ends the app.
func (p *program) quit() {
	p.quitting = true
	p.app.Driver().Quit()
}

// attach shows the relay c, or the linked one if c is nil.
func (p *program) attach(c admin.Owner, values admin.Values, o Options) *modeSwitcher {
	modes := newModeSwitcher(p.app, p.window, p.runner, values, o)
	p.state = modes.state
	modes.desktop.viewport = p.viewport
	modes.desktop.quit = p.quit
	modes.desktop.loadTextSize(p.state)
	modes.enter(c)
	modes.desktop.canRaise = o.Raise != nil
	p.hidden = o.Hidden && (modes.desktop.canRaise || tray.Possible())
	modes.desktop.hidden.Store(p.hidden)
	platform.OnDisplayLost(o.Lost)
	if o.Folders != nil {
		p.runner.Go(modes.watchFolders)
	}
	p.runner.Go(func(ctx context.Context) { modes.desktop.watchTray(ctx, p.runner.Do) })
	p.runner.Go(func(ctx context.Context) { p.failure = handleEvents(ctx, o, modes.desktop, p.runner.Do) })
	return modes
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
	tray.DisableBusAutostart()
	// Fyne creates its own cache folder but not the parent.
	if cache, err := os.UserCacheDir(); err == nil {
		_ = os.MkdirAll(cache, 0o700) // Fyne logs an unusable cache folder
	}
	app.SetMetadata(fyne.AppMetadata{ID: appID, Name: "Hearth", Version: version, Icon: style.AppIcon})
	a := app.NewWithID(appID)
	a.Settings().SetTheme(th)
	a.Settings().AddListener(widgets.GuardArg(style.OutdateStamps))
	a.SetIcon(style.AppIcon)
	return a
}

// HasDisplay returns an error with advice if no window can be shown. It always returns
// nil on Windows and macOS.
func HasDisplay() error { return platform.CheckDisplay() }
