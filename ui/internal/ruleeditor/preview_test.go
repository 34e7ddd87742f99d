package ruleeditor

import (
	"testing"
	"time"

	"hearth/relay/console"
	"hearth/ui/internal/format"
)

func TestDryRunSummary(t *testing.T) {
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.Local) // a Thursday
	since := now.Add(-14 * format.Day)
	for want, trial := range map[string]console.Trial{
		"The stream has no events to test this rule on.": {},
		"Would not have fired in the last 14 days.":      {Events: 9, Since: since},
		"Would have fired 3 times in the last 14 days, last on Tuesday 18:02.": {
			Events: 9, Since: since, Fired: 3, Latest: time.Date(2026, 3, 3, 18, 2, 0, 0, time.Local),
		},
		"Would have fired once in the last 20 minutes, today at 11:50. Evaluation failed for 2 events: There is no service.": {
			Events: 9, Since: now.Add(-20 * time.Minute), Fired: 1, Latest: now.Add(-10 * time.Minute), Errors: 2, Error: "there is no service",
		},
	} {
		if got := dryRunSummary(trial, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
