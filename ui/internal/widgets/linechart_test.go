package widgets

import (
	"fmt"
	"image"
	"math"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/series"
	"hearth/ui/internal/uitest"
)

// A door that opens for a second in a month is drawn as closed for the rest of the month.
func TestBooleansAreSteps(t *testing.T) {
	var s series.Series
	for i, second := range []int64{0, 1, 2, 3e6} {
		s.AddBoolean(uint64(i+1), time.Unix(second, 0), float64(i%2))
	}
	c := showChart(t, &s, func(time.Time) {})
	uitest.WantText(t, c, "false true")

	var got [][2]int64
	for _, p := range c.lines[0].strokes[0] {
		got = append(got, [2]int64{p.x / 1000, int64(p.value)})
	}
	if want := [][2]int64{{0, 0}, {1, 0}, {1, 1}, {2, 1}, {2, 0}, {3e6, 0}, {3e6, 1}}; !slices.Equal(got, want) {
		t.Errorf("the line is %v, want %v", got, want)
	}
}

func TestLineChartDrag(t *testing.T) {
	var s series.Series
	s.Add(1, chartStart, 1)
	s.Add(2, chartStart.Add(100*time.Hour), 2)
	var got string
	c := showChart(t, &s, func(time.Time) { got = "click" })
	c.OnPeriod = func(since, until time.Time) {
		got = fmt.Sprintf("%.0f to %.0f", since.Sub(chartStart).Hours(), until.Sub(chartStart).Hours())
	}
	x := func(hour float32) float32 {
		return c.view.plot.Position().X + plotInset + hour/100*(c.view.plot.Size().Width-2*plotInset)
	}

	for want, hours := range map[string][2]float32{"20 to 30": {20, 30}, "40 to 70": {70, 40}, "90 to 100": {90, 400}, "0 to 5": {5, -50}, "click": {50, 50.4}, "": {10, 60}} {
		got = ""
		from, to := x(hours[0]), x(hours[1])
		c.Dragged(&fyne.DragEvent{Position: fyne.NewPos(to, 9), Dragged: fyne.NewDelta(to-from, 0)})
		if want == "" {
			c.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
		}
		c.DragEnd()
		if got != want {
			t.Errorf("a drag across the hours %v chose %q, want %q", hours, got, want)
		}
	}
}

var chartStart = time.Date(2026, 12, 19, 12, 0, 0, 0, time.Local)

// showChart expects the positions of s to be Unix times.
func showChart(t *testing.T, s *series.Series, onSelect func(time.Time)) *LineChart {
	c := NewLineChart(func(position uint64) { onSelect(time.Unix(int64(position), 0)) })
	uitest.NewWindow(t).SetContent(c)
	c.Resize(fyne.NewSize(700, 104))
	c.Set(NewPlot([]Line{{Series: s}}))
	return c
}

func TestLineChartLeadsToASpike(t *testing.T) {
	end := chartStart.AddDate(0, 0, 10)
	spike := chartStart.Add(end.Sub(chartStart) / 4)
	var s series.Series
	for at := end; !at.Before(chartStart); at = at.Add(-10 * time.Second) {
		s.Add(uint64(at.Unix()), at, 12.5)
	}
	s.Add(uint64(spike.Unix()), spike, 1234.5)

	var chosen time.Time
	c := showChart(t, &s, func(at time.Time) { chosen = at })
	uitest.WantText(t, c, "0 500 1,000 1,500", "21 Dec 23 Dec 25 Dec 27 Dec 29 Dec")

	test.TapAt(c, c.view.plot.Position().AddXY(c.view.plot.Size().Width/4, 10))
	if !chosen.Equal(spike) {
		t.Errorf("a click beside the spike chose %v, want %v", chosen, spike)
	}

	press := func(keys ...fyne.KeyName) time.Time {
		for _, key := range append(keys, fyne.KeyReturn) {
			c.TypedKey(&fyne.KeyEvent{Name: key})
		}
		return chosen
	}
	if !c.focused {
		t.Error("a click did not focus the chart")
	}
	c.FocusLost()
	c.FocusGained()
	got := []time.Time{press(fyne.KeyRight), press(fyne.KeyHome, fyne.KeyLeft), press(fyne.KeyUp)}
	if want := []time.Time{end, chartStart, spike}; !slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("the keys chose %v, want %v", got, want)
	}
	uitest.WantText(t, c, "1,234.5 on 22 Dec")
	if at := press(fyne.KeyLeft); !at.Before(spike) {
		t.Errorf("Left chose %v, want a time before %v", at, spike)
	}

	c.Set(Plot{})
	chosen = time.Time{}
	test.Tap(c)
	if at := press(fyne.KeyHome); !at.IsZero() {
		t.Errorf("an empty chart chose %v", at)
	}
	uitest.WantText(t, c, "No values")
}

func TestLineChartDrawsAnyValues(t *testing.T) {
	for _, values := range [][]float64{{5}, {5, 5}, {-math.MaxFloat64, math.MaxFloat64}, {0, math.SmallestNonzeroFloat64}, {math.NaN(), 1, math.Inf(1)}} {
		var s series.Series
		for i, value := range values {
			s.Add(0, chartStart.AddDate(i, 0, 0), value)
		}

		c := showChart(t, &s, func(time.Time) {})
		size := c.view.plot.Size()
		if img := c.view.draw(int(size.Width), int(size.Height)).(*image.RGBA); slices.Max(img.Pix) == 0 {
			t.Errorf("the chart of %v is blank", values)
		}
	}
}
