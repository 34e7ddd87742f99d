package platform

import (
	"image"
	"math/rand/v2"
	"os"
	"testing"

	"fyne.io/fyne/v2"
)

func TestFitKeepsFrameInWorkArea(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	point := func(least, most int) image.Point {
		return image.Pt(least+random.IntN(most-least), least+random.IntN(most-least))
	}

	for range 1000 {
		corner := point(-2000, 2000)
		m := Monitor{WorkArea: image.Rectangle{Min: corner, Max: corner.Add(point(400, 4000))}, Scale: 1 + random.Float32()}
		p := m.Estimate(point(300, 8000))
		shift := point(-3000, 3000)
		p.Content = p.Content.Add(shift)
		p.Frame = p.Frame.Add(shift)

		got := m.Fit(p)
		frame := image.Rectangle{Min: got.Min.Add(p.Frame.Min.Sub(p.Content.Min)), Max: got.Max.Add(p.Frame.Max.Sub(p.Content.Max))}
		if !frame.In(m.WorkArea) || p.Frame.In(m.WorkArea) && got != p.Content {
			t.Fatalf("%+v on %+v: got %v", p, m, got)
		}

		least := fyne.NewSize(680, 600)
		scale := m.MaxScale(p, least)
		if room := m.room(p); int(least.Width*scale) > room.Dx() || int(least.Height*scale) > room.Dy() {
			t.Fatalf("%+v on %+v: got the scale %v", p, m, scale)
		}
	}
}

func TestMonitorOf(t *testing.T) {
	left, right := Monitor{WorkArea: image.Rect(-1366, 0, 0, 728)}, Monitor{WorkArea: image.Rect(0, 0, 1920, 1040)}
	for window, want := range map[image.Rectangle]Monitor{
		image.Rect(-900, 0, 100, 700):     left,
		image.Rect(-100, 0, 900, 700):     right,
		image.Rect(5000, 0, 6000, 700):    right,
		image.Rect(-900, 800, -100, 1000): right,
	} {
		if got := MonitorOf([]Monitor{right, left}, window); got != want {
			t.Errorf("%v: got %v", window, got.WorkArea)
		}
	}
}

func TestPanelCutsOnlyItsMonitor(t *testing.T) {
	small, large := image.Rect(0, 0, 1366, 768), image.Rect(1366, 0, 3926, 1440)
	for name, test := range map[string]struct{ shared, small, large image.Rectangle }{
		"no window manager":    {image.Rectangle{}, small, large},
		"no panel":             {image.Rect(0, 0, 3926, 1440), small, large},
		"only the common rows": {image.Rect(0, 0, 3926, 768), small, large},
		"below the small one":  {image.Rect(0, 0, 3926, 738), image.Rect(0, 0, 1366, 738), large},
		"below the large one":  {image.Rect(0, 0, 3926, 1400), small, image.Rect(1366, 0, 3926, 1400)},
		"between the two":      {image.Rect(1416, 0, 3926, 1440), small, image.Rect(1416, 0, 3926, 1440)},
		"above both":           {image.Rect(0, 30, 3926, 1440), image.Rect(0, 30, 1366, 768), image.Rect(1366, 30, 3926, 1440)},
	} {
		got := withoutPanels([]Monitor{{WorkArea: small}, {WorkArea: large}}, test.shared)
		if got[0].WorkArea != test.small || got[1].WorkArea != test.large {
			t.Errorf("%s: got %v", name, got)
		}
	}

	if got := withoutPanels([]Monitor{{WorkArea: large}}, image.Rect(0, 0, 3926, 738)); got[0].WorkArea != large {
		t.Errorf("beside an unlisted monitor: got %v", got)
	}
}

// startWith pretends that the process has started with a value of FYNE_SCALE.
func startWith(t *testing.T, scale string) {
	before := userVariables
	t.Cleanup(func() { userVariables = before })
	userVariables = map[string]string{scaleVariable: scale, densityVariable: ""}
	t.Setenv(scaleVariable, scale)
	t.Setenv(densityVariable, "")
}

func TestWantedScale(t *testing.T) {
	for _, test := range []struct {
		name                   string
		own, desktop           float32
		textSize, fyneSettings float32
		variable               string
		want                   float32
	}{
		{name: "Xft.dpi is larger", own: 1.5, desktop: 2, textSize: 1, want: 2},
		{name: "the density is larger", own: 2.3, desktop: 2, textSize: 1, want: 2.3},
		{name: "Fyne's settings count as its own", own: 1, desktop: 1.25, textSize: 1, fyneSettings: 1.5, want: 1.5},
		{name: "a low Xft.dpi", own: 1, desktop: 0.75, textSize: 1, want: 1},
		{name: "text size", own: 1.5, textSize: 1.2, want: 1.8},
		{name: "FYNE_SCALE", own: 1.5, desktop: 2, textSize: 2, variable: "0.8", want: 1.2},
		{name: "FYNE_SCALE without a number", own: 1, desktop: 2, textSize: 1, variable: "auto", want: 2},
	} {
		startWith(t, test.variable)
		if got := (Monitor{Scale: test.own, Desktop: test.desktop}).WantedScale(test.textSize, test.fyneSettings); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

func TestOtherProgramsGetUsersScale(t *testing.T) {
	startWith(t, "")
	Monitor{Scale: 1.5, Desktop: 2}.RequestScale(2.4)
	variables := func() string { return os.Getenv(scaleVariable) + " " + os.Getenv(densityVariable) }

	var inherited string
	_ = withUserVariables(func() error {
		inherited = variables()
		return nil
	})
	if own := variables(); inherited != " " || own != "2.4000 1" {
		t.Errorf("another program gets %q, and Hearth %q", inherited, own)
	}
}
