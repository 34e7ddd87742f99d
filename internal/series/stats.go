package series

import "math"

// Values above hugeValue are divided by hugeScale and summed apart, so that no sum of 2^64 values overflows.
const (
	hugeValue = 0x1p900
	hugeScale = 0x1p100
)

// Stats holds the count, the extremes and the sum of finite values. The zero value is empty.
type Stats struct {
	Count uint64  `json:"count"`
	Min   float64 `json:"min"`
	Max   float64 `json:"max"`
	Sum   float64 `json:"sum"`
	Lost  float64 `json:"lost,omitzero"` // the rounding errors of Sum (Neumaier's summation)
	Huge  float64 `json:"huge,omitzero"` // the scaled sum of the huge values, which Sum omits
}

// Add adds a finite value.
func (s *Stats) Add(value float64) { s.AddTimes(value, 1) }

// AddTimes adds a finite value n times.
func (s *Stats) AddTimes(value float64, n uint64) {
	if value == 0 {
		value = 0 // some sensors report -0.0
	}

	one := Stats{Count: n, Min: value, Max: value, Sum: value * float64(n)}
	if math.Abs(value) > hugeValue {
		one.Sum = 0
		one.Huge = value / hugeScale * float64(n)
	}
	s.Merge(one)
}

// Merge adds the values of other.
func (s *Stats) Merge(other Stats) {
	if other.Count == 0 {
		return
	}
	if s.Count == 0 {
		*s = other
		return
	}

	s.Count += other.Count
	s.Min = min(s.Min, other.Min)
	s.Max = max(s.Max, other.Max)
	s.Huge += other.Huge

	large, small := s.Sum, other.Sum
	if math.Abs(large) < math.Abs(small) {
		large, small = small, large
	}
	s.Sum = large + small
	s.Lost += other.Lost + (large - s.Sum + small)
}

// Mean returns the mean of the values, or 0 if there is none.
func (s *Stats) Mean() float64 {
	n := float64(max(s.Count, 1))
	mean := (s.Sum+s.Lost)/n + s.Huge/n*hugeScale
	return min(max(mean, s.Min), s.Max) // rounding can leave the range
}
