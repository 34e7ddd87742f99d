package widgets

import (
	"cmp"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

const (
	pickerRows     = 11 // further choices scroll
	minPickerWidth = 260
)

// Choice is an item of a [Picker].
type Choice struct {
	Label   string
	Name    string // the text that the filter searches, if that is not Label
	Checked bool
	Choose  func()
}

func (c Choice) name() string { return cmp.Or(c.Name, c.Label) }

// Picker is a pop-up menu for many choices. Typing filters them.
type Picker struct {
	// Choices returns all choices, and a note to show below them.
	Choices func() (choices []Choice, note string)

	// Other, if set, returns the choice for a typed name that is not listed.
	Other func(name string) (c Choice, ok bool)

	// Multiple gives the choices checkboxes, and leaves the menu open after a choice.
	Multiple bool

	open *pickerPopUp // nil until shown
}

// ShowBelow opens the menu below anchor.
func (p *Picker) ShowBelow(anchor fyne.CanvasObject) { p.ShowAt(anchor, below(anchor)) }

// ShowAt opens the menu at a position in the window that contains o.
func (p *Picker) ShowAt(o fyne.CanvasObject, at fyne.Position) {
	m := &pickerPopUp{picker: p, at: at, note: Caption("")}
	m.filter = newPickerFilter(m)
	m.list = widget.NewList(func() int { return len(m.shown) }, m.newRow, m.updateRow)
	m.list.HideSeparators = true
	m.rowHeight = m.newRow().MinSize().Height + theme.Padding()
	m.footer = Padded(m.note, style.SmallGap, 2)
	m.body = container.NewBorder(m.filter, m.footer, nil, nil, m.list)
	m.popup = widget.NewPopUp(menuFrame(m.body), WindowOf(o).Canvas())
	p.open = m

	m.popup.ShowAtPosition(at)
	m.search()
	m.popup.Canvas.Focus(m.filter)
}

// Update shows the current choices, if the menu is open. The highlight stays with its choice.
func (p *Picker) Update() {
	if p.open != nil && p.open.popup.Visible() {
		p.open.update()
	}
}

// Refuse says why a choice had no effect. The reason replaces the open menu's note until the next choice.
func (p *Picker) Refuse(reason string) {
	p.open.refusal = reason
}

// Close closes the menu, and drops its texts, which can be decrypted names.
func (p *Picker) Close() {
	if p.open != nil {
		p.open.popup.Hide()
	}
	p.open = nil
}

// pickerPopUp is an open Picker.
type pickerPopUp struct {
	picker  *Picker
	shown   []Choice
	matches int // the number of shown choices before the typed name
	active  int // the highlighted choice; 0 if none is shown
	refusal string

	at           fyne.Position
	rowHeight    float32
	filter       *pickerFilter
	list         *widget.List
	note         *Label
	footer, body *fyne.Container
	popup        *widget.PopUp
}

func (m *pickerPopUp) typed() string { return strings.TrimSpace(m.filter.Text) }

// update lists the choices that contain all typed words, and then the typed name.
func (m *pickerPopUp) update() {
	var active Choice
	if len(m.shown) > 0 {
		active = m.shown[m.active]
	}

	all, note := m.picker.Choices()
	typed := m.typed()
	words := strings.Fields(strings.ToLower(typed))
	m.shown = slices.DeleteFunc(slices.Clone(all), func(c Choice) bool {
		name := strings.ToLower(c.name())
		return slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
	})
	m.matches = len(m.shown)

	listed := typed == "" || slices.ContainsFunc(m.shown, func(c Choice) bool { return c.name() == typed })
	if !listed && m.picker.Other != nil {
		if c, ok := m.picker.Other(typed); ok {
			m.shown = append(m.shown, c)
		}
	}

	isActive := func(c Choice) bool { return c.name() == active.name() }
	if m.active >= len(m.shown) || !isActive(m.shown[m.active]) {
		m.active = max(0, slices.IndexFunc(m.shown, isActive))
	}

	if len(m.shown) == 0 && (typed != "" || note == "") {
		note = strings.TrimSpace("Nothing matches. " + note)
	}
	color := style.ColorMuted
	if m.refusal != "" {
		note = m.refusal
		color = theme.ColorNameError
	}
	m.note.SetColored(note, color)
	m.footer.Hidden = note == ""
	m.fit(all)
	m.list.Refresh()
}

// fit sizes the menu, and keeps it inside the window. The menu does not move while the filter shortens it.
func (m *pickerPopUp) fit(all []Choice) {
	var longest string
	for _, c := range all {
		if len(c.Label) > len(longest) {
			longest = c.Label
		}
	}

	room := m.popup.Canvas.Size().SubtractWidthHeight(style.SmallGap, style.SmallGap)
	size := m.popup.MinSize() // has one row
	size.Width = max(size.Width, minPickerWidth, fyne.MeasureText(longest, theme.TextSize(), fyne.TextStyle{}).Width+5*style.Gap)
	size.Height += float32(min(max(len(m.shown), 1), pickerRows)-1) * m.rowHeight
	size = size.Min(room)

	m.at = fyne.NewPos(max(1, min(m.at.X, room.Width-size.Width)), max(1, min(m.at.Y, room.Height-size.Height)))
	m.popup.Resize(size)
	m.popup.Move(m.at)
	Relayout(m.body)
}

// search applies the filter. It highlights the shortest match, or without a text the current choice.
func (m *pickerPopUp) search() {
	m.update()

	best := 0
	typed := m.typed()
	for i, c := range m.shown[:m.matches] {
		better := len(c.name()) < len(m.shown[best].name()) || c.name() == typed
		if typed == "" {
			better = c.Checked && !m.picker.Multiple
		}
		if better {
			best = i
		}
	}
	m.activate(best)
}

// activate highlights the choice that is nearest to index i, and scrolls to it.
func (m *pickerPopUp) activate(i int) {
	m.active = max(0, min(i, len(m.shown)-1))
	m.list.ScrollTo(m.active)
	m.list.Refresh()
}

func (m *pickerPopUp) choose(i int) {
	if i >= len(m.shown) {
		return
	}

	if m.picker.Multiple {
		m.active = i
		m.refusal = ""
		m.popup.Canvas.Focus(m.filter)
		m.filter.restart()
	} else {
		m.picker.Close()
	}
	m.shown[i].Choose()
	m.picker.Update()
}

// pickerRow shows a choice.
type pickerRow struct {
	Clickable
	index int
	box   *widget.Icon
	label *Label
}

func (m *pickerPopUp) newRow() fyne.CanvasObject {
	r := &pickerRow{box: widget.NewIcon(nil), label: NewLabel("", theme.ColorNameForeground)}
	r.label.Truncate = true
	r.label.TruncateMiddle = true
	r.configure(Padded(HBoxGrow(style.SmallGap, 1, r.box, r.label), style.SmallGap, 3), func() { m.choose(r.index) })
	r.ExtendBaseWidget(r)
	return r
}

func (m *pickerPopUp) updateRow(i int, o fyne.CanvasObject) {
	c := m.shown[i]
	var icon fyne.Resource
	switch {
	case m.picker.Multiple && c.Checked:
		icon = theme.CheckButtonCheckedIcon()
	case m.picker.Multiple:
		icon = theme.CheckButtonIcon()
	case c.Checked:
		icon = theme.ConfirmIcon()
	}

	r := o.(*pickerRow)
	r.index = i
	r.label.Set(c.Label)
	r.SetSelected(i == m.active)
	if r.box.Resource != icon {
		r.box.SetResource(icon)
	}

	if m.popup.Visible() && m.popup.Canvas.Focused() == nil { // a drag of the scroll bar has ended the focus
		m.popup.Canvas.Focus(m.filter)
	}
}
