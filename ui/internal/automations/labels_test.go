package automations

import (
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
)

func TestRuleState(t *testing.T) {
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.Local) // a Wednesday
	for want, r := range map[string]admin.Rule{
		"on":             {On: true, Streams: []admin.RuleInStream{{}}},
		"overdue":        {On: true, Streams: []admin.RuleInStream{{Due: now}, {Overdue: true}}},
		"warning":        {On: true, Streams: []admin.RuleInStream{{Warning: "w"}, {Due: now}}},
		"no event yet":   {On: true, Streams: []admin.RuleInStream{{Unarmed: true}}},
		"off":            {Streams: []admin.RuleInStream{{Due: now}}},
		"due 21:14":      {On: true, Streams: []admin.RuleInStream{{Due: now.Add(30 * time.Hour)}, {Due: now.Add(9*time.Hour + 14*time.Minute)}}},
		"due Thu 12:00":  {On: true, Streams: []admin.RuleInStream{{Due: now.Add(format.Day)}}},
		"due 2026-04-03": {On: true, Streams: []admin.RuleInStream{{Due: now.Add(30 * format.Day)}}},
		"3 dead letters": {On: true, Streams: []admin.RuleInStream{{Letters: 1}, {Letters: 2, Due: now}}},
		"error":          {On: true, Streams: []admin.RuleInStream{{Letters: 1}, {Trouble: "its scope is too long"}}},
	} {
		if got, _ := ruleState(r, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRunState(t *testing.T) {
	now := time.Now()
	for _, test := range []struct {
		run          admin.Run
		state, tries string
	}{
		{admin.Run{Status: admin.RunPending, MaxAttempts: 5}, "waiting", "0"},
		{admin.Run{Status: admin.RunPending, Held: true, Tried: 1, MaxAttempts: 5}, "held", "1 of 5"},
		{admin.Run{Status: admin.RunRetrying, Tried: 2, MaxAttempts: 5, NextAt: now.Add(40 * time.Second)}, "retrying in 40 s", "2 of 5"},
		{admin.Run{Status: admin.RunRetrying, Tried: 2, NextAt: now}, "retrying now", "2"},
		{admin.Run{Status: admin.RunDeadLettered, Tried: 5, MaxAttempts: 3}, "dead letter", "5 of 5"},
		{admin.Run{Status: admin.RunSucceeded, Tried: 1, MaxAttempts: 5}, "succeeded", "1"},
	} {
		if got, _ := runStatus(test.run, now); got != test.state || attemptCount(test.run) != test.tries {
			t.Errorf("got %q, %q; want %q, %q", got, attemptCount(test.run), test.state, test.tries)
		}
	}
}
