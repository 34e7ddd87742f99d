package housetest

import (
	"math"
	"math/rand/v2"
	"time"
)

// generator holds what the devices of a house share: chance, the weather and the time of incidents.
type generator struct {
	end    time.Time
	random *rand.Rand
}

// noise returns a random number between -size and size.
func (g *generator) noise(size float64) float64 { return size * (2*g.random.Float64() - 1) }

// around returns a random integer that differs from mean by at most spread.
func (g *generator) around(mean, spread int) int { return mean - spread + g.random.IntN(2*spread+1) }

// celsius returns a temperature that peaks each afternoon, and drifts with the weather.
func (g *generator) celsius(t time.Time, mean, swing float64) float64 {
	const warmestHour = 15
	const weatherCycle = 127 * time.Hour

	hour := float64(t.Hour()) + float64(t.Minute())/60
	daily := math.Cos(2 * math.Pi * (hour - warmestHour) / 24)
	drift := math.Sin(2 * math.Pi * float64(g.end.Sub(t)) / float64(weatherCycle))
	return mean + swing*(daily+drift/2) + g.noise(0.08)
}

// during reports whether t is within an incident of the given length that recurs with the given
// period. The last incident is over half an hour before the end, so that a short history has it too.
func (g *generator) during(t time.Time, length, period time.Duration) bool {
	ahead := g.end.Sub(t) - 30*time.Minute
	return ahead >= 0 && ahead%period < length
}

// toggle is the state of a door, a lamp or the like. It is sampled once a minute.
type toggle struct {
	onMinutes  int // mean time in the active state
	offMinutes int // mean time in the other state, by day

	on       bool
	reported time.Time
}

// step advances s by a minute, and reports whether it has changed or must repeat its state.
func (s *toggle) step(t time.Time, random *rand.Rand) bool {
	const heartbeat = 55 * time.Minute

	was := s.on
	if s.on {
		s.on = random.IntN(s.onMinutes) > 0
	} else {
		awake := t.Hour() >= 6 && t.Hour() < 23
		s.on = awake && random.IntN(s.offMinutes) == 0
	}

	if s.on == was && t.Sub(s.reported) < heartbeat {
		return false
	}
	s.reported = t
	return true
}
