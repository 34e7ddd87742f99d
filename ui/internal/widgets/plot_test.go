package widgets

import (
	"image"
	"image/color"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2/driver/desktop"

	"hearth/internal/series"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

func repeatGaps(count int, gaps ...time.Duration) []time.Duration { return slices.Repeat(gaps, count) }

// seriesWithGaps adds a value before and after each gap.
func seriesWithGaps(gaps []time.Duration, add func(s *series.Series, i int, at time.Time)) *series.Series {
	s := new(series.Series)
	at := chartStart
	for i, gap := range slices.Concat(gaps, []time.Duration{0}) {
		add(s, i, at)
		at = at.Add(gap)
	}
	return s
}

func TestNoLineCrossesAnOutage(t *testing.T) {
	const minute, hour = time.Minute, time.Hour
	number := func(s *series.Series, i int, at time.Time) { s.Add(uint64(i+1), at, float64(i%7)) }
	changes := func(s *series.Series, i int, at time.Time) { s.AddBoolean(uint64(i+1), at, float64(i%2)) }
	state := func(s *series.Series, i int, at time.Time) { s.AddBoolean(uint64(i+1), at, float64(i/50%2)) }
	day := repeatGaps(144, 10*minute)
	outage := repeatGaps(1, 60*hour)

	for name, c := range map[string]struct {
		gaps    []time.Duration
		add     func(*series.Series, int, time.Time)
		strokes int
	}{
		"two values":       {outage, number, 1},
		"an outage":        {slices.Concat(day, outage, day), number, 2},
		"a lone value":     {slices.Concat(day, outage, outage, day), number, 3},
		"a last value":     {slices.Concat(day, outage), number, 2},
		"two lost reports": {slices.Concat(day, repeatGaps(1, 30*minute), day), number, 1},
		"a slower rate":    {slices.Concat(day, repeatGaps(20, 3*hour), day), number, 1},
		"bursts":           {repeatGaps(20, 2*minute, 2*minute, hour), number, 1},
		"off each night":   {slices.Repeat(append(repeatGaps(12, hour), 12*hour), 5), number, 6},
		"a year":           {slices.Concat(slices.Repeat(day, 200), outage, slices.Repeat(day, 160)), number, 2},
		"a door":           {slices.Concat(day, outage, day), changes, 1},
		"a repeated state": {slices.Concat(day, outage, day), state, 2},
	} {
		plot := NewPlot([]Line{{Series: seriesWithGaps(c.gaps, c.add)}})
		if got := len(plot.lines[0].strokes); got != c.strokes {
			t.Errorf("%s: the line has %d parts, want %d", name, got, c.strokes)
		}
	}
}

func TestValueFromBeforeThePeriodIsHeld(t *testing.T) {
	lead := []series.Point{{Position: 1, At: 100, Value: 21}, {Position: 1, At: 500, Value: 21}}
	plot := NewPlot([]Line{{Series: new(series.Series), Lasting: series.Lasting{Lead: lead}}})
	if l := plot.lines[0]; plot.boolean || !l.holds || l.last.x != 100 || l.heldUntil != 500 || len(l.strokes[0]) != 1 {
		t.Errorf("the line is %+v", l)
	}
}

func TestLinesHaveTheirColorAndName(t *testing.T) {
	day := repeatGaps(144, 10*time.Minute)
	gaps := slices.Concat(day, repeatGaps(2, 60*time.Hour), day)
	level := func(value float64) *series.Series {
		return seriesWithGaps(gaps, func(s *series.Series, i int, at time.Time) { s.Add(uint64(i+1), at, value) })
	}
	c := showChart(t, new(series.Series), func(time.Time) {})
	c.Set(NewPlot([]Line{{Name: "attic", Series: level(20), Color: 3}, {Name: "cellar", Series: level(10), Color: 4}}))
	size := c.view.plot.Size()
	img := c.view.draw(int(size.Width), int(size.Height)).(*image.RGBA)

	for i, want := range []string{"attic: 20 on", "cellar: 10 on"} {
		lone := c.locate(c.lines[i].strokes[1][0], size)
		if got := img.At(int(lone.X), int(lone.Y)); got != color.RGBAModel.Convert(c.view.color(style.LineColors[3+i])) {
			t.Errorf("the lone point of line %d has the color %v", i, got)
		}
		if got := img.RGBAAt(int(lone.X)+20, int(lone.Y)); got.A != 0 {
			t.Errorf("line %d crosses the outage", i)
		}

		var pointer desktop.MouseEvent
		pointer.Position = c.view.plot.Position().Add(lone)
		c.MouseMoved(&pointer)
		uitest.WantText(t, c, want)
	}
}
