package widgets

import (
	"image/color"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

func TestBarHeights(t *testing.T) {
	for _, test := range []struct {
		values []float64
		height int
		want   []int
	}{
		{nil, 20, []int{}},
		{[]float64{0, 0}, 20, []int{1, 1}},
		{[]float64{0, 5, 10}, 20, []int{1, 10, 20}},
		{[]float64{1, 65535}, 20, []int{2, 20}},
		{[]float64{0, 1}, 1, []int{1, 1}},
		{[]float64{0, 1}, 0, []int{0, 0}},
	} {
		if diff := cmp.Diff(test.want, barHeights(test.values, test.height)); diff != "" {
			t.Errorf("%v in %d pixels (-want +got):\n%s", test.values, test.height, diff)
		}
	}
}

// Bars span the full width and never overlap.
func TestBarBounds(t *testing.T) {
	for _, width := range []int{0, 1, 59, 60, 61, 84, 120, 600, 1201} {
		end := 0
		for i := range 60 {
			left, right := barBounds(i, 60, width)
			if left < end || right < left || right > width {
				t.Fatalf("width %d: bar %d spans %d to %d, previous bar ends at %d", width, i, left, right, end)
			}
			end = right
		}
		if width >= 60 && end < width-width/60 {
			t.Errorf("the bars take %d of %d pixels", end, width)
		}
	}
}

func TestBarsFollowTheTheme(t *testing.T) {
	uitest.UseApp()
	b := NewBarChart(fyne.NewSize(40, 20))
	b.Set([]float64{0, 4})
	corner := func() color.Color { return b.draw(40, 20).At(20, 0) }
	if want := (style.Theme{}).Color(theme.ColorNamePrimary, theme.VariantLight); corner() != want {
		t.Errorf("light color = %v, want %v", corner(), want)
	}
	test.ApplyTheme(t, style.Theme{Variant: admin.ThemeDark})
	if want := (style.Theme{}).Color(theme.ColorNamePrimary, theme.VariantDark); corner() != want {
		t.Errorf("dark color = %v, want %v", corner(), want)
	}
	if got := b.draw(40, 20).At(0, 0); got != (color.NRGBA{}) {
		t.Errorf("background = %v, want transparent", got)
	}
}
