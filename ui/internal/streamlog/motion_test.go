package streamlog

import (
	"testing"
	"testing/synctest"
	"time"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestPassesWaitUntilTheRowsRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m motion
		start := time.Now()
		m.scrolledTo(10)
		time.AfterFunc(restTime/2, m.moved)

		m.wait(t.Context())
		if got, want := time.Since(start), restTime*3/2; got != want {
			t.Errorf("waited %v, want %v", got, want)
		}
	})
}

func TestOnlyTheUserHoldsBackPasses(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(300)...)
	s := openLog(h)
	s.search("note")
	for range 2 { // at the head, and scrolled
		s.motion.last.Store(nil)
		h.Write("notes", "another note")
		h.Reload()
		if s.motion.last.Load() != nil {
			t.Error("a new row holds back passes")
		}

		uitest.FindAll[fyne.Scrollable](s.list)[0].Scrolled(&fyne.ScrollEvent{Scrolled: fyne.NewDelta(0, -50)})
		if s.motion.last.Load() == nil {
			t.Error("scrolling does not hold back passes")
		}
	}
}
