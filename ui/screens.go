package ui

import (
	"context"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/automations"
	"hearth/ui/internal/backups"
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
	"hearth/ui/internal/widgets"
)

// Titles of the screens.
const (
	overviewTitle    = "Overview"
	foldersTitle     = "Folders"
	devicesTitle     = "Devices"
	automationsTitle = "Automations"
	backupsTitle     = "Backups"
	streamsTitle     = "Streams"
	refusalsTitle    = "Refusals"
	settingsTitle    = "Settings"
)

// localScreens work while a linked relay is out of reach.
var localScreens = []string{overviewTitle, foldersTitle, settingsTitle}

// addScreens creates the screens in the order of the sidebar.
func (v *mainWindow) addScreens(o Options) {
	env := v.env
	if env.Folders != nil {
		v.folders = folders.New(env, v.window)
		v.screens = append(v.screens, v.folders)
	}

	if env.Console != nil {
		v.addOwnerScreens(o)
	} else {
		for _, title := range []string{devicesTitle, automationsTitle, backupsTitle, streamsTitle, refusalsTitle} {
			v.screens = append(v.screens, newLockedScreen(env, title))
		}
	}

	v.overview = overview.New(env, v.streams)
	v.settings = settings.New(env, v.window, o.Folder, o.Service != "", v.network)
	v.screens = append([]shell.Screen{v.overview}, v.screens...)
	v.screens = append(v.screens, v.settings)
}

// addOwnerScreens creates the screens that need the relay's console.
func (v *mainWindow) addOwnerScreens(o Options) {
	env := v.env
	v.network = network.New(env)
	if !env.Missing.Devices && !env.Missing.Sharing {
		v.devices = devices.New(env, v.window)
		v.addDialog = devices.NewAddDialog(env, v.window, func() {
			v.showNetwork()
			v.network.StartTest()
		})
		v.screens = append(v.screens, v.devices)
	}
	if !env.Missing.Automations {
		v.automations = automations.New(env)
		v.poller = automationPoller{console: env.Console, attached: o.Service != "" || env.Link != nil}
		v.screens = append(v.screens, v.automations)
	}

	v.streams = streams.New(env)
	v.refusals = refusals.New(env, v.navigate, func(n int) {
		v.sidebar.setBadge(refusalsTitle, n)
		v.updateIssues()
	})
	v.screens = append(v.screens, backups.New(env, v.window), v.streams, v.refusals)
}

// lockedScreen stands in for a screen on a linked computer that is no administrator.
type lockedScreen struct {
	env     *shell.Env
	title   string
	advice  *widgets.Paragraph
	lost    shell.RelayLostButton
	content fyne.CanvasObject
}

func newLockedScreen(env *shell.Env, title string) *lockedScreen {
	s := &lockedScreen{env: env, title: title, advice: widgets.NewParagraph("", style.ColorMuted), lost: shell.NewRelayLostButton(env)}
	s.content = widgets.EmptyState("This screen needs an administrator", s.advice, s.lost.Content)
	return s
}

func (s *lockedScreen) Title() string                        { return s.title }
func (s *lockedScreen) Content() fyne.CanvasObject           { return s.content }
func (s *lockedScreen) NeedsPolling() bool                   { return false }
func (s *lockedScreen) Load(context.Context) (func(), error) { return s.RefreshTimes, nil }

func (s *lockedScreen) RefreshTimes() {
	s.lost.Update()
	link := s.env.Link.State()
	s.advice.Set("Open " + s.title + " on “" + format.ShortenMiddle(link.Relay, format.MaxTitleLen) + "” or on an administrator's computer. " +
		"To use it here, turn on Administrator for “" + format.ShortenMiddle(link.Device, format.MaxTitleLen) + "” under Devices there. " +
		"If the relay has no window, run “hearth pair --admin” on it, and pair again under Settings.")
}
