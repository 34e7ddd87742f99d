package widgets

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// maxMenuHeight fits about ten items. Longer menus scroll.
const maxMenuHeight = 320

// menu is an open pop-up menu. Fyne's has no border, so it blends into a card.
type menu struct {
	widget.BaseWidget
	items  []*Clickable
	active int // -1 for none
	scroll *container.Scroll
	popup  *widget.PopUp
}

// ShowMenu opens a menu below anchor. A checked item is highlighted first.
func ShowMenu(anchor fyne.CanvasObject, items ...*fyne.MenuItem) *widget.PopUp {
	return new(menu).show(WindowOf(anchor).Canvas(), below(anchor), anchor.Size(), items)
}

// ShowMenuAt opens a menu at a position in the window that contains o.
func ShowMenuAt(o fyne.CanvasObject, at fyne.Position, items ...*fyne.MenuItem) *widget.PopUp {
	return new(menu).show(WindowOf(o).Canvas(), at, fyne.Size{}, items)
}

// below returns the position in the window at which the menu of anchor starts.
func below(anchor fyne.CanvasObject) fyne.Position {
	return fyne.CurrentApp().Driver().AbsolutePositionForObject(anchor).AddXY(0, anchor.Size().Height+2)
}

func (m *menu) show(c fyne.Canvas, at fyne.Position, minSize fyne.Size, items []*fyne.MenuItem) *widget.PopUp {
	list := VBox(0)
	m.active = slices.IndexFunc(items, func(item *fyne.MenuItem) bool { return item.Checked })
	m.scroll = container.NewVScroll(list)
	m.ExtendBaseWidget(m)
	for i, item := range items {
		m.items = append(m.items, m.newRow(item))
		list.Objects = append(list.Objects, m.items[i])
	}
	m.scroll.SetMinSize(fyne.NewSize(0, min(list.MinSize().Height, maxMenuHeight)))
	m.popup = widget.NewPopUp(m, c)
	size := m.MinSize().Max(minSize)
	limit := c.Size().Subtract(size).SubtractWidthHeight(style.SmallGap, style.SmallGap)
	m.popup.Resize(size)
	m.popup.ShowAtPosition(fyne.NewPos(max(1, min(at.X, limit.Width)), max(1, min(at.Y, limit.Height))))
	m.activate(m.active)
	c.Focus(m)
	return m.popup
}

func (m *menu) newRow(item *fyne.MenuItem) *Clickable {
	label := NewLabel(item.Label, theme.ColorNameForeground)
	return NewClickable(Padded(label, style.SmallGap, 6), func() {
		m.popup.Hide()
		item.Action()
	})
}

// NewMenuButton returns a button with three dots that opens a menu.
func NewMenuButton(items func() []*fyne.MenuItem) *Button {
	var b *Button
	b = NewIconButton("", theme.MoreHorizontalIcon(), func() { ShowMenu(b, items()...) })
	return b
}

// NewMoreButton is like NewMenuButton with the label "More".
func NewMoreButton(items func() []*fyne.MenuItem) *Button {
	b := NewMenuButton(items)
	b.Text = "More"
	b.Icon = theme.MenuDropDownIcon()
	b.IconPlacement = widget.ButtonIconTrailingText
	return b
}

// activate highlights item i, if it exists, and scrolls to it.
func (m *menu) activate(i int) {
	if i < 0 || i >= len(m.items) {
		return
	}
	m.active = i
	for j, item := range m.items {
		item.SetSelected(i == j)
	}
	top := m.items[i].Position().Y
	bottom := top + m.items[i].Size().Height
	m.scroll.ScrollToOffset(fyne.NewPos(0, min(top, max(m.scroll.Offset.Y, bottom-m.scroll.Size().Height))))
}

// TypedKey implements fyne.Focusable.
func (m *menu) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeyDown:
		m.activate(m.active + 1)
	case fyne.KeyUp:
		m.activate(m.active - 1)
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		if m.active >= 0 {
			m.items[m.active].onTap()
		}
	case fyne.KeyEscape, fyne.KeyTab:
		m.popup.Hide()
	}
}

func (*menu) AcceptsTab() bool { return true }
func (*menu) TypedRune(rune)   {}
func (*menu) FocusGained()     {}
func (*menu) FocusLost()       {}

// CreateRenderer implements fyne.Widget.
func (m *menu) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(menuFrame(m.scroll))
}

// menuFrame draws the border of a pop-up around content.
func menuFrame(content fyne.CanvasObject) *Panel {
	return NewPanel(style.ColorNone, theme.ColorNameInputBorder, style.CornerRadius, Padded(content, 4, 4))
}
