package streamlog

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestChartKeepsItsDivider(t *testing.T) {
	h := screentest.New(t)
	h.Write("climate", `{"c":1,"room":"a"}`, `{"c":2,"room":"b"}`)
	s := openLog(h)
	if s.chartDivider.Visible() {
		t.Error("the divider shows without a chart")
	}
	s.state.chooseChart("c")
	h.Drain()

	drag := func(by float32) float32 {
		s.chartDivider.Dragged(&fyne.DragEvent{Position: fyne.NewPos(0, dividerHeight/2+by)})
		s.chartDivider.DragEnd()
		h.Drain()
		return s.chart.content.Size().Height
	}
	least := s.chart.content.Size().Height
	if got := drag(-1000); got != least {
		t.Errorf("the chart shrank from %v to %v", least, got)
	}
	drag(5000)
	if s.body.Size().Height < minRowsHeight {
		t.Errorf("the rows have %v", s.body.Size().Height)
	}

	want := drag(least + 100 - s.chart.content.Size().Height)
	s = openLog(h)
	if got := s.chart.content.Size().Height; got != want || got < least+99 {
		t.Errorf("the chart has %v, want %v", got, want)
	}

	s.state.chooseGroup("room")
	h.Drain()
	if top, legend := s.chart.line.Position().Y, s.chart.legend.content.MinSize().Height; legend == 0 || top < legend {
		t.Errorf("the lines start at %v, within a legend of %v", top, legend)
	}

	s.state.chooseGroup("")
	h.Drain()
	s.click(0)
	if s.chartDivider.Visible() {
		t.Error("the divider shows, although the entry limits the chart")
	}
	s.divider.Dragged(&fyne.DragEvent{Position: fyne.NewPos(0, -5000)})
	if got := h.Env.State.Views.EntryShare; got != 1 {
		t.Errorf("the entry's share is %v", got)
	}
}

func TestEntryGetsTheRoomOfAShortLog(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(100)...)
	s := openLog(h)
	s.click(0)
	besideLongLog := s.pane.content.Size().Height

	s.search("note-10")
	s.click(0)
	if got := s.body.Size().Height; got != 2*(rowHeight+1) {
		t.Errorf("two rows have the height %v", got)
	}
	if got := s.pane.content.Size().Height; got <= besideLongLog {
		t.Errorf("the entry has %v, and %v below a long log", got, besideLongLog)
	}
}

func TestSeverityIsMarked(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"level":"error"}`, `{"level":"warn"}`, `{"level":"info"}`)
	s := openLog(h)
	for i, want := range []widgets.RowMark{nil, widgets.WarningMark, widgets.ErrorMark} {
		if got := s.rows().Row(i).Mark; got != want {
			t.Errorf("row %d has the mark %v", i, got)
		}
	}
}

func TestMatchInAColumnIsMarked(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"msg":"red kettle"}`)
	s := openLog(h)
	s.columnMenu.toggleColumn("msg")
	for search, marked := range map[string]bool{"": false, "kettle": true} {
		s.search(search)
		if got := s.rows().Row(0).Colors[fieldColumn]; (got != "") != marked {
			t.Errorf("for %q, the cell has the color %q", search, got)
		}
	}
}
