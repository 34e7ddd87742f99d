package ui

import (
	"slices"

	"hearth/ui/internal/automations"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/network"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/refusals"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
)

// Titles of the screens.
const (
	overviewTitle    = "Overview"
	streamsTitle     = "Streams"
	refusalsTitle    = "Refusals"
	foldersTitle     = "Folders"
	devicesTitle     = "Devices"
	automationsTitle = "Automations"
	backupsTitle     = "Backups"
	settingsTitle    = "Settings"
)

// worksOffline reports whether s works while a linked relay is out of reach.
func (v *mainWindow) worksOffline(s shell.Screen) bool {
	if s.Title() == devicesTitle {
		return v.env.Phones != nil
	}
	return slices.Contains([]string{overviewTitle, foldersTitle, settingsTitle}, s.Title())
}

// addScreens creates the screens in the order of the sidebar.
func (v *mainWindow) addScreens(o Options) {
	env := v.env
	if env.Owner != nil {
		v.addStreamScreens()
	}
	if env.Folders != nil {
		v.folders = folders.New(env, v.window)
		v.screens = append(v.screens, v.folders)
	}

	if env.Owner != nil {
		v.addOwnerScreens(o)
	} else if env.Phones != nil {
		v.screens = append(v.screens, devices.New(env, v.window))
	}

	v.overview = overview.New(env, v.streams)
	v.settings = settings.New(env, v.window, o.Folder, o.Service != "", v.network)
	v.screens = append([]shell.Screen{v.overview}, v.screens...)
	v.screens = append(v.screens, v.settings)
}

// addStreamScreens creates Streams and Refusals, which need the relay's [admin.Owner].
func (v *mainWindow) addStreamScreens() {
	v.streams = streams.New(v.env)
	v.refusals = refusals.New(v.env, v.navigate, func(n int) {
		v.sidebar.setBadge(refusalsTitle, n)
		v.updateIssues()
	})
	v.screens = append(v.screens, v.streams, v.refusals)
}

// addOwnerScreens creates the other screens that need the relay's [admin.Owner].
func (v *mainWindow) addOwnerScreens(o Options) {
	env := v.env
	v.network = network.New(env)
	v.devices = devices.New(env, v.window)
	v.addDialog = devices.NewAddDialog(env, v.window, func() { network.ShowTest(env, v.window) })
	v.automations = automations.New(env)
	v.poller = automationPoller{owner: env.Owner, attached: o.Service != "" || env.Link != nil}
	v.screens = append(v.screens, v.devices, v.automations, backups.New(env, v.window))
}
