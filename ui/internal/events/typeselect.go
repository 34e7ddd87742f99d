package events

import (
	"maps"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	allTypes = "All types"

	maxTypeListHeight = 320
)

// typeSelect is a drop-down list with a checkbox for each event type.
type typeSelect struct {
	widgets.DropDown
	onChange func()
	checked  map[string]bool
	types    []string
	lines    []*typeOption
	list     *fyne.Container
	popup    *widget.PopUp // nil until first opened
}

type typeOption struct {
	*widgets.Clickable
	mark *widget.Icon
	name string // empty for all types
}

func newTypeSelect(onChange func()) *typeSelect {
	s := &typeSelect{onChange: onChange, checked: make(map[string]bool), list: widgets.VBox(0)}
	s.PlaceHolder = allTypes
	s.ExtendBaseWidget(s)
	s.setTypes(nil)
	return s
}

// selection returns the checked types, sorted. An empty result means all types.
func (s *typeSelect) selection() []string { return slices.Sorted(maps.Keys(s.checked)) }

// setTypes replaces the options. Checked types are kept, so that the filter does not
// change.
func (s *typeSelect) setTypes(types []string) {
	all := slices.Concat([]string{""}, types, s.selection())
	slices.Sort(all)
	all = slices.Compact(all)
	if slices.Equal(s.types, all) {
		return
	}
	s.types = all
	s.lines = nil
	s.list.RemoveAll()
	for _, name := range all {
		line := s.newLine(name)
		s.lines = append(s.lines, line)
		s.list.Add(line.Clickable)
	}
	s.render()
}

func (s *typeSelect) newLine(name string) *typeOption {
	l := &typeOption{mark: widget.NewIcon(theme.CheckButtonIcon()), name: name}
	title := widgets.NewLabel(allTypes, theme.ColorNameForeground)
	if name != "" {
		title.Set(render.Line(name, format.MaxLineLen))
	}
	l.Clickable = widgets.NewClickable(widgets.Padded(widgets.HBoxLeft(l.mark, title), style.SmallGap, 5), func() { s.toggle(name) })
	return l
}

// toggle checks or unchecks a type. An empty name clears the selection.
func (s *typeSelect) toggle(name string) {
	switch {
	case name == "":
		clear(s.checked)
	case s.checked[name]:
		delete(s.checked, name)
	default:
		s.checked[name] = true
	}
	s.render()
	s.onChange()
}

func (s *typeSelect) clear() {
	if len(s.checked) > 0 {
		s.toggle("")
	}
}

// render updates the field's text and the checkboxes.
func (s *typeSelect) render() {
	selection := s.selection()
	switch len(selection) {
	case 0:
		s.Selected = allTypes
	case 1:
		s.Selected = render.Line(selection[0], format.MaxLineLen)
	default:
		s.Selected = format.Plural(len(selection), "type", "types")
	}
	s.Refresh()
	for _, l := range s.lines {
		icon := theme.CheckButtonIcon()
		if l.name == "" && len(selection) == 0 || s.checked[l.name] {
			icon = theme.CheckButtonCheckedIcon()
		}
		l.mark.SetResource(icon)
	}
}

// Tapped opens the list.
func (s *typeSelect) Tapped(*fyne.PointEvent) { widgets.Guard(s.open)() }

// TypedKey opens the list with the same keys as a Select.
func (s *typeSelect) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyDown, fyne.KeyUp, fyne.KeyReturn, fyne.KeyEnter:
		widgets.Guard(s.open)()
	default:
		widgets.ForwardKey(s, e)
	}
}

// TypedRune forwards the character to the window.
func (s *typeSelect) TypedRune(r rune) { widgets.ForwardRune(s, r) }

func (s *typeSelect) open() {
	c := fyne.CurrentApp().Driver().CanvasForObject(s)
	if c == nil {
		return
	}
	s.popup = widget.NewPopUp(widgets.MenuFrame(container.NewVScroll(s.list)), c)
	minSize := s.list.MinSize()
	s.popup.ShowAtRelativePosition(fyne.NewPos(0, s.Size().Height), s)
	s.popup.Resize(fyne.NewSize(max(minSize.Width+style.Gap, s.Size().Width), min(minSize.Height+style.SmallGap, maxTypeListHeight)))
	c.Focus(s.lines[0].Clickable)
}

// closeMenu closes the list and reports whether it was open.
func (s *typeSelect) closeMenu() bool {
	if s.popup == nil || !s.popup.Visible() {
		return false
	}
	s.popup.Hide()
	return true
}
