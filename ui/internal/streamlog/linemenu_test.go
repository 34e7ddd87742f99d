package streamlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// clickLegend clicks the legend's first item.
func (s fixture) clickLegend() {
	s.T.Helper()
	at := fyne.CurrentApp().Driver().AbsolutePositionForObject(s.chart.legend.items)
	test.TapCanvas(s.Canvas, at.AddXY(20, 5))
	if s.Dialog() == nil {
		s.T.Fatal("the legend has opened no menu")
	}
}

// tickLines toggles groups in the legend's menu, and closes it.
func (s fixture) tickLines(labels ...string) {
	s.T.Helper()
	s.clickLegend()
	for _, label := range labels {
		s.TapMenu(label)
	}
	s.press(fyne.KeyEscape)
}

func TestUntickedLineStaysOff(t *testing.T) {
	s, dir := chartLetters(t, "abc")
	s.tickLines("b")
	s.wantColors("a.c.....")

	s.Publish(letterEvents("bd")...)
	s.Reload()
	s.wantColors("a.cd....")
	s = s.restarted(dir)
	s.wantColors("a.cd....")
	s.search("type=b")
	s.wantColors("........")

	s.search("")
	s.tickLines("b")
	s.wantColors("abcd....")
}

func TestSwapALine(t *testing.T) {
	s, dir := chartLetters(t, "jijabcdefgh")

	s.clickLegend()
	s.TapMenu("j")
	uitest.WantText(t, s.Dialog(), "8 groups are ticked already. Untick one first.")
	s.wantColors("abcdefgh")

	s.TapMenu("c")
	uitest.WantNoText(t, s.Dialog(), "The limit")
	s.wantColors("ab.defgh")
	s.TapMenu("j")
	s.press(fyne.KeyEscape)
	s.wantLines(map[string]int{"a": 1, "b": 1, "j": 2, "d": 1, "e": 1, "f": 1, "g": 1, "h": 1})

	s = s.restarted(dir)
	s.wantColors("abjdefgh")
	s.search("type!=a type!=b")
	s.wantColors("i.jdefgh") // c borrows no place
}

func TestTickLeavesPausedRows(t *testing.T) {
	s, _ := chartLetters(t, "ijabcdefgh")
	s.tap("Pause")
	rows := s.groupRows()
	s.Publish(letterEvents("jj")...)
	s.Reload()

	s.tickLines("a", "j")
	s.wantColors("jbcdefgh")
	s.wantGroups(rows...)
	uitest.WantText(t, s.Content, "2 new")
}

func TestTickDuringAStep(t *testing.T) {
	s, _ := chartLetters(t, "ijabcdefgh")
	s.Publish(letterEvents("a")...)
	s.Advance(s.latest())
	s.tickLines("a")
	s.wantColors(".bcdefgh")

	s.chart.legend.menu.toggle(s.chart.shown.groups[9].Key)
	s.step()
	uitest.WantText(t, s.Content, "10 types in 11 matches · chart at 0")
	s.wantColors("jbcdefgh")
	uitest.WantNoText(t, s.Content, "chart at")
}

func TestUntickAGroupWithoutValues(t *testing.T) {
	s, _ := chartLetters(t, "iabcdefgh")
	s.Publish(`{"type":"b","battery":5}`)
	s.Reload()
	s.search("type!=a")
	s.wantColors("ibcdefgh")

	s.clickLegend()
	uitest.WantText(t, s.Dialog(), "a (no values)")
	s.Escape()

	s.Open(s.latest()) // the view keeps no names
	s.Drain()
	s.tickLines("Kept line 1 (no values)")
	s.wantColors(".bcdefgh")
	s.search("battery=5")
	s.tickLines("b (no values)")
	s.search("")
	s.wantColors("..cdefgh")

	s.search("type!=c")
	s.tickLines("i (drawn for now)")
	s.wantColors("i..defgh")
}

func TestChooseLinesByKeyboard(t *testing.T) {
	h := screentest.New(t)
	var events []string
	for i := range 2000 {
		events = append(events, fmt.Sprintf(`{"type":"t%d","c":20}`, i))
	}
	for batch := range slices.Chunk(events, 500) {
		h.Publish(batch...)
	}
	s := openLog(h)
	s.choose("Group by", "By type")
	s.choose("Chart", "c")

	button := s.chart.legend.menu.button
	s.Canvas.Focus(s.chart.line)
	s.Canvas.FocusPrevious()
	s.press(fyne.KeyReturn)
	for range 8 {
		s.press(fyne.KeySpace, fyne.KeyDown)
	}
	s.press(fyne.KeyEscape)
	s.Drain()
	s.wantLines(nil)
	uitest.WantText(t, s.chart.content, "Choose lines…")
	if s.Dialog() != nil || s.Canvas.Focused() != button {
		t.Fatalf("the keyboard is at %T", s.Canvas.Focused())
	}

	s.press(fyne.KeySpace)
	test.Type(s.Canvas.Focused(), "t123")
	s.press(fyne.KeyReturn)
	s.Drain()
	s.wantLines(map[string]int{"t123": 1})
}

func TestUntickedLinesEndWithTheirGrouping(t *testing.T) {
	for name, end := range map[string]func(fixture){
		"reset":     func(s fixture) { s.ResetView() },
		"no groups": func(s fixture) { s.groupBy.choose("") },
		"by c":      func(s fixture) { s.groupBy.choose("c") },
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := chartLetters(t, "abc")
			s.tickLines("a")
			s.Reveal(1)
			s.Drain()
			s.tap("‹ Back")
			s.wantColors(".bc.....")

			end(s)
			s.groupBy.choose("type")
			s.chart.menu.choose("c")
			s.wantColors("abc.....")
		})
	}
}

func TestLinesOfAnEncryptedStream(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.WriteEncrypted("diary", "open sesame", `{"fruit":"quince","kg":2}`, `{"fruit":"plum","kg":3}`)
	s := openLog(h)
	s.ToggleLock()
	h.Submit("open sesame")
	s.choose("Group by", "By fruit")
	s.choose("Chart", "kg")
	s.clickLegend()
	s.TapMenu("plum")
	s.wantLines(map[string]int{"quince": 1})
	if saved := s.savedViews(dir); strings.Contains(saved, "streams") {
		t.Errorf("saved %s", saved)
	}

	s.LockAll()
	s.Drain()
	if groups := slices.Concat(s.chart.legend.menu.groups, s.chart.shown.groups); s.Dialog() != nil || len(groups) > 0 || s.HasView() {
		t.Errorf("the lock left the menu %v, the groups %v and the view %+v", s.Dialog(), groups, s.state.StreamView)
	}
}

func TestOpenLineMenuGrowsAtItsEnd(t *testing.T) {
	s, _ := chartLetters(t, "jkbcdefghi")
	s.clickLegend()
	s.Publish(letterEvents("a")...)
	s.Reload()

	choices, _ := s.chart.legend.menu.choices()
	if len(choices) != 11 || choices[10].Name != "a" {
		t.Errorf("the menu lists %+v", choices)
	}
}
