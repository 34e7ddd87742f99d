package automation

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// DefaultRuns is the default page size for runs and dead letters.
	DefaultRuns = 100

	// MaxRuns is the maximum page size for runs and dead letters.
	MaxRuns = 1000

	// maxSummary limits a checkpoint's summary, in bytes.
	maxSummary = 500
)

// Runs lists a stream's runs, newest first.
func (s *Service) Runs(ctx context.Context, c Caller, stream string, q RunQuery) (RunPage, error) {
	if err := checkStream(stream); err != nil {
		return RunPage{}, err
	}
	return s.runs(ctx, c, stream, q)
}

// AllRuns is like Runs, but lists all streams of the caller's space, and names the stream of each run.
func (s *Service) AllRuns(ctx context.Context, c Caller, q RunQuery) (RunPage, error) {
	return s.runs(ctx, c, "", q)
}

func (s *Service) runs(ctx context.Context, c Caller, stream string, q RunQuery) (RunPage, error) {
	limit, err := pageLimit(q.Limit)
	if err != nil {
		return RunPage{}, err
	}
	f := store.RunFilter{Before: q.Before, ID: q.ID, Rule: q.Rule, ScopeKeys: scopeKeys(q.Scope), Held: q.Held}
	for _, text := range q.Status {
		status, ok := store.ParseRunStatus(text)
		if !ok {
			return RunPage{}, invalid("", fieldError(fmt.Sprintf("unknown status %.40q", text), badLiteral, "query", "status"))
		}
		f.Status = append(f.Status, status)
	}
	list, err := s.store.RuleRuns(ctx, store.Ref{Space: c.Space, Name: stream}, f, limit)
	if err != nil {
		return RunPage{}, err
	}
	if err := s.hideResponses(ctx, c, list); err != nil {
		return RunPage{}, err
	}
	page := RunPage{Runs: make([]Run, len(list))}
	for i, run := range list {
		page.Runs[i] = c.ShowRun(run)
		if stream == "" {
			page.Runs[i].Stream = run.Name
		}
		page.Next = run.Number
	}
	if len(list) < limit && len(list) > 0 {
		// Large runs can end a page early, so check whether more follow.
		f.Before = page.Next
		if list, err = s.store.RuleRuns(ctx, store.Ref{Space: c.Space, Name: stream}, f, 1); len(list) == 0 {
			page.Next = 0
		}
	}
	return page, err
}

// Run returns a run with its attempts and a summary of its checkpoint. If full is set, it
// includes the checkpoint's state.
func (s *Service) Run(ctx context.Context, c Caller, stream, id string, full bool) (Run, error) {
	if err := checkStream(stream); err != nil {
		return Run{}, err
	}
	run, err := s.store.RuleRun(ctx, store.Ref{Space: c.Space, Name: stream}, id)
	if err != nil {
		return Run{}, err
	}
	shown := []store.RuleRun{run}
	if err := s.hideResponses(ctx, c, shown); err != nil {
		return Run{}, err
	}
	run = shown[0]

	out := c.ShowRun(run)
	out.Attempts = make([]RunAttempt, len(run.Attempts))
	for i, a := range run.Attempts {
		text := c.showError(a.Error, a.Reason)
		out.Attempts[i] = RunAttempt{
			Attempt: a.Number, StartedAt: a.Started, EndedAt: timeOrNil(a.Ended), Error: stringOrNil(text), Reason: stringOrNil(a.Reason),
		}
	}
	if run.Checkpoints > 0 {
		out.Checkpoint = &RunCheckpoint{Size: len(run.Checkpoint), Summary: escape.Abbreviate(string(run.Checkpoint), maxSummary)}
		if full {
			out.Checkpoint.State = run.Checkpoint
		}
	}
	return out, nil
}

// ShowRun converts a stored run to its wire form, as c may see it, without attempts and
// checkpoint. It does not hide the [Responses] in the output of a successful run.
func (c Caller) ShowRun(run store.RuleRun) Run {
	run.Error = c.showRunError(run)
	if run.Reason == ReasonResponses {
		run.Reason = ""
	}

	out := Run{
		ID: run.ID, Rule: run.Rule, ScopeKey: run.ScopeKey, Scope: run.Scope, FiredSeq: run.FiredSeq, Matched: append([]uint64{}, run.Matched...),
		CorrelationID: run.Chain, Depth: run.Depth, Status: run.Status.String(), Held: run.Held, AttemptCount: run.Tried,
		CreatedAt: run.CreatedAt, UpdatedAt: run.UpdatedAt, Error: stringOrNil(run.Error), Reason: stringOrNil(run.Reason), Step: stringOrNil(run.Step),
		Checkpoints: run.Checkpoints, Output: orNull(run.Output), Active: run.Active,
	}
	if run.Status == store.Pending || run.Status == store.Retrying {
		out.NextAttemptAt = timeOrNil(run.NextAttemptAt)
	}
	return out
}

// DeadLetters lists a stream's unresolved dead letters, newest first.
func (s *Service) DeadLetters(ctx context.Context, c Caller, stream string, q DeadLetterQuery) (DeadLetterPage, error) {
	if err := checkStream(stream); err != nil {
		return DeadLetterPage{}, err
	}
	return s.deadLetters(ctx, c, stream, q)
}

// AllDeadLetters is like DeadLetters, but lists all streams of the caller's space, and names them.
func (s *Service) AllDeadLetters(ctx context.Context, c Caller, q DeadLetterQuery) (DeadLetterPage, error) {
	return s.deadLetters(ctx, c, "", q)
}

func (s *Service) deadLetters(ctx context.Context, c Caller, stream string, q DeadLetterQuery) (DeadLetterPage, error) {
	limit, err := pageLimit(q.Limit)
	if err != nil {
		return DeadLetterPage{}, err
	}
	list, err := s.store.DeadLetters(ctx, store.Ref{Space: c.Space, Name: stream}, store.DeadLetterFilter{Before: q.Before, Rule: q.Rule}, limit)
	if err != nil {
		return DeadLetterPage{}, err
	}
	page := DeadLetterPage{DeadLetters: make([]DeadLetter, len(list))}
	for i, l := range list {
		text := c.showError(l.Error, l.Reason)
		page.DeadLetters[i] = DeadLetter{
			Number: l.Number, Rule: l.Rule, Seq: l.Seq, RunID: stringOrNil(l.RunID), Error: text, Reason: stringOrNil(l.Reason), At: l.At,
		}
		if stream == "" {
			page.DeadLetters[i].Stream = l.Stream.Name
		}
	}
	if len(list) == limit {
		page.Next = list[limit-1].Number
	}
	return page, nil
}

// pageLimit validates a page size and applies the default.
func pageLimit(requested int) (int, error) {
	switch {
	case requested == 0:
		return DefaultRuns, nil
	case requested < 0 || requested > MaxRuns:
		return 0, invalid("", fieldError(fmt.Sprintf("must be between 1 and %d", MaxRuns), badRange, "query", "limit"))
	}
	return requested, nil
}

// scopeKeys returns the scope keys that a user's input may mean: as a string, as a JSON
// value, or as a whole key. Lists display 1 and "1" the same way.
func scopeKeys(scope string) []string {
	if scope == "" {
		return nil
	}
	keys := []string{rules.Text(rules.List{scope})}
	value, err := rules.Decode([]byte(scope))
	if err != nil {
		return keys
	}
	keys = append(keys, rules.Text(rules.List{value}))
	if list, ok := value.(rules.List); ok {
		keys = append(keys, rules.Text(list))
	}
	return keys
}

// timeOrNil returns nil for the zero time.
func timeOrNil(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// orNull returns JSON null for an empty value.
func orNull(value []byte) json.RawMessage {
	if len(value) == 0 {
		return json.RawMessage("null")
	}
	return value
}
