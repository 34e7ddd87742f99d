package clock

import (
	"slices"
	"sync"
	"time"
)

// probation is how long a forward jump must hold before [Steady] follows it.
const probation = 24 * time.Hour

// Steady is a wall clock for deciding that data has expired. It follows a step back at once,
// and a jump forward only after a day of running. Sleep counts as a jump on systems whose
// monotonic clock stops. The zero value trusts its first reading. It is safe for concurrent use.
type Steady struct {
	mu sync.Mutex

	// readings holds the last reading before each recent jump, and the latest one. Each leads
	// the one before it.
	readings []reading
}

type reading struct{ wall, mono time.Time }

// Now returns the earliest date that a reading of the last day implies. Call it regularly.
func (s *Steady) Now() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := reading{wall: Now(), mono: time.Now()}
	implied := func(r reading) time.Time { return r.wall.Add(now.mono.Sub(r.mono)) }
	s.readings = slices.DeleteFunc(s.readings, func(r reading) bool {
		return now.mono.Sub(r.mono) > probation || now.wall.Sub(implied(r)) <= Tolerance
	})
	s.readings = append(s.readings, now)
	return implied(s.readings[0])
}
