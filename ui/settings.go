package ui

import (
	"context"
	"fmt"
	"reflect"
	"strconv"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// settingsScreen edits the settings. Text fields take effect on Save. Checkboxes and desktop options
// take effect immediately.
type settingsScreen struct {
	env    *env
	window fyne.Window
	values console.Values // currently in effect
	loaded bool

	name, port   *textSetting
	interfaces   *textSetting
	advertise    *textSetting
	runDays      *textSetting // retention of finished runs
	maxRuns      *textSetting
	open         *widget.Check
	openFixed    *label
	openOrigin   *paragraph
	openStatus   *paragraph
	warning      *paragraph
	folder       *widget.Label
	save         *widget.Button
	status       *paragraph
	backups      *backups
	systemEvents *systemEventSettings
	desktop      *desktopSettings
	log          *logPane
	form         fyne.CanvasObject
	body         *fyne.Container
	updating     bool // suppresses callbacks during programmatic changes

	hasTray func() bool // reports whether the desktop has a tray
}

func newSettings(s *env, window fyne.Window, folder string, isService bool) *settingsScreen {
	v := &settingsScreen{env: s, window: window, hasTray: func() bool { return false }}
	v.name, v.port = newTextSetting(v.onEdit), newTextSetting(v.onEdit)
	v.interfaces, v.advertise = newTextSetting(v.onEdit), newTextSetting(v.onEdit)
	v.runDays, v.maxRuns = newTextSetting(v.onEdit), newTextSetting(v.onEdit)
	v.interfaces.entry.SetPlaceHolder("All local networks")
	v.advertise.entry.SetPlaceHolder("This machine's addresses")
	v.open = newCheck("Allow access from this network", v.openSwitched)
	v.openFixed = newLabel("", theme.ColorNameForeground)
	v.openOrigin = smallPrint("")
	v.openStatus = newParagraph("", theme.ColorNameForeground)
	v.openStatus.Hide()
	v.warning = newParagraph(openWarning, theme.ColorNameError)
	v.folder = widget.NewLabel(folder)
	v.folder.Selectable = true
	v.folder.Wrapping = fyne.TextWrapBreak
	show := newIconButton("Open folder", theme.FolderOpenIcon(), v.openFolder)
	v.save = newButton("Save", v.saveChanges)
	v.save.Importance = widget.HighImportance
	v.save.Disable()
	v.status = newParagraph("", theme.ColorNameForeground)
	v.backups = newBackups(s, func(c console.BackupChange, status *paragraph, onError func(error)) {
		v.apply(console.Change{BackupChange: c}, status, onError)
	})
	v.systemEvents = newSystemEventSettings(v.changeMuted)
	v.desktop = newDesktopSettings(isService, v.changeDesktop, v.showLog)
	v.log = newLogPane(s, v.showForm)

	short := func(s *textSetting) fyne.CanvasObject {
		return container.NewBorder(nil, nil, fixedWidth(110, s.stack), nil)
	}
	v.form = scrolled(container.NewVBox(newContainer(maxWidth(readableWidth+gap), vBox(gap,
		section("Relay", unpadded(vBox(0,
			formRow("Name", "Shown to other devices", v.name.stack, v.name.origin),
			widget.NewSeparator(),
			formRow("Port", "0 picks a free port", short(v.port), v.port.origin),
			widget.NewSeparator(),
			formRow("Network access", "Who can connect", hBoxLeft(container.NewStack(v.open, v.openFixed)), v.warning, v.openOrigin, v.openStatus),
			widget.NewSeparator(),
			formRow("Discovery interfaces", "Such as eth0, or !eth1 to exclude", v.interfaces.stack, v.interfaces.origin),
			widget.NewSeparator(),
			formRow("Announced addresses", "Sent to devices on the network", v.advertise.stack, v.advertise.origin),
			widget.NewSeparator(),
			formRow("Keep rule history for", "Days; 0 keeps it forever", short(v.runDays), v.runDays.origin),
			widget.NewSeparator(),
			formRow("Rule history limit", "Number of runs; 0 keeps all", short(v.maxRuns), v.maxRuns.origin),
			widget.NewSeparator(),
			formRow("Data folder", "Set when Hearth starts", container.NewBorder(nil, nil, nil, container.NewVBox(show), unindented(v.folder))),
			widget.NewSeparator(),
			padded(container.NewBorder(nil, nil, container.NewVBox(v.save), nil, padded(v.status, gap, 7)), gap, 12),
		))),
		section("Backups", unpadded(v.backups.content)),
		section(systemStreamTitle, unpadded(v.systemEvents.content)),
		section("Desktop", unpadded(v.desktop.content)),
	))))
	v.body = container.NewStack(v.form)
	return v
}

func (v *settingsScreen) title() string              { return "Settings" }
func (v *settingsScreen) content() fyne.CanvasObject { return v.body }
func (v *settingsScreen) needsPolling() bool         { return false }
func (v *settingsScreen) refreshTimes()              { v.backups.refreshTimes() }

func (v *settingsScreen) load(ctx context.Context) (func(), error) {
	values, err := v.env.console.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	backups, err := v.env.console.Backups(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list backups: %w", err)
	}
	lines, err := v.env.console.Log(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the log: %w", err)
	}
	return func() {
		v.show(values)
		v.backups.show(backups, values.BackupValues)
		v.log.show(lines)
	}, nil
}

func (v *settingsScreen) show(values console.Values) {
	v.desktop.updateTrayHint(v.hasTray())
	if v.loaded && reflect.DeepEqual(values, v.values) {
		return
	}
	v.values, v.loaded = values, true
	v.name.show(values.Name.Value, values.Name.Origin, values.Name.Fixed())
	v.port.show(strconv.Itoa(values.Port.Value), values.Port.Origin, values.Port.Fixed())
	v.interfaces.showList(values.Interfaces)
	v.advertise.showList(values.Advertise)
	v.runDays.show(strconv.Itoa(values.RunsKeepDays.Value), values.RunsKeepDays.Origin, values.RunsKeepDays.Fixed())
	v.maxRuns.show(strconv.Itoa(values.RunsKeep.Value), values.RunsKeep.Origin, values.RunsKeep.Fixed())
	v.openOrigin.setOrHide(originNote(values.Open.Origin))
	v.folder.SetText(values.Folder.Value)
	v.open.Hidden, v.openFixed.Hidden = values.Open.Fixed(), !values.Open.Fixed()
	v.setOpen(values.Open.Value)
	if values.Open.Value {
		v.openFixed.setColored("Allow access from this network", theme.ColorNameError)
		v.warning.setColored(openWarning, theme.ColorNameError)
	} else {
		v.openFixed.setColored("This machine only", theme.ColorNameForeground)
		v.warning.setColored("Only apps on this machine can connect.", colorMuted)
	}
	v.systemEvents.show(values.Untold)
	v.desktop.show(values.Desktop)
	v.onEdit()
	v.body.Refresh()
}

// setOpen sets the checkbox without triggering its callback.
func (v *settingsScreen) setOpen(on bool) {
	v.updating = true
	v.open.SetChecked(on)
	v.updating = false
}

// openSwitched applies the network checkbox, after confirmation when turning it on. It does not wait
// for Save, because a confirmation without effect would mislead.
func (v *settingsScreen) openSwitched(on bool) {
	if v.updating {
		return
	}
	if !on {
		v.setNetworkOpen(false, v.openFailed)
		return
	}
	confirmOpenNetwork(v.window, func(yes bool) {
		if yes {
			v.setNetworkOpen(true, v.openFailed)
		} else {
			v.setOpen(false)
		}
	})
}

// setNetworkOpen turns network access on or off without confirmation.
func (v *settingsScreen) setNetworkOpen(on bool, onError func(error)) {
	v.openStatus.setColored("Saving…", colorMuted)
	v.openStatus.Show()
	v.apply(console.Change{Open: &on}, v.openStatus, onError)
}

func (v *settingsScreen) openFailed(err error) {
	v.setOpen(v.values.Open.Value)
	v.openStatus.setColored(sentence(err.Error()), theme.ColorNameError)
}

// onEdit enables Save if the form has changes.
func (v *settingsScreen) onEdit() {
	if v.save == nil || !v.loaded {
		return
	}
	if change, err := v.change(); err == nil && reflect.ValueOf(change).IsZero() {
		v.save.Disable()
	} else {
		v.save.Enable()
	}
	v.status.set("")
}

// change returns the edited values. Unchanged fields are nil.
func (v *settingsScreen) change() (change console.Change, err error) {
	change = console.Change{Name: v.name.changed(), Interfaces: v.interfaces.changedList(), Advertise: v.advertise.changedList()}
	if change.Port, err = v.port.changedNumber(16, "port", "enter a number from 0 to 65535"); err != nil {
		return change, err
	}
	if change.RunsKeepDays, err = v.runDays.changedNumber(31, "number of days", "enter a whole number, or 0 to keep runs forever"); err != nil {
		return change, err
	}
	change.RunsKeep, err = v.maxRuns.changedNumber(31, "number of runs", "enter a whole number, or 0 to keep all")
	return change, err
}

func (v *settingsScreen) saveChanges() {
	change, err := v.change()
	if err != nil {
		v.showError(err)
		return
	}
	v.save.Disable()
	v.status.setColored("Saving…", colorMuted)
	v.apply(change, v.status, func(err error) { v.onEdit(); v.showError(err) })
}

func (v *settingsScreen) changeDesktop(change console.DesktopChange) {
	v.apply(console.Change{DesktopChange: change}, v.desktop.status, func(err error) {
		v.desktop.show(v.values.Desktop)
		v.desktop.status.setColored(sentence(err.Error()), theme.ColorNameError)
	})
}

func (v *settingsScreen) changeMuted(muted []console.Happening) {
	v.apply(console.Change{Untold: &muted}, v.systemEvents.status, func(err error) {
		v.systemEvents.show(v.values.Untold)
		v.systemEvents.status.setColored(sentence(err.Error()), theme.ColorNameError)
	})
}

// apply saves a change in the background and shows the relay's reply in status.
func (v *settingsScreen) apply(change console.Change, status *paragraph, onError func(error)) {
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		reply, err := v.env.console.Change(ctx, change)
		if err != nil {
			return nil, err
		}
		values, err := v.env.console.Settings(ctx)
		if err != nil {
			return nil, err
		}
		return func() {
			v.show(values)
			v.backups.form.show(values.BackupValues)
			v.env.onSettingsChanged(values)
			status.setColored(reply, theme.ColorNameForeground)
			v.env.reload() // also update the status bar
		}, nil
	}, onError)
}

func (v *settingsScreen) showError(err error) {
	v.status.setColored(sentence(err.Error()), theme.ColorNameError)
}

func (v *settingsScreen) showLog() {
	v.log.focus()
	v.setBody(v.log.content)
}

func (v *settingsScreen) showForm() { v.setBody(v.form) }

func (v *settingsScreen) setBody(o fyne.CanvasObject) {
	v.body.Objects = []fyne.CanvasObject{o}
	v.body.Refresh()
}
