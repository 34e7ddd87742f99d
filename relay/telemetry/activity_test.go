package telemetry

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/store"
)

// Activity is counted per minute and expires after an hour, even across idle periods and
// clock steps.
func TestActivityMinutes(t *testing.T) {
	var a activity
	start := time.Unix(1_800_000_000, 0).Truncate(time.Minute)
	ref := store.Ref{Space: "default", Name: "notes"}
	a.recordWrite(start, "::1", "", ref, 3, 100)
	a.recordWrite(start.Add(59*time.Second), "::1", "", ref, 1, 10)
	a.recordRead(start.Add(2*time.Minute), "::1", "", "notes")
	a.recordRefusal(start.Add(2*time.Minute), admin.Refusal{Client: "::2", Space: "default", Stream: "notes"})
	a.recordRefusal(start.Add(-time.Hour), admin.Refusal{Client: "192.0.2.7"}) // the clock was set back

	want := make([]admin.Minute, windowMinutes)
	for i := range want {
		want[i].Start = start.Add(time.Duration(i-windowMinutes+3) * time.Minute)
	}
	want[windowMinutes-3].Writes, want[windowMinutes-3].Entries, want[windowMinutes-3].Bytes = 2, 4, 110
	want[windowMinutes-1].Reads, want[windowMinutes-1].Refused = 1, 2
	if diff := cmp.Diff(want, a.snapshot(start.Add(2*time.Minute)).Minutes); diff != "" {
		t.Error(diff)
	}
	var seen []string
	for _, d := range a.snapshot(start).Devices {
		seen = append(seen, d.Client+" "+string(d.Action))
	}
	if diff := cmp.Diff([]string{"::1 read", "::2 refused"}, slices.Sorted(slices.Values(seen))); diff != "" {
		t.Errorf("admitted devices (-want +got):\n%s", diff)
	}
	hours := a.streamHour(start.Add(2*time.Minute), ref)
	if hours[windowMinutes-3] != 2 {
		t.Errorf("streamHour = %v, want 2 writes two minutes ago", hours)
	}
	for _, later := range []time.Duration{59 * time.Minute, 60 * time.Minute, 61 * time.Minute, 300 * time.Hour} {
		writes := 0
		for _, m := range a.snapshot(start.Add(later)).Minutes {
			writes += m.Writes
		}
		if kept := later < windowMinutes*time.Minute; (writes == 2) != kept || (a.streamHour(start.Add(later), ref) != admin.Hour{}) != kept {
			t.Errorf("after %v: %d writes, hour %v", later, writes, a.streamHour(start.Add(later), ref))
		}
	}
}

// Minutes advance again after the clock jumps forward a day and back.
func TestActivityAfterClockForward(t *testing.T) {
	var w window[int]
	start := time.Unix(1_800_000_000, 0)
	*w.at(start)++
	*w.at(start.Add(24 * time.Hour))++
	*w.at(start.Add(time.Minute))++
	*w.at(start.Add(2 * time.Minute))++
	if got := w.list(start.Add(2 * time.Minute)); len(got) != windowMinutes || !slices.Equal(got[windowMinutes-3:], []int{0, 2, 1}) {
		t.Errorf("minutes = %v, want suffix [0 2 1]", got)
	}
}

// Eviction bounds the devices and streams and keeps the most recent ones.
func TestActivityIsBounded(t *testing.T) {
	var a activity
	now := time.Unix(1_800_000_000, 0)
	for i := range 10 * maxStreams {
		now = now.Add(time.Second)
		a.recordWrite(now, fmt.Sprintf("10.0.%d.%d", i>>8, i&255), "", store.Ref{Space: "default", Name: fmt.Sprintf("s-%d", i)}, 1, 1)
	}
	if len(a.devices) > maxDevices || len(a.streams) > maxStreams {
		t.Errorf("tracking %d devices and %d streams, over the limit", len(a.devices), len(a.streams))
	}
	devices := a.snapshot(now).Devices
	last := 10*maxStreams - 1
	if want := fmt.Sprintf("10.0.%d.%d", last>>8, last&255); devices[0].Client != want || !devices[0].Seen.Equal(now) {
		t.Errorf("newest device = %+v, want the last writer", devices[0])
	}
	if a.streamHour(now, store.Ref{Space: "default", Name: fmt.Sprintf("s-%d", last)}) == (admin.Hour{}) {
		t.Error("the newest stream was evicted")
	}
}
