package problem

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/relay/console"
)

func (l *List) addAutomations(f Facts) {
	// An undelivered alert is a dead letter too.
	if n := len(f.DeadLetters); n > 1 || n == 1 && !l.Has(console.WarningAlertsUndelivered) {
		p := l.add(DeadLetters, describeDeadLetters(f.DeadLetters), "")
		p.Hint = "See hearth rules dead-letters, then use hearth runs retry --all or skip --all."
	}
	if f.HeldRuns > 0 {
		p := l.add(HeldRuns, DescribeHeld(f.HeldRuns), "")
		p.Hint = "Use hearth runs retry --held or hearth runs skip --held."
	}
	for _, c := range f.Channels {
		if c.Warning != "" {
			l.add(ChannelBroken, "Channel "+quote(c.Name)+" cannot send alerts.", sentence(c.Warning))
		}
	}
}

// describeDeadLetters names the rules, but not the errors, which can quote events.
func describeDeadLetters(letters []console.DeadLetter) string {
	var rules []string
	for _, d := range letters {
		if name := quote(d.Rule); !slices.Contains(rules, name) {
			rules = append(rules, name)
		}
	}

	names := strings.Join(rules[:min(len(rules), maxNamed)], ", ")
	if len(rules) > maxNamed {
		names += " and other rules"
	}
	actions := english.Plural(len(letters), "action", "actions")
	if len(letters) == maxCounted {
		actions = "At least " + actions
	}
	return actions + " of " + names + " failed."
}

// HeldQuery returns a query for at most limit held runs. The statuses let it use an index.
func HeldQuery(limit int) console.RunQuery {
	return console.RunQuery{Status: []console.RunStatus{console.RunPending, console.RunRunning, console.RunRetrying}, Held: true, Limit: limit}
}

// DescribeHeld describes a number of [Facts.HeldRuns] in a sentence.
func DescribeHeld(n int) string {
	text := english.Plural(n, "restored run is held because it", "restored runs are held because they") + " may already have run."
	if n == maxHeld {
		return "At least " + text
	}
	return text
}
