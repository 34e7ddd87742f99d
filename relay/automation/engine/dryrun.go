package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxDryRunFirings is the number of most recent firings that a dry run returns.
const maxDryRunFirings = 20

// DryRun implements [automation.RuleInspector]. It dry-runs a rule against the newest events that
// fit the scan limits, and against fewer events if evaluation exceeds its budget. Absences fire at
// their deadlines, up to now. A missing stream yields an empty result. The error is a
// *[rules.InvalidError] or comes from the store.
func (a *Inspector) DryRun(ctx context.Context, c automation.Caller, stream string, r automation.DryRunRequest) (automation.DryRunResult, error) {
	rule := newVersionInTerms(store.Rule{Spec: r.Rule}, r.Terms)
	if rule.err != nil {
		return automation.DryRunResult{}, rule.err
	}
	newest, err := newestVersion(ctx, a.store, c.Space, rule.spec.Name)
	if err != nil {
		return automation.DryRunResult{}, err
	}
	rule.spec.Complete(r.Rule, installedSpec(newest))
	if err := rule.spec.CheckSpelling(r.Rule, installedSpec(newest)); err != nil {
		return automation.DryRunResult{}, err
	}

	release, err := a.acquire(ctx, c)
	if err != nil {
		return automation.DryRunResult{}, err
	}
	defer release()
	ref := store.Ref{Space: c.Space, Name: stream}
	info, err := a.store.Stream(ctx, ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		info, err = store.Stream{Kind: store.Events}, nil
	}
	if err != nil {
		return automation.DryRunResult{}, err
	}
	if info.Kind != store.Events {
		return automation.DryRunResult{}, &store.WrongKindError{Ref: ref, Kind: info.Kind}
	}
	from := max(min(r.FromSeq, info.Head), info.Head-min(info.Head, scanLimit(info)))
	run, err := a.simulate(ctx, ref, rule, from, info.Head)
	if errors.Is(err, errBudgetExceeded) && r.FromSeq == 0 && run.Events > 1 {
		// A new rule is often for a new device, so the newest events matter most.
		run, err = a.simulate(ctx, ref, rule, info.Head-run.Events/2, info.Head)
	}
	if err != nil && !errors.Is(err, errBudgetExceeded) {
		return automation.DryRunResult{}, err
	}

	unwatched, err := a.describeUnwatched(ctx, info, run)
	if err != nil {
		return automation.DryRunResult{}, err
	}

	hidden, err := a.warnOfHiddenOutput(ctx, ref, rule)
	if err != nil {
		return automation.DryRunResult{}, err
	}

	alert, alertWarning := a.previewAlert(ctx, ref, run)
	run.Alert = alert
	run.summarize(info.Head, a.now(), unwatched, alertWarning)
	if hidden != "" { // it explains a missing field
		run.Warnings = slices.Insert(run.Warnings, 0, hidden)
	}
	return run.DryRunResult, nil
}

// simulate evaluates the events in (from, head]. With errBudgetExceeded, the result covers the first events.
func (a *Inspector) simulate(ctx context.Context, ref store.Ref, rule *version, from, head uint64) (*dryRun, error) {
	run := &dryRun{
		FromSeq: from, UpToSeq: from, Firings: []automation.Firing{},
		sim:    simulation{version: rule, progress: rule.spec.Begin(from), maxDepth: a.maxDepth},
		log:    warningLog{fields: rule.spec.NewFieldCheck()},
		tally:  rule.spec.NewTally(),
		silent: make(map[string]uint64),
	}

	sc := scanner{store: a.store, ref: ref, extraTime: maxEvalTime} // the tally repeats each test
	if err := sc.scan(ctx, from, head, run.visit); err != nil {
		return run, err
	}
	err := run.finish(a.now())
	return run, err
}

// scanLimit returns the number of recent events that fit the scan limits, assuming that
// they are at most twice the average size.
func scanLimit(info store.Stream) uint64 {
	average := info.Bytes/max(1, info.Head) + 1
	return min(maxScanEvents, maxScanBytes/2/average)
}

// dryRun collects the results of a simulation.
type dryRun struct {
	automation.DryRunResult
	sim   simulation
	log   warningLog
	tally *rules.Tally

	silent map[string]uint64 // positions of the last events, by the scopes of an absence that are silent
}

// summarize adds the counts and the warnings to the result. The stream ends at head.
func (r *dryRun) summarize(head uint64, now time.Time, unwatched []string, alertWarning string) {
	r.Counts = new(r.tally.Counts())
	r.AllFailed = r.tally.AllFailed()
	r.Summary = r.tally.Summary()
	if r.UpToSeq < head {
		r.Summary = append(r.Summary, fmt.Sprintf("The dry run reached its limit at position %d of %d, so the counts lack the newest events.", r.UpToSeq, head))
	} else {
		r.Summary = slices.Insert(r.Summary, 1, describeAges(r.Counts, now)...)
		r.Summary = append(r.Summary, unwatched...)
	}
	if r.FromSeq > 0 && len(r.Counts.Unmatched) > 0 {
		r.Summary = append(r.Summary, "The dry run has not tried the stream's older events.")
	}

	r.Warnings = r.tally.Warnings()
	for _, w := range r.sim.warnings() {
		if r.sim.spec.Terms == rules.FormTerms {
			r.FormWarnings = append(r.FormWarnings, w)
		} else {
			r.Warnings = append(r.Warnings, w.String())
		}
	}
	if w, _ := r.log.latest(); w != "" {
		r.Warnings = append(r.Warnings, w)
	}

	if w := r.tally.ActionWarning(); w != "" {
		alertWarning = w // it also has the cure
	}
	if alertWarning != "" {
		r.Warnings = append(r.Warnings, alertWarning)
	}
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
	if err := r.tally.AddEvent(e.Envelope, e.text); err != nil {
		return fmt.Errorf("decoding event %d: %w", e.Seq, err)
	}
	r.log.add(e, &outcome)
	r.Events++
	r.UpToSeq = e.Seq
	err = r.record(outcome, e.Time())
	if outcome.Stage == rules.Incomplete {
		delete(r.silent, r.sim.memory.scope)
	}
	return err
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
	if p := r.sim.absence(); p.CountsFromSave() && next == never && r.Fired == 0 {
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
		r.noteSilent(scope, s.Members[0].Seq) // also if the throttle drops the firing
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
	r.tally.AddOutcome(outcome)
	for _, f := range outcome.Failures {
		r.Errors++
		if r.Errors == 1 {
			r.Error = reasonOf(f)
		}
	}
	for _, f := range outcome.Firings {
		r.noteSilent(f.ScopeKey, f.Matched[0])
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
