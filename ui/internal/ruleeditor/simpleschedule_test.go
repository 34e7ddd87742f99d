package ruleeditor

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestDailySchedules(t *testing.T) {
	for cron, s := range map[string]simpleSchedule{
		"5 0 * * 1,2,6,7": {clock: "00:05", weekdays: []int{1, 2, 6, 7}},
		"59 23 * * 5-7":   {clock: "23.59", weekdays: []int{5, 6, 7}},
		"30 19 * * *":     {clock: "7:30 PM", weekdays: everyWeekday},
		"0 0 * * 1":       {clock: "12am", weekdays: []int{1}},
	} {
		got, ok := parseSchedule("default", s.marshal())
		if !ok || got.kind != ticksDaily || got.cron != cron || got.daily(new(mistakes)) != cron {
			t.Errorf("%s on %v: got %+v, want %s", s.clock, s.weekdays, got, cron)
		}
	}
}

func TestScheduleKeepsOtherFields(t *testing.T) {
	const stored = `{"name": "s", "every": null, "cron": "0 7 * * 0,6", "timezone": "UTC", "catch_up": "skip", "max_catch_up": 7, "streams": ["house"]}`
	s, ok := parseSchedule("default", stored)
	if diff := cmp.Diff([]int{6, 7}, s.weekdays); !ok || diff != "" {
		t.Fatalf("weekdays (-want +got):\n%s", diff)
	}
	s.clock = "8:15"
	const want = `{
  "name": "s",
  "cron": "15 8 * * 6,7",
  "timezone": "UTC",
  "catch_up": "skip",
  "max_catch_up": 7,
  "streams": [
    "house"
  ]
}`
	if diff := cmp.Diff(want, s.marshal()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Other cron expressions are kept verbatim, and unsupported sources are rejected.
func TestUnsupportedSchedules(t *testing.T) {
	for _, cron := range []string{"0 24 * * *", "60 7 * * *", "0 7 1 * *", "0 7 * * 5-1", "0 7,8 * * *", "0 7 * * mon", "* * * * *"} {
		if s, ok := parseSchedule("default", `{"name": "s", "cron": "`+cron+`"}`); !ok || s.kind != ticksCron || s.cron != cron {
			t.Errorf("%s: got %+v, %v; want it unchanged", cron, s, ok)
		}
	}
	for name, text := range map[string]string{
		"truncated":         `{"name": "s", `,
		"cron and interval": `{"name": "s", "cron": "0 7 * * *", "every": "PT1H"}`,
		"numeric interval":  `{"name": "s", "every": 60}`,
		"unknown policy":    `{"name": "s", "every": "PT1H", "catch_up": "some"}`,
		"unknown field":     `{"name": "s", "every": "PT1H", "color": "red"}`,
	} {
		if s, ok := parseSchedule("default", text); ok {
			t.Errorf("%s: got %+v, want failure", name, s)
		}
	}
}
