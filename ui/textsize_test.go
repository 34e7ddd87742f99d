package ui

import (
	"testing"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestTextSizeIsShownAndKept(t *testing.T) {
	s, di := newDesktopFixture(t, screentest.DefaultSettings)
	dir := t.TempDir()
	s.window.env.State = shell.LoadState(dir)
	di.loadTextSize(&shell.State{TextSize: 12345})
	s.window.showScreen(s.window.settings)

	for _, test := range []struct {
		step  int
		times int
		want  int
		text  string
	}{{1, 2, 120, "120%"}, {1, 20, 200, "200%"}, {-1, 20, 80, "80%"}} {
		for range test.times {
			di.stepTextSize(test.step)
		}
		s.Reload()
		uitest.WantText(t, s.window.content, "Text size", test.text)
		if got := shell.LoadState(dir).TextSize; got != test.want {
			t.Errorf("saved %d, want %d", got, test.want)
		}
	}
}
