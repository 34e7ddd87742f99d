package ruleeditor

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestScheduleRoundTrip(t *testing.T) {
	all := []simpleSchedule{
		{name: "a", kind: ticksDaily, clock: "00:05", weekdays: []int{1, 2, 6, 7}, streams: []string{"house", "cellar"}, zone: "Europe/Berlin"},
		{name: "b", kind: ticksDaily, clock: "23:59", weekdays: []int{5, 6, 7}},
		{name: "c", kind: ticksCron, cron: "*/5 8-18 * * 5#2"},
		{name: "d", kind: ticksEvery, every: period{90, 'M'}},
	}
	for _, template := range scheduleTemplates {
		all = append(all, template.schedule)
	}
	for _, want := range all {
		for _, want.catchUp = range []string{catchUpLatest, catchUpAll} {
			text := want.marshal(scheduleJSON{})
			got, _, ok := parseSchedule(text)
			if diff := cmp.Diff(want, got, cmp.AllowUnexported(simpleSchedule{}, period{})); !ok || diff != "" {
				t.Errorf("round trip of %s (-want +got):\n%s", text, diff)
			}
		}
	}
}

func TestScheduleKeepsOtherFields(t *testing.T) {
	const stored = `{"name": "s", "every": null, "cron": "0 7 * * 0,6", "timezone": "UTC", "catch_up": "skip", "max_catch_up": 7, "streams": ["house"]}`
	s, base, ok := parseSchedule(stored)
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
}
`
	if diff := cmp.Diff(want, s.marshal(base)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Other cron expressions are kept verbatim, and unsupported sources are rejected.
func TestUnsupportedSchedules(t *testing.T) {
	for _, cron := range []string{"0 24 * * *", "60 7 * * *", "0 7 1 * *", "0 7 * * 5-1", "0 7,8 * * *", "0 7 * * mon", "* * * * *"} {
		if s, _, ok := parseSchedule(`{"name": "s", "cron": "` + cron + `"}`); !ok || s.kind != ticksCron || s.cron != cron {
			t.Errorf("%s: got %+v, %v; want it unchanged", cron, s, ok)
		}
	}
	for name, text := range map[string]string{
		"truncated":           `{"name": "s", `,
		"cron and interval":   `{"name": "s", "cron": "0 7 * * *", "every": "PT1H"}`,
		"numeric interval":    `{"name": "s", "every": 60}`,
		"fractional interval": `{"name": "s", "every": "PT0.5S"}`,
		"unknown policy":      `{"name": "s", "every": "PT1H", "catch_up": "some"}`,
		"unknown field":       `{"name": "s", "every": "PT1H", "color": "red"}`,
	} {
		if s, _, ok := parseSchedule(text); ok {
			t.Errorf("%s: got %+v, want failure", name, s)
		}
	}
}
