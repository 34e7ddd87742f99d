package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// unseen is the stage of events that a rule did not evaluate.
const unseen = "unseen"

// Explain implements [automation.RuleInspector]. It reconstructs the rule's first evaluation of the
// event, with the version and state of that time. Later replays are ignored. Errors come
// from the store.
func (a *Inspector) Explain(ctx context.Context, c automation.Caller, stream, rule string, seq uint64) (automation.Explanation, error) {
	release, err := a.acquire(ctx, c)
	if err != nil {
		return automation.Explanation{}, err
	}
	defer release()
	ref := store.Ref{Space: c.Space, Name: stream}
	info, err := a.store.Stream(ctx, ref)
	switch {
	case err != nil:
		return automation.Explanation{}, err
	case info.Kind != store.Events:
		return automation.Explanation{}, &store.WrongKindError{Ref: ref, Kind: info.Kind}
	case seq == 0 || seq > info.Head:
		return automation.Explanation{}, &store.NotFoundError{Ref: ref, Seq: max(seq, 1)}
	}
	x := explainer{Inspector: a, stream: info, Rule: rule, Seq: seq, Firings: []automation.Firing{}, FromSeq: seq - 1}
	reason, err := x.resolve(ctx)
	if err != nil {
		return automation.Explanation{}, err
	}
	if reason != "" {
		x.Stage, x.Detail = unseen, "the rule did not evaluate the event: "+reason
		return x.Explanation, nil
	}
	err = x.explain(ctx)
	return x.Explanation, err
}

// explainer builds one explanation.
type explainer struct {
	*Inspector
	automation.Explanation
	stream store.Stream
	resets uint64 // the rule's current generation
	gen    generation
	next   *generation // the generation that a change started shortly after the event, if any
	rule   *version
}

// resolve finds the generation and version that evaluated the event. If there is none, it
// returns the reason.
func (x *explainer) resolve(ctx context.Context) (reason string, err error) {
	list, err := x.versions(ctx, x.stream.Ref, x.Rule)
	if err != nil {
		return "", err
	}
	status, err := x.store.StandingOf(ctx, x.stream.Ref, x.Rule)
	if err != nil {
		return "", fmt.Errorf("reading rule progress: %w", err)
	}
	var progress store.Progress
	for _, row := range status.Rules {
		if row.Rule == x.Rule {
			progress = row.Progress
		}
	}
	if progress.InStep {
		progress.Cursor = status.Cursor
	}
	x.resets = progress.Generation
	gen, ok, err := x.findGeneration(ctx, list, progress.Generation)
	switch {
	case err != nil:
		return "", err
	case !ok:
		return "it was never active in this stream", nil
	case gen.Cursor >= x.Seq:
		return fmt.Sprintf("it started after event %d", gen.Cursor), nil
	case uint64(gen.Generation) == progress.Generation && progress.Cursor < x.Seq:
		return fmt.Sprintf("it has only reached event %d", progress.Cursor), nil
	}
	x.gen = gen
	return x.findVersion(ctx, list)
}

// findGeneration returns the generation that first evaluated the event.
func (x *explainer) findGeneration(ctx context.Context, list []versionInfo, current uint64) (gen generation, ok bool, err error) {
	if current > 0 {
		switch near, err := x.nearbyReset(ctx, x.stream, x.Rule, x.Seq); {
		case err != nil:
			return gen, false, err
		case near == nil:
		case near.resetSeq == x.Seq, near.changedAt > 0 && near.changedAt < x.Seq:
			return *near, true, nil
		case near.changedAt > 0:
			x.next = near
		}
		found, truncated, err := x.resetBefore(ctx, x.stream.Ref, x.Rule, x.Seq)
		if err != nil {
			return gen, false, err
		}
		if found != nil {
			return *found, true, nil
		}
		if truncated { // assume the current generation
			return generation{Generation: int(current)}, true, nil
		}
	}
	gen, ok, err = x.firstGeneration(ctx, x.stream, list)
	if err != nil || ok && gen.Cursor < x.Seq || current == 0 {
		return gen, ok, err
	}
	later, err := x.replayAfter(ctx, x.stream, x.Rule, x.Seq)
	if later != nil {
		return *later, true, err
	}
	return gen, ok, err
}

// findVersion finds the version that evaluated the event.
func (x *explainer) findVersion(ctx context.Context, list []versionInfo) (reason string, err error) {
	at, err := x.eventTime(ctx, x.stream.Ref, x.Seq)
	if err != nil {
		return "", err
	}
	if x.gen.at.After(at) {
		at = x.gen.at
	}
	chosen := versionAt(list, at)
	if chosen < 0 {
		return "it was inactive", nil
	}
	if x.next != nil && !list[chosen].at.After(at) && chosen == versionAt(list, x.next.at) {
		return fmt.Sprintf("it was changed, and restarted after event %d", x.next.Cursor), nil
	}
	if x.rule, err = x.version(ctx, x.stream.Ref, list[chosen]); err != nil || !list[chosen].at.After(at) {
		return "", err
	}
	// The rule was disabled when the event arrived. A skip or a change in the meantime reset it.
	skipped, err := x.skippedBy(ctx, list[chosen])
	if skipped || err != nil {
		return "it was disabled, and passed the event without firing", err
	}
	for i := chosen - 1; i >= 0; i-- {
		if list[i].active {
			before, err := x.version(ctx, x.stream.Ref, list[i])
			if err == nil && before.spec.Definition() != x.rule.spec.Definition() {
				reason = "it was disabled, and changed before it resumed"
			}
			return reason, err
		}
	}
	return "", nil
}

// skippedBy reports whether a reset had silenced the event when a version enabled the rule.
func (x *explainer) skippedBy(ctx context.Context, enabled versionInfo) (bool, error) {
	if x.resets == 0 {
		return false, nil
	}

	seq, err := x.writtenBy(ctx, x.stream, enabled.at)
	if err != nil {
		return false, err
	}
	gen, _, err := x.resetBefore(ctx, x.stream.Ref, x.Rule, seq+1)
	return gen != nil && gen.SilentThrough >= x.Seq, err
}

// lookBackSizes are the numbers of preceding events to try, in order. The event alone is
// usually enough.
var lookBackSizes = []uint64{0, 1000, 20_000, maxScanEvents}

// explain evaluates the rule up to the event, starting further back each time until
// earlier events cannot affect the result.
func (x *explainer) explain(ctx context.Context) error {
	sc := scanner{store: x.store, ref: x.stream.Ref}
	for _, back := range lookBackSizes {
		from := max(x.gen.Cursor, x.Seq-1-min(x.Seq-1, back))
		pass := lookBack{
			sim: simulation{version: x.rule, progress: x.gen.Progress, maxDepth: x.maxDepth},
			seq: x.Seq, exact: from == x.gen.Cursor,
		}
		if !x.rule.spec.Waits() {
			pass.sim.memory.onlyScope = x.ScopeKey // found by the first pass
		}
		if pass.exact {
			states, err := x.startStates(ctx)
			if err != nil {
				return err
			}
			for scope, s := range states {
				_ = pass.sim.memory.Save(scope, s) // simulationMemory never fails
			}
		}
		err := sc.scan(ctx, from, x.Seq, pass.visit)
		if errors.Is(err, errBudgetExceeded) && x.Stage != "" {
			return nil // keep the previous, partial result
		}
		if err != nil {
			return err
		}
		x.FromSeq, x.Partial = from, !pass.exact
		if err := x.setResult(&pass); err != nil {
			return err
		}
		if !pass.exact && back < maxScanEvents {
			continue
		}

		if at := pass.postponement(ctx, &sc, x.stream.Head); at != 0 {
			x.Detail += "; later the relay was off, which postponed that time to " + formatDeadline(at)
		}
		break
	}
	return nil
}

// startStates returns the states with which the generation started.
func (x *explainer) startStates(ctx context.Context) (states latestMatches, err error) {
	if x.gen.carried != nil {
		err = json.Unmarshal(*x.gen.carried, &states)
		return states, err
	}

	armed, err := x.inheritedMatches(ctx, x.stream, x.rule, x.gen)
	if err != nil {
		return nil, err
	}
	return x.initialStates(ctx, x.stream, x.rule, x.gen.changedAt, armed)
}

// setResult copies the result of a pass into the explanation.
func (x *explainer) setResult(pass *lookBack) error {
	x.Stage, x.ScopeKey, x.Firings = string(pass.outcome.Stage), pass.sim.memory.scope, []automation.Firing{}
	for _, f := range pass.outcome.Firings {
		firing, err := toFiring(f, pass.at)
		if err != nil {
			return err
		}
		x.Firings = append(x.Firings, firing)
	}
	x.Detail = pass.detail
	if x.Partial && x.rule.isState() && x.ScopeKey != "" {
		x.Detail = fmt.Sprintf("assuming that the scope was inactive at event %d, %s", x.FromSeq, x.Detail)
	}
	x.Warning = cmp.Or(pass.outcome.Diagnostics.Warning, pass.outcome.Diagnostics.Missing, firstWarning(x.rule.warnings()))
	return nil
}
