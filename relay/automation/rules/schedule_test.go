package rules

import (
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// scheduleVectors holds tick times recorded from another implementation.
type scheduleVectors struct {
	Cases []struct {
		Name      string
		Kind      string
		Schedule  json.RawMessage
		After     time.Time
		Next      []time.Time
		Last, Now time.Time
		Due       []time.Time
		Valid     bool
		Schedules []json.RawMessage
		Ops       []scheduleStep
	}
	TickIDs []struct {
		Name     string
		Schedule string
		At       time.Time
		ID       string
	} `json:"tick_ids"`
}

// scheduleStep is one operation of a multi-step vector.
type scheduleStep struct {
	Op        string
	At        time.Time
	Schedules []json.RawMessage
	Expect    struct {
		Ticks []struct {
			Schedule string
			At       time.Time
			ID       string
		}
		Last map[string]time.Time
	}
}

// scheduleDeviations holds Hearth's results for the vectors that it deliberately does not
// follow. Nil means that the schedule is rejected.
var scheduleDeviations = map[string][]time.Time{
	// Next always returns a time after its argument.
	"dst/ny-fold-asked-inside": times("2026-11-02T06:30:00Z", "2026-11-03T06:30:00Z"),

	// Only five-field expressions are supported.
	"dst/be-six-gap": nil,

	// Half-hour clock changes lose no ticks: repeated times match twice, and only skipped
	// times are omitted.
	"dst/lh-45-hourly-fold": times("2026-04-04T12:45:00Z", "2026-04-04T13:45:00Z", "2026-04-04T14:45:00Z",
		"2026-04-04T15:15:00Z", "2026-04-04T16:15:00Z", "2026-04-04T17:15:00Z"),
	"dst/lh-45-hourly-gap": times("2026-10-03T14:15:00Z", "2026-10-03T15:15:00Z", "2026-10-03T15:45:00Z",
		"2026-10-03T16:45:00Z", "2026-10-03T17:45:00Z"),
	"dst/lh-hour-3-gap": times("2026-10-03T16:00:00Z", "2026-10-03T16:20:00Z", "2026-10-03T16:40:00Z", "2026-10-04T16:00:00Z"),
}

func times(texts ...string) (list []time.Time) {
	for _, text := range texts {
		t, err := time.Parse(time.RFC3339, text)
		if err != nil {
			panic(err)
		}
		list = append(list, t)
	}
	return list
}

// TestSchedules checks the vectors, which cover clock changes in many time zones.
func TestSchedules(t *testing.T) {
	for _, c := range readSchedules(t).Cases {
		t.Run(c.Name, func(t *testing.T) {
			if c.Kind == "checks" {
				checkScheduleSteps(t, c.Schedules, c.Ops)
				return
			}
			s, err := ParseSchedule(c.Schedule)
			override, deviates := scheduleDeviations[c.Name]
			switch {
			case deviates && override == nil || c.Kind == "valid" && !c.Valid:
				if err == nil {
					t.Error("ParseSchedule succeeded, want an error")
				}
				return
			case err != nil:
				t.Fatal(err)
			}
			switch c.Kind {
			case "next":
				want := c.Next
				if deviates {
					want = override
				}
				var got []time.Time
				for at := s.Next(c.After); len(got) < len(want); at = s.Next(at) {
					got = append(got, at.UTC())
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("Next mismatch (-want +got): %s", diff)
				}
				if deviates && slices.EqualFunc(c.Next[:min(len(want), len(c.Next))], got, time.Time.Equal) {
					t.Error("result matches the vector but is listed as a deviation")
				}
			case "due":
				if diff := cmp.Diff(c.Due, s.Due(c.Last, c.Now), cmp.Comparer(time.Time.Equal), cmp.Transformer("list", func(l []time.Time) []time.Time {
					return append([]time.Time{}, l...)
				})); diff != "" {
					t.Errorf("Due mismatch (-want +got): %s", diff)
				}
			}
		})
	}
}

// checkScheduleSteps polls the schedules at each step. A schedule starts at the first
// poll after the stream was created.
func checkScheduleSteps(t *testing.T, schedules []json.RawMessage, steps []scheduleStep) {
	t.Helper()
	last := make(map[string]time.Time)
	streamExists := false
	for _, step := range steps {
		if step.Op == "publish" {
			streamExists = true
			continue
		}
		if step.Schedules != nil {
			schedules = step.Schedules
		}
		var ids []string
		for _, text := range schedules {
			s, err := ParseSchedule(text)
			if err != nil {
				t.Fatal(err)
			}
			if !streamExists {
				continue
			}
			if _, known := last[s.Name]; !known {
				last[s.Name] = step.At
				continue
			}
			for _, at := range s.Due(last[s.Name], step.At) {
				last[s.Name] = at
				ids = append(ids, TickID(s.Name, at))
			}
		}
		var want []string
		for _, tick := range step.Expect.Ticks {
			want = append(want, tick.ID)
		}
		if diff := cmp.Diff(want, ids); diff != "" {
			t.Errorf("at %s: ticks mismatch (-want +got): %s", step.At, diff)
		}
		if diff := cmp.Diff(step.Expect.Last, last, cmp.Comparer(time.Time.Equal)); diff != "" {
			t.Errorf("at %s: last ticks mismatch (-want +got): %s", step.At, diff)
		}
	}
}

func TestTickIDs(t *testing.T) {
	for _, v := range readSchedules(t).TickIDs {
		if got := TickID(v.Schedule, v.At); got != v.ID {
			t.Errorf("%s: unexpected ID %s", v.Name, got)
		}
	}
}

func readSchedules(t *testing.T) (v scheduleVectors) {
	t.Helper()
	text, err := os.ReadFile("testdata/schedules.json")
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}
