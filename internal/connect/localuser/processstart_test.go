package localuser

import (
	"testing"
	"time"
)

func TestStartedAfter(t *testing.T) {
	now := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		started, created time.Duration // from now
		want             bool
	}{
		"the process has created the socket": {started: -time.Hour, created: -time.Second},
		"both are within one tick":           {started: -time.Second + clockTick, created: -time.Second},
		"the process ID has been reused":     {started: -time.Second, created: -time.Minute, want: true},
		"it has been reused just now":        {started: 0, created: -time.Second, want: true},
		"the clock has gone back":            {started: time.Hour, created: -time.Second},
		"the clock has caught up":            {started: -time.Second, created: -time.Millisecond},
	} {
		got := startedAfter(now.Add(test.started), now.Add(test.created), now)
		if got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
