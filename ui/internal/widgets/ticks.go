package widgets

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/ui/internal/format"
)

// tick is a labeled value on an axis.
type tick struct {
	value float64
	label string
}

// valueTicks returns multiples of 1, 2 or 5 times a power of ten, which enclose low and high in at
// most n intervals. Values that are too close or too large for that are their own ticks.
func valueTicks(low, high float64, n int) []tick {
	size := max(-low, high)
	switch {
	case high-low <= max(size*1e-13, 1e-300):
		return []tick{{low, axisValue(low)}}
	case size > 1e300:
		return []tick{{low, axisValue(low)}, {high, axisValue(high)}}
	}

	const slack = 1e-9              // 0.3/0.1 is just below 3
	intervals := float64(max(n, 2)) // one interval cannot contain zero
	for exponent := int(math.Floor(math.Log10((high - low) / intervals))); ; exponent++ {
		for _, digit := range []float64{1, 2, 5} {
			step := digit * math.Pow10(exponent)
			first, last := math.Floor(low/step+slack), math.Ceil(high/step-slack)
			if last-first > intervals {
				continue
			}

			var ticks []tick
			for i := first; i <= last; i++ {
				ticks = append(ticks, decimalTick(int64(i*digit), exponent))
			}
			return ticks
		}
	}
}

// decimalTick returns the tick for digits times a power of ten. A product would have rounding errors.
func decimalTick(digits int64, exponent int) tick {
	value, _ := strconv.ParseFloat(fmt.Sprintf("%de%d", digits, exponent), 64) // the text is a number
	if exponent < -9 || exponent > 12 {
		return tick{value, strconv.FormatFloat(value, 'g', -1, 64)}
	}
	return tick{value, humanize.Commaf(value)}
}

// positionTicks returns round positions from first to last, with at most n intervals.
func positionTicks(first, last int64, n int) []tick {
	low, high := float64(first), float64(last)
	return slices.DeleteFunc(valueTicks(low, high, n), func(t tick) bool {
		return t.value < low || t.value > high || t.value != math.Floor(t.value)
	})
}

// month is the average length of a month.
const month = 2_629_746 * time.Second

// timeSteps are the distances between the ticks of a time axis.
var timeSteps = []time.Duration{
	time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 15 * time.Second, 30 * time.Second,
	time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
	format.Day, 2 * format.Day, 4 * format.Day, 7 * format.Day, 14 * format.Day,
	month, 2 * month, 3 * month, 6 * month, 12 * month, 24 * month, 60 * month, 120 * month, 240 * month,
}

// timeTicks returns round times from first to last, with at most n intervals. Their values are Unix
// milliseconds. At least one label has a date.
func timeTicks(first, last time.Time, n int) []tick {
	least := last.Sub(first).Round(time.Second) / time.Duration(n)
	i, _ := slices.BinarySearch(timeSteps, least)
	step := timeSteps[min(i, len(timeSteps)-1)]
	times := roundTimes(first, last, step)
	if len(times) == 0 {
		times = []time.Time{first}
	}

	startsDay := func(t time.Time) bool { return t.Add(-time.Second).Day() != t.Day() }
	var ticks []tick
	for i, t := range times {
		layout := "15:04"
		if step < time.Minute {
			layout = time.TimeOnly
		}

		switch {
		case step >= month:
			layout = "Jan 2006"
		case startsDay(t):
			layout = "2 Jan"
		case i == len(times)/2 && !slices.ContainsFunc(times, startsDay):
			layout = "2 Jan " + layout
		}
		ticks = append(ticks, tick{float64(t.UnixMilli()), t.Format(layout)})
	}
	return ticks
}

// roundTimes returns the multiples of a step from first to last, in the zone of first. It counts them
// from 1970, so that they stay while the axis moves. Steps of more than an hour follow the wall
// clock, because a day can have 23 or 25 hours. Weeks start on Monday.
func roundTimes(first, last time.Time, step time.Duration) (times []time.Time) {
	zone := first.Location()
	_, offset := first.Zone()
	seconds := int64(step / time.Second)

	multiple := func(i int64) time.Time {
		switch {
		case step >= month:
			return time.Date(1970, time.January+time.Month(i*int64(step/month)), 1, 0, 0, 0, 0, zone)
		case step >= 7*format.Day:
			return time.Date(1970, time.January, 5+int(i)*int(step/format.Day), 0, 0, 0, 0, zone)
		case step > time.Hour:
			return time.Date(1970, time.January, 1, int(i)*int(step/time.Hour), 0, 0, 0, zone)
		default:
			return time.Unix(i*seconds-int64(offset), 0).In(zone)
		}
	}

	for i := (first.Unix()+int64(offset))/seconds - 1; !multiple(i).After(last); i++ {
		if t := multiple(i); !t.Before(first) {
			times = append(times, t)
		}
	}
	return times
}
