package widgets

import (
	"cmp"
	"image"
	"math"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"pgregory.net/rapid"

	"hearth/ui/internal/uitest"
)

func TestSeriesKeepsTheExtremesOfEachInterval(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s Series
		var added []point
		for _, at := range rapid.SliceOf(rapid.Int64Range(-1e13, 1e13)).Draw(t, "times") {
			p := point{at: at, value: rapid.Float64Range(-1e6, 1e6).Draw(t, "value")}
			added = append(added, p)
			s.Add(0, time.UnixMilli(p.at), p.value)
		}

		kept := s.points()
		if !slices.IsSortedFunc(kept, func(a, b point) int { return cmp.Compare(a.at, b.at) }) {
			t.Fatalf("not in order of time: %v", kept)
		}
		for _, p := range kept {
			if !slices.Contains(added, p) {
				t.Fatalf("%v was never added", p)
			}
		}
		for _, p := range added {
			below := func(k point) bool { return k.at>>s.shift == p.at>>s.shift && k.value <= p.value }
			above := func(k point) bool { return k.at>>s.shift == p.at>>s.shift && k.value >= p.value }
			if !slices.ContainsFunc(kept, below) || !slices.ContainsFunc(kept, above) {
				t.Fatalf("%v is outside its interval in %v", p, kept)
			}
		}
	})
}

var chartStart = time.Date(2026, 12, 19, 12, 0, 0, 0, time.Local)

// showChart expects the positions of s to be Unix times.
func showChart(t *testing.T, s *Series, onSelect func(time.Time)) *LineChart {
	c := NewLineChart(func(position uint64) { onSelect(time.Unix(int64(position), 0)) })
	uitest.NewWindow(t).SetContent(c)
	c.Resize(fyne.NewSize(700, 104))
	c.Set(s)
	return c
}

func TestLineChartLeadsToASpike(t *testing.T) {
	end := chartStart.AddDate(0, 0, 10)
	spike := chartStart.Add(end.Sub(chartStart) / 4)
	var s Series
	for at := end; !at.Before(chartStart); at = at.Add(-10 * time.Second) {
		s.Add(uint64(at.Unix()), at, 12.5)
	}
	s.Add(uint64(spike.Unix()), spike, 1234.5)

	var chosen time.Time
	c := showChart(t, &s, func(at time.Time) { chosen = at })
	uitest.WantText(t, c, "1,234.5", "12.5", "19 Dec", "24 Dec", "29 Dec")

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

	c.Set(new(Series))
	chosen = time.Time{}
	test.Tap(c)
	if at := press(fyne.KeyHome); !at.IsZero() {
		t.Errorf("an empty chart chose %v", at)
	}
	uitest.WantText(t, c, "No values")
}

func TestLineChartDrawsAnyValues(t *testing.T) {
	for _, values := range [][]float64{{5}, {5, 5}, {-math.MaxFloat64, math.MaxFloat64}, {0, math.SmallestNonzeroFloat64}, {math.NaN(), 1, math.Inf(1)}} {
		var s Series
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
