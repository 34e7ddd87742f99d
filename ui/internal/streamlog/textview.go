package streamlog

import (
	"slices"
	"sort"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// lineHeight is the distance between the lines of a textView.
const lineHeight = 18

var textColumns = widgets.Columns{MinFlexWidth: 10, List: []widgets.Column{{
	Style: fyne.TextStyle{Monospace: true}, Color: theme.ColorNameForeground,
}}}

// textView shows wrapped monospace text that the user can select. Unlike a label, it lays out only
// the visible lines, tints the names in JSON and CBOR, and marks the matches of a search.
type textView struct {
	widgets.RowList
	browse.Display
	view   entryView // of kind shell.KindHex, its text is the bytes to dump
	width  int       // characters per line
	lines  []textLine
	match  int // the index of the current match
	onMenu textMenuFunc
	ring   widgets.FocusRing

	anchor, caret int // the ends of the selection, as offsets in Text
	dragging      bool
}

func newTextView(onMenu textMenuFunc) *textView {
	t := &textView{onMenu: onMenu}
	t.Configure(&textColumns, lineHeight-1, t)
	t.HideSeparators = true
	t.Resized = func(size fyne.Size) { t.setWidth(int((size.Width - 2*style.Gap) / textWidth("0"))) }

	update := t.UpdateItem
	t.CreateItem = func() fyne.CanvasObject { return newTextRow(t) }
	t.UpdateItem = func(i int, o fyne.CanvasObject) { update(i, o.(*textRow).row) }
	t.ExtendBaseWidget(t)
	return t
}

// FocusGained shows the ring around all lines, because no line is selected.
func (t *textView) FocusGained() { t.ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (t *textView) FocusLost() { t.ring.SetFocused(false) }

// CreateRenderer implements fyne.Widget.
func (t *textView) CreateRenderer() fyne.WidgetRenderer {
	return t.ring.WrapRenderer(t.RowList.CreateRenderer())
}

func textWidth(text string) float32 {
	return fyne.MeasureText(text, theme.Size(theme.SizeNameCaptionText)+1, fyne.TextStyle{Monospace: true}).Width
}

// content is like Content, which would put only the embedded list on the canvas.
func (t *textView) content() fyne.CanvasObject {
	return container.NewThemeOverride(t, style.ListTheme{})
}

// show displays a view from its start.
func (t *textView) show(view entryView) {
	t.view = view
	t.Display = view.display
	t.match = 0
	t.anchor, t.caret = 0, 0
	t.wrap()
	t.ScrollToTop()
}

// setWidth wraps the text again, and keeps its first visible line.
func (t *textView) setWidth(chars int) {
	if chars == t.width {
		return
	}
	top := 0
	if len(t.lines) > 0 {
		top = t.lines[t.lineAt(fyne.Position{})].offset
	}

	t.width = chars
	t.wrap()
	t.ScrollToOffset(float32(t.lineOf(top)) * lineHeight)
}

func (t *textView) wrap() {
	if t.view.Kind == shell.KindHex {
		t.Text = dump([]byte(t.view.Text), dumpWidth(t.width))
		t.anchor, t.caret = 0, 0
	}

	t.lines = wrapText(t.Text, t.width, t.continuesValue)
	t.Refresh()
}

// continuesValue reports whether an offset is within a value, after its start.
func (t *textView) continuesValue(offset int) bool {
	v, ok := t.valueAt(offset)
	return ok && v.Start < offset && offset <= v.End
}

// lineOf returns the index of the line that holds an offset.
func (t *textView) lineOf(offset int) int {
	return sort.Search(len(t.lines), func(i int) bool { return t.lines[i].offset > offset }) - 1
}

// stepMatch makes another match the current one, and scrolls to it. The first match follows the last.
func (t *textView) stepMatch(step int) {
	count := len(t.Matches)
	if count == 0 {
		return
	}

	t.match = (t.match + step + count) % count
	t.Refresh()

	line := t.lineOf(t.Matches[t.match].Start)
	y := float32(line)*lineHeight - t.GetScrollOffset()
	if y < 0 || y+lineHeight > t.Size().Height {
		t.Center(line)
	}
}

// Count implements widgets.RowModel.
func (t *textView) Count() int { return len(t.lines) }

// Row implements widgets.RowModel.
func (t *textView) Row(i int) widgets.RowState {
	line := t.lines[i]
	name := 0
	structured := t.view.Kind == render.KindJSON || t.view.Kind == render.KindCBOR
	startsLine := line.offset == 0 || t.Text[line.offset-1] == '\n'
	if structured && startsLine && !t.continuesValue(line.offset) {
		name = nameLen(line.text)
	}

	segments := []widgets.Segment{
		{Text: line.text[:name], Color: theme.ColorNamePrimary},
		{Text: line.text[name:], Color: theme.ColorNameForeground},
	}
	highlight := func(r browse.Range, fill fyne.ThemeColorName) {
		segments = widgets.Highlight(segments, r.Start-line.offset, r.End-line.offset, fill)
	}

	first := sort.Search(len(t.Matches), func(m int) bool { return t.Matches[m].End > line.offset })
	for m := first; m < len(t.Matches) && t.Matches[m].Start < line.offset+len(line.text); m++ {
		fill := style.ColorMatch
		if m == t.match {
			fill = style.ColorCurrent
		}
		highlight(t.Matches[m], fill)
	}
	highlight(t.selection(), theme.ColorNameSelection)

	for i := range segments {
		segments[i].Text = expandTabs(segments[i].Text)
	}
	if line.indent > 0 {
		segments = slices.Insert(segments, 0, widgets.Segment{Text: strings.Repeat(" ", line.indent), Color: style.ColorNone})
	}

	return widgets.RowState{Segments: segments}
}

// nameLen returns the length of the member name that starts a line of indented JSON, or 0.
func nameLen(line string) int {
	quoted := false
	for i := 0; i < len(line); i++ {
		switch {
		case line[i] == '\\':
			i++
		case line[i] == '"':
			quoted = !quoted
		case line[i] == ':' && !quoted:
			return i
		}
	}
	return 0
}

func expandTabs(text string) string {
	return strings.ReplaceAll(text, "\t", strings.Repeat(" ", tabWidth))
}

// SelectedRow implements widgets.RowModel.
func (t *textView) SelectedRow() int { return -1 }

// SelectRow implements widgets.RowModel. A textRow takes the clicks.
func (t *textView) SelectRow(int) {}

func (t *textView) lineAt(p fyne.Position) int {
	return min(max(int((p.Y+t.GetScrollOffset())/lineHeight), 0), len(t.lines)-1)
}

// offsetAt returns the offset of the character boundary that is nearest to p.
func (t *textView) offsetAt(p fyne.Position) int {
	line := t.lines[t.lineAt(p)]
	runes := []rune(line.text)
	x := p.X - style.Gap - textWidth("0")*(float32(line.indent)+0.5)
	n := sort.Search(len(runes), func(n int) bool { return textWidth(expandTabs(string(runes[:n]))) >= x })
	return line.offset + len(string(runes[:n]))
}

// TypedKey scrolls the text, or opens the menu.
func (t *textView) TypedKey(e *fyne.KeyEvent) {
	if widgets.IsMenuKey(e.Name) {
		widgets.Guard(t.openMenuByKey)()
		return
	}

	page := t.Size().Height - lineHeight
	all := float32(len(t.lines)) * lineHeight
	steps := map[fyne.KeyName]float32{
		fyne.KeyUp: -lineHeight, fyne.KeyDown: lineHeight,
		fyne.KeyPageUp: -page, fyne.KeyPageDown: page,
		fyne.KeyHome: -all, fyne.KeyEnd: all,
	}

	if step, ok := steps[e.Name]; ok {
		t.ScrollToOffset(t.GetScrollOffset() + step)
		return
	}
	widgets.ForwardKey(t, e)
}

// TypedShortcut selects and copies text, and forwards other shortcuts to the window.
func (t *textView) TypedShortcut(s fyne.Shortcut) {
	switch s.(type) {
	case *fyne.ShortcutSelectAll:
		t.anchor, t.caret = 0, len(t.Text)
		t.Refresh()
	case *fyne.ShortcutCopy:
		if t.anchor != t.caret {
			widgets.Guard(t.copySelection)()
		}
	default:
		widgets.ForwardShortcut(t, s)
	}
}
