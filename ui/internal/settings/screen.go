// Package settings implements the Settings screen, including the log.
package settings

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen edits the settings. Text fields take effect on Save. Checkboxes and desktop
// options take effect immediately.
type Screen struct {
	env    *shell.Env
	values console.Values // currently in effect
	loaded bool

	name, port   *shell.TextSetting
	interfaces   *shell.TextSetting
	advertise    *shell.TextSetting
	runDays      *shell.TextSetting // retention of finished runs
	maxRuns      *shell.TextSetting
	share, open  *shell.AccessSwitch
	folder       *widget.Label
	save         *widget.Button
	status       *widgets.Paragraph
	systemEvents *systemEventSettings
	desktop      *desktopSettings
	log          *logPane
	form         fyne.CanvasObject
	body         *fyne.Container

	HasTray func() bool // reports whether the desktop has a tray
}

// New returns the Settings screen. Set isService if the relay outlives the window.
func New(env *shell.Env, window fyne.Window, folder string, isService bool) *Screen {
	v := &Screen{env: env, HasTray: func() bool { return false }}
	v.name, v.port = shell.NewTextSetting(v.onEdit), shell.NewTextSetting(v.onEdit)
	v.interfaces, v.advertise = shell.NewTextSetting(v.onEdit), shell.NewTextSetting(v.onEdit)
	v.runDays, v.maxRuns = shell.NewTextSetting(v.onEdit), shell.NewTextSetting(v.onEdit)
	v.interfaces.Entry.SetPlaceHolder("All local networks")
	v.advertise.Entry.SetPlaceHolder("This machine's addresses")
	v.share, v.open = shell.NewShareSwitch(env), shell.NewOpenSwitch(env, window)
	v.folder = widget.NewLabel(folder)
	v.folder.Selectable = true
	v.folder.Wrapping = fyne.TextWrapBreak
	show := widgets.NewIconButton("Open folder", theme.FolderOpenIcon(), v.OpenFolder)
	v.save = widgets.NewButton("Save", v.saveChanges)
	v.save.Importance = widget.HighImportance
	v.save.Disable()
	v.status = widgets.NewParagraph("", theme.ColorNameForeground)
	v.systemEvents = newSystemEventSettings(v.changeMuted)
	v.desktop = newDesktopSettings(isService, v.changeDesktop, v.ShowLog)
	v.log = newLogPane(env, v.showForm)

	short := func(field *shell.TextSetting) fyne.CanvasObject {
		return container.NewBorder(nil, nil, widgets.FixedWidth(110, field.Stack), nil)
	}
	v.form = widgets.Scrolled(container.NewVBox(widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth+style.Gap), widgets.VBox(style.Gap,
		widgets.Section("Relay", widgets.Unpadded(widgets.VBox(0,
			shell.FormRow("Name", "Shown to other devices", v.name.Stack, v.name.Origin),
			widget.NewSeparator(),
			shell.FormRow("Port", "0 picks a free port", short(v.port), v.port.Origin),
			widget.NewSeparator(),
			shell.FormRow("Network access", "Who can connect", v.share.Content),
			widget.NewSeparator(),
			shell.FormRow("Discovery interfaces", "Such as eth0, or !eth1 to exclude", v.interfaces.Stack, v.interfaces.Origin),
			widget.NewSeparator(),
			shell.FormRow("Announced addresses", "Sent to devices on the network", v.advertise.Stack, v.advertise.Origin),
			widget.NewSeparator(),
			shell.FormRow("Keep rule history for", "Days; 0 keeps it forever", short(v.runDays), v.runDays.Origin),
			widget.NewSeparator(),
			shell.FormRow("Rule history limit", "Number of runs; 0 keeps all", short(v.maxRuns), v.maxRuns.Origin),
			widget.NewSeparator(),
			shell.FormRow("Data folder", "Set when Hearth starts", container.NewBorder(nil, nil, nil, container.NewVBox(show), widgets.Unindented(v.folder))),
			widget.NewSeparator(),
			widgets.Padded(container.NewBorder(nil, nil,
				container.NewVBox(v.save),
				nil,
				widgets.Padded(v.status, style.Gap, 7),
			), style.Gap, 12),
		))),
		widgets.Section(format.SystemStreamTitle, widgets.Unpadded(v.systemEvents.content)),
		widgets.Section("Desktop", widgets.Unpadded(v.desktop.content)),
		widgets.Section("Advanced", widgets.Unpadded(shell.FormRow("Open access", "For apps without keys or TLS", v.open.Content))),
	))))
	v.body = container.NewStack(v.form)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Settings" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// NeedsPolling implements shell.Screen.
func (v *Screen) NeedsPolling() bool { return false }

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() {}

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	values, err := v.env.Console.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	lines, err := v.env.Console.Log(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the log: %w", err)
	}
	return func() {
		v.show(values)
		v.log.show(lines)
	}, nil
}

func (v *Screen) show(values console.Values) {
	v.desktop.updateTrayHint(v.HasTray())
	if v.loaded && reflect.DeepEqual(values, v.values) {
		return
	}
	v.values, v.loaded = values, true
	v.name.Show(values.Name.Value, values.Name.Origin, values.Name.Fixed())
	v.port.Show(strconv.Itoa(values.Port.Value), values.Port.Origin, values.Port.Fixed())
	v.interfaces.ShowList(values.Interfaces)
	v.advertise.ShowList(values.Advertise)
	v.runDays.Show(strconv.Itoa(values.RunsKeepDays.Value), values.RunsKeepDays.Origin, values.RunsKeepDays.Fixed())
	v.maxRuns.Show(strconv.Itoa(values.RunsKeep.Value), values.RunsKeep.Origin, values.RunsKeep.Fixed())
	v.folder.SetText(values.Folder.Value)
	v.share.Show(values)
	v.open.Show(values)
	v.systemEvents.show(values.Untold)
	v.desktop.show(values.Desktop)
	v.onEdit()
	v.body.Refresh()
}

// onEdit enables Save if the form has changes.
func (v *Screen) onEdit() {
	if v.save == nil || !v.loaded {
		return
	}
	if change, err := v.change(); err == nil && reflect.ValueOf(change).IsZero() {
		v.save.Disable()
	} else {
		v.save.Enable()
	}
	v.status.Set("")
}

// change returns the edited values. Unchanged fields are nil.
func (v *Screen) change() (change console.Change, err error) {
	change = console.Change{
		Name:       v.name.Changed(),
		Interfaces: v.interfaces.ChangedList(),
		Advertise:  v.advertise.ChangedList(),
	}
	if change.Port, err = v.port.ChangedNumber(16, "port", "enter a number from 0 to 65535"); err != nil {
		return change, err
	}
	if change.RunsKeepDays, err = v.runDays.ChangedNumber(31, "number of days", "enter a whole number, or 0 to keep runs forever"); err != nil {
		return change, err
	}
	change.RunsKeep, err = v.maxRuns.ChangedNumber(31, "number of runs", "enter a whole number, or 0 to keep all")
	return change, err
}

func (v *Screen) saveChanges() {
	change, err := v.change()
	if err != nil {
		v.showError(err)
		return
	}
	v.save.Disable()
	v.status.SetColored("Saving…", style.ColorMuted)
	v.apply(change, v.status, func(err error) { v.onEdit(); v.showError(err) })
}

func (v *Screen) changeDesktop(change console.DesktopChange) {
	v.apply(console.Change{DesktopChange: change}, v.desktop.status, func(err error) {
		v.desktop.show(v.values.Desktop)
		v.desktop.status.SetColored(format.Sentence(err.Error()), theme.ColorNameError)
	})
}

func (v *Screen) changeMuted(muted []console.Happening) {
	v.apply(console.Change{Untold: &muted}, v.systemEvents.status, func(err error) {
		v.systemEvents.show(v.values.Untold)
		v.systemEvents.status.SetColored(format.Sentence(err.Error()), theme.ColorNameError)
	})
}

// apply saves a change in the background and shows the relay's reply in status.
func (v *Screen) apply(change console.Change, status *widgets.Paragraph, onError func(error)) {
	v.env.ChangeSettings(change, func(values console.Values, reply string) {
		v.show(values)
		status.SetColored(reply, theme.ColorNameForeground)
	}, onError)
}

func (v *Screen) showError(err error) {
	v.status.SetColored(format.Sentence(err.Error()), theme.ColorNameError)
}

// ShowLog replaces the form with the log.
func (v *Screen) ShowLog() {
	v.log.focus()
	v.setBody(v.log.content)
}

func (v *Screen) showForm() { v.setBody(v.form) }

func (v *Screen) setBody(o fyne.CanvasObject) {
	v.body.Objects = []fyne.CanvasObject{o}
	v.body.Refresh()
}

// OpenFolder opens the data folder in the file manager.
func (v *Screen) OpenFolder() {
	folder, err := filepath.Abs(v.folder.Text)
	if err == nil {
		slashed := filepath.ToSlash(folder)
		if !strings.HasPrefix(slashed, "/") {
			slashed = "/" + slashed // a drive letter is part of the path (RFC 8089, E.2)
		}
		err = fyne.CurrentApp().OpenURL(&url.URL{Scheme: "file", Path: slashed})
	}
	if err != nil {
		v.showError(fmt.Errorf("cannot open the folder: %w", err))
	}
}
