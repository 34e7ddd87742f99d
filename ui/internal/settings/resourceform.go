package settings

import (
	"errors"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const (
	dialogWidth = 560

	// maxErrorLen is in characters. It fits a certificate error with its fingerprint.
	maxErrorLen = 400
)

// statusLine is a message that is hidden until it is first set.
type statusLine struct {
	text     *widgets.Paragraph
	relayout func()
}

func (s statusLine) show(text string, color fyne.ThemeColorName) {
	s.text.SetColored(text, color)
	s.text.Show()
	s.relayout()
}

func (s statusLine) showError(err error) {
	s.show(format.Shorten(format.Error(err), maxErrorLen), theme.ColorNameError)
}

// resourceForm is a dialog that saves one change. It stays open if the change is refused.
type resourceForm struct {
	tab    *alertsPage
	dialog *widgets.PagedDialog
	page   *fyne.Container
	status statusLine
	focus  fyne.Focusable
	change func() (admin.ResourceChange, error) // reads the fields
}

func (t *alertsPage) newForm(title string) *resourceForm {
	f := &resourceForm{tab: t, dialog: widgets.NewPagedDialog(t.window, title, dialogWidth, func() {}), page: widgets.Page()}
	f.status = statusLine{widgets.NewMessage(theme.ColorNameError), f.relayout}
	return f
}

func (f *resourceForm) relayout() { f.dialog.Show(f.page, f.focus) }

// addEntry appends a text field that saves on Enter. The first one gets the focus.
func (f *resourceForm) addEntry(label, placeholder string) (entry *widgets.Entry, row fyne.CanvasObject) {
	entry = widgets.NewEntry()
	entry.PlaceHolder = placeholder
	entry.OnSubmitted = widgets.GuardArg(func(string) { f.save() })
	if f.focus == nil {
		f.focus = entry
	}
	row = widgets.Field(label, entry)
	f.page.Objects = append(f.page.Objects, row) // Add would render the entry before it is configured
	return entry, row
}

// addName returns a function that reads the name of an item. It appends a field only for
// a new item, whose current name is empty.
func (f *resourceForm) addName(current, placeholder string, taken func(name string) bool) func() (string, error) {
	if current != "" {
		f.page.Add(widgets.Field("Name", truncated(widgets.Bold(current))))
		return func() (string, error) { return current, nil }
	}
	entry, _ := f.addEntry("Name", placeholder)
	return func() (string, error) {
		name := strings.TrimSpace(entry.Text)
		if name == "" {
			return "", errors.New("enter a name")
		}
		if taken(name) {
			return "", fmt.Errorf("the name “%s” is already in use", name)
		}
		return name, nil
	}
}

// open shows the dialog with a hint below the fields, and optional further buttons.
func (f *resourceForm) open(hint string, buttons ...fyne.CanvasObject) {
	buttons = append(buttons, widgets.NewButton("Cancel", f.dialog.Close), widgets.PrimaryButton("Save", f.save))
	f.page.Objects = append(f.page.Objects, widgets.SmallPrint(hint), f.status.text, widgets.ButtonRow(buttons...))
	if f.dialog.Open() {
		f.relayout()
	}
}

func (f *resourceForm) save() {
	change, err := f.change()
	if err != nil {
		f.status.showError(err)
		return
	}
	f.tab.apply(change, f.dialog.Close, f.status.showError)
}
