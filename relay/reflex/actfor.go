package reflex

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"hearth/relay/store"
)

// ActFor returns a caller that acts on behalf of a run, given as "stream/id". Its events
// get the run's causation and chain, so the depth limit also stops loops through external
// programs. It returns a *Rejection if the run is not running.
func (s *Service) ActFor(ctx context.Context, c Caller, stream, runPath string) (Caller, error) {
	runStream, id, _ := strings.Cut(runPath, "/")
	if err := checkStream(runStream); err != nil {
		return c, err
	}
	run, err := s.store.RuleRun(ctx, store.Ref{Space: c.Space, Name: runStream}, id)
	if err != nil {
		return c, err
	}
	if run.Status != store.Running {
		return c, &Rejection{Type: NotFound, Message: fmt.Sprintf("cannot act for run %.100q: it is not running", id), Entity: "run", ID: id}
	}
	c.Actor = Actor{Kind: Agent, Rule: run.Rule, RunID: run.ID, Name: cmp.Or(c.Actor.Name, c.Actor.ID)}
	c.Cause = &Causation{FiringID: run.ID, RunID: run.ID, Depth: run.Depth + 1}
	if runStream == stream { // chains do not span streams
		c.Chain = run.Chain
	}
	return c, nil
}
