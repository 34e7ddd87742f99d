package overview

import (
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest/screentest"
)

func TestTimeUntilFull(t *testing.T) {
	start := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	first := []shell.DiskSample{{Time: start, Used: 10e9, Free: 77e9}}
	for _, test := range []struct {
		days       int
		used, free uint64
		want       string
	}{
		{6, 50e9, 37e9, ""},
		{7, 17e9, 70e9, "Time until full: about 2 months at the recent rate."},
		{7, 80e9, 7e9, "Time until full: about 16 hours at the recent rate."},
		{7, 10e9 + 13e6, 77e9 - 13e6, ""}, // a century
		{7, 10e9, 7e9, ""},                // another program took the space
		{7, 80e9, 77e9, ""},               // the content is in a bucket
		{7, 5e9, 82e9, ""},
		{7, 17e9, 0, ""},
	} {
		now := shell.DiskSample{Time: start.AddDate(0, 0, test.days), Used: test.used, Free: test.free}
		if got := timeUntilFull(first, now); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestDiskSamplesCoverAWeek(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	for range 60 {
		s.Now = s.Now.Add(format.Day / 2)
		s.View.SampleDisk(admin.Overview{ID: "first"})
	}
	if samples := s.Env.State.Disk; len(samples) != 8 || s.Now.Sub(samples[0].Time) < forecastPeriod {
		t.Errorf("got %v at %v", samples, s.Now)
	}

	s.View.SampleDisk(admin.Overview{ID: "second"})
	if samples := s.Env.State.Disk; len(samples) != 1 {
		t.Errorf("another relay has the samples %v", samples)
	}
}
