package runs

import (
	"context"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/admin/jobs/jobrule"
	"hearth/relay/store"
)

const (
	// maxJobWait limits the wait for a job's earlier message, whose rule may be disabled
	// or whose channel may hang.
	maxJobWait = 10 * time.Second

	jobPollInterval = 20 * time.Millisecond
)

// awaitEarlierJobRuns delays the first attempt of a job's run while an earlier run of the job is
// pending or running. Rules run concurrently, so "works again" could otherwise arrive after a
// later failure. It does not wait for a run that is between two attempts, as in a channel's outage.
func (p *Pool) awaitEarlierJobRuns(ctx context.Context, run store.RuleRun) {
	if run.Status != store.Pending || run.Name != jobrule.Stream {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, maxJobWait)
	defer cancel()
	for _, rule := range jobrule.Siblings(run.Rule) {
		filter := store.RunFilter{Rule: rule, Before: run.Number, Status: []store.RunStatus{store.Pending, store.Running}}
		for {
			earlier, err := p.store.RuleRuns(ctx, run.Ref, filter, 1)
			if err != nil || len(earlier) == 0 {
				break // a job can lack a rule, and a message is better out of order than lost
			}

			if !wake.Sleep(ctx, jobPollInterval) {
				return
			}
		}
	}
}
