package widgets

import (
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/uitest"
)

// longPage returns a scroller with a large gap after each control.
func longPage(controls ...fyne.CanvasObject) *container.Scroll {
	page := VBox(0)
	for _, c := range controls {
		page.Add(c)
		page.Add(NewContainer(FixedHeight(1000), layout.NewSpacer()))
	}
	return NewScroll(page)
}

func showPage(t *testing.T, content fyne.CanvasObject) fyne.Window {
	w := uitest.NewWindow(t)
	w.SetPadded(false)
	w.SetContent(content)
	w.Resize(fyne.NewSize(600, 400))
	return w
}

func TestPageKeysScroll(t *testing.T) {
	uitest.UseApp()
	button := NewButton("Save", func() {})
	check := NewCheck("Share", func(bool) {})
	s := longPage(button, check)
	c := showPage(t, WithGutter(s)).Canvas()
	end := s.Content.Size().Height - 400

	for _, focus := range []fyne.Focusable{nil, button, check} {
		c.Focus(focus)
		for _, step := range []struct {
			key  fyne.KeyName
			want float32
		}{
			{fyne.KeyPageUp, 0},
			{fyne.KeyPageDown, 350},
			{fyne.KeyEnd, end},
			{fyne.KeyPageDown, end},
			{fyne.KeyPageUp, end - 350},
			{fyne.KeyHome, 0},
		} {
			used := ScrollByKey(c, step.key)
			if !used || s.Offset.Y != step.want {
				t.Errorf("%s on %T: used %v, offset %v; want %v", step.key, focus, used, s.Offset.Y, step.want)
			}
		}
	}
}

func TestFieldsAndListsKeepPageKeys(t *testing.T) {
	list, _, _ := openList(t, 100)
	controls := []fyne.CanvasObject{NewEntry(), NewSuggestEntry(""), list}
	s := longPage(controls...)
	c := showPage(t, s).Canvas()

	for _, control := range controls {
		c.Focus(control.(fyne.Focusable))
		used := ScrollByKey(c, fyne.KeyEnd)
		if used || s.Offset.Y != 0 {
			t.Errorf("End on %T: used %v, offset %v; want the page unchanged", control, used, s.Offset.Y)
		}
	}
}

func TestPageKeysScrollListWithoutFocus(t *testing.T) {
	list, rows, content := openList(t, 100)
	c := showPage(t, Card(content)).Canvas()

	ScrollByKey(c, fyne.KeyEnd)
	want := 100*(list.Height+1) - 1 - list.Size().Height
	if got := list.GetScrollOffset(); got != want || rows.index != -1 {
		t.Errorf("offset %v and selected row %d, want %v and none", got, rows.index, want)
	}
}

func TestPageKeysChooseViewport(t *testing.T) {
	uitest.UseApp()
	button := NewButton("Copy", func() {})
	small := longPage(button)
	large := longPage(Bold("Large"))
	hidden := longPage(Bold("Hidden"))
	split := container.NewHSplit(Card(large), small)
	split.Offset = 0.7
	w := showPage(t, container.NewStack(hidden, split))
	hidden.Hide()
	inDialog := longPage(Bold("Dialog"))

	wantScrolled := func(when string, want *container.Scroll) {
		t.Helper()
		ScrollByKey(w.Canvas(), fyne.KeyPageDown)
		for i, s := range []*container.Scroll{small, large, hidden, inDialog} {
			if (s.Offset.Y > 0) != (s == want) {
				t.Errorf("%s, scroller %d has the offset %v", when, i, s.Offset.Y)
			}
			s.ScrollToTop()
		}
	}
	wantScrolled("without a focus", large)

	w.Canvas().Focus(button)
	wantScrolled("with the focus in the small pane", small)

	message := ShowMessage(w, "Title", "Text", CloseButton())
	wantScrolled("below a short dialog", nil)
	message.Hide()

	ShowDialog(w, "Title", fyne.NewSize(200, 200), inDialog, CloseButton())
	wantScrolled("in a long dialog", inDialog)
}

func TestRevealFocus(t *testing.T) {
	uitest.UseApp()
	radio := widget.NewRadioGroup([]string{"Daily"}, nil)
	s := longPage(NewEntry(), Card(NewButton("Test", func() {})), radio, NewCheck("Share", func(bool) {}))
	footer := NewButton("Close", func() {})
	c := showPage(t, container.NewBorder(nil, footer, nil, nil, s)).Canvas()

	wantVisible := func(move func()) {
		t.Helper()
		move()
		RevealFocus(c)
		focused := c.Focused().(fyne.CanvasObject)
		top := absoluteY(focused)
		if top < 0 || top+focused.Size().Height > s.Size().Height {
			t.Errorf("%T is at %v, outside the height %v", focused, top, s.Size().Height)
		}
	}
	for range 4 {
		wantVisible(c.FocusNext)
	}
	for range 2 {
		wantVisible(c.FocusPrevious)
	}

	before := s.Offset
	c.Focus(footer)
	RevealFocus(c)
	if s.Offset != before {
		t.Errorf("a button below the scroller moved it from %v to %v", before, s.Offset)
	}
}
