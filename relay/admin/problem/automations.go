package problem

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
)

// readJobs returns the watched jobs. Most relays have none, so it does not read their rules.
func readJobs(ctx context.Context, r jobs.Relay, hooks []admin.Hook) ([]jobs.Job, error) {
	if !slices.ContainsFunc(hooks, jobs.Is) {
		return nil, nil
	}
	return jobs.List(ctx, r)
}

// readAutomations reads as much as it can, and returns the first error.
func (f *Facts) readAutomations(ctx context.Context, owner admin.Owner) error {
	held, heldErr := owner.RuleRuns(ctx, HeldQuery(maxHeld))
	f.HeldRuns = len(held.Runs)
	f.held = held.Runs

	resources, channelsErr := owner.Resources(ctx)
	f.Channels = resources.Channels

	hooks, hooksErr := owner.ListHooks(ctx)

	var lettersErr, jobsErr, brokenErr error
	f.DeadLetters, lettersErr = owner.DeadLetters(ctx, 0, maxCounted)
	f.Jobs, jobsErr = readJobs(ctx, owner, hooks)
	f.brokenHooks, brokenErr = readBrokenHooks(ctx, owner, hooks)
	return cmp.Or(heldErr, channelsErr, hooksErr, lettersErr, jobsErr, brokenErr)
}

func (l *List) addAutomations(f Facts) {
	l.addDeadLetters(f.DeadLetters)
	l.addJobs(f.Jobs)
	l.addHooks(f.brokenHooks, f.DataFlag)
	l.addHeldRuns(f)
	for _, c := range f.Channels {
		if c.Warning != "" {
			l.add(ChannelBroken, "Channel "+quote(c.Name)+" cannot send alerts.", sentence(c.Warning))
		}
	}
}

// OfHold returns the problems of a relay whose rules call no device by themselves, because a restore
// awaits its takeover, or because a relay runs in the folder original, unless that is "".
func OfHold(awaitsTakeover bool, original string) (l List) {
	if awaitsTakeover {
		p := l.add(OnHold, "", "")
		p.Hint = "To end the hold, use hearth takeover."
	}
	if original != "" {
		l.add(CopyOnHold, "Runs are held while the original in "+original+" runs, so schedules and timers call no device.", "")
	}
	return l
}

func (l *List) addHeldRuns(f Facts) {
	if f.HeldRuns == 0 || l.Has(OnHold, CopyOnHold) { // a test must not be advised to retry its runs
		return
	}

	var rules []Rule
	for _, run := range f.held {
		rules = append(rules, Rule{run.Space, run.Rule})
	}

	p := l.add(HeldRuns, DescribeHeld(f.HeldRuns), "Check the devices of "+ruleNames(rules)+".")
	p.Hint = "Use hearth runs retry --held or hearth runs skip --held." + spaceHint(rules)
}

func (l *List) addJobs(list []jobs.Job) {
	states := map[string]string{"failed": " has failed.", "late": " is late."}
	for _, job := range list {
		if state, ok := states[job.Status]; ok {
			p := l.add(JobFailed, "The job "+quote(job.Name)+state, "")
			p.Hint = "If the job no longer runs, use hearth jobs delete NAME."
		}
	}
}

// addDeadLetters adds one problem for failed runs and one for failed events, whose cures differ.
// They name the rules, but not the errors, which can quote events.
func (l *List) addDeadLetters(letters []admin.DeadLetter) {
	var runs, events []Rule // the rule of each
	for _, d := range letters {
		if d.Run == "" {
			events = append(events, Rule{d.Space, d.Rule})
		} else {
			runs = append(runs, Rule{d.Space, d.Rule})
		}
	}
	atLeast := ""
	if len(letters) == maxCounted {
		atLeast = "At least "
	}

	// An undelivered alert is a dead letter too.
	if n := len(runs); n > 1 || n == 1 && !l.Has(AlertsUndelivered) {
		p := l.add(DeadLetters, atLeast+english.Plural(n, "action", "actions")+" of "+ruleNames(runs)+" failed.", "")
		p.Hint = "See hearth rules dead-letters, then use hearth runs retry --all or skip --all." + spaceHint(runs)
		if slices.ContainsFunc(letters, func(d admin.DeadLetter) bool { return d.Unanswered }) {
			p.Advice = "A request got no response, but may have been carried out. Check its device before you retry or skip the run."
		}
	}
	if n := len(events); n > 0 {
		title := atLeast + english.Plural(n, "event", "events") + " could not be evaluated by " + ruleNames(events) + "."
		p := l.add(DeadLetters, title, "Correct the rule or the sender. Such events are kept as dead letters until you acknowledge them.")
		p.Hint = "See hearth rules dead-letters, then use hearth rules acknowledge --all." + spaceHint(events)
	}
}

// OfOverdueEnds returns the problem of the rules whose ends keep failing. It does not name the
// errors, which can quote parameters.
func OfOverdueEnds(rules []Rule) admin.Problem {
	p := New(EndWaiting, "The action of "+ruleNames(rules)+" keeps failing at the end of a state, so a device may still be on.", "")
	p.Hint = "If you have switched it off yourself, use hearth runs cancel --all --rule NAME." + spaceHint(rules)
	return p
}

// OfUndelivered returns the problem of the alerts that the rules could not deliver. Its command takes
// a rule, because a retry of all dead letters would also call the devices of other rules.
func OfUndelivered(title, lastError string, rules []Rule) admin.Problem {
	advice := "Correct the channel, and then retry or skip the dead letters of " + ruleNames(rules) + "."
	if lastError != "" {
		advice = "Last error: " + lastError + ". " + advice
	}

	p := New(AlertsUndelivered, title, advice)
	p.Hint = "Use hearth runs retry --all --rule NAME, or skip instead of retry." + spaceHint(rules)
	return p
}

// Rule identifies a rule.
type Rule struct{ Space, Name string }

// spaceHint continues a hint if a rule is outside the default space. The commands reach one space at a time.
func spaceHint(rules []Rule) string {
	for _, rule := range rules {
		if rule.Space != "default" {
			return " For " + quote(rule.Name) + ", add --space " + rule.Space + "."
		}
	}
	return ""
}

// ruleNames quotes the first distinct names.
func ruleNames(all []Rule) string {
	var rules []string
	for _, rule := range all {
		if name := quote(rule.Name); !slices.Contains(rules, name) {
			rules = append(rules, name)
		}
	}

	names := strings.Join(rules[:min(len(rules), maxNamed)], ", ")
	if len(rules) > maxNamed {
		names += " and other rules"
	}
	return names
}

// HeldQuery returns a query for at most limit held runs. The statuses let it use an index.
func HeldQuery(limit int) admin.RunQuery {
	return admin.RunQuery{Status: []admin.RunStatus{admin.RunPending, admin.RunRunning, admin.RunRetrying}, Held: true, Limit: limit}
}

// DescribeHeld describes a number of [Facts.HeldRuns] in a sentence.
func DescribeHeld(n int) string {
	text := english.Plural(n, "run is held because it", "runs are held because they") + " may already have run."
	if n == maxHeld {
		return "At least " + text
	}
	return text
}
