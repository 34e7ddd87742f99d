package adminservice

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"hearth/relay/admin/problem"
	"hearth/relay/automation/outbox"
	"hearth/relay/store"
)

// maxUndelivered is the number of newest dead-lettered runs of a stream that are searched
// for alerts. The window asks after every change.
const maxUndelivered = 200

// waitingProblems reports each failing channel that has alerts or problems waiting. The runs of a
// disabled rule are paused and do not count.
func (svc *Service) waitingProblems(ctx context.Context) (list problem.List) {
	counts := make(map[string]int)
	causes := make(map[string]outbox.Status)
	for _, b := range svc.relay.Outbox.Backlogs() {
		if rule, _, err := svc.relay.Engine.Rule(ctx, b.Space, b.Rule); err == nil && !rule.Enabled {
			continue
		}
		counts[b.Channel] += b.Alerts
		if b.Cause.Error > causes[b.Channel].Error { // any, but the same at each call
			causes[b.Channel] = b.Cause
		}
	}
	for _, u := range svc.relay.Reporter.Unsent() {
		counts[u.Channel]++
		if causes[u.Channel].Error == "" {
			causes[u.Channel] = outbox.Status{Error: u.Error}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(causes)) {
		count := fmt.Sprintf("%d alerts are", counts[name])
		if counts[name] == 1 {
			count = "1 alert is"
		}
		title := fmt.Sprintf("Could not reach “%s”; still trying.", name)
		if causes[name].State == outbox.Limited {
			title = fmt.Sprintf("The server of “%s” limits the rate of alerts; still trying.", name)
		}

		p := problem.New(problem.AlertsWaiting, title, fmt.Sprintf("%s waiting. Last error: %s.", count, causes[name].Error))
		p.Hint = "Correct the channel with hearth channels add, or try it again with hearth channels test NAME."
		list = append(list, p)
	}
	return list
}

// deadRuns returns the newest dead-lettered runs of each stream, oldest first, and whether there
// may be more. It skips streams that it cannot read, which are reported elsewhere.
func (svc *Service) deadRuns(ctx context.Context) (all []store.RuleRun, capped bool) {
	streams, _ := svc.Store.Unsuccessful(ctx)
	for _, ref := range streams {
		runs, _ := svc.Store.RuleRuns(ctx, ref, store.RunFilter{Status: []store.RunStatus{store.DeadLettered}}, maxUndelivered)
		capped = capped || len(runs) == maxUndelivered
		slices.Reverse(runs)
		all = append(all, runs...)
	}
	return all, capped
}

// undeliveredProblems reports each channel that dead-lettered alerts did not reach.
func (svc *Service) undeliveredProblems(ctx context.Context) (list problem.List) {
	rules := make(map[string][]problem.Rule) // of each alert, by channel
	causes := make(map[string]string)
	runs, capped := svc.deadRuns(ctx)
	for i := range runs {
		d := outbox.DeliveryOf(&runs[i])
		for _, name := range d.Undelivered() {
			rules[name] = append(rules[name], problem.Rule{Space: runs[i].Space, Name: runs[i].Rule})
			if cause := d.Channels[name].Error; cause != "" {
				causes[name] = cause
			}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(rules)) {
		n := len(rules[name])
		count := strconv.Itoa(n) + " alerts were"
		switch {
		case capped:
			count = strconv.Itoa(n) + " or more alerts were"
		case n == 1:
			count = "1 alert was"
		}

		title := fmt.Sprintf("%s not delivered to “%s”.", count, name)
		list = append(list, problem.OfUndelivered(title, causes[name], rules[name]))
	}
	return list
}
