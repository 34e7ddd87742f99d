package ui

import (
	"cmp"
	"context"

	"fyne.io/fyne/v2"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/widgets"
)

// modeSwitcher rebuilds the window when its relay changes, or this computer's rights on it.
// Use it on the UI thread.
type modeSwitcher struct {
	window  fyne.Window
	options Options
	state   *shell.State
	runner  *shell.TaskRunner // outlives each mode
	desktop *desktopIntegration
	connect *devices.ConnectDialog              // nil without Options.Link
	restore *backups.RestoreDialog              // nil without Options.Restorer
	erase   func(admin.Reader, admin.StreamRef) // nil without Options.Restorer
	repair  func(identity bool)                 // nil without Options.Restorer

	link computer.Link // nil without Options.Link

	mode          mode
	main          *mainWindow
	leave         func() // stops main
	disconnecting bool
	startAtLogin  *bool // is set once the computer is paired; nil changes nothing
}

// mode is the relay that the window shows. The zero value is none.
type mode struct {
	owner  admin.Owner // nil on a linked computer that is no administrator
	linked bool
}

func newModeSwitcher(a fyne.App, w fyne.Window, runner *shell.TaskRunner, values admin.Values, o Options) *modeSwitcher {
	env := newEnv(nil, runner)
	m := &modeSwitcher{
		window: w, options: o, state: shell.LoadState(o.Folder), runner: runner, leave: func() {},
		desktop: newDesktopIntegration(a, w, env, values, o.Service != ""),
	}
	if o.Link != nil {
		m.link = o.Link
		m.connect = devices.NewConnectDialog(env, o.Link, w, m.afterConnect)
	}
	resume := func() {
		m.followLink()
		m.desktop.keepFailureVisible() // the relay may have failed to restart
	}
	if o.Restorer != nil {
		env.Restorer = o.Restorer
		m.restore = backups.NewRestoreDialog(env, w, m.suspend, func(restored *backups.Restored) {
			resume()
			m.continueRestore(restored)
		})
		m.erase = streams.EraseDialog{
			Env: env, Window: w, Eraser: o.Restorer, OnStart: m.suspend, OnFinish: resume,
			Restarted: func() *shell.Env { return m.main.env },
		}.Open
		m.repair = backups.RepairDialog{
			Env: env, Window: w, Repairer: o.Restorer, Restore: func() { m.restore.Open("") },
			OnStart: m.suspend, OnFinish: func(bool) { resume() },
		}.Open
	}
	return m
}

// suspend stops reading from a relay that is about to restart. followLink resumes.
func (m *modeSwitcher) suspend() {
	m.leave()
	m.mode = mode{}
}

// loadSettings returns the settings of c, or only the desktop settings if c is nil or has another
// revision. The window must open then too, because it syncs the folders.
func loadSettings(ctx context.Context, c admin.Owner, l computer.Link) (admin.Values, error) {
	if c != nil {
		values, err := c.Settings(ctx)
		if l == nil || !cause.Has[*admin.MismatchError](err) {
			return values, err
		}
	}
	desktop, err := l.Desktop()
	return admin.Values{Desktop: desktop}, err
}

// modeFor returns the mode for the relay on this computer, which is nil while it is linked.
func (m *modeSwitcher) modeFor(local admin.Owner) mode {
	if local != nil {
		return mode{owner: local}
	}
	return mode{owner: m.link.Remote(), linked: true}
}

// followLink switches the mode if a link change or a restore has replaced the [admin.Owner].
func (m *modeSwitcher) followLink() {
	local := m.link.LocalRelay()
	if m.modeFor(local) == m.mode {
		return
	}
	m.enter(local)

	// Only a relay in this process can be replaced, so the call does not block.
	values, err := loadSettings(context.Background(), local, m.link)
	if err != nil {
		widgets.ShowError(m.window, "Cannot load the settings", err)
		return
	}
	m.desktop.applySettings(values)
}

// enter shows the relay on this computer, or the linked one if local is nil.
func (m *modeSwitcher) enter(local admin.Owner) {
	m.leave()
	next := m.modeFor(local)
	runner, cancel := m.runner.Child()
	v := newMainWindow(m.newEnv(next, runner), runner, m.window, m.options)
	v.attachDesktop(m.desktop)

	welcomeDue := !m.state.Welcomed && m.connect != nil && m.options.Service == ""
	views := &m.state.Views
	if m.mode != (mode{}) && m.mode.linked != next.linked { // another relay
		views.Screen = ""
	}

	switch {
	case next.linked && m.mode.linked:
		v.returnTo(cmp.Or(views.Screen, m.main.currentScreen().Title()))
		v.firstScreenDeadline = m.main.firstScreenDeadline
	case next.linked && views.Screen == "":
		v.firstScreenDeadline = v.env.Now().Add(folderListWait)
	case !next.linked && welcomeDue:
		v.unused = true // until the first reload
		v.showWelcome(m.restore, m.openConnect)
	default:
		v.returnTo(views.Screen)
	}
	m.state.Welcomed = m.state.Welcomed || next.linked
	m.mode, m.main = next, v
	m.leave = func() {
		cancel()
		v.unbindKeys()
	}

	m.window.SetContent(v.content)
	v.updateFolders()
	v.updateIssues()
	runner.Go(v.runRefreshLoop)
	runner.Go(v.recoverFromSleep)
	if next.linked {
		runner.Go(func(ctx context.Context) { m.watchLink(ctx, v, next) })
	}
}

func (m *modeSwitcher) newEnv(mode mode, runner *shell.TaskRunner) *shell.Env {
	env := newEnv(mode.owner, runner)
	env.State = m.state
	env.Folders = m.options.Folders
	env.Phones = m.options.Phones
	env.Erase = m.erase
	env.Repair = m.repair
	if m.connect != nil {
		env.ConnectToRelay = func() { m.openConnect(nil, nil) }
	}
	if m.restore != nil {
		env.Restore, env.Restorer = m.restore.Open, m.options.Restorer
		env.RestoreBucket = m.restore.OpenBucket
	}
	if m.restore != nil && mode.linked {
		env.Restore = m.restore.OpenRemote
		env.RestoreBucket = m.restore.OpenRemoteBucket
		env.RelayLost = func() { m.restore.OpenLost(m.link.State().Relay) }
	}
	if mode.linked {
		env.Link, env.Disconnect = m.link, m.confirmDisconnect
	}
	return env
}

// openConnect asks for a pairing code. chosen may be nil. Unless login is nil, it sets start at
// login once the computer is paired.
func (m *modeSwitcher) openConnect(chosen *devices.AnnouncedRelay, login *bool) {
	m.startAtLogin = login

	var announced []devices.AnnouncedRelay
	if !m.mode.linked {
		announced = devices.AnnouncedRelays(m.main.network.Status.Found)
	}
	relayInUse := !m.mode.linked && !m.main.unused
	m.connect.Open(relayInUse, announced, chosen)
}

// afterConnect follows an attempt to pair, which may have failed.
func (m *modeSwitcher) afterConnect() {
	m.followLink()
	if !m.mode.linked || m.startAtLogin == nil {
		return
	}

	// The call only writes a small file. A task would be canceled when the link turns out to be an administrator.
	if err := m.link.SetLogin(*m.startAtLogin); err != nil {
		widgets.ShowError(m.window, "Connected, but cannot set up start at login", err)
	}
	m.main.env.Reload()
}
