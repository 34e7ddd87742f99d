package ui

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/platform"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// defaultTextSize is in percent, like all text sizes.
const defaultTextSize = 100

// loadTextSize applies the saved text size, and binds its keys. They also work in a dialog and in the welcome.
func (di *desktopIntegration) loadTextSize(state *shell.State) {
	if slices.Contains(settings.TextSizes, state.TextSize) {
		di.viewport.textSize = state.TextSize
	}

	bind := func(key fyne.KeyName, run func()) {
		// Many keyboards need Shift for the plus or the zero.
		for _, shift := range []fyne.KeyModifier{0, fyne.KeyModifierShift} {
			shortcut := &desktop.CustomShortcut{KeyName: key, Modifier: fyne.KeyModifierShortcutDefault | shift}
			di.window.Canvas().AddShortcut(shortcut, widgets.GuardArg(func(fyne.Shortcut) { run() }))
		}
	}
	bind(fyne.KeyPlus, func() { di.stepTextSize(1) })
	bind(fyne.KeyEqual, func() { di.stepTextSize(1) })
	bind(fyne.KeyMinus, func() { di.stepTextSize(-1) })
	bind(fyne.Key0, func() { di.setTextSize(defaultTextSize) })
}

// stepTextSize chooses a neighbor of the current size. It adds no size that the monitor cannot show.
func (di *desktopIntegration) stepTextSize(step int) {
	i := slices.Index(settings.TextSizes, di.viewport.textSize) + step
	if i >= 0 && i < len(settings.TextSizes) && (step < 0 || !di.viewport.limited) {
		di.setTextSize(settings.TextSizes[i])
	}
}

// setTextSize applies and saves a text size.
func (di *desktopIntegration) setTextSize(percent int) {
	if platform.FixedScale() > 0 {
		return
	}

	di.viewport.textSize = percent
	di.viewport.fit()
	di.viewport.onFit()
	di.env.State.TextSize = percent
	di.env.SaveState(func(err error) { widgets.ShowError(di.window, "Cannot save the text size", err) })
}

// showTextSize shows the text size in Settings.
func (v *mainWindow) showTextSize() {
	viewport := v.desktop.viewport
	v.settings.ShowTextSize(viewport.textSize, platform.FixedScale() > 0, viewport.limited)
}
