package ui

import (
	"runtime"
	"strconv"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// shortcut is a key binding and its help text.
type shortcut struct {
	keys        string // as printed on the keyboard
	description string
	key         fyne.KeyName // pressed with the platform modifier; empty if a widget handles the keys
	run         func()
}

func (s shortcut) binding() fyne.Shortcut {
	return &desktop.CustomShortcut{KeyName: s.key, Modifier: fyne.KeyModifierShortcutDefault}
}

// shortcuts returns all key bindings of the window. The number keys count the sidebar's items
// from the top.
func (v *mainWindow) shortcuts() []shortcut {
	var list []shortcut
	for i, screen := range v.screens {
		n := strconv.Itoa(i + 1)
		show := func() {
			v.window.Canvas().Unfocus() // the arrow keys then go to the screen's list
			v.showScreen(screen)
		}
		list = append(list, shortcut{withModifier(n), "Show " + screen.Title(), fyne.KeyName(n), show})
	}
	if v.env.Owner != nil {
		list = append(list,
			shortcut{withModifier("F"), "Go to the search or filter", fyne.KeyF, v.focusFilter},
			shortcut{withModifier("G"), "Go to a position or time in a stream", fyne.KeyG, v.focusGoTo},
			shortcut{withModifier("D"), "Add a device", fyne.KeyD, v.addDevice},
		)
	}
	list = append(list, shortcut{withModifier("R"), "Refresh", fyne.KeyR, v.reload})
	if runtime.GOOS != "darwin" { // the application menu takes Cmd+Q
		list = append(list, shortcut{withModifier("Q"), "Quit Hearth", fyne.KeyQ, v.requestQuit})
	}
	return append(list,
		shortcut{withModifier("plus, minus, 0"), "Enlarge, reduce or reset the text size", "", nil},
		shortcut{"Tab, Shift+Tab", "Go to the next or previous control", "", nil},
		shortcut{"Space", "Press a button or toggle a checkbox", "", nil},
		shortcut{"Enter", "Press a button, or else a dialog's main button", "", nil},
		shortcut{"↑ ↓, Page up, Page down", "Select a row", "", nil},
		shortcut{"Home, End", "Select the first or last row", "", nil},
		shortcut{"Shift+F10, " + withModifier("C"), "Open the selected row's menu, or copy the entry", "", nil},
		shortcut{"F3, Shift+F3", "Go to the open entry's next or previous match", "", nil},
		shortcut{"Page up/down, Home, End", "Scroll the page, outside a list or text field", "", nil},
		shortcut{"Esc", "Cancel a dialog, close an entry, or leave a group", "", nil},
		shortcut{"F1 or ?", "Show this list (" + modifierName() + "+F1 while typing)", widgets.HelpKey, v.showHelp},
	)
}

func (v *mainWindow) bindKeys() {
	c := v.window.Canvas()
	for _, s := range v.shortcuts() {
		if s.run != nil {
			c.AddShortcut(s.binding(), widgets.GuardArg(func(fyne.Shortcut) { v.runShortcut(s) }))
		}
	}
	c.SetOnTypedKey(widgets.GuardArg(func(e *fyne.KeyEvent) {
		switch e.Name {
		case widgets.HelpKey:
			v.showHelp()
		case fyne.KeyEscape:
			v.escape()
		case fyne.KeyF3:
			v.stepMatch()
		case fyne.KeyUp, fyne.KeyDown:
			widgets.SelectByKey(c, e)
		}
	}))
	c.SetOnTypedRune(widgets.GuardArg(func(r rune) {
		if r == '?' {
			v.showHelp()
		}
	}))
}

// runShortcut ignores all shortcuts but Quit while a dialog or menu is open.
func (v *mainWindow) runShortcut(s shortcut) {
	if s.key == fyne.KeyQ || v.window.Canvas().Overlays().Top() == nil {
		s.run()
	}
}

// unbindKeys removes the shortcuts before another window replaces this one.
func (v *mainWindow) unbindKeys() {
	c := v.window.Canvas()
	for _, s := range v.shortcuts() {
		c.RemoveShortcut(s.binding())
	}
	c.SetOnTypedRune(widgets.GuardArg(func(rune) {}))
}

// focusFilter focuses the current screen's filter, or that of Streams if it has none.
func (v *mainWindow) focusFilter() {
	type filtered interface{ FilterField() fyne.Focusable }
	if _, ok := v.currentScreen().(filtered); !ok {
		v.showTitle(streamsTitle)
	}
	if screen, ok := v.currentScreen().(filtered); ok {
		v.window.Canvas().Focus(screen.FilterField())
	}
}

func (v *mainWindow) focusGoTo() {
	v.showScreen(v.streams)
	v.streams.FocusGoTo()
}

// showHelp lists the shortcuts unless a dialog is open.
func (v *mainWindow) showHelp() {
	c := v.window.Canvas()
	if c.Overlays().Top() != nil {
		return
	}
	c.Unfocus() // so that Esc and F1 reach the window
	lines := widgets.VBox(2)
	for _, s := range v.shortcuts() {
		lines.Add(widgets.HBox(style.Gap,
			widgets.FixedWidth(170, widgets.Mono(s.keys)),
			widgets.NewLabel(s.description, style.ColorMuted),
		))
	}
	widgets.ShowDialog(v.window, "Keyboard shortcuts of Hearth "+v.version, fyne.Size{}, lines, v.manualButton(), widgets.CloseButton())
}

// escape cancels the top dialog, or else passes the key to Streams.
func (v *mainWindow) escape() {
	closed := widgets.CloseTopDialog(v.window.Canvas())
	if !closed && v.shows(v.streams) {
		v.streams.Escape()
	}
}

// stepMatch goes to the next match in the open entry, or with Shift to the previous match.
func (v *mainWindow) stepMatch() {
	if !v.shows(v.streams) || v.window.Canvas().Overlays().Top() != nil {
		return
	}

	step := 1
	if d, ok := fyne.CurrentApp().Driver().(desktop.Driver); ok && d.CurrentKeyModifiers()&fyne.KeyModifierShift != 0 {
		step = -1
	}
	v.streams.StepMatch(step)
}

func withModifier(key string) string { return modifierName() + "+" + key }

// modifierName returns the label of the platform's shortcut modifier.
func modifierName() string {
	if runtime.GOOS == "darwin" {
		return "Cmd"
	}
	return "Ctrl"
}
