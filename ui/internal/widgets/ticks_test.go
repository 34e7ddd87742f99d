package widgets

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"hearth/internal/series"
)

func tickLabels(ticks []tick) string {
	var labels []string
	for _, t := range ticks {
		labels = append(labels, t.label)
	}
	return strings.Join(labels, "|")
}

func TestValueTicks(t *testing.T) {
	for want, values := range map[string][2]float64{
		"0|10|20|30":                         {2.1788e-05, 23.68},
		"0.3|0.4|0.5|0.6|0.7":                {0.3, 0.7},
		"-10|-5|0|5":                         {-7.5, 3},
		"-0.4|-0.2|0":                        {-0.4, -0.01},
		"0|0.00001|0.00002|0.00003":          {0, 2.1788e-05},
		"12,345,678|12,345,678.5|12,345,679": {12345678.1, 12345678.9},
		"0|1e+18|2e+18|3e+18":                {5, 3e18},
		"21.5":                               {21.5, 21.5},
		"0.3":                                {0.3, 0.30000000000000004},
	} {
		if got := tickLabels(valueTicks(values[0], values[1], strings.Count(want, "|"))); got != want {
			t.Errorf("%v has the ticks %s, want %s", values, got, want)
		}
	}

	if got := tickLabels(positionTicks(1, 3, 8)); got != "1|2|3" {
		t.Errorf("the positions are %s", got)
	}
}

func TestTimeTicks(t *testing.T) {
	for _, c := range []struct{ zone, first, span, want string }{
		{"UTC", "2027-01-02 18:41", "0s", "2 Jan 18:41:00"},
		{"UTC", "2027-01-02 18:41", "1h", "18:45|19:00|2 Jan 19:15|19:30"},
		{"Asia/Kathmandu", "2027-01-02 22:10", "4h", "23:00|3 Jan|01:00|02:00"},
		{"Europe/Berlin", "2027-03-28 00:00", "23h", "28 Mar|06:00|12:00|18:00|29 Mar"},
		{"Europe/Berlin", "2026-10-25 00:00", "4h", "25 Oct|01:00|02:00|02:00|03:00"},
		{"America/New_York", "2026-10-30 15:00", "96h", "31 Oct|1 Nov|2 Nov|3 Nov"},
		{"UTC", "2027-01-01 00:00", "600h", "4 Jan|11 Jan|18 Jan|25 Jan"},
		{"Pacific/Auckland", "2026-01-03 09:00", "8760h", "Apr 2026|Jul 2026|Oct 2026|Jan 2027"},
		{"UTC", "1970-01-01 00:00", "500000h", "Jan 1970|Jan 1990|Jan 2010"},
	} {
		zone, _ := time.LoadLocation(c.zone)
		first, _ := time.ParseInLocation("2006-01-02 15:04", c.first, zone)
		span, _ := time.ParseDuration(c.span)
		if got := tickLabels(timeTicks(first, first.Add(span), 4)); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestAxesFitAnyChart(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	c := showChart(t, new(series.Series), func(time.Time) {})
	for range 500 {
		var s series.Series
		value := r.NormFloat64() * math.Pow10(r.IntN(12)-4)
		start := chartStart.Add(time.Duration(r.Int64N(1e16)))
		s.Add(1, start, value)
		s.Add(2, start.Add(time.Duration(math.Pow(10, 9+8.5*r.Float64()))), value+r.NormFloat64()*math.Pow10(r.IntN(8)-3))
		c.Resize(c.MinSize().AddWidthHeight(88+900*r.Float32(), 72*r.Float32()))
		c.Set(NewPlot([]Line{{Series: &s}}))

		x, y := c.view.x, c.view.y
		if y.ticks[0].value > c.low.value || y.ticks[len(y.ticks)-1].value < c.high.value {
			t.Errorf("%s do not enclose %v and %v", tickLabels(y.ticks), c.low.value, c.high.value)
		}
		for i, label := range x.labels[1:] {
			if before := x.labels[i]; before.Position().X+before.Size().Width > label.Position().X {
				t.Errorf("%s overlap at the size %v", tickLabels(x.ticks), c.Size())
			}
		}
	}
}
