package overview

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
)

func TestNarrowRowHidesChart(t *testing.T) {
	uitest.UseApp()
	l := newActiveList(func(console.StreamRef) {})
	name := "photos-of-the-summer"
	l.show([]console.Stream{{StreamRef: console.StreamRef{Name: name}, Hour: console.Hour{1, 2}}})
	for width, want := range map[float32]bool{minWidthForChart - 40: false, 2 * minWidthForChart: true} {
		l.content.Resize(fyne.NewSize(width, 100))
		uitest.WantText(t, l.content, name)
		if shown := l.rows[0].hour.Visible(); shown != want {
			t.Errorf("width %v: chart visible = %v", width, shown)
		}
	}
}
