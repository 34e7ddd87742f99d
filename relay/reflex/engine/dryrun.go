package engine

import (
	"context"
	"errors"
	"time"

	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// maxDryRunFirings is the number of most recent firings that a dry run returns.
const maxDryRunFirings = 20

// Rehearse implements [reflex.RuleInspector]. It dry-runs a rule against the newest events that
// fit the scan limits, and stops early if evaluation exceeds its budget. Absences fire at
// their deadlines, up to now. A missing stream yields an empty result. The error is a
// *[rules.InvalidError] or comes from the store.
func (a *Analyst) Rehearse(ctx context.Context, c reflex.Caller, stream string, r reflex.DryRunRequest) (reflex.DryRunResult, error) {
	rule := newVersion(store.Rule{Spec: r.Rule})
	if rule.err != nil {
		return reflex.DryRunResult{}, rule.err
	}
	release, err := a.acquire(ctx, c)
	if err != nil {
		return reflex.DryRunResult{}, err
	}
	defer release()
	ref := store.Ref{Space: c.Space, Name: stream}
	info, err := a.store.Stream(ctx, ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		info, err = store.Stream{Kind: store.Events}, nil
	}
	if err != nil {
		return reflex.DryRunResult{}, err
	}
	if info.Kind != store.Events {
		return reflex.DryRunResult{}, &store.WrongKindError{Ref: ref, Kind: info.Kind}
	}
	from := max(min(r.FromSeq, info.Head), info.Head-min(info.Head, scanLimit(info)))
	run := dryRun{
		DryRunResult: reflex.DryRunResult{FromSeq: from, UpToSeq: from, Firings: []reflex.Firing{}},
		sim:          simulation{version: rule, progress: rule.spec.Begin(from), maxDepth: a.maxDepth},
	}
	sc := scanner{store: a.store, ref: ref}
	if err = sc.scan(ctx, from, info.Head, run.visit); err == nil {
		err = run.finish(a.now())
	}
	if errors.Is(err, errBudgetExceeded) {
		err = nil
	}
	for _, w := range rule.spec.Warnings {
		run.Warnings = append(run.Warnings, w.String())
	}
	if w := run.log.latest(); w != "" {
		run.Warnings = append(run.Warnings, w)
	}
	return run.DryRunResult, err
}

// scanLimit returns the number of recent events that fit the scan limits, assuming that
// they are at most twice the average size.
func scanLimit(info store.Stream) uint64 {
	average := info.Bytes/max(1, info.Head) + 1
	return min(maxScanEvents, maxScanBytes/2/average)
}

// dryRun collects the results of a simulation.
type dryRun struct {
	reflex.DryRunResult
	sim simulation
	log warningLog
}

// visit fires the deadlines that precede e, then evaluates e.
func (r *dryRun) visit(e *envelope) error {
	if r.Events == 0 {
		r.Since = e.Time()
	}
	if err := r.fireBefore(e); err != nil {
		return err
	}
	outcome, err := r.sim.step(e)
	if err != nil {
		return err
	}
	r.log.add(e.Seq, outcome.Diagnostics)
	r.Events++
	r.UpToSeq = e.Seq
	return r.record(outcome, e.Time())
}

// fireBefore fires the deadlines that precede e, unless e postpones them.
func (r *dryRun) fireBefore(e *envelope) error {
	if e.Type == ruleDue && r.sim.spec.HasGrace() {
		if err := e.parseEvent(); err != nil || e.EndsDowntime() {
			return err
		}
	}
	return r.fireDue(e.TS)
}

// finish fires the deadlines up to now and records the next one.
func (r *dryRun) finish(now time.Time) error {
	if err := r.fireDue(now.UnixMicro()); err != nil {
		return err
	}
	next := int64(never)
	for _, deadline := range r.sim.memory.Deadlines() {
		next = min(next, deadline)
	}
	if p := r.sim.absence(); p.FromSave && next == never && r.Fired == 0 {
		next = now.UnixMicro() + int64(p.Within)
	}
	if next != never {
		at := time.UnixMicro(next).UTC()
		r.Due = &at
	}
	return nil
}

// fireDue simulates a rule_due event for each deadline up to the given time.
func (r *dryRun) fireDue(upTo int64) error {
	for {
		scope, _ := r.sim.memory.MapMemory.Due(upTo) // MapMemory never fails
		if scope == "" {
			return nil
		}
		s, _ := r.sim.memory.MapMemory.Load(scope)
		e := &envelope{text: []byte("{}")}
		e.Seq, e.TS, e.Type = r.UpToSeq, s.Deadline, ruleDue
		outcome, err := r.sim.evaluate(e)
		if err != nil {
			return err
		}
		if err := r.record(outcome, e.Time()); err != nil {
			return err
		}
	}
}

// record adds an outcome to the result.
func (r *dryRun) record(outcome rules.Outcome, at time.Time) error {
	for _, f := range outcome.Failures {
		r.Errors++
		if r.Errors == 1 {
			r.Error = reasonOf(f)
		}
	}
	for _, f := range outcome.Firings {
		firing, err := toFiring(f, at)
		if err != nil {
			return err
		}
		firing.FiringID = ""
		r.Fired++
		if len(r.Firings) == maxDryRunFirings {
			r.Firings = r.Firings[1:]
		}
		r.Firings = append(r.Firings, firing)
	}
	return nil
}
