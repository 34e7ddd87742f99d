package streamlog

import (
	"slices"
	"sort"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/relay/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// textMenuFunc shows a menu that starts with items. The field is empty if the pointer is on none.
type textMenuFunc func(field string, at fyne.Position, items []*fyne.MenuItem)

func (t *textView) selection() browse.Range {
	return browse.Range{Start: min(t.anchor, t.caret), End: max(t.anchor, t.caret)}
}

// setSelection also takes the focus, so that Ctrl+C copies the selection.
func (t *textView) setSelection(r browse.Range) {
	t.anchor, t.caret = r.Start, r.End
	widgets.WindowOf(t).Canvas().Focus(t)
	t.Refresh()
}

// copySelection copies the text as it is shown. But a whole value has no escapes, and the whole text
// is complete and stays valid JSON.
func (t *textView) copySelection() {
	s := t.selection()
	text := t.Text[s.Start:s.End]
	isAll := len(text) == len(t.Text) && t.view.Kind != shell.KindHex
	switch v, ok := t.valueAt(s.Start); {
	case ok && v.Range == s:
		_, text = t.Field(v)
	case isAll && t.view.Cut:
		text = t.view.copiedText()
	case isAll:
		text = t.view.Text
	}
	fyne.CurrentApp().Clipboard().SetContent(text)
}

// valueAt returns the value whose member holds an offset, or follows it after spaces.
func (t *textView) valueAt(offset int) (browse.Value, bool) {
	i := sort.Search(len(t.Values), func(i int) bool { return t.Values[i].Member.End >= offset })
	if i == len(t.Values) {
		return browse.Value{}, false
	}

	v := t.Values[i]
	before := t.Text[offset:max(offset, v.Member.Start)]
	return v, strings.TrimLeft(before, " ") == ""
}

// valueOrWordAt returns the place of the value at an offset. Without a value, it takes the word.
func (t *textView) valueOrWordAt(offset int) browse.Range {
	if v, ok := t.valueAt(offset); ok {
		return v.Range
	}

	return wordAt(t.Text, offset)
}

// openMenu offers the actions for the value at an offset. It selects that value, unless the offset is
// in the selection.
func (t *textView) openMenu(offset int, at fyne.Position) {
	value := t.valueOrWordAt(offset)
	s := t.selection()
	if s.Start == s.End || offset < s.Start || offset > s.End {
		s = value
	}
	t.setSelection(s)

	text := t.Text[value.Start:value.End]
	field := ""
	if v, ok := t.valueAt(offset); ok {
		field, text = t.Field(v)
	}

	copyItem := func(label string, text func() string) *fyne.MenuItem {
		return widgets.NewMenuItem(label, func() { fyne.CurrentApp().Clipboard().SetContent(text()) })
	}
	var items []*fyne.MenuItem
	if text != "" {
		items = append(items, copyItem("Copy value", func() string { return text }))
	}
	if s != value {
		items = slices.Insert(items, 0, widgets.NewMenuItem("Copy selection", t.copySelection))
	}
	t.onMenu(field, at, append(items, copyItem("Copy all", t.view.copiedText)))
}

// openMenuByKey opens the menu for the selection, or else for the current match or the first visible line.
func (t *textView) openMenuByKey() {
	if len(t.lines) == 0 {
		return
	}

	offset := t.lines[t.lineAt(fyne.Position{})].offset
	switch {
	case t.anchor != t.caret:
		offset = t.selection().Start
	case len(t.Matches) > 0:
		offset = t.Matches[t.match].Start
	}

	line := t.lineOf(offset)
	t.ScrollTo(line)
	bottom := float32(line+1)*lineHeight - t.GetScrollOffset()
	t.openMenu(offset, fyne.CurrentApp().Driver().AbsolutePositionForObject(t).AddXY(style.Gap, bottom))
}

// Dragged extends the selection.
func (t *textView) Dragged(e *fyne.DragEvent) {
	if len(t.lines) == 0 {
		return
	}
	if !t.dragging {
		widgets.WindowOf(t).Canvas().Focus(t)
		t.dragging = true
		t.anchor = t.offsetAt(e.Position.Subtract(e.Dragged))
	}

	t.caret = t.offsetAt(e.Position)
	t.ScrollTo(t.lineAt(e.Position))
}

// DragEnd implements fyne.Draggable.
func (t *textView) DragEnd() { t.dragging = false }
