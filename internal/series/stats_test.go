package series

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestZeroHasNoSign(t *testing.T) {
	var s Stats
	s.Add(math.Copysign(0, -1))
	if math.Signbit(s.Min) || math.Signbit(s.Max) || math.Signbit(s.Mean()) {
		t.Errorf("got %+v", s)
	}
}

func TestMeanNeitherOverflowsNorLosesSmallValues(t *testing.T) {
	const tiny = math.SmallestNonzeroFloat64
	for _, c := range []struct {
		values []float64
		mean   float64
	}{
		{[]float64{-3, 1, 5}, 1},
		{[]float64{0.1, 0.1, 0.1}, 0.1},
		{[]float64{1e17, 3, -1e17}, 1},
		{[]float64{1e308, 3, -1e308}, 1},
		{[]float64{math.MaxFloat64, math.MaxFloat64, math.MaxFloat64}, math.MaxFloat64},
		{[]float64{0x1p1023, 0x1p1023, 0, 0}, 0x1p1022},
		{[]float64{tiny, 3 * tiny}, 2 * tiny},
	} {
		for cut := range c.values {
			var got, sent, received Stats
			for _, value := range c.values[:cut] {
				got.Add(value)
			}
			for _, value := range c.values[cut:] {
				sent.Add(value)
			}

			data, _ := json.Marshal(sent)
			err := json.Unmarshal(data, &received)
			got.Merge(received)
			if err != nil || got.Mean() != c.mean || got.Min != slices.Min(c.values) || got.Max != slices.Max(c.values) {
				t.Errorf("%v, cut at %d: the mean of %+v is %v: %v", c.values, cut, got, got.Mean(), err)
			}
		}
	}
}

// The clocks of these zones change by half an hour, at midnight, on the first of a month, or never.
func TestCalendarAgreesWithTheZone(t *testing.T) {
	layouts := map[Unit]string{Hour: "2006-01-02 15 -07:00", Day: time.DateOnly, Month: "2006-01"}
	for _, month := range []string{
		"Europe/Berlin 2041-03", "Europe/Berlin 2026-10", "Australia/Lord_Howe 2026-04", "Australia/Lord_Howe 2026-10",
		"America/Havana 2026-03", "America/Havana 2026-11", "America/Santiago 2026-04", "Asia/Kathmandu 2026-01",
	} {
		name, date, _ := strings.Cut(month, " ")
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		noon, _ := time.ParseInLocation("2006-01 15", date+" 12", zone)
		first := noon.AddDate(0, 0, -1).Add(12 * time.Hour)

		for unit, layout := range layouts {
			c := NewCalendar(unit, zone)
			var start time.Time
			labels := map[string]bool{}
			for at := first; at.Sub(first) < 32*24*time.Hour; at = at.Add(15 * time.Minute) {
				if at.Format(layout) != start.Format(layout) {
					if !start.IsZero() && !c.Last(start).Equal(at.Add(-time.Second)) {
						t.Fatalf("%s: the %s before %v ends at %v", name, unit, at, c.Last(start))
					}
					start = at
					if labels[unit.Label(at)] {
						t.Fatalf("%s: two periods have the label %s", name, unit.Label(at))
					}
					labels[unit.Label(at)] = true
				}

				last := at.Add(15*time.Minute - 1)
				if c.Start(at) != start.Unix() || c.Start(last) != start.Unix() {
					t.Fatalf("%s: the %s of %v starts at %v, want %v", name, unit, at, time.Unix(c.Start(at), 0).In(zone), start)
				}
			}
		}
	}
}
