package streamlog

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

const (
	trace      = "Error: \"x\" is locked\r\n\tat open (C:\\app.js:7)\r\n\tat main"
	traceEntry = `{"msg":"failed","pid":7,"path":"\/var\/www","stack":"Error: \"x\" is locked\r\n\tat open (C:\\app.js:7)\r\n\tat main"}`
)

// inPane returns a line of the open entry, and a click on the first place that shows text.
func (s fixture) inPane(text string) (*textRow, *fyne.PointEvent) {
	s.T.Helper()
	t := s.pane.text
	offset := strings.Index(t.Text, text)
	if offset < 0 {
		s.T.Fatalf("the entry lacks %q:\n%s", text, t.Text)
	}

	i := t.lineOf(offset)
	line := t.lines[i]
	x := style.Gap + textWidth(strings.Repeat(" ", line.indent)+expandTabs(line.text[:offset-line.offset])) + 1
	y := (float32(i)+0.5)*lineHeight - t.GetScrollOffset()
	return uitest.FindAll[*textRow](t)[0], &fyne.PointEvent{AbsolutePosition: fyne.CurrentApp().Driver().AbsolutePositionForObject(t).AddXY(x, y)}
}

func (s fixture) rightClickInPane(text string) {
	row, click := s.inPane(text)
	row.TappedSecondary(click)
	s.Drain()
}

func (s fixture) wantClipboard(want string) {
	s.T.Helper()
	if got := fyne.CurrentApp().Clipboard().Content(); got != want {
		s.T.Errorf("copied %q, want %q", got, want)
	}
}

func (s fixture) shortcut(shortcut fyne.Shortcut) {
	s.Canvas.Focused().(fyne.Shortcutable).TypedShortcut(shortcut)
}

func TestStackTraceHasItsLines(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", traceEntry)
	s := openLog(h)
	s.click(0)

	want := []textLine{{text: `  "stack": "Error: "x" is locked`}, {text: "\tat open (C:\\app.js:7)", indent: 4}, {text: "\tat main\"", indent: 4}, {text: "}"}}
	for i, line := range s.pane.text.lines[4:] {
		if line.text != want[i].text || line.indent != want[i].indent {
			t.Errorf("got %+v, want %+v", line, want[i])
		}
	}
	if got := s.pane.text.Row(5).Segments; len(got) != 2 {
		t.Errorf("a line of the trace is tinted like a name: %+v", got)
	}

	if got := s.pane.clipboardText(); got != traceEntry {
		t.Errorf("Copy gives %s", got)
	}
	s.pane.save.Tapped(nil)
	if got := s.saveAs("entry.json"); got != traceEntry {
		t.Errorf("Save gives %s", got)
	}

	s.Canvas.Focus(s.pane.text)
	s.shortcut(&fyne.ShortcutSelectAll{})
	s.shortcut(&fyne.ShortcutCopy{})
	s.wantClipboard(s.pane.view.Text)
}

func TestDoubleClickSelectsAValue(t *testing.T) {
	for _, c := range []struct{ entry, click, want string }{
		{traceEntry, "ailed", "failed"},
		{traceEntry, "pid", "7"},
		{traceEntry, "www", "/var/www"},
		{traceEntry, "app.js", trace},
		{`{"box":{"tags":["a b"]}}`, "box", "box"},
		{`{"box":{"tags":["a b"]}}`, `b"`, "a b"},
		{`{"MESSAGE":[27,91,49,109,104,105]}`, "hi", "hi"},
		{"at=1 url=http://nas/a?b=1&c=2.", "nas", "http://nas/a?b=1&c=2"},
		{"refused src=192.0.2.7:80. Retrying", "0.2", "192.0.2.7:80"},
	} {
		h := screentest.New(t)
		h.Write("log", c.entry)
		s := openLog(h)
		s.click(0)

		row, click := s.inPane(c.click)
		row.DoubleTapped(click)
		s.shortcut(&fyne.ShortcutCopy{})
		s.wantClipboard(c.want)

		row.Tapped(click)
		if selected := s.pane.text.selection(); selected.Start != selected.End {
			t.Errorf("a click leaves %v selected", selected)
		}
	}
}

func TestMenuOfAField(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"a","data":{"room":"hall","c":19}}`, `{"type":"a","data":{"room":"bedroom 1","c":21.5}}`)
	s := openLog(h)
	s.click(0)

	s.rightClickInPane("bedroom")
	uitest.WantNoText(t, h.Dialog(), "Chart")
	s.TapMenu("Copy value")
	s.wantClipboard("bedroom 1")

	s.press(desktop.KeyMenu)
	s.TapMenu("Show as column")
	s.rightClickInPane("21.5")
	s.TapMenu("Chart")
	if s.state.Chart != "data.c" || len(s.state.Columns) != 1 || s.state.Columns[0] != "data.room" {
		t.Errorf("the view is %+v", s.state.StreamView)
	}

	s.tap(envelopeTab)
	s.rightClickInPane("house")
	uitest.WantNoText(t, h.Dialog(), "Only this value")
	s.TapMenu("Copy value")
	s.wantClipboard("house")

	s.rightClickInPane("bedroom")
	s.TapMenu("Not this value")
	s.wantSearch(`data.room!="bedroom 1"`)
	s.wantRows(1)
}

func TestOpenEntryScrollsToItsMatches(t *testing.T) {
	filler := strings.Repeat(`filler\n`, 100)
	h := screentest.New(t)
	h.Write("hooks", `{"body":"`+filler+`first kettle\n`+filler+`second Kettle\n`+filler+`"}`)
	s := openLog(h)
	s.search("kettle")
	uitest.WantText(t, s.list, "first kettle")

	s.click(0)
	uitest.WantText(t, s.pane.content, "1 of 2", "first kettle")
	uitest.WantNoText(t, s.pane.content, "second")

	s.StepMatch(1)
	uitest.WantText(t, s.pane.content, "2 of 2", "second Kettle")
	s.tap("Match 2 of 2 (F3)")
	uitest.WantText(t, s.pane.content, "1 of 2", "first kettle")
	s.StepMatch(-1)
	uitest.WantText(t, s.pane.content, "2 of 2", "second Kettle")

	s.tap("Hex")
	uitest.WantNoText(t, s.pane.content, " of 2")
	s.tap("JSON")
	s.tap("Clear")
	uitest.WantText(t, s.pane.content, "first kettle")
	uitest.WantNoText(t, s.pane.content, " of 2")
}

func TestSelectAllOfAPreviewIsComplete(t *testing.T) {
	entry := `{"a":"` + strings.Repeat("word ", 20_000) + `"}`
	h := screentest.New(t)
	h.Write("log", entry)
	s := openLog(h)
	s.click(0)

	s.Canvas.Focus(s.pane.text)
	s.shortcut(&fyne.ShortcutSelectAll{})
	s.shortcut(&fyne.ShortcutCopy{})
	if got := fyne.CurrentApp().Clipboard().Content(); got != entry {
		t.Errorf("copied %d bytes, want %d", len(got), len(entry))
	}
}

func TestMenuOfARepeatedName(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"tag":"first","tag":"second"}`)
	s := openLog(h)
	s.click(0)

	s.rightClickInPane("second")
	s.TapMenu("Only this value ›")
	s.TapMenu("tag: second")
	s.wantSearch("tag=second")
}

func TestLargeEntryShowsALateMatch(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", strings.Repeat("some words\n", maxQuickSearch/10)+"the kettle boils")
	s := openLog(h)
	s.search("kettle")
	uitest.WantText(t, s.list, "open to see the match")

	s.click(0)
	uitest.WantText(t, s.pane.content, "Match 1 of 1", "the kettle boils")
}
