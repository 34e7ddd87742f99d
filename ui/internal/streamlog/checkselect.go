package streamlog

import (
	"cmp"
	"maps"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const maxOptionsHeight = 320

// checkSelect is a drop-down list of checkboxes. Options can arrive while it is open.
type checkSelect struct {
	widgets.DropDown
	noun             string // in the plural
	single           bool   // a choice replaces the selection
	onOpen, onChange func()

	checked map[string]bool
	options map[string]*option // by value; "" stands for all
	list    *fyne.Container
	note    *widgets.Label
	popup   *widget.PopUp // nil until first opened
}

type option struct {
	*widgets.Clickable
	mark  *widget.Icon
	title *widgets.Label
}

func newCheckSelect(noun string, onOpen, onChange func()) *checkSelect {
	s := &checkSelect{
		noun:     noun,
		onOpen:   onOpen,
		onChange: onChange,
		checked:  map[string]bool{},
		options:  map[string]*option{},
		list:     widgets.VBox(0),
		note:     widgets.Caption(""),
	}
	s.ExtendBaseWidget(s)
	s.setOptions(map[string]string{}, "")
	return s
}

// selection returns the checked values, sorted. An empty result means all.
func (s *checkSelect) selection() []string { return slices.Sorted(maps.Keys(s.checked)) }

// setOptions takes the label of each value, which must include the checked values, and a note
// to show below them. It reuses the options that stay, so that they keep the focus.
func (s *checkSelect) setOptions(labels map[string]string, note string) {
	values := slices.SortedFunc(maps.Keys(labels), func(a, b string) int { return cmp.Compare(labels[a]+a, labels[b]+b) })
	previous := s.options
	s.options = map[string]*option{}
	s.list.Objects = nil
	for _, value := range slices.Compact(append([]string{""}, values...)) {
		o := previous[value]
		if o == nil {
			o = s.newOption(value)
		}
		o.title.Set(cmp.Or(labels[value], "All "+s.noun))
		s.options[value] = o
		s.list.Objects = append(s.list.Objects, o.Clickable)
	}

	if note != "" {
		s.note.Set(note)
		s.list.Objects = append(s.list.Objects, widgets.Padded(s.note, style.SmallGap, 5))
	}
	s.render()
	s.fitMenu()
}

func (s *checkSelect) newOption(value string) *option {
	o := &option{mark: widget.NewIcon(nil), title: widgets.NewLabel("", theme.ColorNameForeground)}
	o.Clickable = widgets.NewClickable(widgets.Padded(widgets.HBoxLeft(o.mark, o.title), style.SmallGap, 5), func() { s.toggle(value) })
	return o
}

// toggle checks or unchecks a value. An empty value clears the selection.
func (s *checkSelect) toggle(value string) {
	if value == "" || s.single {
		clear(s.checked)
	}
	if value == "" || s.checked[value] {
		delete(s.checked, value)
	} else {
		s.checked[value] = true
	}

	if s.single {
		s.closeMenu()
	}
	s.render()
	s.onChange()
}

// set checks only the given options, without calling onChange.
func (s *checkSelect) set(values []string) {
	clear(s.checked)
	for _, value := range values {
		s.checked[value] = true
	}
	s.render()
}

// render updates the field's text and the checkboxes.
func (s *checkSelect) render() {
	selection := s.selection()
	if len(selection) == 0 {
		selection = []string{""}
	}
	s.Selected = s.options[selection[0]].title.Text
	if len(selection) > 1 {
		s.Selected = format.Number(len(selection)) + " " + s.noun
	}
	s.Refresh()

	on, off := theme.CheckButtonCheckedIcon(), theme.CheckButtonIcon()
	if s.single {
		on, off = theme.RadioButtonCheckedIcon(), theme.RadioButtonIcon()
	}
	for value, o := range s.options {
		icon := off
		if slices.Contains(selection, value) {
			icon = on
		}
		if o.mark.Resource != icon {
			o.mark.SetResource(icon)
		}
	}
}

// Tapped opens the list.
func (s *checkSelect) Tapped(*fyne.PointEvent) { widgets.Guard(s.open)() }

// TypedKey opens the list with the same keys as a Select.
func (s *checkSelect) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyDown, fyne.KeyUp, fyne.KeyReturn, fyne.KeyEnter:
		widgets.Guard(s.open)()
	default:
		widgets.ForwardKey(s, e)
	}
}

// TypedRune forwards the character to the window.
func (s *checkSelect) TypedRune(r rune) { widgets.ForwardRune(s, r) }

func (s *checkSelect) open() {
	c := widgets.WindowOf(s).Canvas()
	s.popup = widget.NewPopUp(widgets.MenuFrame(container.NewVScroll(s.list)), c)
	s.popup.ShowAtRelativePosition(fyne.NewPos(0, s.Size().Height), s)
	s.fitMenu()
	c.Focus(s.options[""].Clickable)
	s.onOpen()
}

// fitMenu sizes the open list for its options, and keeps it inside the window.
func (s *checkSelect) fitMenu() {
	if s.popup == nil || !s.popup.Visible() {
		return
	}

	options := s.list.MinSize()
	size := fyne.NewSize(max(options.Width+style.Gap, s.Size().Width), min(options.Height+style.SmallGap, maxOptionsHeight))
	at := fyne.CurrentApp().Driver().AbsolutePositionForObject(s).AddXY(0, s.Size().Height+2)
	at.X = max(1, min(at.X, s.popup.Canvas.Size().Width-size.Width-style.SmallGap))
	s.popup.Resize(size)
	s.popup.Move(at)
	s.list.Resize(options.Max(fyne.NewSize(s.list.Size().Width, 0)))
	widgets.Relayout(s.list)
}

func (s *checkSelect) closeMenu() {
	if s.popup != nil {
		s.popup.Hide()
		s.popup = nil
	}
}
