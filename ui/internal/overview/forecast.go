package overview

import (
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

const (
	// forecastPeriod is the time over which growth is measured. It evens out a first upload.
	forecastPeriod = 7 * format.Day

	// maxForecast exceeds the lifetime of a disk.
	maxForecast = 10 * 365 * format.Day
)

// SampleDisk saves the state of the relay's disk once a day, and drops the samples that
// timeUntilFull no longer needs.
func (v *Screen) SampleDisk(o admin.Overview) {
	now := sampleOf(o, v.env.Now())
	samples := slices.DeleteFunc(v.env.State.Disk, func(s shell.DiskSample) bool { return s.Relay != now.Relay || s.Time.After(now.Time) })
	for len(samples) > 1 && now.Time.Sub(samples[1].Time) >= forecastPeriod {
		samples = samples[1:]
	}
	v.env.State.Disk = samples

	if len(samples) == 0 || now.Time.Sub(samples[len(samples)-1].Time) >= format.Day {
		v.env.State.Disk = append(v.env.State.Disk, now)
		v.env.SaveState(shell.LogSaveError)
	}
}

func sampleOf(o admin.Overview, now time.Time) shell.DiskSample {
	return shell.DiskSample{Relay: o.ID, Time: now, Used: o.DiskUsed + o.BlobBytes, Free: o.DiskFree}
}

// timeUntilFull estimates when the disk fills up at the rate since the first sample. Growth counts
// only if it has also taken free space, which content in a bucket does not. It returns "" without
// a week of samples, without growth, or beyond the lifetime of a disk.
func timeUntilFull(samples []shell.DiskSample, now shell.DiskSample) string {
	if len(samples) == 0 || now.Free == 0 {
		return ""
	}

	first := samples[0]
	period := now.Time.Sub(first.Time)
	growth := min(float64(now.Used)-float64(first.Used), float64(first.Free)-float64(now.Free))
	if period < forecastPeriod || growth <= 0 {
		return ""
	}

	left := float64(now.Free) / growth * float64(period)
	if left >= float64(maxForecast) {
		return ""
	}
	return "Time until full: about " + approximate(time.Duration(left)) + " at the recent rate."
}

// approximate formats d in the largest unit that fits at least twice.
func approximate(d time.Duration) string {
	for _, unit := range []struct {
		length    time.Duration
		one, many string
	}{
		{365 * format.Day, "year", "years"},
		{30 * format.Day, "month", "months"},
		{format.Day, "day", "days"},
		{time.Hour, "hour", "hours"},
	} {
		if d >= 2*unit.length {
			return format.Plural(int(d/unit.length), unit.one, unit.many)
		}
	}
	return format.Plural(max(1, int(d/time.Minute)), "minute", "minutes")
}
