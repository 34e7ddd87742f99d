package widgets

import (
	"errors"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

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
