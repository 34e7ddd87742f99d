package streamlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestEventsAreFiltered(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"a","text":"one"}`, `{"type":"b","text":"two"}`)
	key := h.AddKey("sensors")
	h.Key = key.Secret
	h.Env.Keys = append(h.Env.Keys, key.Key)
	h.Publish(`{"type":"c","text":"Three"}`, `{"type":"a","text":"three"}`)
	s := openLog(h)
	choose := func(menu, option string) {
		s.tap(menu)
		h.TapMenu(option)
		s.Escape()
		h.Drain()
	}

	s.search(" THREE text")
	s.wantRows(4, 3)
	uitest.WantText(t, s.Content, "2 matches in 4 events", "sensors")
	if row := s.rows().Row(1).Segments; !slices.ContainsFunc(row, func(s widgets.Segment) bool { return s.Text == "Three" && s.Fill == style.ColorMatch }) {
		t.Errorf("the word is not highlighted: %v", row)
	}

	choose("All types", "c")
	s.search("")
	s.wantRows(3)
	choose("Type: c", "b")
	s.wantRows(3, 2)
	choose("All writers", "this computer (apps)")
	s.wantRows(2)

	s.search("celsius > 20")
	uitest.WantText(t, s.Content, "Nothing matches", "state!=ok")
	s.tap("Clear")
	s.wantRows(4, 3, 2, 1)
}

func TestEntriesAreFilteredByWriter(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", `{"n":1}`)
	for _, name := range []string{"laptop", "phone"} {
		key := h.AddKey(name)
		h.Key = key.Secret
		h.Env.Keys = append(h.Env.Keys, key.Key)
		h.Write("notes", `{"n":1}`, `{"n":2}`)
	}
	h.Env.Keys = append(h.Env.Keys, admin.Key{ID: "k", Name: "guest", Space: "other"})
	s := openLog(h)

	s.tap("All writers")
	uitest.WantNoText(t, h.Dialog(), "guest")
	uitest.WantNoText(t, h.Dialog(), "Incomplete")
	s.Escape()

	laptop := "laptop (" + h.Env.Keys[0].ID + ")"
	s.choose("All writers", laptop)
	s.wantRows(3, 2)
	s.search("n=2")
	s.wantRows(3)

	s.tap("Clear")
	s.choose("All writers", "this computer (apps)")
	s.wantRows(1)
}

func TestEnterLeavesTheSearchOnlyForRows(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "milk")
	s := openLog(h)
	for _, c := range []struct {
		search, typedOn string
		want            fyne.Focusable
	}{
		{"zzz", "", s.filter.text},
		{"milk", "", s.list},
		{"mi", "lk", s.filter.text},
	} {
		for _, waits := range []bool{false, true} {
			if waits && c.typedOn != "" {
				continue
			}
			s.search("")
			s.Canvas.Focus(s.filter.text)
			test.Type(s.filter.text, c.search)
			if waits {
				s.Drain()
			}
			s.filter.text.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
			test.Type(s.filter.text, c.typedOn)
			s.Drain()

			h.Write("notes", "milk")
			h.Reload()
			if got := s.Canvas.Focused(); got != c.want {
				t.Errorf("after %q (waits: %v), the keyboard is at %T", c.search, waits, got)
			}
		}
	}
}

func TestSearchByField(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"contact":true,"low":false,"celsius":22}`, `{"contact":false,"celsius":9}`, "\x1b[36mport\x1b[0m=8080 a>b")
	s := openLog(h)
	for search, want := range map[string]uint64{`"contact": false`: 2, "celsius>21.5": 1, "port=8080": 3, "a>b": 3} {
		s.search(search)
		s.wantRows(want)
		uitest.WantNoText(t, s.Content, "is not a number")
	}

	s.search("celsius!=[22]")
	uitest.WantText(t, s.Content, "as in celsius!=22")

	s.search("celsius>21,5")
	uitest.WantText(t, s.Content, `"21,5" is not a number`)

	s.tap("Clear")
	s.click(0)
	uitest.WantText(t, s.list, "port=8080")
	uitest.WantText(t, s.pane.content, "Text Hex", "port=8080")
}

func TestMenuHasAllTypes(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"leak.detected"}`)
	for range shell.FacetScanLimit / 500 {
		h.Publish(screentest.NumberedEvents("noise", 500)...)
	}
	s := openLog(h)
	uitest.TapText(t, s.Content, "All types")
	uitest.WantText(t, h.Dialog(), "Looking for more")
	h.Drain()
	uitest.WantNoText(t, h.Dialog(), "Looking for more")
	s.Escape()

	h.Publish(`{"type":"new"}`)
	h.Reload()
	s.tap("All types")
	uitest.WantText(t, h.Dialog(), "leak.detected new noise")
}

// In any order of appends, failures, scrolling and responses, a search ends with exactly the matches.
func TestSearchModel(t *testing.T) {
	h := screentest.New(t)
	entries := numbered(3000)
	h.Write("notes", entries...)
	spy := spyOn(h)
	s := openLog(h)

	rapid.Check(t, func(t *rapid.T) {
		word := rapid.SampledFrom([]string{"", "note", "odd", "77", "nothing"}).Draw(t, "word")
		s.state.Search = word
		s.stream.Head = rapid.Uint64Range(1, 2000).Draw(t, "head")
		s.replaceListing()
		l := s.listing
		l.onRows = func([]row) {}
		l.onChange = func() {}
		if l.search != nil {
			l.search.onChange = l.onChange
		}

		for range 10 {
			spy.err = rapid.SampledFrom([]error{nil, nil, errors.New("no answer")}).Draw(t, "error")
			l.advance(l.head + rapid.Uint64Range(0, 100).Draw(t, "growth"))
			if l.count() > 0 {
				l.row(l.position(rapid.IntRange(0, l.count()-1).Draw(t, "row")))
			}
			if len(h.Queue) > 0 {
				i := rapid.IntRange(0, len(h.Queue)-1).Draw(t, "response")
				work := h.Queue[i]
				h.Queue = slices.Delete(h.Queue, i, i+1)
				work()
			}
		}

		spy.err = nil
		l.advance(l.head)
		h.Drain()
		l.include(l.head)
		found := 0
		for position := l.head; position > 0; position-- {
			want := -1
			if strings.Contains(entries[position-1], word) {
				want = found
				found++
			}
			if got := l.index(position); got != want {
				t.Fatalf("position %d is in row %d, want %d", position, got, want)
			}
		}
	})
}

func TestSaveMatches(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"t","room":"attic","celsius":-1.50}`, `{"type":"t","room":"hall"}`, `{"type":"t","room":"attic","celsius":2}`)
	spy := spyOn(h)
	s := openLog(h)
	s.search("attic")
	start := func() {
		s.tap("Save matches…")
		h.TapMenu("JSON lines, exact")
	}

	for name, want := range map[string]string{"attic.CSV": `"attic",-1.50`, "attic.jsonl": `"celsius":-1.50`} {
		start()
		if got := s.saveAs(name); !strings.Contains(got, want) || strings.Contains(got, "hall") {
			t.Errorf("%s holds:\n%s", name, got)
		}
		uitest.WantText(t, h.Dialog(), "Saved 2 events")
		h.TapDialog("Close")
	}

	path := filepath.Join(t.TempDir(), "old.csv")
	if err := os.WriteFile(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	spy.err = errors.New("no answer")
	start()
	h.Submit(path)
	h.TapDialog("Replace")
	uitest.WantText(t, h.Dialog(), "Saving failed. Cannot write", "old.csv", "no answer")
	if data, err := os.ReadFile(path); string(data) != "old" {
		t.Errorf("a failed save left %q, %v", data, err)
	}
}

func TestChart(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"t","room":"hall","celsius":20}`, `{"type":"t","room":"attic","celsius":12}`, `{"type":"door"}`)
	s := openLog(h)
	wantPoints := func(want int) {
		t.Helper()
		h.Reload()
		if got := s.charted(); got != want || s.chart.content.Visible() != (want > 0) {
			t.Errorf("got %d points, visible %v; want %d", got, s.chart.content.Visible(), want)
		}
	}

	wantPoints(0)
	s.tap("Chart")
	h.TapMenu("celsius")
	wantPoints(2)
	s.search("attic")
	wantPoints(1)
	h.Publish(`{"type":"t","room":"attic","celsius":13}`)
	wantPoints(2)

	h.Canvas.Focus(s.chart.line)
	s.chart.line.TypedKey(&fyne.KeyEvent{Name: fyne.KeyHome})
	s.chart.line.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	h.Drain()
	uitest.WantText(t, s.Content, "Event 2")

	s.chart.menu.choose("")
	wantPoints(0)
}

func TestChartOpensTheSpikeInABatch(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"t","celsius":20}`, `{"type":"t","celsius":90}`, `{"type":"t","celsius":21}`)
	s := openLog(h)
	s.tap("Chart")
	h.TapMenu("celsius")
	h.Reload()

	s.chart.line.TypedKey(&fyne.KeyEvent{Name: fyne.KeyUp})
	s.chart.line.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	h.Drain()
	uitest.WantText(t, s.Content, "Event 2")
}

func TestRowKeepsItsDevice(t *testing.T) {
	const whole = "battery 7 · room garden · celsius -2 · humidity 63 · pressure 1013 · linkquality 73"
	h := screentest.New(t)
	h.Write("climate", `{"room":"garden","celsius":-2,"humidity":63,"pressure":1013,"linkquality":73,"battery":7}`)
	s := openLog(h)
	s.search("battery<10")
	uitest.WantText(t, s.list, whole)

	s.Frame.Resize(fyne.NewSize(540, 600))
	uitest.WantText(t, s.list, "battery 7 · room garden ·")
}

func TestUnlock(t *testing.T) {
	h := screentest.New(t)
	h.WriteEncrypted("notes", "open sesame", `{"text":"buy milk","litres":2}`, "pay the rent")
	h.Write("notes", "S\x01 does not open")
	spy := spyOn(h)
	s := openLog(h)
	uitest.WantText(t, s.list, "encrypted", "stream key")
	s.search("milk")
	uitest.WantText(t, s.Content, "Unlock it to search it")

	s.ToggleLock()
	h.Submit("wrong")
	uitest.WantText(t, h.Dialog(), "Wrong passphrase")
	h.Submit("open sesame")
	s.wantRows(2)
	s.click(0)
	s.pane.save.Tapped(nil)
	if got := s.saveAs("entry.json"); got != `{"text":"buy milk","litres":2}` {
		t.Errorf("saved %q", got)
	}

	s.Open(s.latest()) // as after a look at another stream
	h.Drain()
	s.wantRows(2)
	s.search("")
	s.wantRows(4, 3, 2, 1)
	uitest.WantText(t, s.list, "pay the rent")

	s.search("milk")
	s.click(0)
	s.chart.menu.choose("litres") // its pass ends after the lock
	s.pane.save.Tapped(nil)
	s.LockAll()
	h.Submit(filepath.Join(t.TempDir(), "late.json"))
	uitest.WantText(t, h.Dialog(), "Nothing was saved")

	everything := fmt.Sprint(uitest.VisibleText(s.Content), s.pane.text.Text, s.chart.menu.fields, s.groupBy.fields, spy.queries, spy.reductions)
	if s.Unlocked() || strings.Contains(everything, "milk") || strings.Contains(everything, "litres") {
		t.Errorf("the window or the relay has plaintext:\n%s", everything)
	}
}

func TestTypeSelectByKeyboard(t *testing.T) {
	s := screentest.New(t)
	s.Publish(`{"type":"a"}`, `{"type":"b"}`)
	e := openLog(s)
	types := e.filter.typeMenu
	s.Canvas.Focus(types)
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace}) // selects all types again
	s.Drain()
	e.press(fyne.KeyPageDown)
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Drain()
	if diff := cmp.Diff([]string{"b"}, e.state.Types); diff != "" || types.Selected != "Type: b" || e.rows().Count() != 1 {
		t.Errorf("field = %q, want Type: b; %s", types.Selected, diff)
	}
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.Canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the list")
	}
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeyDown})
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if len(e.state.Types) != 0 || types.Selected != "All types" {
		t.Errorf("selection = %q, want none", e.state.Types)
	}
}
