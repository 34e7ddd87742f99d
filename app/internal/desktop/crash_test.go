//go:build !headless

package desktop

import (
	"errors"
	"testing"
	"time"

	"hearth/relay/admin/computer"
)

func TestOnlyCrashesInQuickSuccessionGiveUpTheWindow(t *testing.T) {
	panicked := &computer.WindowPanic{Err: errors.New("planted")}
	var c crash
	now := time.Now()
	for _, step := range []struct {
		after    time.Duration
		repeated bool
	}{{0, false}, {11 * time.Minute, false}, {9 * time.Minute, true}} {
		now = now.Add(step.after)
		if c = c.followedBy(panicked, now); c.Repeated != step.repeated || c.Cause != "planted" {
			t.Errorf("after %v: got %+v", step.after, c)
		}
	}
}
