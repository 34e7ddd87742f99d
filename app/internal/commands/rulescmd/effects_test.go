package rulescmd

import (
	"strings"
	"testing"
	"time"

	"hearth/relay/automation/rules"
)

func TestWarnsOfDroppedTick(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	schedule := func(cron string) []byte {
		return []byte(`{"name":"off","timezone":"Europe/Berlin","cron":"` + cron + `"}`)
	}

	for _, test := range []struct {
		old, next string
		hour      int // of the edit, on a Friday at ten past
		warns     bool
	}{
		{"0 8 * * *", "0 7 * * *", 7, true},
		{"0 22 * * *", "0 7 * * *", 7, true},
		{"0 8 * * *", "0 8 * * SAT", 7, true},
		{"0 1 * * *", "0 23 * * *", 23, true},
		{"55 23 * * *", "10 0 * * *", 23, false},
		{"0 8 * * *", "30 7 * * *", 7, false},
		{"0 8 * * *", "0 9 * * *", 7, false},
		{"0 8 * * *", "0 7 * * *", 10, false},
		{"0 8 * * *", "0 9 * * *", 10, false},
	} {
		next, err := rules.ParseSchedule(schedule(test.next))
		if err != nil {
			t.Fatal(err)
		}
		drafts, err := rules.Drafts(schedule(test.next))
		if err != nil {
			t.Fatal(err)
		}

		var warnings strings.Builder
		step := planStep{def: &definition{Draft: drafts[0], schedule: next}, before: schedule(test.old)}
		step.addNextTick(&warnings, time.Date(2027, 1, 1, test.hour, 10, 0, 0, zone))
		if got := strings.Contains(warnings.String(), "drops the tick"); got != test.warns {
			t.Errorf("%+v: warnings = %q", test, &warnings)
		}
	}
}
