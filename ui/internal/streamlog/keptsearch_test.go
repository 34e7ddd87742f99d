package streamlog

import (
	"testing"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func (s fixture) switchTo(name string) {
	s.T.Helper()
	stream, err := s.Env.Console.Stream(s.T.Context(), console.StreamRef{Space: format.DefaultSpace, Name: name})
	if err != nil {
		s.T.Fatal(err)
	}
	s.Open(stream)
	s.Drain()
}

func TestStreamKeepsItsSearch(t *testing.T) {
	const match = `{"type":"climate","room":"attic","celsius":12}`
	h := screentest.New(t)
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
	s.switchTo("house")
	s.wantMatches(4, 1)
	if got := uitest.VisibleText(s.toolbar); got != controls {
		t.Errorf("the controls show %q, want %q", got, controls)
	}

	s.tap("Clear")
	s.choose("celsius", noChart)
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
		if h.Dialog() != nil || len(s.searches) > 0 {
			t.Fatalf("a lock %s left the menu %v and the searches %v", name, h.Dialog(), s.searches)
		}
	}
}
