package widgets

import (
	"image"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/series"
	"hearth/ui/internal/uitest"
)

func chartHour(n int) time.Time { return chartStart.Add(time.Duration(n) * time.Hour) }

// hourlyStates returns a series for showChart, with a boolean for each digit.
func hourlyStates(digits string) *series.Series {
	s := new(series.Series)
	for i, digit := range digits {
		s.AddBoolean(uint64(chartHour(i).Unix()), chartHour(i), float64(digit-'0'))
	}
	return s
}

func TestSpanSetsTheAxis(t *testing.T) {
	c := showChart(t, new(series.Series), func(time.Time) {})
	for _, span := range []struct {
		start, end time.Time
		want       string
	}{
		{chartHour(-12), chartHour(12).Add(-time.Nanosecond), "19 Dec 00:00 to 19 Dec 23:59"},
		{chartHour(-96), chartHour(96), "15 Dec 12:00 to 23 Dec 12:00"},
		{time.Time{}, chartHour(8), "19 Dec 12:00 to 19 Dec 20:00"},
		{chartHour(-2), time.Time{}, "19 Dec 10:00 to 19 Dec 16:00"},
		{chartHour(1), chartHour(2), "19 Dec 12:00 to 19 Dec 16:00"},
	} {
		c.Set(Plot{})
		c.SetSpan(span.start, span.end)
		uitest.WantText(t, c, "No values")

		c.Set(NewPlot([]Line{{Series: hourlyStates("00000")}}))
		first, last := c.axis()
		got := time.UnixMilli(first).Format("2 Jan 15:04 to ") + time.UnixMilli(last).Format("2 Jan 15:04")
		if got != span.want {
			t.Errorf("the axis from %v to %v reads %q, want %q", span.start, span.end, got, span.want)
		}
	}
}

func TestPositionsIgnoreTheSpan(t *testing.T) {
	var batch series.Series
	for i := range uint64(4) {
		batch.AddBoolean(i+1, chartStart, float64(i%2))
	}
	c := showChart(t, &batch, func(time.Time) {})
	c.SetSpan(time.UnixMilli(0), chartHour(1))

	if first, last := c.axis(); first != 1 || last != 4 || c.lines[0].holds {
		t.Errorf("the axis runs from %d to %d, and the line continues: %v", first, last, c.lines[0].holds)
	}
}

type countedPlot struct {
	fyne.CanvasObject
	refreshes int
}

func (p *countedPlot) Refresh() { p.refreshes++ }

func TestOnlyANewSpanRedraws(t *testing.T) {
	c := showChart(t, hourlyStates("010"), func(time.Time) {})
	plot := &countedPlot{CanvasObject: c.view.plot}
	c.view.plot = plot

	c.SetSpan(chartStart, chartHour(9))
	c.SetSpan(chartStart, chartHour(9))
	c.SetSpan(chartStart.UTC(), chartHour(9).UTC())
	if plot.refreshes != 1 {
		t.Errorf("the chart was redrawn %d times, want once", plot.refreshes)
	}
}

func TestInputBeyondThePoints(t *testing.T) {
	var chosen time.Time
	c := showChart(t, hourlyStates("000"), func(at time.Time) { chosen = at })
	c.SetSpan(chartHour(-10), chartHour(10))
	at := func(hour int) fyne.Position {
		width := c.view.plot.Size().Width - 2*plotInset
		return c.view.plot.Position().AddXY(plotInset+float32(hour+10)/20*width, 9)
	}

	for hour, want := range map[int]time.Time{-5: chartHour(0), 1: chartHour(1), 8: chartHour(2)} {
		c.MouseOut()
		c.Mark(1, chartHour(hour))
		c.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
		if _, marked := c.markedX(); !marked || !chosen.Equal(want) {
			t.Errorf("hour %d is marked: %v; Enter chose %v, want %v", hour, marked, chosen, want)
		}

		chosen = time.Time{}
		test.TapAt(c, at(hour))
		if !chosen.Equal(want) {
			t.Errorf("a click at hour %d chose %v, want %v", hour, chosen, want)
		}
	}

	var since, until time.Time
	c.OnPeriod = func(from, to time.Time) { since, until = from.Round(time.Minute), to.Round(time.Minute) }
	c.Dragged(&fyne.DragEvent{Position: at(8), Dragged: fyne.NewDelta(at(8).X-at(-5).X, 0)})
	c.DragEnd()
	if !since.Equal(chartHour(-5)) || !until.Equal(chartHour(8)) {
		t.Errorf("a drag from hour -5 to hour 8 chose %v to %v", since, until)
	}
}

func TestOnlyReportedChangesContinue(t *testing.T) {
	var numbers series.Series
	for i := range 5 {
		numbers.Add(uint64(i+1), chartHour(i), float64(i%2))
	}

	for name, line := range map[string]struct {
		series    *series.Series
		continues bool
	}{
		"a lamp":               {hourlyStates("010"), true},
		"a lamp with a repeat": {hourlyStates("10110"), true},
		"one value":            {hourlyStates("0"), false},
		"one repeat":           {hourlyStates("00"), false},
		"one change":           {hourlyStates("10"), true},
		"a past leak":          {hourlyStates("00100"), false},
		"numbers":              {&numbers, false},
	} {
		c := showChart(t, line.series, func(time.Time) {})
		c.Set(NewPlot(slices.Repeat([]Line{{Series: line.series}}, MaxLines))) // overlapping lines stay faint
		c.SetSpan(chartStart, chartHour(20))
		size := c.view.plot.Size()
		img := c.view.draw(int(size.Width), int(size.Height)).(*image.RGBA)

		end := c.locate(point{x: chartHour(20).UnixMilli()}, size)
		alpha := img.RGBAAt(int(end.X)-2, int(end.Y)).A
		if (alpha > 0) != line.continues || alpha > 100 {
			t.Errorf("%s: the opacity at the end of the axis is %d", name, alpha)
		}
	}
}

func TestLastStateHasADot(t *testing.T) {
	c := showChart(t, hourlyStates("10"), func(time.Time) {})
	size := c.view.plot.Size()
	img := c.view.draw(int(size.Width), int(size.Height)).(*image.RGBA)

	off := c.locate(point{x: chartHour(1).UnixMilli()}, size)
	if got := img.RGBAAt(int(off.X)+1, int(off.Y)+1); got.A < 200 {
		t.Errorf("the color beside the last point is %v", got)
	}
}
