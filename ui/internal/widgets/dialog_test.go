package widgets

import (
	"errors"
	"strings"
	"testing"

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
