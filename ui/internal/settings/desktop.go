package settings

import (
	"log/slog"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// listWidth fits the longest choice of a list.
const listWidth = 204

// desktopSettings edits autostart, the tray, the theme and the log level.
type desktopSettings struct {
	login, tray  *widgets.Check
	trayHint     *widgets.Paragraph
	theme, level *widgets.DropDown
	levelFixed   *widgets.Label
	levelOrigin  *widgets.Paragraph

	loginRow, trayRow, themeRow, levelRow fyne.CanvasObject

	isService bool // the relay outlives the window
	onChange  func(admin.DesktopChange)
	updating  bool // suppresses callbacks during programmatic changes
}

var (
	themeOptions = []widgets.Option[admin.Theme]{
		{Value: admin.ThemeSystem, Name: "System"}, {Value: admin.ThemeLight, Name: "Light"}, {Value: admin.ThemeDark, Name: "Dark"},
	}
	levelOptions = []widgets.Option[slog.Level]{
		{Value: slog.LevelDebug, Name: "Debug"},
		{Value: slog.LevelInfo, Name: "Info"},
		{Value: slog.LevelWarn, Name: "Warnings and errors"},
		{Value: slog.LevelError, Name: "Errors only"},
	}
)

func newDesktopSettings(isService bool, onChange func(admin.DesktopChange)) *desktopSettings {
	v := &desktopSettings{
		isService:   isService,
		onChange:    onChange,
		trayHint:    widgets.NewParagraph("", style.ColorMuted),
		levelFixed:  widgets.NewLabel("", theme.ColorNameForeground),
		levelOrigin: widgets.SmallPrint(""),
	}
	v.login = widgets.NewCheck("Start Hearth when I log in", func(on bool) { v.change(admin.DesktopChange{Login: &on}) })
	trayNote := "Apps sync only while Hearth runs"
	if isService {
		trayNote = "The relay keeps running"
	}
	v.tray = widgets.NewCheck("Keep running in the background", func(on bool) { v.change(admin.DesktopChange{Tray: &on}) })
	v.theme = widgets.NewDropDown(widgets.OptionNames(themeOptions), func(string) {
		if i := v.theme.SelectedIndex(); i >= 0 {
			v.change(admin.DesktopChange{Theme: &themeOptions[i].Value})
		}
	})
	v.level = widgets.NewDropDown(widgets.OptionNames(levelOptions), func(string) {
		if i := v.level.SelectedIndex(); i >= 0 {
			v.change(admin.DesktopChange{LogLevel: &levelOptions[i].Value})
		}
	})
	v.loginRow = shell.FormRow("Startup", "Starts in the background", widgets.HBoxLeft(v.login))
	v.trayRow = shell.FormRow("When the window closes", trayNote, widgets.HBoxLeft(v.tray), v.trayHint)
	v.themeRow = shell.FormRow("Theme", "Light or dark colors", widgets.HBoxLeft(widgets.FixedWidth(listWidth, v.theme)))
	v.levelRow = shell.FormRow("Log level", "How much detail to record",
		widgets.HBoxLeft(widgets.FixedWidth(listWidth, container.NewStack(v.level, v.levelFixed))), v.levelOrigin)
	v.updateTrayHint("")
	return v
}

func (v *desktopSettings) change(c admin.DesktopChange) {
	if !v.updating {
		v.onChange(c)
	}
}

func (v *desktopSettings) show(d admin.Desktop) {
	v.updating = true
	defer func() { v.updating = false }()
	v.login.SetChecked(d.Login.Value)
	v.tray.SetChecked(d.Tray.Value)
	v.theme.SetSelected(widgets.OptionName(themeOptions, d.Theme.Value, ""))
	v.level.SetSelected(widgets.OptionName(levelOptions, d.LogLevel.Value, ""))
	v.levelFixed.Set(widgets.OptionName(levelOptions, d.LogLevel.Value, d.LogLevel.Value.String()))
	v.levelFixed.Hidden = !d.LogLevel.Fixed()
	v.level.Hidden = d.LogLevel.Fixed()
	v.levelOrigin.SetOrHide(format.OriginNote(d.LogLevel.Origin))
}

func (v *desktopSettings) updateTrayHint(reopenHint string) {
	if v.isService {
		v.trayHint.SetColored("The relay runs as a service and keeps running when this window closes.", style.ColorMuted)
		return
	}
	if reopenHint != "" {
		v.trayHint.SetColored(reopenHint, style.ColorMuted)
		return
	}
	v.trayHint.SetColored(
		"This desktop has no tray, and a second start cannot reach this window. Closing it quits Hearth.",
		theme.ColorNameWarning,
	)
}
