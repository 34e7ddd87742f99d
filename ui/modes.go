package ui

import (
	"context"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/widgets"
)

// linkPollInterval is how often link mode reads the link's state.
const linkPollInterval = time.Second

// modeSwitcher fills the window with either a relay's screens or the link view. Use it on
// the UI thread.
type modeSwitcher struct {
	window  fyne.Window
	options Options
	state   *shell.State
	runner  *shell.TaskRunner // outlives each mode
	desktop *desktopIntegration
	connect *devices.ConnectDialog                // nil without Options.Link
	restore *backups.RestoreDialog                // nil without Options.Restorer
	erase   func(admin.Reader, console.StreamRef) // nil unless Options.Restorer is an admin.Eraser

	console       console.Console // nil in link mode
	leave         func()          // ends the current mode
	updateFolders func()          // in the current mode
}

func newModeSwitcher(a fyne.App, w fyne.Window, runner *shell.TaskRunner, values console.Values, o Options) *modeSwitcher {
	env := newEnv(nil, runner)
	m := &modeSwitcher{
		window: w, options: o, state: shell.LoadState(o.Folder), runner: runner, leave: func() {},
		desktop: newDesktopIntegration(a, w, env, values, o.Service != ""),
	}
	if o.Link != nil {
		m.connect = devices.NewConnectDialog(env, o.Link, w, m.followLink)
	}
	resume := func() {
		m.followLink()
		m.desktop.keepFailureVisible() // the relay may have failed to restart
	}
	if o.Restorer != nil {
		env.Restorer = o.Restorer
		m.restore = backups.NewRestoreDialog(env, w, m.suspend, func(bool) { resume() })
	}
	if eraser, ok := o.Restorer.(admin.Eraser); ok {
		m.erase = streams.EraseDialog{Env: env, Window: w, Eraser: eraser, OnStart: m.suspend, OnFinish: resume}.Open
	}
	return m
}

// suspend stops reading from a relay that is about to restart. followLink resumes.
func (m *modeSwitcher) suspend() {
	m.leave()
	m.console = nil
}

// loadSettings returns the settings of c, or only the desktop settings in link mode.
func loadSettings(ctx context.Context, c console.Console, l console.Link) (console.Values, error) {
	if c != nil {
		return c.Settings(ctx)
	}
	desktop, err := l.Desktop()
	return console.Values{Desktop: desktop}, err
}

// followLink switches the mode if a link change or a restore has replaced the console.
func (m *modeSwitcher) followLink() {
	c := m.options.Link.Console()
	if c == m.console {
		return
	}
	// Only a relay in this process can be replaced, so the call does not block.
	if values, err := loadSettings(context.Background(), c, m.options.Link); err != nil {
		widgets.ShowError(m.window, "Cannot load the settings", err)
	} else {
		m.desktop.applySettings(values)
	}
	m.enter(c)
}

// enter shows the relay c, or the link view if c is nil.
func (m *modeSwitcher) enter(c console.Console) {
	m.leave()
	runner, cancel := m.runner.Child()
	m.console, m.leave = c, cancel
	env := newEnv(c, runner)
	env.State, env.Folders = m.state, m.options.Folders
	env.Erase = m.erase
	if m.connect != nil {
		env.ConnectToRelay = m.connect.Open
	}
	if m.restore != nil {
		env.Restore, env.Restorer = m.restore.Open, m.options.Restorer
	}
	if c == nil {
		m.showLink(env, runner)
		return
	}
	v := newMainWindow(env, runner, m.window, m.options)
	v.attachDesktop(m.desktop)
	m.window.SetContent(v.content)
	m.updateFolders = v.updateFolders
	m.updateFolders()
	m.leave = func() {
		cancel()
		v.unbindKeys()
	}
	runner.Go(v.runRefreshLoop)
}

func (m *modeSwitcher) showLink(env *shell.Env, runner *shell.TaskRunner) {
	l := m.options.Link
	v := devices.NewLinkView(env, l, m.window, m.desktop.values.Login.Value, m.followLink)
	m.desktop.attachLink(env, v.ConfirmDisconnect)
	content := v.Content
	if env.Folders != nil {
		content, m.updateFolders = withFoldersTab(env, m.window, content)
		m.updateFolders()
	}
	m.window.SetContent(content)
	m.window.Canvas().SetOnTypedKey(widgets.GuardArg(func(e *fyne.KeyEvent) {
		if e.Name == fyne.KeyEscape {
			widgets.CloseTopDialog(m.window.Canvas())
		}
	}))
	show := func(s console.LinkState) {
		v.Show(s)
		m.desktop.onLinkState(s)
	}
	shown := l.State()
	show(shown)
	runner.Go(func(ctx context.Context) {
		for tick := time.Tick(linkPollInterval); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick:
			}
			if s := l.State(); s != shown && s.Status != console.LinkOff {
				shown = s
				runner.Do(func() { show(s) })
			}
		}
	})
}
