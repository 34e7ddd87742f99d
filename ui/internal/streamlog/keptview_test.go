package streamlog

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func (s fixture) switchTo(name string) {
	s.T.Helper()
	stream, err := s.Env.Owner.Stream(s.T.Context(), admin.StreamRef{Space: format.DefaultSpace, Name: name})
	if err != nil {
		s.T.Fatal(err)
	}
	s.Open(stream)
	s.Drain()
}

func TestStreamKeepsItsSearch(t *testing.T) {
	const match = `{"type":"climate","room":"attic","celsius":12}`
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Publish(match, `{"type":"climate","room":"hall","celsius":20}`, `{"type":"target","room":"attic","celsius":18}`)
	h.Write("notes", "milk")
	s := openLog(h)
	s.search("attic")
	s.choose("All types", "climate")
	s.Escape()
	s.choose("All writers", "this computer (apps)")
	s.choose(allTime, lastWeek)
	s.choose("Chart", "celsius")
	controls := uitest.VisibleText(s.toolbar)

	s.switchTo("notes")
	uitest.WantText(t, s.Content, "milk", allTime, "Save all")
	h.Publish(match)
	s = s.restarted(dir)
	s.switchTo("house")
	s.wantMatches(4, 1)
	if got := uitest.VisibleText(s.toolbar); got != controls {
		t.Errorf("the controls show %q, want %q", got, controls)
	}

	s.tap("Clear")
	s.choose("Chart: celsius", noChart)
	s.switchTo("notes")
	s.switchTo("house")
	s.wantRows(4, 3, 2, 1)
}

func TestLockForgetsTheSearch(t *testing.T) {
	h := screentest.New(t)
	h.WriteEncrypted("diary", "open sesame", `{"text":"milk","litres":2}`)
	h.Write("notes", "bread")
	s := openLog(h)

	for name, lock := range map[string]func(){
		"with an open menu": func() {
			s.chart.menu.Tapped(nil)
			s.LockAll()
		},
		"from another stream": func() {
			s.switchTo("notes")
			s.LockAll()
			s.switchTo("diary")
		},
	} {
		s.ToggleLock()
		h.Submit("open sesame")
		s.search("milk")
		s.choose("Chart", "litres")
		lock()
		h.Drain()

		uitest.WantNoText(t, s.Content, "milk")
		uitest.WantNoText(t, s.Content, "litres")
		if h.Dialog() != nil || len(s.views.unsaved) > 0 {
			t.Fatalf("a lock %s left the menu %v and the searches %v", name, h.Dialog(), s.views.unsaved)
		}
	}
}

// restarted returns a new log that knows only the files in the data folder.
func (s fixture) restarted(dir string) fixture {
	s.Drain()
	s.Close()
	s.Env.State = shell.LoadState(dir)
	return openLog(s.Harness)
}

func (s fixture) savedViews(dir string) string {
	s.Drain()
	data, err := os.ReadFile(filepath.Join(dir, "views.json"))
	if err != nil {
		s.T.Fatal(err)
	}
	return string(data)
}

func openClimate(t *testing.T) (s fixture, dir string) {
	dir = t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Publish(`{"type":"climate","room":"attic","c":12}`, `{"type":"climate","room":"hall","c":20}`)
	return openLog(h), dir
}

func TestViewIsKeptAndReset(t *testing.T) {
	s, dir := openClimate(t)
	plain := uitest.VisibleText(s.Content)
	s.tick(allTypes, hideRelayEvents)
	s.tick("Columns", "Content", "c")
	s.choose("Group by", "By room")
	s.columns.header.SortBy(fieldColumn)
	s.click(1)

	s = s.restarted(dir)
	s.wantRows(1)
	s.tap("‹ Groups")
	s.wantGroups("hall 1: [20] ", "attic 1: [12] ")
	uitest.WantText(t, s.Content, "Types: no relay events", "c ↓")
	uitest.WantNoText(t, s.columns.header, "Content")

	s.ResetView()
	s = s.restarted(dir)
	if got := uitest.VisibleText(s.Content); got != plain || s.HasView() {
		t.Errorf("after a reset, the log shows\n%s\nwant\n%s", got, plain)
	}

	s.tick("Columns", "Type", "Type", "c", "c")
	if s.HasView() {
		t.Errorf("undone choices left %+v", s.state.StreamView)
	}
}

func TestNamedPeriodMovesOn(t *testing.T) {
	s, dir := openClimate(t)
	s.Now = time.Date(2026, 6, 15, 9, 0, 0, 0, time.Local)
	s.choose(allTime, lastNight)

	s.Now = s.Now.AddDate(0, 0, 1)
	s = s.restarted(dir)
	uitest.WantText(t, s.toolbar, lastNight)
	s.tap("Pause")
	s.Now = s.Now.AddDate(0, 0, 1)
	s.Reload()
	uitest.WantText(t, s.toolbar, "15 Jun 22:00 – 16 Jun 06:00")
	s.tap("Follow")
	uitest.WantText(t, s.toolbar, lastNight)
	s.tap("Pause")
	uitest.WantText(t, s.toolbar, "16 Jun 22:00 – 17 Jun 06:00")

	s.state.choosePeriod(s.state.bounds.saved()) // as if typed
	s.Now = s.Now.AddDate(0, 0, 1)
	s = s.restarted(dir)
	uitest.WantText(t, s.toolbar, "16 Jun 22:00 – 17 Jun 06:00")
}

func TestViewEndsWithItsStream(t *testing.T) {
	s, dir := openClimate(t)
	s.search("attic")
	s.DropViews([]admin.Stream{s.latest()})
	if saved := s.savedViews(dir); !strings.Contains(saved, "attic") {
		t.Errorf("saved %s", saved)
	}

	namesake := s.latest()
	namesake.Identity = "another"
	s.Open(namesake)
	s.wantSearch("")
	s.DropViews([]admin.Stream{namesake})
	if saved := s.savedViews(dir); strings.Contains(saved, "attic") {
		t.Errorf("saved %s", saved)
	}
}

func TestPlainEntriesKeepTheirView(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Write("journal", `{"MESSAGE":"up"}`, `{"MESSAGE":"down"}`)
	spy := spyOn(h)
	s := openLog(h)
	s.tick("Columns", "MESSAGE")
	s.Open(s.stream)
	s.search("down") // before the kind is known
	s.LockAll()

	spy.err = errors.New("no answer")
	s = s.restarted(dir)
	spy.err = nil
	s = s.restarted(dir)
	s.wantRows(2)
	uitest.WantText(t, s.columns.header, "MESSAGE")

	s.ResetView()
	if s.restarted(dir).HasView() {
		t.Error("the view has survived its reset")
	}
}

func TestNoWordOfAnEncryptedStreamReachesTheDisk(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.WriteEncrypted("diary", "open sesame", `{"quince":2}`)
	h.Write("notes", "bread")
	h.Write("own-cipher", "\xff\x00\x91\x07")
	spy := spyOn(h)
	s := openLog(h)
	diary := s.stream
	s.switchTo("own-cipher")
	opaque := s.stream
	s.switchTo("notes")
	notes := s.stream

	// Each save writes the state as it is then, so the state must be clean after each step.
	chooseIn := func(stream admin.Stream) {
		t.Helper()
		s.switchTo("notes")
		s.Open(notes) // its kind arrives after the next stream has opened
		s.Open(stream)
		s.filter.text.SetText("quince")
		s.state.chooseChart("quince")
		s.state.chooseGroup("quince")
		for more := true; more; s.step() {
			more = len(h.Queue) > 0
			if views := h.Env.State.Views.Streams; len(views) > 0 {
				t.Fatalf("saved %+v", views)
			}
		}
	}

	spy.err = errors.New("no answer")
	chooseIn(diary)
	spy.err = nil
	chooseIn(opaque)
	chooseIn(diary)
	s.ToggleLock()
	h.Submit("open sesame")
	chooseIn(diary)
	s.switchTo("diary")
	s.wantGroups("2 1: [2] ")

	s.LockAll()
	s.Drain()
	uitest.WantNoText(t, s.Content, "quince")
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, file := range files {
		if data, _ := os.ReadFile(file); strings.Contains(string(data), "quince") {
			t.Errorf("%s has the word", file)
		}
	}
}

func TestDamagedViews(t *testing.T) {
	s, dir := openClimate(t)
	s.search("climate")
	saved := s.savedViews(dir)
	edited := func(members string) string { return strings.Replace(saved, `"search":"climate"`, members, 1) }

	for _, content := range []string{
		"", "null", "\x00\x00", saved[:len(saved)/2], edited(`"search":7`),
		edited(`"columns":["","a","a","\u001b","b","c","d","e","f","g","h","i"],"chart":"j","hidden":["time"]`),
		edited(`"lines":[1,1,2,3,4,5,6,7,8,9],"chart":"c"`),
		edited(`"period":{"name":"Next year"},"sort":{"column":".gone"},"later":true`),
	} {
		if err := os.WriteFile(filepath.Join(dir, "views.json"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		s = s.restarted(dir)
		s.wantRows(2, 1)
		uitest.WantText(t, s.list, "room attic")

		s.search("hall")
		s = s.restarted(dir)
		s.wantRows(2)
	}
}

// A kept filter can match more events than a search holds.
func TestSearchAtItsLimitFollowsTheHead(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(1500)...)
	s := openLog(h)
	s.filter.text.SetText("note")
	s.listing.older = slices.Repeat([]uint64{1500}, maxMatches)
	h.Drain()
	uitest.WantText(t, s.Content, "limit of 2,000,000 matches")

	h.Write("notes", "note milk")
	h.Reload()
	uitest.WantText(t, s.list, "milk")
	if s.listing.search.complete() {
		t.Error("the search has passed its limit")
	}
}

func TestLinkToAnEntrySparesTheView(t *testing.T) {
	s, dir := openClimate(t)
	s.search("attic")
	s.choose(allTime, lastWeek)
	saved := s.savedViews(dir)

	s.Reveal(2)
	if got := s.savedViews(dir); got != saved {
		t.Errorf("the view changed from %s to %s", saved, got)
	}
	s.wantRows(2, 1)
	s.tap("‹ Back")
	s.wantRows(1)
	uitest.WantText(t, s.toolbar, lastWeek)
	uitest.WantNoText(t, s.toolbar, "‹")
}

func TestTypingAfterASelectedSearchWasReset(t *testing.T) {
	s, _ := openClimate(t)
	s.search("attic")
	s.filter.text.TypedShortcut(&fyne.ShortcutSelectAll{})
	s.ResetView()
	test.Type(s.filter.text, "hall")
	s.wantSearch("hall")
}

func TestChoiceAfterALinkKeepsTheFilter(t *testing.T) {
	for name, c := range map[string]struct {
		choose func(fixture)
		want   string
	}{
		"column": {func(s fixture) { s.tick("Columns", "c") }, "attic 1: [12] "},
		"chart":  {func(s fixture) { s.choose("Chart", "c") }, "attic 1: [12] "},
		"search": {func(s fixture) { s.search("hall") }, "hall 1: c 20"},
		"group":  {func(s fixture) { s.choose("Group by", "By c") }, "12 1: room attic"},
		"link":   {func(s fixture) { s.Reveal(1) }, "attic 1: c 12"},
	} {
		t.Run(name, func(t *testing.T) {
			s, dir := openClimate(t)
			s.search("attic")
			s.choose("Group by", "By room")
			s.Reveal(2)
			s.Drain()
			c.choose(s)
			saved := s.savedViews(dir)

			s.tap("‹ Back")
			s.wantGroups(c.want)
			s.keepLines(shell.ChartLines{}) // the groups are drawn only now
			if got := s.savedViews(dir); got != saved {
				t.Errorf("saved %s, but went back to %s", saved, got)
			}
		})
	}
}
