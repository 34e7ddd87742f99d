package clock

import "time"

const (
	// slew is the inverse of the rate at which a stream loses its lead: by 1%, or 14
	// minutes a day. Durations grow by as much.
	slew = 100

	// maxGap is the longest time between events that is read from the wall clock while a
	// stream leads it. A longer gap is more likely the correction of a clock that was
	// unset, and would move the stream ahead for good.
	maxGap = 31 * 24 * time.Hour
)

// Stream is the clock of an event stream. It shows the wall clock, but never goes back.
// After the wall clock was set back, the stream leads it and runs at almost real speed,
// because rules measure their durations in it.
type Stream struct {
	Last time.Time // timestamp of the latest event
	Wall time.Time // wall clock when that event was written
	Mono time.Time // monotonic clock when that event was written or loaded
}

// Lead returns how far the latest event was ahead of the wall clock, or 0 if that is
// within the tolerance.
func (s Stream) Lead() time.Duration {
	lead := s.Last.Sub(s.Wall)
	if lead <= Tolerance {
		return 0
	}
	return lead
}

// Written returns the timestamp of the latest event without the lead.
func (s Stream) Written() time.Time { return s.Last.Add(-s.Lead()) }

// Time returns the stream time for the current readings of both clocks.
func (s Stream) Time(wall, mono time.Time) time.Time {
	elapsed := mono.Sub(s.Mono)
	behind := s.Last.Sub(wall)

	// Absorb small steps quickly. They would add up on a computer that is corrected often.
	if s.Lead() == 0 && behind <= Tolerance {
		if behind < 0 {
			return wall
		}
		return s.Last.Add(elapsed / 2)
	}

	// Only the wall clock counts downtime and sleep. Once it has covered half the lead,
	// it may have been set forward instead.
	if gap := wall.Sub(s.Wall); gap <= min(behind, maxGap) {
		elapsed = max(elapsed, gap)
	}

	t := s.Last.Add(elapsed - elapsed/slew)
	if t.Before(wall) {
		return wall
	}
	return t
}
