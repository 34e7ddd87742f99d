package settings

import (
	"strconv"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// textField is a setting that is saved on Enter or when its field loses the focus.
// Rejected input stays in the field, with the reason below it.
type textField struct {
	*shell.TextSetting
	screen  *Screen
	submit  func(done func(error)) // saves the edited input
	edited  bool                   // since the last attempt to save
	failure *widgets.Paragraph
}

// newTextField returns a field for a setting of the relay. change converts the edited input.
func (v *Screen) newTextField(change func() (admin.Change, error)) *textField {
	return v.newField(func(done func(error)) {
		c, err := change()
		if err != nil {
			v.showError(err)
			done(err)
			return
		}
		v.save(c, done)
	})
}

func (v *Screen) newField(submit func(done func(error))) *textField {
	f := &textField{screen: v, submit: submit, failure: widgets.NewMessage(theme.ColorNameError)}
	f.TextSetting = shell.NewTextSetting(func() {
		f.edited = true
		if f.failure.Visible() {
			v.clearStatus()
			f.showFailure(nil)
		}
	})
	f.Entry.OnSubmitted = widgets.GuardArg(func(string) { f.save() })
	f.Entry.OnLeave = func() {
		if f.edited {
			f.save()
		}
	}
	return f
}

func (f *textField) save() {
	f.edited = false
	if f.Changed() == nil {
		return
	}
	typed := f.Entry.Text
	f.submit(func(err error) {
		f.showFailure(err)
		if err == nil {
			f.Saved = typed // so that Show replaces it with the relay's spelling
		}
	})
}

func (f *textField) showFailure(err error) {
	if f.failure.SetOrHide(format.Error(err)) {
		f.screen.body.Refresh()
	}
}

func (f *textField) showNumber(n admin.Value[int]) {
	f.Show(strconv.Itoa(n.Value), n.Origin, n.Fixed())
}

func (f *textField) row(title, hint string) fyne.CanvasObject {
	return shell.FormRow(title, hint, f.Stack, f.Origin, f.failure)
}

func (f *textField) numberRow(title, hint string) fyne.CanvasObject {
	return shell.FormRow(title, hint, widgets.HBoxLeft(widgets.FixedWidth(110, f.Stack)), f.Origin, f.failure)
}
