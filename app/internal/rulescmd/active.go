package rulescmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"hearth/app/internal/remote"
	"hearth/internal/scopekey"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
)

// staysOn is the advice for a disabled rule with active scopes, as a clause to append.
const staysOn = "; a device that it has switched on stays on until you enable the rule"

// activeIn describes the active scopes of a rule in one stream, as in `active for "garage" in house`.
func activeIn(stream string, active *reflex.ActiveScopes) string {
	return scopekey.DescribeActive(active.Keys, active.Count) + " in " + stream
}

// statusCache holds the statuses of the rules in the streams that have been read.
type statusCache map[string][]reflex.RuleStatus

// describeActive describes the active scopes of a stored rule in all its streams, or returns "".
// A relay before 0.8 reports none.
func (r *client) describeActive(ctx context.Context, rule rules.Rule, cache statusCache) (string, error) {
	if !isState(rule) {
		return "", nil
	}

	var parts []string
	for _, stream := range rule.Streams {
		list, cached := cache[stream]
		if !cached {
			if _, err := r.get(ctx, remote.StreamPath(stream, "rules"), &list); err != nil {
				return "", err
			}
			cache[stream] = list
		}

		i := slices.IndexFunc(list, func(s reflex.RuleStatus) bool { return s.Rule == rule.Name })
		if i >= 0 && list[i].Active != nil {
			parts = append(parts, activeIn(stream, list[i].Active))
		}
	}
	return strings.Join(parts, ", and "), nil
}

// activeNote returns a line that names the active scopes of a rule, or "". It adds the advice if the
// rule fires ends. A failure to read the scopes must not keep the owner from stopping the rule.
func (r *client) activeNote(ctx context.Context, text []byte, advice string) string {
	rule, _ := rules.Parse(text) // an invalid rule does not run
	active, err := r.describeActive(ctx, rule, statusCache{})
	switch {
	case err != nil:
		active = "possibly active"
	case active == "":
		return ""
	}

	if firesEnds(rule) {
		return fmt.Sprintf("  its state is %s%s\n", active, advice)
	}
	return fmt.Sprintf("  its state is %s\n", active)
}

func isState(rule rules.Rule) bool {
	_, ok := rule.When.Pattern.(rules.Holds)
	return ok
}

// firesEnds reports whether a rule fires when a state ends.
func firesEnds(rule rules.Rule) bool {
	p, ok := rule.When.Pattern.(rules.Holds)
	return ok && p.Fire != rules.FireStart
}
