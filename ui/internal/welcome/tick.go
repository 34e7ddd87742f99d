package welcome

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// Widths that align a checkbox with the title of its choice, and a note with the checkbox's label.
const (
	checkIndent = textIndent - 7
	noteIndent  = 26
)

// indentTicks lays out the ticks of a choice.
func indentTicks(ticks ...fyne.CanvasObject) fyne.CanvasObject {
	margins := layout.NewCustomPaddedLayout(0, 10, checkIndent, 0)
	return widgets.NewContainer(margins, widgets.VBox(0, ticks...))
}

// tick is a checkbox for a setting, which only the choice applies.
type tick struct {
	check   *widgets.Check
	current bool
	content fyne.CanvasObject
}

// newTick returns a tick that is on, unless the setting has been turned off. note may be empty.
func newTick(label string, setting admin.Value[bool], note string) *tick {
	t := &tick{check: widgets.NewCheck(label, func(bool) {}), current: setting.Value}
	t.check.Checked = setting.Value || setting.Origin == admin.OriginDefault
	if setting.Fixed() {
		t.check.Disable()
	}

	lines := widgets.VBox(0, widgets.HBoxLeft(t.check))
	if note != "" {
		lines.Add(widgets.NewContainer(widgets.LeftMargin(noteIndent), widgets.Caption(note)))
	}
	t.content = lines
	return t
}

// change returns the setting's new value, or nil if it stays.
func (t *tick) change() *bool {
	if t.check.Checked == t.current {
		return nil
	}
	return new(t.check.Checked)
}

// mirror keeps two ticks of one setting equal.
func (t *tick) mirror(other *tick) {
	t.check.OnChanged = widgets.GuardArg(other.check.SetChecked)
	other.check.OnChanged = widgets.GuardArg(t.check.SetChecked)
}

func newShareTick(values admin.Values) *tick {
	if values.Open.Value && !values.RequireKeys {
		t := newTick("Let devices find it, and connect without a key", values.Open, "Open access is on. "+shell.NameVisibleNote)
		t.check.Disable() // Settings has the switch, with its warning
		return t
	}

	note := shell.NameVisibleNote
	if values.Share.Fixed() && !values.Share.Value {
		note = format.OriginNote(values.Share.Origin)
	}
	return newTick("Let the devices that I add connect", values.Share, note)
}

func newLoginTick(login admin.Value[bool]) *tick {
	note := ""
	if !login.Value && login.Origin == admin.OriginFile {
		note = "Another data folder starts at login now. This one would replace it."
	}
	return newTick("Start Hearth when I log in", login, note)
}
