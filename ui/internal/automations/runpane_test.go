package automations

import (
	"testing"
	"time"

	"hearth/relay/admin"
)

// A slow attempt also shows its duration, which once pushed the pane out of a small window.
func TestSlowAttemptKeepsThePaneNarrow(t *testing.T) {
	s, _ := openAutomations(t)
	width := func(took time.Duration) float32 {
		start := s.Env.Now()
		attempt := admin.Attempt{Number: 1, Started: start, Ended: start.Add(took), Reason: "invalid_parameters", Error: "failed"}

		p := newRunPane(s.Env, func() {})
		p.run.Attempts = []admin.Attempt{attempt}
		p.showAttempts(start)
		return p.attempts.MinSize().Width
	}

	if slow, quick := width(5*time.Minute), width(0); slow != quick {
		t.Errorf("a slow attempt needs a width of %v, want %v", slow, quick)
	}
}
