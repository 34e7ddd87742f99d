package ruleeditor

import (
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	labelWidth = 92
	shortWidth = 170 // fits a duration, a time or a number
)

// form is a scrolling column of rows whose controls write directly to a definition.
type form struct {
	onEdit  func()
	rows    []*row
	column  *fyne.Container
	scroll  *container.Scroll
	content fyne.CanvasObject
}

func newForm(onEdit func()) *form {
	f := &form{onEdit: onEdit, column: widgets.VBox(style.SmallGap)}
	f.scroll = widgets.NewScroll(widgets.Padded(widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth), f.column), style.Gap, 12))
	f.content = container.NewStack(f.scroll, widgets.NewScrollForwarder(f.scroll))
	return f
}

// row is a label, a control and the control's error.
type row struct {
	form    *form
	place   string      // path of the value in the source, as in admin.Mistake
	applies func() bool // reports whether the row is shown
	edited  bool        // errors are shown even before Save
	focus   fyne.Focusable

	label     *widgets.Label
	control   *fyne.Container
	errorText *widgets.Paragraph
	content   *fyne.Container
}

func always() bool { return true }

// add appends a row without a control.
func (f *form) add(label, place string, applies func() bool) *row {
	r := &row{
		form: f, place: place, applies: applies,
		label: widgets.NewLabel(label, style.ColorMuted), control: widgets.VBox(4), errorText: widgets.NewMessage(theme.ColorNameError),
	}
	left := container.NewVBox(widgets.FixedWidth(labelWidth, widgets.Padded(r.label, 0, 7)))
	r.content = widgets.VBox(style.SmallGap, container.NewBorder(nil, nil, left, nil, widgets.VBox(4, r.control, r.errorText)))
	f.rows = append(f.rows, r)
	return r
}

// section is like add for the first row of a section.
func (f *form) section(title, place string, applies func() bool) *row {
	r := f.add(title, place, applies)
	r.label.Color, r.label.Style.Bold = theme.ColorNameForeground, true
	if len(f.rows) > 1 {
		r.content.Objects = append([]fyne.CanvasObject{widget.NewSeparator()}, r.content.Objects...)
	}
	return r
}

// layOut shows the rows that apply. Unlike Refresh, it does not redraw every control.
func (f *form) layOut() {
	f.column.Objects = nil
	for _, r := range f.rows {
		if r.applies() {
			f.column.Objects = append(f.column.Objects, r.content)
		}
	}
	for range 2 { // the height of wrapped text is known only after it has a width
		f.column.Layout.Layout(f.column.Objects, f.column.Size())
	}
	f.scroll.Content.Resize(f.scroll.Content.MinSize().Max(f.scroll.Size()))
	canvas.Refresh(f.column)
}

// showErrors puts each error below its row and returns those that have none. Unless all is
// set, it skips rows that the user has not edited.
func (f *form) showErrors(list mistakes, all bool) (unplaced mistakes) {
	reasons := make(map[*row]string)
	for _, m := range list {
		if r := f.rowAt(m.Place); r == nil {
			unplaced = append(unplaced, m)
		} else if reasons[r] == "" && (all || r.edited) {
			reasons[r] = wording.Sentence(m.Reason)
		}
	}
	for _, r := range f.rows {
		r.errorText.SetOrHide(reasons[r])
	}
	f.layOut()
	return unplaced
}

// rowAt returns the shown row with the longest path that contains place, or nil.
func (f *form) rowAt(place string) (best *row) {
	if place == "stream_id" { // the first stream, which receives the command to save
		place = "streams"
	}
	for _, r := range f.rows {
		if r.place != "" && r.applies() && strings.HasPrefix(place+".", r.place+".") && (best == nil || len(r.place) > len(best.place)) {
			best = r
		}
	}
	return best
}

// goToError reveals the first row with an error and focuses its text field.
func (f *form) goToError() {
	if i := slices.IndexFunc(f.rows, func(r *row) bool { return r.errorText.Visible() }); i >= 0 {
		f.rows[i].reveal()
		widgets.WindowOf(f.content).Canvas().Focus(f.rows[i].focus)
	}
}

// reveal scrolls just far enough to show the row.
func (r *row) reveal() {
	s, top := r.form.scroll, r.content.Position().Y
	bottom := top + r.content.Size().Height + 2*style.Gap
	s.ScrollToOffset(fyne.NewPos(0, min(top, max(s.Offset.Y, bottom-s.Size().Height))))
}

func (r *row) onEdit() {
	r.edited = true
	r.form.onEdit()
	r.reveal() // Fyne does not scroll when Tab moves the focus
}

// bind makes e, which control embeds, edit value.
func (r *row) bind(control fyne.Focusable, e *widget.Entry, value *string, hint string) {
	e.SetPlaceHolder(hint)
	e.SetText(*value)
	e.OnChanged = widgets.GuardArg(func(text string) {
		if *value != text {
			*value = text
			r.onEdit()
		}
	})
	if r.focus == nil {
		r.focus = control
	}
}

// entry adds a text field for value.
func (r *row) entry(value *string, hint string) *row {
	e := widgets.NewEntry()
	r.bind(e, &e.Entry, value, hint)
	r.control.Add(e)
	return r
}

// textArea adds a text field of several lines for value.
func (r *row) textArea(value *string, hint string, lines int) *textArea {
	e := newTextArea()
	e.SetMinRowsVisible(lines)
	r.bind(e, &e.Entry, value, hint)
	r.control.Add(e)
	return e
}

// suggestEntry adds a text field with suggestions for value.
func (r *row) suggestEntry(value *string, hint string, suggestions ...string) *widgets.SuggestEntry {
	e := widgets.NewSuggestEntry(hint)
	r.bind(e, &e.Entry, value, hint)
	e.Suggest(suggestions)
	r.control.Add(e)
	return e
}

// tickEntry adds a text field with a tick list for value, which is separated by commas.
func (r *row) tickEntry(value *string, hint string) *widgets.SuggestEntry {
	e := r.suggestEntry(value, hint)
	e.Split = splitNames
	return e
}

// duration adds a short text field for a duration.
func (r *row) duration(value *string, hint string) {
	r.suggestEntry(value, hint, "1 minute", "5 minutes", "15 minutes", "1 hour", "1 day", "25 hours", "7 days")
	r.shorten()
}

// shorten limits the width of the row's control.
func (r *row) shorten() { r.control.Layout = widgets.MaxWidth(shortWidth) }

// addChoice adds a drop-down list for value. An unlisted value shows the first option.
func addChoice[T comparable](r *row, value *T, options []widgets.Option[T]) *widgets.DropDown {
	var s *widgets.DropDown
	s = widgets.NewDropDown(widgets.OptionNames(options), func(string) {
		*value = options[s.SelectedIndex()].Value
		r.onEdit()
	})
	s.Selected = widgets.OptionName(options, *value, options[0].Name)
	r.control.Add(s)
	return s
}
