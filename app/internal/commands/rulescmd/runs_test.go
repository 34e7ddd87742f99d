package rulescmd

import (
	"slices"
	"testing"
	"time"

	"hearth/relay/automation"
)

func TestRunsKeepTheirOrderAfterClockChange(t *testing.T) {
	run := func(id string, second int64) automation.Run {
		return automation.Run{ID: id, CreatedAt: time.Unix(second, 0)}
	}
	all := mergeRuns(nil, "lamp", []automation.Run{run("on", 3), run("off", 7), run("dim", 2)})
	all = mergeRuns(all, "door", []automation.Run{run("shut", 9), run("open", 1)})

	var got []string
	for _, r := range all {
		got = append(got, r.ID)
	}
	if want := []string{"shut", "on", "off", "dim", "open"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
