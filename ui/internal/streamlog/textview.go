package streamlog

import (
	"sort"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console/render"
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
// the visible lines, and tints the names in JSON and CBOR.
type textView struct {
	widgets.RowList
	view  render.View // of kind shell.KindHex, its text is the bytes to dump
	width int         // characters per line
	text  string      // as displayed
	lines []textLine

	anchor, caret int // the ends of the selection, as offsets in text
	dragging      bool
}

func newTextView() *textView {
	t := &textView{}
	t.Configure(&textColumns, lineHeight-1, t)
	t.HideSeparators = true
	t.Resized = func(size fyne.Size) { t.setWidth(int((size.Width - 2*style.Gap) / textWidth("0"))) }
	t.ExtendBaseWidget(t)
	return t
}

func textWidth(text string) float32 {
	return fyne.MeasureText(text, theme.Size(theme.SizeNameCaptionText)+1, fyne.TextStyle{Monospace: true}).Width
}

// content is like Content, which would put only the embedded list on the canvas.
func (t *textView) content() fyne.CanvasObject {
	return container.NewThemeOverride(t, style.ListTheme{})
}

// show displays a view from its start.
func (t *textView) show(view render.View) {
	t.view = view
	t.wrap()
	t.ScrollToTop()
}

func (t *textView) setWidth(chars int) {
	if chars != t.width {
		t.width = chars
		t.wrap()
	}
}

func (t *textView) wrap() {
	t.text = t.view.Text
	if t.view.Kind == shell.KindHex {
		t.text = dump([]byte(t.view.Text), dumpWidth(t.width))
	}

	t.lines = wrapText(t.text, t.width)
	t.anchor, t.caret = 0, 0
	t.Refresh()
}

func (t *textView) selection() string { return t.text[min(t.anchor, t.caret):max(t.anchor, t.caret)] }

// Count implements widgets.RowModel.
func (t *textView) Count() int { return len(t.lines) }

// Row implements widgets.RowModel.
func (t *textView) Row(i int) widgets.RowState {
	line := t.lines[i]
	name := 0
	structured := t.view.Kind == render.KindJSON || t.view.Kind == render.KindCBOR
	if structured && (line.offset == 0 || t.text[line.offset-1] == '\n') {
		name = nameLen(line.text)
	}

	segments := widgets.Highlight([]widgets.Segment{
		{Text: line.text[:name], Color: theme.ColorNamePrimary},
		{Text: line.text[name:], Color: theme.ColorNameForeground},
	}, min(t.anchor, t.caret)-line.offset, max(t.anchor, t.caret)-line.offset, theme.ColorNameSelection)
	for i := range segments {
		segments[i].Text = expandTabs(segments[i].Text)
	}

	focusMark := widgets.GroupLine{Above: t.HasFocus(), Results: t.HasFocus()}
	return widgets.RowState{Segments: segments, GroupLine: focusMark}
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

// SelectRow implements widgets.RowModel. A click clears the selection.
func (t *textView) SelectRow(int) { t.anchor = t.caret }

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

func (t *textView) lineAt(p fyne.Position) int {
	return min(max(int((p.Y+t.GetScrollOffset())/lineHeight), 0), len(t.lines)-1)
}

// offsetAt returns the offset of the character boundary that is nearest to p.
func (t *textView) offsetAt(p fyne.Position) int {
	line := t.lines[t.lineAt(p)]
	runes := []rune(line.text)
	x := p.X - style.Gap - textWidth("0")/2
	n := sort.Search(len(runes), func(n int) bool { return textWidth(expandTabs(string(runes[:n]))) >= x })
	return line.offset + len(string(runes[:n]))
}

// TypedKey scrolls the text.
func (t *textView) TypedKey(e *fyne.KeyEvent) {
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
		t.anchor, t.caret = 0, len(t.text)
		t.Refresh()
	case *fyne.ShortcutCopy:
		if text := t.selection(); text != "" {
			fyne.CurrentApp().Clipboard().SetContent(text)
		}
	default:
		widgets.ForwardShortcut(t, s)
	}
}
