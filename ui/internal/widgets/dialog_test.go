package widgets

import (
	"errors"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/uitest"
)

func TestLongMessageFitsDialog(t *testing.T) {
	w, text := uitest.NewWindow(t), strings.Repeat("a long reason ", 40)
	for name, show := range map[string]func(){
		"Confirm":   func() { Confirm(w, "Title", text, "Yes", func(bool) {}) },
		"ShowError": func() { ShowError(w, "Title", errors.New(text)) },
	} {
		show()
		p := uitest.FindAll[*Paragraph](w.Canvas().Overlays().Top())[0]
		if got, want := p.Size().Height, p.MinSize().Height; got < want-1 || got > want+50 {
			t.Errorf("%s: the text has a height of %v and needs %v", name, got, want)
		}
		CloseTopDialog(w.Canvas())
	}
}

func TestTallDialogScrollsToItsButtons(t *testing.T) {
	w := uitest.NewWindow(t)
	size := fyne.NewSize(680, 540)
	w.Resize(size)

	save := NewButton("Save", func() {})
	d := NewPagedDialog(w, "Title", 440, func() {})
	d.Open()
	d.Show(Page(NewParagraph(strings.Repeat("line\n", 60), ""), ButtonRow(save)), nil)
	ScrollByKey(w.Canvas(), fyne.KeyEnd)
	if bottom := absoluteY(save) + save.Size().Height; bottom > size.Height {
		t.Errorf("the button ends at %v, below the window", bottom)
	}
}

func TestEnterInADialog(t *testing.T) {
	w := uitest.NewWindow(t)
	var pressed string
	button := func(label string, importance widget.Importance) *Button {
		b := NewButton(label, func() { pressed = label })
		b.Importance = importance
		return b
	}
	back := button("Back", widget.MediumImportance)
	done := button("Done", widget.HighImportance)
	hidden := button("Hidden", widget.HighImportance)
	hidden.Hide()
	disabled := button("Disabled", widget.HighImportance)
	disabled.Disable()
	check := NewCheck("", func(bool) {})
	field := NewEntry()
	w.SetContent(button("Behind", widget.HighImportance))

	for i, test := range []struct {
		page  fyne.CanvasObject
		focus fyne.Focusable
		want  string
	}{
		{Page(ButtonRow(back, done, hidden)), nil, "Done"},
		{Page(check, done), check, "Done"},
		{Page(back, done), back, "Back"},
		{Page(field, done), field, ""},
		{Page(back, disabled), nil, ""},
		{Page(back, button("Erase", widget.DangerImportance)), nil, ""},
	} {
		d := NewPagedDialog(w, "Title", 440, func() {})
		d.Open()
		d.Show(test.page, test.focus)
		pressed = ""
		HandleDialogKey(w.Canvas(), fyne.KeyReturn)
		if pressed != test.want {
			t.Errorf("page %d: Enter pressed %q, want %q", i, pressed, test.want)
		}
		d.Close()
	}

	if HandleDialogKey(w.Canvas(), fyne.KeyReturn) {
		t.Error("Enter acts without a dialog")
	}
}

func TestDialogFitsItsTitle(t *testing.T) {
	w := uitest.NewWindow(t)
	w.Resize(fyne.NewSize(680, 600))

	wide := strings.Repeat("W", 35)
	ShowMessage(w, wide, "Text")
	uitest.WantText(t, w.Canvas().Overlays().Top(), wide)

	d := ShowMessage(w, wide+wide+"?", "Text")
	uitest.WantText(t, d.popUp, "W…W", "W?")
	if d.title.measure("W").Height <= Bold("").measure("W").Height {
		t.Error("the title is no larger than the text")
	}
}
