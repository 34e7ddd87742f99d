package retention

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

const (
	day  = 24 * time.Hour
	year = 365 * day
)

// start is a Wednesday.
var start = time.Date(2025, 1, 15, 3, 0, 0, 0, time.UTC)

// shelf is a destination that is pruned after each backup.
type shelf struct {
	policy  Policy
	now     time.Time     // the real time
	offset  time.Duration // of the clock
	backups []Backup
	times   []time.Time // the real ones, parallel to backups
}

func newShelf(p Policy) *shelf { return &shelf{policy: p, now: start} }

func (s *shelf) clone() *shelf {
	c := *s
	c.backups = slices.Clone(s.backups)
	c.times = slices.Clone(s.times)
	return &c
}

// run makes n backups, each after an interval.
func (s *shelf) run(n int, interval time.Duration) *shelf {
	for range n {
		s.now = s.now.Add(interval)
		made := s.now.Add(s.offset)
		s.backups = slices.Insert(s.backups, 0, Backup{Made: made, Skew: NextSkew(s.backups, made)})
		s.times = slices.Insert(s.times, 0, s.now)

		for i, reason := range slices.Backward(s.policy.Select(s.backups)) {
			if reason == "" {
				s.backups = slices.Delete(s.backups, i, i+1)
				s.times = slices.Delete(s.times, i, i+1)
			}
		}
	}
	return s
}

func (s *shelf) String() string {
	var list []string
	for i, reason := range s.policy.Select(s.backups) {
		list = append(list, s.backups[i].Made.UTC().Format("06-01-02 ")+string(reason))
	}
	return fmt.Sprint(list)
}

// lacks returns the times of other's backups that s does not have.
func (s *shelf) lacks(other *shelf) []time.Time {
	return slices.DeleteFunc(slices.Clone(other.times), func(t time.Time) bool { return slices.Contains(s.times, t) })
}

// The backups that stay are those of the example in docs/reference/backups.md.
func TestManualExample(t *testing.T) {
	s := newShelf(Policy{Keep: 3, Weekly: 2, Monthly: 2})
	s.now = time.Date(2026, 12, 31, 3, 0, 0, 0, time.UTC)
	s.run(31+28+18, day)

	const want = "[27-03-18 daily 27-03-17 daily 27-03-16 daily 27-03-15 weekly 27-03-08 weekly 27-03-01 monthly 27-02-01 monthly]"
	if got := s.String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestSelect(t *testing.T) {
	for _, test := range []struct {
		policy   Policy
		n        int
		interval time.Duration
		want     string
	}{
		{Policy{Keep: 2}, 400, day, "[26-02-19 recent 26-02-18 recent]"},
		{Policy{Keep: 2}, 3, year, "[28-01-15 recent 27-01-15 recent]"},
		{Policy{2, 2, 3}, 400, day, "[26-02-19 daily 26-02-18 daily 26-02-16 weekly 26-02-09 weekly 26-02-01 monthly 26-01-01 monthly 25-12-01 monthly]"},
		{Policy{2, 0, 12}, 20, day, "[25-02-04 daily 25-02-03 daily 25-02-01 monthly 25-01-16 monthly]"},
		{Policy{2, 1, 0}, 100, time.Hour, "[25-01-19 recent 25-01-19 recent 25-01-19 daily 25-01-18 daily 25-01-15 weekly]"},
		{Policy{2, 0, 3}, 60, 7 * day, "[26-03-11 daily 26-03-04 monthly 26-02-04 monthly 26-01-07 monthly]"},
		{Policy{2, 0, 3}, 9, 90 * day, "[27-04-05 monthly 27-01-05 monthly 26-10-07 monthly]"},
	} {
		if got := newShelf(test.policy).run(test.n, test.interval).String(); got != test.want {
			t.Errorf("%v, every %v:\ngot  %s\nwant %s", test.policy, test.interval, got, test.want)
		}
	}
}

func TestBurstReplacesNoEarlierDay(t *testing.T) {
	before := newShelf(Recommended).run(400, day)
	after := before.clone().run(500, time.Minute)
	if lost := after.lacks(before); len(lost) > 0 || len(after.times) != len(before.times)+Recommended.Keep {
		t.Errorf("lost %v; kept %v", lost, after)
	}
}

func TestPauseAgesNoBackup(t *testing.T) {
	for _, pause := range []time.Duration{3 * day, 100 * day, 3 * year} {
		before := newShelf(Recommended).run(400, day)
		after := before.clone().run(1, pause)
		if lost := after.lacks(before); len(lost) > 0 {
			t.Errorf("a pause of %v cost %v", pause, lost)
		}

		if got := len(after.run(400, day).times); got > 23 {
			t.Errorf("a year after a pause of %v: %v", pause, after)
		}
	}
}

// A computer that is off on most days keeps at most two more of each kind.
func TestPausesKeepBoundedNumber(t *testing.T) {
	s := newShelf(Recommended)
	for range 300 {
		s.run(1, 6*day).run(1, day)
	}
	if age := s.now.Sub(s.times[len(s.times)-1]); age < 11*31*day || age > 14*31*day || len(s.times) > 23+3*spare {
		t.Errorf("kept %v", s)
	}
}

// A jump deletes nothing that was made under a right clock and that a right clock keeps. The backups
// that it dates wrongly still reach a month back, and expire.
func TestJumps(t *testing.T) {
	needtest.Long(t, "simulates 55 jumps of the clock")
	random := rand.New(rand.NewPCG(1, 2))
	base := newShelf(Recommended).run(400, day)
	for _, by := range []time.Duration{4 * day, 10 * day, 25 * day, 70 * day, year, 50 * year, -4 * day, -25 * day, -70 * day, -year, -56 * year} {
		for _, lasts := range []int{1, 2, 10, 45, 100} {
			right := base.run(random.IntN(9), day).clone()
			wrong := right.clone()
			jumped := right.now
			corrected := jumped.Add(time.Duration(lasts) * day)

			for n := range lasts + 450 {
				wrong.offset = 0
				if n < lasts {
					wrong.offset = by
				}
				right.run(1, day)
				wrong.run(1, day)

				for _, made := range wrong.lacks(right) {
					if !made.After(jumped) || made.After(corrected) {
						t.Fatalf("%v for %d days, day %d: lost %v\nkept  %v\nright %v", by, lasts, n, made, wrong, right)
					}
				}
				monthOld := func(made time.Time) bool { return wrong.now.Sub(made) >= 31*day && wrong.now.Sub(made) <= 63*day }
				if !slices.ContainsFunc(wrong.times, monthOld) {
					t.Fatalf("%v for %d days, day %d: none is a month old: %v", by, lasts, n, wrong)
				}
			}

			if extra := right.lacks(wrong); len(extra) > 0 {
				t.Errorf("%v for %d days: %v never expire", by, lasts, extra)
			}
		}
	}
}

// A computer without a battery for its clock starts each day in the past.
func TestRepeatedJumps(t *testing.T) {
	for _, by := range []time.Duration{-56 * year, 10 * year} {
		right := newShelf(Recommended).run(400, day)
		wrong := right.clone()
		for range 60 {
			wrong.offset = by
			wrong.run(1, day-time.Hour)
			wrong.offset = 0
			wrong.run(1, time.Hour)

			if lost := wrong.lacks(right.run(1, day)); len(lost) > 0 {
				t.Fatalf("%v: lost %v; kept %v", by, lost, wrong)
			}
		}
	}
}

func TestTimeZoneChangesNothing(t *testing.T) {
	s := newShelf(Recommended).run(400, day)
	want := s.policy.Select(s.backups)
	for i, b := range s.backups {
		s.backups[i].Made = b.Made.In(time.FixedZone("", (i%24-12)*3600))
	}
	if got := s.policy.Select(s.backups); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPeriodKeepsACompleteBackup(t *testing.T) {
	var backups []Backup
	for i, incomplete := range []bool{true, true, false, false, false} {
		backups = slices.Insert(backups, 0, Backup{Made: start.Add(time.Duration(i) * day), Incomplete: incomplete})
	}

	want := []Reason{Daily, "", Monthly, "", Monthly}
	if got := (Policy{Keep: 1, Monthly: 1}).Select(backups); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
