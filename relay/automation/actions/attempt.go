package actions

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// attempt is one attempt of a run, or of one of its steps.
type attempt struct {
	*Set
	*Task
	step     string // step name; empty outside a steps action
	settings Settings
	redactor redactor
	vars     rules.Bindings // expression variables, excluding secrets

	truncatedJSON bool // the output holds the beginning of JSON as a string
}

// do executes an action and redacts secrets from its output and error.
func (a *attempt) do(ctx context.Context, act action) (output []byte, err error) {
	output, err = act.do(ctx, a)
	if err != nil {
		return nil, a.redactor.redactError(err)
	}
	if clean := a.redactor.redact(string(output)); clean != string(output) {
		return encodeOutput(clean, false), nil
	}
	return output, nil
}

// idempotencyID returns an ID that is unique to this run and step, and stable across
// attempts.
func (a *attempt) idempotencyID(prefix string) string {
	sum := sha256.New()
	for _, part := range []string{prefix, a.Run.Space, a.Run.Ref.Name, a.Run.ID, a.step} {
		fmt.Fprintf(sum, "%d:%s", len(part), part)
	}
	return prefix + hex.EncodeToString(sum.Sum(nil)[:16])
}

// idempotencyKey returns the run's key, followed by the step name if there is one.
func (a *attempt) idempotencyKey() string {
	if a.step == "" {
		return a.Key
	}
	return a.Key + "." + a.step
}

// caller returns the actor and causation for the named action.
func (a *attempt) caller(name string) automation.Caller {
	run := &a.Run
	return automation.Caller{
		Space: run.Space,
		Actor: automation.Actor{Kind: automation.Agent, Rule: run.Rule, RunID: run.ID, Name: name},
		Cause: &automation.Causation{FiringID: run.ID, RunID: run.ID, Depth: run.Depth + 1},
	}
}

const (
	// maxMatched is the number of newest matched events that are loaded.
	maxMatched = 100

	// maxMatchedBytes limits their total size. The newest event is always loaded.
	maxMatchedBytes = 1 << 20
)

// Matched returns the envelopes of a run's newest 100 matched events, oldest first. It
// returns fewer if they are large.
func Matched(ctx context.Context, log Log, run store.RuleRun) ([]json.RawMessage, error) {
	return matched(ctx, log, run, maxMatched)
}

func matched(ctx context.Context, log Log, run store.RuleRun, limit int) ([]json.RawMessage, error) {
	list := []json.RawMessage{}
	size := 0
	for _, seq := range slices.Backward(run.Matched) {
		if len(list) == limit {
			break
		}
		record, err := log.Record(ctx, run.Ref, seq)
		if err != nil {
			return nil, fmt.Errorf("read event %d: %w", seq, err)
		}
		size += len(record.Data)
		if size > maxMatchedBytes && len(list) > 0 {
			break
		}
		list = append(list, record.Data)
	}
	slices.Reverse(list)
	return list, nil
}

// payload is the default body of a webhook and the default input of a program.
type payload struct {
	Run    runInfo           `json:"run"`
	Rule   string            `json:"rule"`
	Scope  json.RawMessage   `json:"scope"`
	Active *bool             `json:"active,omitempty"`
	Events []json.RawMessage `json:"events"`
}

// runInfo holds the immutable fields of a run.
type runInfo struct {
	ID            string    `json:"id"`
	StreamID      string    `json:"stream_id"`
	ScopeKey      string    `json:"scope_key"`
	FiredSeq      uint64    `json:"fired_seq"`
	Matched       []uint64  `json:"matched"`
	CorrelationID string    `json:"correlation_id"`
	Depth         int       `json:"depth"`
	CreatedAt     time.Time `json:"created_at"`
}

func (a *attempt) runInfo() runInfo {
	r := &a.Run
	return runInfo{
		ID: r.ID, StreamID: r.Ref.Name, ScopeKey: r.ScopeKey, FiredSeq: r.FiredSeq, Matched: append([]uint64{}, r.Matched...), CorrelationID: r.Chain, Depth: r.Depth,
		CreatedAt: r.CreatedAt,
	}
}

// defaultPayload returns the run's payload as JSON.
func (a *attempt) defaultPayload(ctx context.Context) ([]byte, error) {
	events, err := Matched(ctx, a.options.Log, a.Run)
	if err != nil {
		return nil, readError(err)
	}
	return automation.PlainJSON(payload{Run: a.runInfo(), Rule: a.Run.Rule, Scope: a.scope(), Active: a.Run.Active, Events: events})
}

func (a *attempt) scope() json.RawMessage {
	if len(a.Run.Scope) == 0 {
		return json.RawMessage("{}")
	}
	return a.Run.Scope
}

// scopeType returns the event type in the run's scope, or "".
func (a *attempt) scopeType() string {
	value, _ := rules.Decode(a.scope()) // the engine wrote it
	scope, _ := value.(rules.Object)
	name, _ := scope["type"].(string)
	return name
}

// readError makes a missing event a permanent failure.
func readError(err error) error {
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		return permanent("not_found", err)
	}
	return err
}

// variables declares the variables of expressions, each with a value of its type.
var variables = map[string]any{
	"event":  rules.Object{}, // the newest matched event; type and ts refer to it, as in filters
	"type":   "",
	"ts":     time.Time{},
	"events": rules.List{}, // the newest 100 matched events, oldest first
	"scope":  rules.Object{},
	"active": false, // true at the start of a state, false at its end
	"rule":   "",    // rule name
	"run":    rules.Object{},
	"stream": "", // stream name
	"secret": rules.Object{},
	"steps":  rules.Object{}, // outputs of earlier steps, by name

	rules.SummaryVariable: "",
}

var language = rules.NewLanguage(variables)

// bindVariables loads the variables that the action's expressions use.
func (a *attempt) bindVariables(ctx context.Context, used map[string]bool) error {
	a.vars = rules.Bind().With("rule", a.Run.Rule).With("stream", a.Run.Ref.Name)
	if used["active"] {
		a.vars = a.vars.With("active", a.active())
	}
	if used[rules.SummaryVariable] && a.Rule != nil {
		a.vars = a.vars.With(rules.SummaryVariable, a.summarize(ctx, time.Now()))
	}
	if used["scope"] {
		if err := a.bind("scope", a.scope()); err != nil {
			return err
		}
	}
	if used["run"] {
		text, err := automation.PlainJSON(a.runInfo())
		if err != nil {
			return err
		}
		if err := a.bind("run", text); err != nil {
			return err
		}
	}
	switch {
	case used["events"]:
		return a.bindEvents(ctx, maxMatched)
	case used["event"], used["type"], used["ts"]:
		return a.bindEvents(ctx, 1)
	}
	return nil
}

var errNoState = errors.New("active exists only for a firing of a state pattern")

// active returns the value of the variable of that name.
func (a *attempt) active() any {
	if a.Run.Active == nil {
		return errNoState
	}
	return *a.Run.Active
}

// bind sets a variable from JSON.
func (a *attempt) bind(name string, text []byte) error {
	value, err := rules.Decode(text)
	if err != nil {
		return permanentf(invalidParams, "decode %s: %w", name, err)
	}
	a.vars = a.vars.With(name, value)
	return nil
}

// bindEvents sets the event variables from at most limit matched events.
func (a *attempt) bindEvents(ctx context.Context, limit int) error {
	envelopes, err := matched(ctx, a.options.Log, a.Run, limit)
	if err != nil {
		return readError(err)
	}
	var latest store.Envelope
	events := make(rules.List, len(envelopes))
	for i, text := range envelopes {
		if latest, err = store.ReadEnvelope(text); err != nil {
			return permanent(invalidParams, err)
		}
		if events[i], err = rules.Decode(latest.Event); err != nil {
			return permanentf(invalidParams, "decode event %d: %w", latest.Seq, err)
		}
	}
	if len(events) == 0 { // an absence that counted from saving
		a.vars = a.vars.With("event", rules.Object{}).With("type", a.scopeType()).With("ts", a.Run.CreatedAt).With("events", events)
		return nil
	}
	name, err := store.Text(latest.Type)
	if err != nil {
		return permanentf(invalidParams, "decode event %d: %w", latest.Seq, err)
	}
	a.vars = a.vars.With("event", events[len(events)-1]).With("type", name).With("ts", latest.TS).With("events", events)
	return nil
}
