package streamlog

import (
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/test"

	"hearth/relay/browse"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// pointAt returns a place in row i, for a click that the canvas delivers.
func (s fixture) pointAt(i int) fyne.Position {
	uitest.VisibleText(s.Content) // lays out the rows
	return fyne.CurrentApp().Driver().AbsolutePositionForObject(s.list).AddXY(100, (float32(i)+0.5)*(s.list.Height+1))
}

// rightClick opens the menu of the first row that shows text, and chooses items.
func (s fixture) rightClick(text string, items ...string) {
	s.T.Helper()
	type menuRow interface {
		fyne.CanvasObject
		fyne.SecondaryTappable
	}
	for _, row := range uitest.FindAll[menuRow](s.list) {
		if strings.Contains(uitest.VisibleText(row), text) {
			test.TapSecondary(row)
			s.Drain()
			for _, item := range items {
				s.TapMenu(item)
			}
			return
		}
	}
	s.T.Fatalf("no row shows %q:\n%s", text, uitest.VisibleText(s.list))
}

func (s fixture) press(keys ...fyne.KeyName) {
	for _, key := range keys {
		s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: key})
		s.Drain()
	}
}

func (s fixture) wantSearch(want string) {
	s.T.Helper()
	if got := s.listing.selection.Search; got != strings.TrimSpace(want) {
		s.T.Errorf("the search is %q, want %q", got, want)
	}
}

func TestMenuWritesTerms(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"room":"bedroom 1","state":"ok"}`, `{"room":"bedroom 1","state":"low"}`, `{"room":"hall","state":"low"}`)
	s := openLog(h)

	for range 2 {
		s.rightClick("bedroom 1", "Only this value ›", "room: bedroom 1")
		s.wantSearch(`room="bedroom 1"`)
		s.wantRows(2, 1)
	}
	s.rightClick("ok", "Not this value ›", "state: ok")
	s.wantSearch(`room="bedroom 1" state!=ok`)
	s.wantRows(2)

	full := strings.Repeat("low ", browse.MaxSearch/4)
	s.search(full)
	s.rightClick("hall", "Only this value ›", "room: hall")
	s.wantSearch(full)
	uitest.WantText(t, s.Content, "at most 1,000 characters")
}

func TestMenuAndCopyByKeyboard(t *testing.T) {
	const entry = `{"room":"attic","celsius":1.50}`
	h := screentest.New(t)
	h.Write("log", "\xff\xfe", entry)
	s := openLog(h)
	clipboard := fyne.CurrentApp().Clipboard()

	for row, want := range []string{entry, "fffe"} {
		test.TapCanvas(h.Canvas, s.pointAt(row))
		h.Canvas.Focused().(fyne.Shortcutable).TypedShortcut(&fyne.ShortcutCopy{})
		h.Drain()
		if got := clipboard.Content(); got != want {
			t.Errorf("copied %q, want %q", got, want)
		}
	}

	s.press(fyne.KeyUp, desktop.KeyMenu, fyne.KeyDown, fyne.KeyReturn)
	if got := clipboard.Content(); got != entry {
		t.Errorf("the menu copied %q", got)
	}
	s.press(fyne.KeyF10, fyne.KeyDown, fyne.KeyDown, fyne.KeyReturn, fyne.KeyReturn)
	s.wantSearch("room=attic")
}

func TestMenuOfManyFieldsFitsSmallWindow(t *testing.T) {
	var members []string
	for i := range 200 {
		members = append(members, fmt.Sprintf(`"%s%d":%q`, strings.Repeat("W", 60), i, strings.Repeat("W", 60)))
	}
	h := screentest.New(t)
	h.Write("log", "{"+strings.Join(members, ",")+"}")
	s := openLog(h)
	window := fyne.NewSize(680, 600)
	h.Frame.Resize(window)

	s.rightClick("W", "Only this value ›")
	menu := uitest.FindAll[*container.Scroll](h.Dialog())[0]
	corner := fyne.CurrentApp().Driver().AbsolutePositionForObject(menu).Add(menu.Size())
	if corner.X > window.Width || corner.Y > window.Height {
		t.Errorf("the menu ends at %v", corner)
	}
}

func TestLockClosesTheMenu(t *testing.T) {
	h := screentest.New(t)
	h.WriteEncrypted("diary", "open sesame", `{"drink":"milk","litres":2}`)
	s := openLog(h)

	for name, open := range map[string]func(){
		"loading": func() { s.menu.open(0, fyne.Position{}) },
		"actions": func() { s.rightClick("milk") },
		"fields":  func() { s.rightClick("milk", "Only this value ›") },
		"groups":  func() { s.groupBy.Tapped(nil) },
	} {
		s.ToggleLock()
		h.Submit("open sesame")
		s.rightClick("milk", "Chart ›", "litres")
		s.rightClick("milk", "Group by ›", "drink")
		uitest.WantText(t, s.Content, "1 value of drink in 1 match")
		open()
		s.LockAll()
		h.Drain()

		everything := fmt.Sprint(uitest.VisibleText(s.Content), s.groupBy.fields, s.columns.List, s.columns.header.State, s.chart.legend.lines, s.chart.line.Plot)
		for _, secret := range []string{"drink", "milk", "litres"} {
			if strings.Contains(everything, secret) || h.Dialog() != nil || s.menu.popup != nil {
				t.Fatalf("%s: the lock left the menu %v and:\n%s", name, h.Dialog(), everything)
			}
		}
	}
}
