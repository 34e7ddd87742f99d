package ui

import (
	"log/slog"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// desktopSettings edits autostart, the tray, the theme and the log level.
type desktopSettings struct {
	login, tray              *widget.Check
	trayHint                 *paragraph
	theme, level             *widget.Select
	levelFrame               fyne.CanvasObject
	levelFixed               *label
	loginOrigin, trayOrigin  *paragraph
	themeOrigin, levelOrigin *paragraph
	status                   *paragraph
	content                  fyne.CanvasObject

	isService bool // the relay outlives the window
	onChange  func(console.DesktopChange)
	updating  bool // suppresses callbacks during programmatic changes
}

// option is a value and its label in a drop-down list.
type option[T comparable] struct {
	value T
	name  string
}

var (
	themeOptions = []option[console.Theme]{
		{console.ThemeSystem, "System"}, {console.ThemeLight, "Light"}, {console.ThemeDark, "Dark"},
	}
	levelOptions = []option[slog.Level]{
		{slog.LevelDebug, "Debug"},
		{slog.LevelInfo, "Info"},
		{slog.LevelWarn, "Warnings and errors"},
		{slog.LevelError, "Errors only"},
	}
)

func optionNames[T comparable](list []option[T]) []string {
	names := make([]string, 0, len(list))
	for _, n := range list {
		names = append(names, n.name)
	}
	return names
}

// optionName returns the label of value, or fallback if it is not in list.
func optionName[T comparable](list []option[T], value T, fallback string) string {
	if i := slices.IndexFunc(list, func(n option[T]) bool { return n.value == value }); i >= 0 {
		return list[i].name
	}
	return fallback
}

func newDesktopSettings(isService bool, onChange func(console.DesktopChange), showLog func()) *desktopSettings {
	v := &desktopSettings{
		isService: isService, onChange: onChange, trayHint: newParagraph("", colorMuted), status: newParagraph("", theme.ColorNameForeground),
		levelFixed:  newLabel("", theme.ColorNameForeground),
		loginOrigin: smallPrint(""), trayOrigin: smallPrint(""), themeOrigin: smallPrint(""), levelOrigin: smallPrint(""),
	}
	v.login = newCheck("Start Hearth when I log in", func(on bool) { v.change(console.DesktopChange{Login: &on}) })
	trayLabel, trayNote := "Keep running in the tray", "Apps sync only while Hearth runs"
	if isService {
		trayLabel, trayNote = "Keep the tray icon", "The relay keeps running"
	}
	v.tray = newCheck(trayLabel, func(on bool) { v.change(console.DesktopChange{Tray: &on}) })
	v.theme = newSelect(optionNames(themeOptions), func(string) {
		if i := v.theme.SelectedIndex(); i >= 0 {
			v.change(console.DesktopChange{Theme: &themeOptions[i].value})
		}
	})
	v.level = newSelect(optionNames(levelOptions), func(string) {
		if i := v.level.SelectedIndex(); i >= 0 {
			v.change(console.DesktopChange{LogLevel: &levelOptions[i].value})
		}
	})
	v.levelFrame = outlined(v.level)
	log := newIconButton("View log", theme.ListIcon(), showLog)
	v.content = vBox(0,
		formRow("Startup", "Starts in the tray if available", hBoxLeft(v.login), v.loginOrigin),
		widget.NewSeparator(),
		formRow("When the window closes", trayNote, hBoxLeft(v.tray), v.trayHint, v.trayOrigin),
		widget.NewSeparator(),
		formRow("Theme", "Light or dark colors", container.NewBorder(nil, nil, fixedWidth(204, outlined(v.theme)), nil), v.themeOrigin),
		widget.NewSeparator(),
		formRow("Log level", "How much detail to record", container.NewBorder(nil, nil,
			fixedWidth(204, container.NewStack(v.levelFrame, v.levelFixed)), container.NewVBox(log)), v.levelOrigin),
		widget.NewSeparator(),
		padded(vBox(5, caption("These settings take effect immediately."), v.status), gap, 10),
	)
	v.updateTrayHint(false)
	return v
}

// outlined gives a drop-down list the border of a text field.
func outlined(s fyne.CanvasObject) *panel {
	return newPanel(colorNone, theme.ColorNameInputBorder, 6, padded(s, 1, 1)) // the padding keeps the border visible
}

func (v *desktopSettings) change(c console.DesktopChange) {
	if !v.updating {
		v.status.set("")
		v.onChange(c)
	}
}

func (v *desktopSettings) show(d console.Desktop) {
	v.updating = true
	defer func() { v.updating = false }()
	v.login.SetChecked(d.Login.Value)
	v.tray.SetChecked(d.Tray.Value)
	v.theme.SetSelected(optionName(themeOptions, d.Theme.Value, ""))
	v.level.SetSelected(optionName(levelOptions, d.LogLevel.Value, ""))
	v.levelFixed.set(optionName(levelOptions, d.LogLevel.Value, d.LogLevel.Value.String()))
	v.levelFixed.Hidden = !d.LogLevel.Fixed()
	if d.LogLevel.Fixed() {
		v.levelFrame.Hide()
	} else {
		v.levelFrame.Show()
	}
	v.loginOrigin.setOrHide("")
	if d.Login.Value {
		v.loginOrigin.setOrHide("Added to the desktop's startup applications.")
	}
	v.trayOrigin.setOrHide(originNote(d.Tray.Origin))
	v.themeOrigin.setOrHide(originNote(d.Theme.Origin))
	v.levelOrigin.setOrHide(originNote(d.LogLevel.Origin))
}

func (v *desktopSettings) updateTrayHint(hasTray bool) {
	if v.isService {
		v.trayHint.setColored("The relay runs as a service and keeps running when this window closes.", colorMuted)
		return
	}
	if hasTray {
		v.trayHint.setColored("Use the tray icon to reopen the window or quit Hearth.", colorMuted)
		return
	}
	v.trayHint.setColored("This desktop has no tray. Hearth always opens its window and quits when you close it.", theme.ColorNameWarning)
}
