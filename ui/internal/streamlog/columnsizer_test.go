package streamlog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestContentGetsHalfOfTheWidth(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"door"}`)
	h.Write("notes", "milk")
	h.Key = h.AddKey("sensors").Secret
	h.Publish(`{"type":"` + strings.Repeat("long.", 10) + `type"}`)
	h.Write("notes", "bread")
	s := openLog(h)

	for _, stream := range []string{"house", "notes"} {
		s.switchTo(stream)
		for _, width := range []float32{600, 705, 890, 1400} { // 705 in a window of the default size
			s.Content.Resize(fyne.NewSize(width, 600))
			content := width - style.Gap
			for _, column := range s.columns.List {
				if !column.Hidden {
					content -= column.Width + style.Gap
				}
			}
			if content < width/2 {
				t.Errorf("%s: the content has %v of %v pixels", stream, content, width)
			}
		}
		uitest.WantText(t, s.columns.header, "Writer")
		uitest.WantNoText(t, s.columns.header, "Epoch")
	}
}

func TestColumnsStayWhileScrolling(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"basement.leak.detected","text":"oldest"}`)
	h.Key = h.AddKey("sensors").Secret
	h.Publish(screentest.NumberedEvents("door", 3*pageRows)...)
	s := openLog(h)
	before := s.columns.List
	uitest.WantNoText(t, s.columns.header, "Writer")

	s.list.ScrollToBottom()
	h.Drain()
	uitest.WantText(t, s.list, "oldest")
	s.list.ScrollToTop()
	h.Reload()
	if !slices.Equal(s.columns.List, before) {
		t.Errorf("the columns changed from %v to %v", before, s.columns.List)
	}

	s.search("oldest")
	uitest.WantText(t, s.list, "basement.leak.detected")
}

func TestChooseColumns(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"lamp","data":{"state":"ON","update":{"state":"idle"}}}`, `{"type":"wind","data":{"gust":"9.2","dir":"N"}}`)
	s := openLog(h)

	s.rightClick("wind", "Show as column ›", "data.gust")
	s.tick("Columns", "data.update.state")
	uitest.WantText(t, s.columns.header, "Position Time Type gust update.state Content")
	uitest.WantText(t, s.list, "wind 9.2 dir N", "lamp idle state ON")
	if c := s.columns.List[fieldColumn:]; c[0].Align != fyne.TextAlignTrailing || c[1].Align != fyne.TextAlignLeading {
		t.Errorf("the columns are %+v", c[:2])
	}

	s.choose("Chart", "data.state")
	s.tick("Columns", "Position", "Type", "Content", "data.gust")
	if got := uitest.VisibleText(s.columns.header); got != "Time\ndata.state\nupdate.state" {
		t.Errorf("the headings are %q", got)
	}
	uitest.WantNoText(t, s.list, "dir")

	s.tick("Columns", "data.state")
	uitest.WantText(t, s.columns.header, "Time update.state")
	s.wantLines(map[string]int{"": 1})
}

func TestNewColumnKeepsThePlace(t *testing.T) {
	h := screentest.New(t)
	h.Publish(screentest.NumberedEvents("door", 3*pageRows)...)
	s := openLog(h)
	s.filter.text.SetText("door") // the search is still running
	s.columnMenu.toggleColumn("message")
	h.Drain()
	uitest.WantText(t, s.list, "door it is 383")

	s.list.ScrollToBottom()
	s.tick("Columns", "message")
	uitest.WantText(t, s.list, "door message it is 0")
}

func TestLimitOfColumns(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"meter","a":1000.5,"b":2000.5,"c":3000.5,"d":4000.5,"e":5000.5,"f":6000.5,"g":7000.5,"h":8000.5,"i":9000.5}`)
	s := openLog(h)
	s.tick("Columns", strings.Fields("a b c d e f g h")...)
	s.choose("Columns", "i")
	uitest.WantText(t, s.Content, "the limit is 8 fields")

	s.choose("Chart", "i")
	uitest.WantText(t, s.columns.header, "i a b c d e f g h")
	for width := float32(1000); width >= smallWidth; width -= 20 {
		s.resize(width)
		uitest.WantNoText(t, s.list, "…")
		if spare := (columnFitter{columns: s.columns.List, width: width}).spare(); spare < -1 {
			t.Errorf("at %v, the columns lack %v", width, -spare)
		}
	}
	uitest.WantText(t, s.Content, "Widen the window to see 5 more columns.")
}

func TestTimeTakesWhatItNeeds(t *testing.T) {
	now := time.Date(2027, 1, 1, 9, 0, 0, 0, time.Local)
	for hours, want := range map[int]string{-9: "00:00:00", -10: "31 Dec 23:00:00", 24: "2 Jan 09:00:00", -365 * 24: "1 Jan 2026 09:00:00"} {
		at := now.Add(time.Duration(hours) * time.Hour)
		var times timeRange
		times.add(now)
		times.add(at)
		if got := at.Format(times.layout(now)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestColumnsByArrowKeys(t *testing.T) {
	s, _ := openClimate(t)
	s.Canvas.Focus(s.columnMenu.pickerButton)
	s.press(fyne.KeySpace, fyne.KeyDown, fyne.KeyDown, fyne.KeyDown, fyne.KeySpace, fyne.KeyUp, fyne.KeySpace, fyne.KeyEscape)
	uitest.WantText(t, s.columns.header, "Type c")
	uitest.WantNoText(t, s.columns.header, "Content")

	s.choose("Columns", "Content")
	s.press(fyne.KeyDown, fyne.KeySpace)
	uitest.WantText(t, s.columns.header, "Type Content")
}

func TestContentCutsNoNumber(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"plug","total_energy":1,"power":8888888}`)
	s := openLog(h)
	for width := float32(smallWidth); width < 500; width += 10 {
		s.resize(width)
		uitest.WantNoText(t, s.list, "8…")
	}
	uitest.WantText(t, s.list, "8888888")
}

func TestCutColumnsGetTheSpareRoom(t *testing.T) {
	const message = "Device: /dev/sda [SAT], 8 currently unreadable (pending) sectors"
	long := strings.Repeat("the disk is slow, ", 11) + "the end"
	h := screentest.New(t)
	h.Write("journal", `{"_PID":"7","MESSAGE":"`+message+`"}`, `{"MESSAGE":"42"}`, `{"MESSAGE":"`+long+`"}`)
	s := openLog(h)

	s.tick("Columns", "MESSAGE")
	s.resize(970)
	uitest.WantText(t, s.list, message+" _PID 7")

	s.tick("Columns", "Content")
	s.resize(defaultWidth)
	uitest.WantText(t, s.list, message)
	uitest.WantNoText(t, s.list, "the end")
	if s.columns.List[fieldColumn].Align != fyne.TextAlignLeading {
		t.Error("one number has aligned the messages to the right")
	}

	s.resize(1700)
	uitest.WantText(t, s.list, long)
}

func TestColoredMessageOfAJournal(t *testing.T) {
	h := screentest.New(t)
	h.Write("journal", `{"_PID":"7","MESSAGE":[27,91,51,50,109,117,112]}`)
	s := openLog(h)
	uitest.WantText(t, s.list, "MESSAGE up")

	s.rightClick("up", "Only this value ›")
	uitest.WantNoText(t, s.Dialog(), "MESSAGE") // the term would find nothing
	s.Escape()

	s.rightClick("up", "Show as column ›", "MESSAGE")
	uitest.WantText(t, s.list, "up _PID 7")
}
