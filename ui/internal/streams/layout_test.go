package streams

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestDividersMove(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", make([]string, 20)...)
	list := logOf(openDetail(s))
	s.Frame.Resize(fyne.NewSize(1366, 700))
	list.Select(0)
	s.Drain()
	dragAll := func(by float32) {
		for _, d := range uitest.FindAll[*widgets.Divider](s.View.content) {
			to := fyne.NewPos(d.Size().Width/2+by, d.Size().Height/2+by)
			d.Dragged(&fyne.DragEvent{Position: to})
			d.DragEnd()
		}
		s.Reload()
	}

	twoRows := 2 * (list.Height + 1)
	want := list.Size().AddWidthHeight(-twoRows, twoRows)
	dragAll(twoRows)
	if got := list.Size(); got.Height != want.Height || int(got.Width-want.Width) != 0 {
		t.Errorf("the rows have the size %v, want %v", got, want)
	}

	for _, by := range []float32{5000, -5000} {
		dragAll(by)
		if got := list.Size(); got.Width < 360 || got.Height < list.Height {
			t.Errorf("a drag by %v leaves the rows %v", by, got)
		}
	}
}

func TestLongHeaderWraps(t *testing.T) {
	const name = "shopping-lists-of-the-family"
	s := newFixture(t)
	s.Key = s.AddKey("desktop").Secret
	s.Write(name, "milk")
	s.Fetch(name)
	s.Write(name, "bread")
	d := openDetail(s)

	for _, width := range []float32{1180, 800} {
		s.Frame.Resize(fyne.NewSize(width, 600))
		for _, label := range []*widgets.Label{d.name, d.facts, d.behind} {
			text := fyne.MeasureText(label.Text, label.Theme().Size(label.SizeName), label.Style)
			end := label.Position().Add(text)
			if label.Size().Width < text.Width || end.X > d.title.Size().Width || end.Y > d.title.Size().Height+1 {
				t.Errorf("width %v: %q is cut", width, label.Text)
			}
		}
	}
}

func TestDetailsWithManyReaders(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "milk")
	for _, name := range []string{"desktop", "kiosk", "phone", "tablet", "laptop"} {
		s.Key = s.AddKey(name).Secret
		s.Fetch("notes")
	}
	s.ReadAfter("notes", "9."+strings.Repeat("1", 32)+"."+strings.Repeat("0", 64))
	d := openDetail(s)
	s.Frame.Resize(fyne.NewSize(1180, 700))
	d.details.Tapped(nil)
	uitest.WantText(t, d.content, "laptop: refused at position 9", "tablet: up to date", "milk")

	if got := d.properties.refused.Style.ColorName; got != theme.ColorNameWarning {
		t.Errorf("the refused reader has the color %s", got)
	}
	d.properties.refusedLink.Tapped(nil)
	if len(s.Links) != 1 || s.Links[0].To != shell.ToLastingRefusals || s.Links[0].Stream != d.stream.StreamRef {
		t.Errorf("links = %+v, want the stream's refusals", s.Links)
	}
}

func TestListFolds(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "milk")
	d := openDetail(s)
	wantFolded := func(v *Screen, want bool) {
		t.Helper()
		if got := !strings.Contains(uitest.VisibleText(v.content), "Filter streams"); got != want {
			t.Errorf("folded = %v, want %v", got, want)
		}
	}

	d.foldList.Tapped(nil)
	wantFolded(s.View, true)
	if spare := s.View.content.Size().Width - d.log.Content.Size().Width; spare > 2 {
		t.Errorf("the log leaves %v pixels", spare)
	}

	restarted := New(s.Env)
	restarted.show(s.View.All, false)
	wantFolded(restarted, false) // no stream is selected, so only the list leads on
	restarted.selectFirst()
	wantFolded(restarted, true)

	d.foldList.Tapped(nil)
	wantFolded(s.View, false)

	d.foldList.Tapped(nil)
	s.Canvas.Focus(s.View.FilterField())
	wantFolded(s.View, true)
	s.Canvas.Focus(s.View.FilterField())
	wantFolded(s.View, false)
}
