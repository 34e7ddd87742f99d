package streamlog

import (
	"slices"
	"strings"
	"testing"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOnlyTheWidthDecidesTheToolbarsLines(t *testing.T) {
	s, _ := openClimate(t)
	s.Write("notes", `{"item":"milk"}`)
	long := strings.Repeat("Wide_", 30)
	lines := func() []float32 {
		return []float32{s.toolbar.Size().Height, s.filter.period.content.Position().Y, s.chart.menu.Position().Y, s.columnMenu.Position().Y}
	}

	for _, width := range []float32{smallWidth, twoLineWidth, defaultWidth, oneLineWidth} {
		s.switchTo("notes")
		s.resize(width)
		want := lines()

		s.switchTo("house")
		s.ResetView()
		s.Drain()
		uitest.WantNoText(t, s.toolbar, "…")

		s.search(long)
		s.choose(allTime, lastNight)
		s.filter.toggleType(long)
		s.state.chooseChart(long)
		s.state.chooseGroup(long)
		s.state.leaveGroups("")
		s.state.changed()
		s.tap("Pause")
		if got := lines(); !slices.Equal(got, want) {
			t.Errorf("at %v, the lines are at %v, want %v", width, got, want)
		}
		for _, o := range s.toolbar.Objects {
			if o.Size().Width < minGoToWidth || o.Position().X+o.Size().Width > width {
				t.Errorf("at %v, a %T has the position %v and the size %v", width, o, o.Position(), o.Size())
			}
		}
	}
}

func TestFieldMenusNeedFields(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "milk")
	h.Write("tank", "21.5")
	s := openLog(h)
	s.resize(defaultWidth)
	wantMenus := func(want bool) {
		t.Helper()
		text := uitest.VisibleText(s.toolbar)
		for _, title := range []string{"Chart", "Group by", "Columns"} {
			if strings.Contains(text, title) != want {
				t.Errorf("the toolbar has %q; want %s: %v", text, title, want)
			}
		}
		if oneLine := s.toolbar.Size().Height == s.filter.text.Size().Height; oneLine == want {
			t.Errorf("the toolbar %q has the height %v", text, s.toolbar.Size().Height)
		}
	}
	wantMenus(false)

	s.switchTo("tank")
	wantMenus(true)
	s.search("zzz")
	wantMenus(true)

	s.switchTo("notes")
	wantMenus(false)
	s.columnMenu.toggleFixedColumn(positionKey) // as in a view that an earlier release has kept
	s.switchTo("notes")
	wantMenus(true)
	s.ResetView()
	s.switchTo("notes")
	wantMenus(false)

	h.Write("notes", `{"item":"bread"}`)
	h.Reload()
	wantMenus(true)
}

func TestMenusKeepTheirNames(t *testing.T) {
	s, _ := openClimate(t)
	s.resize(oneLineWidth - 1)
	s.filter.toggleType("door")
	s.filter.chooseWriter("key:gone")
	s.state.chooseChart("today")
	s.state.chooseGroup("room")
	s.Drain()
	uitest.WantText(t, s.toolbar, "Type: door", "Writer: ", "Chart: today", "Group by: room")
}
