package settings

import (
	"log/slog"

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

// desktopSettings edits autostart, the tray, the theme and the log level.
type desktopSettings struct {
	login, tray              *widget.Check
	trayHint                 *widgets.Paragraph
	theme, level             *widget.Select
	levelFrame               fyne.CanvasObject
	levelFixed               *widgets.Label
	loginOrigin, trayOrigin  *widgets.Paragraph
	themeOrigin, levelOrigin *widgets.Paragraph
	status                   *widgets.Paragraph
	content                  fyne.CanvasObject

	isService bool // the relay outlives the window
	onChange  func(console.DesktopChange)
	updating  bool // suppresses callbacks during programmatic changes
}

var (
	themeOptions = []widgets.Option[console.Theme]{
		{Value: console.ThemeSystem, Name: "System"}, {Value: console.ThemeLight, Name: "Light"}, {Value: console.ThemeDark, Name: "Dark"},
	}
	levelOptions = []widgets.Option[slog.Level]{
		{Value: slog.LevelDebug, Name: "Debug"},
		{Value: slog.LevelInfo, Name: "Info"},
		{Value: slog.LevelWarn, Name: "Warnings and errors"},
		{Value: slog.LevelError, Name: "Errors only"},
	}
)

func newDesktopSettings(isService bool, onChange func(console.DesktopChange), showLog func()) *desktopSettings {
	v := &desktopSettings{
		isService:   isService,
		onChange:    onChange,
		trayHint:    widgets.NewParagraph("", style.ColorMuted),
		status:      widgets.NewParagraph("", theme.ColorNameForeground),
		levelFixed:  widgets.NewLabel("", theme.ColorNameForeground),
		loginOrigin: widgets.SmallPrint(""),
		trayOrigin:  widgets.SmallPrint(""),
		themeOrigin: widgets.SmallPrint(""),
		levelOrigin: widgets.SmallPrint(""),
	}
	v.login = widgets.NewCheck("Start Hearth when I log in", func(on bool) { v.change(console.DesktopChange{Login: &on}) })
	trayLabel, trayNote := "Keep running in the tray", "Apps sync only while Hearth runs"
	if isService {
		trayLabel, trayNote = "Keep the tray icon", "The relay keeps running"
	}
	v.tray = widgets.NewCheck(trayLabel, func(on bool) { v.change(console.DesktopChange{Tray: &on}) })
	v.theme = widgets.NewSelect(widgets.OptionNames(themeOptions), func(string) {
		if i := v.theme.SelectedIndex(); i >= 0 {
			v.change(console.DesktopChange{Theme: &themeOptions[i].Value})
		}
	})
	v.level = widgets.NewSelect(widgets.OptionNames(levelOptions), func(string) {
		if i := v.level.SelectedIndex(); i >= 0 {
			v.change(console.DesktopChange{LogLevel: &levelOptions[i].Value})
		}
	})
	v.levelFrame = widgets.Outlined(v.level)
	log := widgets.NewIconButton("View log", theme.ListIcon(), showLog)
	v.content = widgets.VBox(0,
		shell.FormRow("Startup", "Starts in the tray if available", widgets.HBoxLeft(v.login), v.loginOrigin),
		widget.NewSeparator(),
		shell.FormRow("When the window closes", trayNote, widgets.HBoxLeft(v.tray), v.trayHint, v.trayOrigin),
		widget.NewSeparator(),
		shell.FormRow("Theme", "Light or dark colors", container.NewBorder(nil, nil, widgets.FixedWidth(204, widgets.Outlined(v.theme)), nil), v.themeOrigin),
		widget.NewSeparator(),
		shell.FormRow("Log level", "How much detail to record", container.NewBorder(nil, nil,
			widgets.FixedWidth(204, container.NewStack(v.levelFrame, v.levelFixed)), container.NewVBox(log)), v.levelOrigin),
		widget.NewSeparator(),
		widgets.Padded(widgets.VBox(5, widgets.Caption("These settings take effect immediately."), v.status), style.Gap, 10),
	)
	v.updateTrayHint(false)
	return v
}

func (v *desktopSettings) change(c console.DesktopChange) {
	if !v.updating {
		v.status.Set("")
		v.onChange(c)
	}
}

func (v *desktopSettings) show(d console.Desktop) {
	v.updating = true
	defer func() { v.updating = false }()
	v.login.SetChecked(d.Login.Value)
	v.tray.SetChecked(d.Tray.Value)
	v.theme.SetSelected(widgets.OptionName(themeOptions, d.Theme.Value, ""))
	v.level.SetSelected(widgets.OptionName(levelOptions, d.LogLevel.Value, ""))
	v.levelFixed.Set(widgets.OptionName(levelOptions, d.LogLevel.Value, d.LogLevel.Value.String()))
	v.levelFixed.Hidden = !d.LogLevel.Fixed()
	if d.LogLevel.Fixed() {
		v.levelFrame.Hide()
	} else {
		v.levelFrame.Show()
	}
	v.loginOrigin.SetOrHide("")
	if d.Login.Value {
		v.loginOrigin.SetOrHide("Added to the desktop's startup applications.")
	}
	v.trayOrigin.SetOrHide(format.OriginNote(d.Tray.Origin))
	v.themeOrigin.SetOrHide(format.OriginNote(d.Theme.Origin))
	v.levelOrigin.SetOrHide(format.OriginNote(d.LogLevel.Origin))
}

func (v *desktopSettings) updateTrayHint(hasTray bool) {
	if v.isService {
		v.trayHint.SetColored("The relay runs as a service and keeps running when this window closes.", style.ColorMuted)
		return
	}
	if hasTray {
		v.trayHint.SetColored("Use the tray icon to reopen the window or quit Hearth.", style.ColorMuted)
		return
	}
	v.trayHint.SetColored(
		"This desktop has no tray. Hearth always opens its window and quits when you close it.",
		theme.ColorNameWarning,
	)
}
