package input

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

var testNow = time.Date(2026, 3, 14, 9, 30, 0, 0, time.FixedZone("", 3600))

func TestTime(t *testing.T) {
	for want, texts := range map[string][]string{
		"2026-03-14 09:30:00": {"now", "9:30", "today 09:30", "0"},
		"2026-03-14 07:30:00": {"2h", "2 hours ago", "PT2H", "-2h", "-2 hours", "@1773469800", "@1773469800.25"},
		"2026-03-14 15:00:00": {"15:00", "3pm", "3:00\u202fPM", "14:00 UTC"},
		"2026-03-14 00:00:00": {"12am", "0:00"},
		"2026-03-13 15:00:00": {
			" Yesterday  15:00", "yesterday at 3 pm", "13 Mar 15:00:00", "March 13, 2026, 3:00 PM", "13.03.2026 15:00",
			"3/13/2026 15:00", "2026-03-13T15:00", "2026-03-13t14:00:00.000z", "2026-03-13 12:00:00 -0200", "2026-03-13 16:00+02",
			"Fri Mar 13 14:00:00 UTC 2026", "Fri Mar 13 02:00:00 PM UTC 2026", "Fri 13 Mar 14:00:00 GMT 2026", "Fri Mar 13 11:00:00 -03 2026",
			"Fri 13 Mar 2026 02:00:00 PM UTC", "Fri, 13 Mar 2026 15:00:00 +0100", "Fri Mar 13 15:00:00 2026", "Fri 2026-03-13 14:00:00 UTC",
		},
		"2025-10-28 14:58:10": {"28 Oct 14:58:10", "28 Oct 2025 14:58:10"},
	} {
		for _, text := range texts {
			p, err := Time(text, testNow)
			if err != nil || p.Start.In(testNow.Location()).Format(time.DateTime) != want || !p.End.Equal(p.Start) {
				t.Errorf("Time(%q) = %v, %v; want %s", text, p, err, want)
			}
		}
	}
}

func TestTimeOfWholeDay(t *testing.T) {
	for text, want := range map[string]string{
		"today": "2026-03-14", "yesterday": "2026-03-13", "2026-3-1": "2026-03-01", "2026/03/01": "2026-03-01",
		"2 Mar": "2026-03-02", "march 31": "2026-03-31", "28 Dec": "2025-12-28", "3.3.2026": "2026-03-03",
	} {
		p, err := Time(text, testNow)
		if err != nil || p.Start.Format(time.RFC3339) != want+"T00:00:00+01:00" || p.End.Sub(p.Start) != day-1 {
			t.Errorf("Time(%q) = %v, %v; want all of %s", text, p, err, want)
		}
	}
}

// In Santiago, 8 September 2024 began at 01:00.
func TestYesterdayAfterClockChange(t *testing.T) {
	zone, err := time.LoadLocation("America/Santiago")
	if err != nil {
		t.Fatal(err)
	}

	p, err := Time("yesterday", time.Date(2024, 9, 9, 0, 30, 0, 0, zone))
	if err != nil || p.Start.Format(time.DateTime) != "2024-09-08 01:00:00" || p.End.Sub(p.Start) != 23*time.Hour-1 {
		t.Errorf("got %v, %v", p, err)
	}
}

// In Berlin, 02:30 occurred twice on 27 October 2024.
func TestTimeWithZoneAbbreviation(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]string{
		"Sun Oct 27 02:30:00 CEST 2024": "2024-10-27 00:30:00",
		"Sun Oct 27 02:30:00 CET 2024":  "2024-10-27 01:30:00",
		"Mon Jul  1 12:00:00 CEST 2024": "2024-07-01 10:00:00",
		"15:00 cet":                     "2026-03-14 14:00:00",
	} {
		p, err := Time(text, testNow.In(zone))
		if err != nil || p.Start.UTC().Format(time.DateTime) != want {
			t.Errorf("Time(%q) = %v, %v; want %s UTC", text, p, err, want)
		}
	}
}

func TestTimeErrors(t *testing.T) {
	for want, texts := range map[string][]string{
		"2026-04-03 for 3 April, or 2026-03-04 for 4 March": {"03/04/2026", "3.4.2026 15:00"},
		"months or minutes":  {"1M", "-1M"},
		"seconds since 1970": {"@", "@-1", "@1m", "@1773469800000"},
		"use a time":         {"", "2", "-2h ago", "--2h", "Mon 15:00", "Mon 3 pm", "25:00", "13pm", "2026-02-30", "31/31/2026", "3/4/26", "15:00 CET", "0001-01-01T00:00:00Z"},
	} {
		for _, text := range texts {
			if p, err := Time(text, testNow); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("Time(%q) = %v, %v; want an error with %q", text, p, err, want)
			}
		}
	}
}

func FuzzTime(f *testing.F) {
	for _, seed := range []string{
		"yesterday at 3pm", "2026-03-01T08:05:09.5-02:00", "28 Dec", "13.3.2026", "2h ago", "@1.5", "Fri Mar 13 14:00:00 UTC 2026",
		"Fri, 13 Mar 2026 15:00:00 +0100", "15:00 CET", "-2h",
	} {
		f.Add(seed)
	}
	now := testNow.In(time.FixedZone("CET", 3600))

	f.Fuzz(func(t *testing.T, text string) {
		p, err := Time(text, now)
		if exact, exactErr := time.Parse(time.RFC3339, text); exactErr == nil && len(text) <= maxTimeLen && !p.Start.Equal(exact) {
			t.Errorf("Time(%q) = %v, %v; want %v", text, p, err, exact)
		}
		if err != nil {
			return
		}

		if length := p.End.Sub(p.Start); p.Start.IsZero() || length != 0 && length != day-1 {
			t.Errorf("Time(%q) = %v", text, p)
		}
	})
}
