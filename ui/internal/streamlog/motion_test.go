package streamlog

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOnlyTheUserDelaysPasses(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(300)...)
	s := openLog(h)
	s.search("note")
	for range 2 { // at the head, and scrolled
		moved := false
		s.motion.moved = func() { moved = true }
		h.Write("notes", "another note")
		h.Reload()
		if moved {
			t.Error("a new row holds back passes")
		}

		uitest.FindAll[fyne.Scrollable](s.list)[0].Scrolled(&fyne.ScrollEvent{Scrolled: fyne.NewDelta(0, -50)})
		if !moved {
			t.Error("scrolling does not hold back passes")
		}
	}
}
