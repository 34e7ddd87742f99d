package widgets

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// pageFraction is how much of a viewport Page Up and Page Down scroll. The rest stays in
// view, so that the reader keeps the place.
const pageFraction = 0.875

// ScrollByKey scrolls the page or the top dialog for Page Up, Page Down, Home and End, and
// reports whether it used the key. A focused text field or RowList keeps these keys.
func ScrollByKey(c fyne.Canvas, key fyne.KeyName) bool {
	if keepsPageKeys(c.Focused()) {
		return false
	}
	v := activeViewport(c)
	if v == nil {
		return false
	}

	page := pageFraction * v.Size().Height
	switch key {
	case fyne.KeyPageUp:
		v.scrollTo(v.offset() - page)
	case fyne.KeyPageDown:
		v.scrollTo(v.offset() + page)
	case fyne.KeyHome:
		v.scrollTo(0)
	case fyne.KeyEnd:
		v.scrollTo(v.contentHeight())
	default:
		return false
	}
	return true
}

// SelectByKey gives the keyboard and an arrow key to the window's first list, unless a control or a
// dialog has the keyboard.
func SelectByKey(c fyne.Canvas, e *fyne.KeyEvent) {
	if c.Focused() != nil || c.Overlays().Top() != nil {
		return
	}

	for _, v := range viewports(c) {
		list, _ := v.(listViewport)
		if list.rows == nil {
			continue
		}

		hadSelection := list.rows.rows.SelectedRow() >= 0 // otherwise the focus selects a row
		c.Focus(list.rows)
		if hadSelection {
			list.rows.TypedKey(e)
		}
		return
	}
}

func keepsPageKeys(focused fyne.Focusable) bool {
	_, isField := focused.(interface{ SetPlaceHolder(text string) })
	_, isList := focused.(embeddedList)
	return isField || isList
}

// RevealFocus scrolls the focused control into view. A control that is too high for that
// shows its top.
func RevealFocus(c fyne.Canvas) {
	focused, ok := c.Focused().(fyne.CanvasObject)
	if !ok {
		return
	}

	for _, v := range slices.Backward(viewports(c)) {
		s, ok := v.(scrollViewport)
		if !ok || !s.contains(focused) {
			continue
		}
		y := absoluteY(focused) - absoluteY(s.Content)
		top := y - style.Gap
		bottom := y + focused.Size().Height + style.Gap
		v.scrollTo(min(top, max(v.offset(), bottom-v.Size().Height)))
	}
}

// activeViewport returns the innermost scroller around the focus that can scroll, or else the
// largest viewport that can scroll, or nil.
func activeViewport(c fyne.Canvas) viewport {
	focused, hasFocus := c.Focused().(fyne.CanvasObject)
	var largest viewport
	for _, v := range slices.Backward(viewports(c)) {
		s, isScroller := v.(scrollViewport)
		switch {
		case v.contentHeight() <= v.Size().Height:
		case hasFocus && isScroller && s.contains(focused):
			return v
		case largest == nil || area(v) >= area(largest):
			largest = v
		}
	}
	return largest
}

func area(v viewport) float32 { return v.Size().Width * v.Size().Height }
