package overview

import (
	"slices"
	"testing"
	"time"

	"hearth/relay/console"
)

func TestTrialEnd(t *testing.T) {
	now := time.Now()
	demo := console.Stream{Head: 1, Bytes: 1, CreatedAt: now.Add(-time.Hour)}
	system := console.Stream{StreamRef: console.StreamRef{Name: console.RelayStream}, Head: 1000}
	full := console.Stream{Head: maxTrialEntries - 1, Bytes: maxTrialBytes - 1, CreatedAt: now}
	if left := trialEndOf([]console.Stream{system, full, demo}, now).Sub(now); left != 23*time.Hour {
		t.Errorf("the trial ends in %v, want 23 hours", left)
	}

	for name, list := range map[string][]console.Stream{
		"a folder":      {demo, {Blobs: 1, CreatedAt: now}},
		"many entries":  {demo, {Head: maxTrialEntries, CreatedAt: now}},
		"large entries": {demo, {Bytes: maxTrialBytes, CreatedAt: now}},
		"an old stream": {demo, {CreatedAt: now.Add(-trialPeriod)}},
		"a wrong clock": {{CreatedAt: now.AddDate(1, 0, 0)}},
		"many streams":  slices.Repeat([]console.Stream{demo}, maxTrialStreams+1),
	} {
		if !trialEndOf(list, now).IsZero() {
			t.Errorf("a relay with %s is on trial", name)
		}
	}
}
