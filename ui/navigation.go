package ui

import (
	"cmp"

	"hearth/internal/manual"
	"hearth/ui/internal/refusals"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
)

var toConnection = shell.Link{To: shell.ToSettings, Tab: settings.ConnectionTab}

// navigate opens the destination of a link.
func (v *mainWindow) navigate(l shell.Link) {
	switch l.To {
	case shell.ToStream:
		v.streams.Open(l.Stream, l.Position)
		v.showScreen(v.streams)
	case shell.DismissAlerts:
		v.dismissAlerts(l.Alerts)
	case shell.ToOverview:
		v.showScreen(v.overview)
	case shell.ToAppGuide:
		v.openManual(manual.FindPage("apps/go"))
	case shell.ToStreams:
		v.showOwnerScreen(streamsTitle)
	case shell.ToRefusals:
		v.showOwnerScreen(refusalsTitle)
	case shell.ToLastingRefusals:
		refusals.ShowLasting(v.env, v.window, l)
	case shell.ToHooks:
		v.showScreen(v.automations)
		v.automations.ShowHooks()
	case shell.ToUnfinishedRuns:
		v.showScreen(v.automations)
		v.automations.ShowUnfinishedRuns()
	case shell.ToDeadLetters:
		v.showScreen(v.automations)
		v.automations.ShowDeadLetters()
	case shell.ToHeldRuns:
		v.showScreen(v.automations)
		v.automations.ShowHeldRuns()
	case shell.ToRule:
		v.showScreen(v.automations)
		v.automations.ShowRule(l.Rule)
	case shell.ToDevices:
		v.showOwnerScreen(devicesTitle)
	case shell.ToPhones:
		v.showTitle(devicesTitle)
	case shell.ToNetwork:
		v.showNetwork()
	case shell.ToSettings:
		v.showScreen(v.settings)
		v.settings.ShowTab(cmp.Or(l.Tab, settings.GeneralTab))
	case shell.ToBackups:
		v.showOwnerScreen(backupsTitle)
	case shell.ToSyncedFolders:
		v.showTitle(foldersTitle)
	case shell.ToFolderHistory:
		v.showScreen(v.folders)
		v.folders.ShowHistory(l.Stream.Name)
	case shell.AddFolder:
		v.showScreen(v.folders)
		v.folders.Follow(l)
	case shell.UndoMassChange, shell.DismissMassChanges:
		v.folders.Follow(l)
	case shell.RepairBlobs:
		shell.ShowRepair(v.env, v.window)
	case shell.RepairDatabase, shell.RepairIdentity:
		v.repair(l.To == shell.RepairIdentity)
	case shell.DeclineRecovery:
		v.declineRecovery()
	case shell.SetUpBackups:
		v.setUpBackups()
	case shell.AcceptSameDisk:
		v.acceptSameDisk()
	case shell.AcceptIdentity:
		v.acceptIdentity()
	case shell.EndHold:
		v.endHold()
	case shell.CopyRecoveryFile:
		v.copyRecoveryFile()
	case shell.ToLog:
		v.showScreen(v.settings)
		v.settings.ShowTab(settings.LogTab)
	case shell.ToFolder:
		v.showScreen(v.settings) // an error is shown there
		v.settings.OpenFolder()
	}
}

// showOwnerScreen shows a screen that needs an administrator, or else how to become one.
func (v *mainWindow) showOwnerScreen(title string) {
	if v.env.Owner == nil {
		v.navigate(toConnection)
		return
	}
	v.showTitle(title)
}

// showNetwork shows how the relay is reached.
func (v *mainWindow) showNetwork() {
	tab := settings.NetworkTab
	if v.env.Owner == nil {
		tab = settings.ConnectionTab
	}
	v.navigate(shell.Link{To: shell.ToSettings, Tab: tab})
}

// addDevice opens the "Add device" dialog, or lists the addresses of a relay without keys.
func (v *mainWindow) addDevice() {
	switch {
	case v.env.Owner == nil || !v.env.Connected():
		v.showOwnerScreen(devicesTitle) // it says why
	case v.addDialog == nil:
		v.showNetwork()
	default:
		v.addDialog.Open()
	}
}
