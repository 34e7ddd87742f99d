package ui

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
)

func TestNarrowRowHidesChart(t *testing.T) {
	newFixture(t)
	l := newActiveList(func(console.StreamRef) {})
	name := "photos-of-the-summer"
	l.show([]console.Stream{{StreamRef: console.StreamRef{Name: name}, Hour: console.Hour{1, 2}}})
	for width, want := range map[float32]bool{minWidthForChart - 40: false, 2 * minWidthForChart: true} {
		l.content.Resize(fyne.NewSize(width, 100))
		wantText(t, l.content, name)
		if shown := l.rows[0].hour.Visible(); shown != want {
			t.Errorf("width %v: chart visible = %v", width, shown)
		}
	}
}
