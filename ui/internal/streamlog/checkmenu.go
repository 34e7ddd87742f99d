package streamlog

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const maxOptionsHeight = 320

// checkMenu is a drop-down list of checkboxes. It stays open after a choice, and its items can
// change meanwhile.
type checkMenu struct {
	widgets.DropDown
	single bool // the items are radio buttons
	onOpen func()

	// items returns at least one item, and a note to show below the items.
	items func() (items []checkItem, note string)

	options map[string]*option // by key
	list    *fyne.Container
	popup   *widget.PopUp // nil until opened
}

type checkItem struct {
	key, label string
	checked    bool
	toggle     func()
}

type option struct {
	*widgets.Clickable
	mark  *widget.Icon
	title *widgets.Label
}

func newOption(onTap func()) *option {
	o := &option{mark: widget.NewIcon(nil), title: widgets.NewLabel("", theme.ColorNameForeground)}
	o.Clickable = widgets.NewClickable(widgets.Padded(widgets.HBoxLeft(o.mark, o.title), style.SmallGap, 5), onTap)
	o.InMenu = true
	return o
}

func newCheckMenu(items func() ([]checkItem, string), onOpen func()) *checkMenu {
	m := &checkMenu{items: items, onOpen: onOpen, list: widgets.VBox(0)}
	m.ExtendBaseWidget(m)
	return m
}

// update shows the current items, if the list is open. It reuses the options that stay, so that
// they keep the focus.
func (m *checkMenu) update() {
	if m.popup == nil || !m.popup.Visible() {
		return
	}

	items, note := m.items()
	previous := m.options
	m.options = map[string]*option{}
	m.list.Objects = nil
	for _, item := range items {
		o := previous[item.key]
		if o == nil {
			o = newOption(item.toggle)
		}
		o.title.Set(item.label)
		if icon := m.icon(item.checked); o.mark.Resource != icon {
			o.mark.SetResource(icon)
		}
		m.options[item.key] = o
		m.list.Objects = append(m.list.Objects, o.Clickable)
	}

	if note != "" {
		m.list.Objects = append(m.list.Objects, widgets.Padded(widgets.Caption(note), style.SmallGap, 5))
	}
	m.fitMenu()
}

func (m *checkMenu) icon(checked bool) fyne.Resource {
	switch {
	case m.single && checked:
		return theme.RadioButtonCheckedIcon()
	case m.single:
		return theme.RadioButtonIcon()
	default:
		return widgets.CheckIcon(checked)
	}
}

// Tapped opens the list.
func (m *checkMenu) Tapped(*fyne.PointEvent) { widgets.Guard(m.open)() }

// TypedKey opens the list with the same keys as a Select.
func (m *checkMenu) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyDown, fyne.KeyUp, fyne.KeyReturn, fyne.KeyEnter:
		widgets.Guard(m.open)()
	default:
		widgets.ForwardKey(m, e)
	}
}

// TypedRune forwards the character to the window.
func (m *checkMenu) TypedRune(r rune) { widgets.ForwardRune(m, r) }

func (m *checkMenu) open() {
	c := widgets.WindowOf(m).Canvas()
	m.popup = widget.NewPopUp(widgets.MenuFrame(container.NewVScroll(m.list)), c)
	m.popup.ShowAtRelativePosition(fyne.NewPos(0, m.Size().Height), m)
	m.update()
	c.Focus(m.list.Objects[0].(fyne.Focusable))
	m.onOpen()
}

// fitMenu sizes the open list for its options, and keeps it inside the window.
func (m *checkMenu) fitMenu() {
	options := m.list.MinSize()
	size := fyne.NewSize(max(options.Width+style.Gap, m.Size().Width), min(options.Height+style.SmallGap, maxOptionsHeight))
	at := fyne.CurrentApp().Driver().AbsolutePositionForObject(m).AddXY(0, m.Size().Height+2)
	at.X = max(1, min(at.X, m.popup.Canvas.Size().Width-size.Width-style.SmallGap))
	m.popup.Resize(size)
	m.popup.Move(at)
	m.list.Resize(options.Max(fyne.NewSize(m.list.Size().Width, 0)))
	widgets.Relayout(m.list)
}

// closeMenu also drops the options, which can be decrypted names.
func (m *checkMenu) closeMenu() {
	if m.popup != nil {
		m.popup.Hide()
	}
	m.popup = nil
	m.options = nil
	m.list.Objects = nil
}
