package rulescmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// staysOn is the advice for a disabled rule with active scopes, as a clause to append.
const staysOn = "; a device that it has switched on stays on until you enable the rule"

// switchOffFirst is the remedy for a refused change that could leave a device on.
const switchOffFirst = "wait until the rule has switched the device off, or do that yourself and add --force"

// activeIn describes the active scopes of a rule in one stream, as in `active for "garage" in house`.
func activeIn(stream string, active *automation.ActiveScopes) string {
	return rules.DescribeActiveScopes(active.Keys, active.Count) + " in " + stream
}

// statusCache holds the statuses of the rules in the streams that have been read.
type statusCache map[string][]automation.RuleStatus

// statuses returns the status of a stored rule in each of its streams.
func (r *client) statuses(ctx context.Context, rule rules.Rule, cache statusCache) (found []streamRuleStatus, err error) {
	for _, stream := range rule.Streams {
		list, cached := cache[stream]
		if !cached {
			if _, err := r.get(ctx, attach.StreamPath(stream, "rules"), &list); err != nil {
				return nil, err
			}
			cache[stream] = list
		}

		if i := slices.IndexFunc(list, func(s automation.RuleStatus) bool { return s.Rule == rule.Name }); i >= 0 {
			found = append(found, streamRuleStatus{stream, list[i]})
		}
	}
	return found, nil
}

// describeActive describes the active scopes of a rule in all its streams, or returns "".
func describeActive(statuses []streamRuleStatus) string {
	var parts []string
	for _, s := range statuses {
		if s.Active != nil {
			parts = append(parts, activeIn(s.Stream, s.Active))
		}
	}
	return strings.Join(parts, ", and ")
}

// stopNote returns lines about the devices that a rule may leave on when it stops, or "". stops
// says what happens to waiting runs, and advice is appended if the rule fires ends.
func (r *client) stopNote(ctx context.Context, text []byte, cache statusCache, stops, advice string) (note string) {
	rule, _ := rules.Parse(text) // an invalid rule does not run
	statuses, err := r.statuses(ctx, rule, cache)
	if err != nil { // which must not keep the owner from stopping the rule
		return "  cannot tell what it has switched on: " + terminal.Printable(cause.Text(err)) + "\n"
	}

	if !rule.FiresEnds() {
		advice = ""
	}
	if active := describeActive(statuses); active != "" {
		note = "  its state is " + active + advice + "\n"
	}

	var waiting uint64
	for _, s := range statuses {
		waiting += uint64(s.Waiting)
	}
	if waiting > 0 && rule.Then.Name != "notify" {
		note += fmt.Sprintf("  this %s %s, which may have to switch a device off\n", stops, english.Plural(int(waiting), "waiting run", "waiting runs"))
	}
	return note
}

// checkSwitchedOff fails if a rule has an active state or a waiting run, and its ends may have to switch a device off.
func (r *client) checkSwitchedOff(ctx context.Context, text []byte) error {
	rule, _ := rules.Parse(text) // an invalid rule does not run
	if !rule.FiresEnds() || rule.Then.Name == "notify" {
		return nil
	}

	statuses, _ := r.statuses(ctx, rule, statusCache{}) // stopNote reports a failure
	reason := "has a waiting run, which archiving cancels"
	if active := describeActive(statuses); active != "" {
		reason = "is " + active + ", and an archived rule fires no end"
	} else if !slices.ContainsFunc(statuses, func(s streamRuleStatus) bool { return s.Waiting > 0 }) {
		return nil
	}
	return cause.WithHint(
		fmt.Errorf("rule %q %s, so a device could stay on", rule.Name, reason),
		switchOffFirst,
	)
}

// checkEndsKept fails if a plan keeps an active state from switching its device off.
func (r *client) checkEndsKept(ctx context.Context, plan []*planStep) error {
	var errs terminal.ErrorList
	cache := statusCache{}
	for _, step := range plan {
		if step.old == nil {
			continue
		}

		losing := *step.old
		losing.Streams = slices.DeleteFunc(slices.Clone(losing.Streams), func(stream string) bool {
			return !step.old.LeavesDeviceOn(&step.def.rule, stream)
		})
		statuses, _ := r.statuses(ctx, losing, cache) // an edit also repairs unreadable state
		if active := describeActive(statuses); active != "" {
			err := fmt.Errorf("rule %q is %s, and this change loses its end, so a device could stay on", step.Name, active)
			errs = append(errs, step.def.errorAt(nil, err))
		}
	}

	if len(errs) > 0 {
		return cause.WithHint(errs, "nothing was changed; "+switchOffFirst)
	}
	return nil
}

func isState(rule rules.Rule) bool {
	_, ok := rule.When.Pattern.(rules.StatePattern)
	return ok
}
