// Package settings implements the Settings screen, including alert channels and the log.
package settings

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/network"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen edits the settings in tabs. Every change is saved at once.
type Screen struct {
	env     *shell.Env
	values  admin.Values // currently in effect
	loaded  bool
	pending []pendingChange

	name, port   *textField
	interfaces   *textField
	advertise    *textField
	extra        *textField
	runDays      *textField // retention of finished runs
	maxRuns      *textField
	open         *shell.AccessSwitch
	requireKeys  *shell.AccessSwitch
	folder       *widget.Label
	systemEvents *systemEventSettings
	desktop      *desktopSettings
	textSize     *textSizeRow
	log          *logPane
	alerts       *alertsPage     // nil if the relay has no such settings
	network      *network.Screen // nil without an [admin.Owner]
	connection   *connectionPage // nil on the relay's computer

	tabs          []page
	tab           string // title of the selected one
	tabBar, pages *fyne.Container
	unavailable   string // why a linked computer cannot show the relay's tabs
	notice        *widgets.Paragraph
	status        *widgets.Paragraph
	savedAt       time.Time // zero unless the status says "Saved."
	body          *fyne.Container

	ReopenHint     func() string // says how to show a hidden window again; empty if there is no way
	HidesByDefault func() bool   // reports whether closing keeps Hearth running while the user has not chosen
	OnTextSize     func(percent int)
}

const addressesPlaceholder = "Such as a VPN address or a public name"

// New returns the Settings screen. Set isService if the relay outlives the window. The screen
// loads and shows n, which is nil if env.Owner is.
func New(env *shell.Env, window fyne.Window, folder string, isService bool, n *network.Screen) *Screen {
	v := &Screen{
		env: env, network: n, ReopenHint: func() string { return "" }, HidesByDefault: func() bool { return false },
		open: shell.NewOpenSwitch(env, window), requireKeys: shell.NewRequireKeysSwitch(env, window),
		folder: widget.NewLabel(folder), log: newLogPane(),
		tabBar: widgets.HBox(4), notice: widgets.NewMessage(style.ColorMuted),
		status: widgets.NewParagraph(savingHint, style.ColorMuted),
	}
	v.createTextFields()
	v.folder.Selectable = true
	v.folder.Wrapping = fyne.TextWrapBreak
	v.systemEvents = newSystemEventSettings(func(muted []admin.SystemEventKind) { v.save(admin.Change{MutedEvents: &muted}, func(error) {}) })
	v.desktop = newDesktopSettings(isService, v.saveDesktop)
	v.OnTextSize = func(int) {}
	v.textSize = newTextSizeRow(func(percent int) { v.OnTextSize(percent) })
	if env.Owner != nil {
		v.alerts = newAlertsPage(env, window)
	}

	v.pages = container.NewStack(v.notice)
	v.body = container.NewBorder(v.tabBar, v.status, nil, nil, widgets.Padded(v.pages, 0, style.SmallGap))
	if env.Link == nil {
		v.addOwnPages()
	} else {
		v.addLinkedPages()
	}
	v.ShowTab("")
	return v
}

// addOwnPages adds the tabs of the relay's computer.
func (v *Screen) addOwnPages() {
	openFolder := widgets.NewIconButton("Open folder", theme.FolderOpenIcon(), v.OpenFolder)
	general := []fyne.CanvasObject{
		v.name.row("Name", "Shown to other devices"),
		v.desktop.loginRow, v.desktop.trayRow, v.desktop.themeRow, v.textSize.content,
		shell.FormRow("Data folder", "Set when Hearth starts", container.NewBorder(nil, nil, nil, container.NewVBox(openFolder), widgets.Unindented(v.folder))),
	}
	if v.env.ConnectToRelay != nil {
		connect := widgets.NewButton("Connect to my Hearth…", v.env.ConnectToRelay)
		general = append(general, shell.FormRow("Other relay", "Use it instead of this one", widgets.HBoxLeft(connect)))
	}
	v.addPage(GeneralTab, formPage(general...))
	v.addRelayPages(v.port.numberRow("Port", "0 picks a free port"), v.desktop.levelRow)
}

// addLinkedPages adds the tabs of a linked computer. An administrator gets no control over
// the port, because a change would end the connection.
func (v *Screen) addLinkedPages() {
	v.connection = v.newConnectionPage()
	v.addPage(ConnectionTab, v.connection.content)
	v.addPage(GeneralTab, formPage(v.desktop.loginRow, v.desktop.trayRow, v.desktop.themeRow, v.textSize.content, v.desktop.levelRow))

	heading := widgets.NewLabel("The relay's settings need an administrator.", style.ColorMuted)
	v.tabBar.Add(widgets.NewContainer(widgets.LeftMargin(2*style.Gap), heading))
	if v.env.Owner == nil {
		return
	}

	heading.Set("On the relay:")
	v.unavailable = "Loading…"
	v.addRelayPages(
		v.name.row("Name", "Shown to other devices"),
		shell.FormRow("Data folder", "On the relay's computer", widgets.Unindented(v.folder)),
	)
}

// addRelayPages adds the relay's tabs. The arguments are the rows that depend on the computer.
func (v *Screen) addRelayPages(networkRow, advancedRow fyne.CanvasObject) {
	v.addPage(NetworkTab, v.network.Page(formCard(networkRow, v.extra.row("Addresses away from home", "Told to paired computers"))))
	if v.alerts != nil {
		v.addPage(AlertsTab, scrollingPage(v.alerts.content))
	}
	v.addPage(AdvancedTab, formPage(
		shell.FormRow("Local access", "Whether local apps need a key", v.requireKeys.Content),
		shell.FormRow("Open access", "For apps that cannot use a key", v.open.Content),
		v.interfaces.row("Discovery interfaces", "Such as eth0, or !eth1 to exclude"),
		v.advertise.row("Announced addresses", "Sent to devices on the network"),
		v.runDays.numberRow("Keep rule history for", "Days; 0 keeps it forever"),
		v.maxRuns.numberRow("Rule history limit", "Number of runs; 0 keeps all"),
		advancedRow, v.systemEvents.content,
	))
	v.addPage(LogTab, v.log.content)
}

func (v *Screen) createTextFields() {
	v.name = v.newTextField(func() (admin.Change, error) { return admin.Change{Name: v.name.Changed()}, nil })
	v.interfaces = v.newTextField(func() (admin.Change, error) { return admin.Change{Interfaces: v.interfaces.ChangedList()}, nil })
	v.advertise = v.newTextField(func() (admin.Change, error) { return admin.Change{Advertise: v.advertise.ChangedList()}, nil })
	v.extra = v.newTextField(func() (admin.Change, error) { return admin.Change{ExtraAddresses: v.extra.Changed()}, nil })
	v.port = v.newTextField(func() (c admin.Change, err error) {
		c.Port, err = v.port.ChangedNumber(16, "port", "enter a number from 0 to 65535")
		return c, err
	})
	v.runDays = v.newTextField(func() (c admin.Change, err error) {
		c.RunsKeepDays, err = v.runDays.ChangedNumber(31, "number of days", "enter a whole number, or 0 to keep runs forever")
		return c, err
	})
	v.maxRuns = v.newTextField(func() (c admin.Change, err error) {
		c.RunsKeep, err = v.maxRuns.ChangedNumber(31, "number of runs", "enter a whole number, or 0 to keep all")
		return c, err
	})
	v.interfaces.Entry.SetPlaceHolder("All local networks")
	v.advertise.Entry.SetPlaceHolder("The relay's own addresses")
	v.extra.Entry.SetPlaceHolder(addressesPlaceholder)
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Settings" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// NeedsPolling implements shell.Screen. The relay does not signal what it discovers.
func (v *Screen) NeedsPolling() bool { return v.tab == NetworkTab }

// RefreshTimes implements shell.Screen. It also shows a linked computer's own settings,
// which must not wait for a Load that waits for the relay.
func (v *Screen) RefreshTimes() {
	if !v.savedAt.IsZero() && v.env.Now().Sub(v.savedAt) >= savedTimeout {
		v.clearStatus()
	}
	if v.network != nil {
		v.network.RefreshTimes()
	}
	if v.connection != nil {
		v.showLocal()
	}
}

// showLocal displays the connection, and a linked computer's desktop settings.
func (v *Screen) showLocal() {
	v.connection.show()
	desktop, err := v.env.Link.Desktop()
	if err != nil {
		v.showError(fmt.Errorf("cannot load this computer's settings: %w", err))
		return
	}
	values := v.values
	values.Desktop = desktop
	v.show(values)
}

// Load implements shell.Screen. On a linked computer, an unreachable relay affects only its own tabs.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	if v.env.Link == nil {
		return v.loadRelay(ctx)
	}

	showRelay, unavailable := func() {}, "The relay's settings appear when this computer is connected to it."
	if v.env.Owner != nil && v.env.Connected() {
		show, err := v.loadRelay(ctx)
		unavailable = format.Error(err)
		if err == nil {
			showRelay = show
		}
	}
	return func() {
		showRelay()
		v.showLocal()
		if v.unavailable != unavailable {
			v.unavailable = unavailable
			v.renderTabs()
		}
	}, nil
}

func (v *Screen) loadRelay(ctx context.Context) (func(), error) {
	values, err := v.env.Owner.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	lines, err := v.env.Owner.Log(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the log: %w", err)
	}
	showNetwork, err := v.network.Load(ctx)
	if err != nil {
		return nil, err
	}
	var failure error // does not block the other tabs
	showAlerts := func() {}
	if v.alerts != nil {
		if show, err := v.alerts.load(ctx); err != nil {
			failure = fmt.Errorf("cannot load the %s tab: %w", AlertsTab, err)
		} else {
			showAlerts = show
		}
	}
	return func() {
		v.show(v.keepDesktop(values))
		showNetwork()
		showAlerts()
		if failure != nil {
			v.showError(failure)
		}
		v.log.show(lines)
	}, nil
}

// keepDesktop replaces the relay's desktop settings with those of a linked computer.
func (v *Screen) keepDesktop(values admin.Values) admin.Values {
	if v.env.Link != nil {
		values.Desktop = v.values.Desktop
	}
	return values
}

// withTrayDefault fills in what closing the window does while the user has not chosen.
func (v *Screen) withTrayDefault(values admin.Values) admin.Values {
	if values.Tray.Origin == admin.OriginDefault {
		values.Tray.Value = v.HidesByDefault()
	}
	return values
}

func (v *Screen) show(values admin.Values) {
	v.desktop.updateTrayHint(v.ReopenHint())
	values = v.withTrayDefault(values)
	if len(v.pending) > 0 || v.loaded && reflect.DeepEqual(values, v.values) {
		return
	}
	v.values, v.loaded = values, true
	v.render()
}

// render displays the saved values.
func (v *Screen) render() {
	values := v.values
	v.name.Show(values.Name.Value, values.Name.Origin, values.Name.Fixed())
	v.port.showNumber(values.Port)
	v.interfaces.ShowList(values.Interfaces)
	v.advertise.ShowList(values.Advertise)
	v.extra.Show(values.ExtraAddresses.Value, values.ExtraAddresses.Origin, values.ExtraAddresses.Fixed())
	v.runDays.showNumber(values.RunsKeepDays)
	v.maxRuns.showNumber(values.RunsKeep)
	v.folder.SetText(values.Folder.Value)
	v.open.Show(values)
	v.requireKeys.Show(values)
	v.systemEvents.show(values.MutedEvents)
	v.desktop.show(values.Desktop)
	if v.connection != nil {
		v.connection.show()
		if !values.Share.Value { // only open access keeps the relay on the network
			v.open.Check.Disable()
		}
	}
	v.body.Refresh()
}

// OpenFolder opens the data folder in the file manager, unless it is on another computer.
func (v *Screen) OpenFolder() {
	if v.env.Link != nil {
		return
	}
	if err := platform.OpenFolder(v.folder.Text); err != nil {
		v.showError(err)
	}
}
