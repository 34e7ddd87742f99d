package format

import (
	"testing"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/admin"
)

func TestAgo(t *testing.T) {
	now := time.Date(2026, 3, 20, 12, 0, 0, 0, time.Local)
	for _, test := range []struct {
		since time.Duration
		want  string
	}{
		{-time.Hour, "just now"},
		{0, "just now"},
		{59 * time.Second, "just now"},
		{time.Minute, "1 min ago"},
		{59 * time.Minute, "59 min ago"},
		{time.Hour, "1 h ago"},
		{23 * time.Hour, "23 h ago"},
		{25 * time.Hour, "yesterday"},
		{36 * time.Hour, "yesterday"},
		{36*time.Hour + time.Second, "2 days ago"},
		{3 * Day, "3 days ago"},
		{dateAfter - time.Second, "14 days ago"},
		{dateAfter, "2026-03-06"},
	} {
		if got := Ago(now.Add(-test.since), now); got != test.want {
			t.Errorf("%v ago: got %q, want %q", test.since, got, test.want)
		}
	}
	if got := Ago(time.Time{}, now); got != "never" {
		t.Errorf("zero time: got %q, want never", got)
	}
	if got := Timestamp(now.Add(-time.Hour), now); got != "2026-03-20 11:00:00 · 1 h ago" {
		t.Errorf("Timestamp = %q", got)
	}
}

func TestLogTimeCanBeTyped(t *testing.T) {
	now := time.Date(2026, 3, 20, 12, 0, 0, 0, time.Local)
	for _, text := range []string{"2 Mar 04:58:10", "28 Dec 2025 14:58:10"} {
		period, err := input.Time(text, now)
		if got := LogTime(period.Start, now); err != nil || got != text {
			t.Errorf("got %q, %v; want %q", got, err, text)
		}
	}
}

func TestFetches(t *testing.T) {
	now := time.Date(2026, 3, 20, 12, 0, 0, 0, time.Local)
	behind := admin.Fetch{Name: "notes", KeyID: "1", Device: "desktop", Position: 4, Head: 44, Time: now.Add(-3 * Day)}
	current := admin.Fetch{Position: 44, Head: 44, Time: now}
	const inNotes = "40 behind in notes, "

	for _, test := range []struct{ got, want string }{
		{Behind([]admin.Fetch{current}, now), ""},
		{Behind([]admin.Fetch{behind, current}, now), "desktop is 40 behind, last fetch 3 days ago"},
		{Behind([]admin.Fetch{behind, behind, current}, now), "2 devices are behind"},
		{Fetch(behind, now), "desktop: 40 behind, last fetch 3 days ago"},
		{Fetch(current, now), current.Reader() + ": up to date, last fetch just now. " + admin.KeylessReaders},
		{DeviceFetches([]admin.Fetch{behind, behind, behind, current}, now), inNotes + inNotes + "not up to date in 1 more stream, last fetch just now"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}

func TestNumbers(t *testing.T) {
	for _, test := range []struct{ got, want string }{
		{Number(18_430), "18,430"},
		{Number(uint64(1<<64 - 1)), "18,446,744,073,709,551,615"},
		{Plural(1, "stream", "streams"), "1 stream"},
		{Plural(0, "stream", "streams"), "0 streams"},
		{Plural(uint64(12_000), "entry", "entries"), "12,000 entries"},
		{Shorten("äöüß", 4), "äöüß"},
		{Shorten("äöüßx", 4), "äöüß…"},
		{ShortenMiddle("äöüß", 4), "äöüß"},
		{ShortenMiddle("äöüßxyz", 4), "äö…yz"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}

func TestStreamNames(t *testing.T) {
	folder := admin.StreamRef{Space: "family", Name: "xn--d1acoigc6ae0f"}
	if got := FullName(folder); got != "family / Документы" {
		t.Errorf("FullName = %q", got)
	}
	if got := StreamList(DefaultSpace, []string{folder.Name, admin.RelayStream}); got != folder.Name+", System events" {
		t.Errorf("StreamList = %q", got)
	}
}
