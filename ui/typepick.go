package ui

import (
	"maps"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console/render"
)

const (
	allTypes = "All types"

	maxTypeListHeight = 320
)

// typeSelect is a drop-down list with a checkbox for each event type.
type typeSelect struct {
	widget.Select
	onChange func()
	checked  map[string]bool
	types    []string
	lines    []*typeOption
	list     *fyne.Container
	popup    *widget.PopUp // nil until first opened
}

type typeOption struct {
	*clickable
	mark *widget.Icon
	name string // empty for all types
}

func newTypeSelect(onChange func()) *typeSelect {
	p := &typeSelect{onChange: onChange, checked: make(map[string]bool), list: vBox(0)}
	p.PlaceHolder = allTypes
	p.ExtendBaseWidget(p)
	p.setTypes(nil)
	return p
}

// selection returns the checked types, sorted. An empty result means all types.
func (p *typeSelect) selection() []string { return slices.Sorted(maps.Keys(p.checked)) }

// setTypes replaces the options. Checked types are kept, so that the filter does not change.
func (p *typeSelect) setTypes(types []string) {
	all := slices.Concat([]string{""}, types, p.selection())
	slices.Sort(all)
	all = slices.Compact(all)
	if slices.Equal(p.types, all) {
		return
	}
	p.types = all
	p.lines = nil
	p.list.RemoveAll()
	for _, name := range all {
		line := p.newLine(name)
		p.lines = append(p.lines, line)
		p.list.Add(line.clickable)
	}
	p.render()
}

func (p *typeSelect) newLine(name string) *typeOption {
	l := &typeOption{mark: widget.NewIcon(theme.CheckButtonIcon()), name: name}
	title := newLabel(allTypes, theme.ColorNameForeground)
	if name != "" {
		title.set(render.Line(name, maxLineLen))
	}
	l.clickable = newClickable(padded(hBoxLeft(l.mark, title), smallGap, 5), func() { p.toggle(name) })
	return l
}

// toggle checks or unchecks a type. An empty name clears the selection.
func (p *typeSelect) toggle(name string) {
	switch {
	case name == "":
		clear(p.checked)
	case p.checked[name]:
		delete(p.checked, name)
	default:
		p.checked[name] = true
	}
	p.render()
	p.onChange()
}

func (p *typeSelect) clear() {
	if len(p.checked) > 0 {
		p.toggle("")
	}
}

// render updates the field's text and the checkboxes.
func (p *typeSelect) render() {
	selection := p.selection()
	switch len(selection) {
	case 0:
		p.Selected = allTypes
	case 1:
		p.Selected = render.Line(selection[0], maxLineLen)
	default:
		p.Selected = plural(len(selection), "type", "types")
	}
	p.Refresh()
	for _, l := range p.lines {
		icon := theme.CheckButtonIcon()
		if l.name == "" && len(selection) == 0 || p.checked[l.name] {
			icon = theme.CheckButtonCheckedIcon()
		}
		l.mark.SetResource(icon)
	}
}

// Tapped opens the list.
func (p *typeSelect) Tapped(*fyne.PointEvent) { guard(p.open)() }

// TypedKey opens the list with the same keys as a Select.
func (p *typeSelect) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyDown, fyne.KeyUp, fyne.KeyReturn, fyne.KeyEnter:
		guard(p.open)()
	default:
		forwardKey(p, e)
	}
}

// TypedRune forwards the character to the window.
func (p *typeSelect) TypedRune(r rune) { forwardRune(p, r) }

func (p *typeSelect) open() {
	c := fyne.CurrentApp().Driver().CanvasForObject(p)
	if c == nil {
		return
	}
	p.popup = widget.NewPopUp(container.NewVScroll(p.list), c)
	minSize := p.list.MinSize()
	p.popup.ShowAtRelativePosition(fyne.NewPos(0, p.Size().Height), p)
	p.popup.Resize(fyne.NewSize(max(minSize.Width+gap, p.Size().Width), min(minSize.Height+smallGap, maxTypeListHeight)))
	c.Focus(p.lines[0].clickable)
}

// closeMenu closes the list and reports whether it was open.
func (p *typeSelect) closeMenu() bool {
	if p.popup == nil || !p.popup.Visible() {
		return false
	}
	p.popup.Hide()
	return true
}
