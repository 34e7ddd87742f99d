package eventmcp

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"hearth/relay/automation"
	"hearth/relay/httpkit"
)

const (
	// defaultLimit is the default page size. It is small because tokens are expensive.
	defaultLimit = 50

	// maxLimit is the maximum page size.
	maxLimit = 500

	// maxResult limits a tool result, in bytes. It is more than a model reads at once.
	maxResult = 1 << 20
)

// readTool returns a tool that decodes its arguments, calls do and encodes the result.
func readTool[In any](do func(a *toolRequest, in In) (any, error)) func(*toolRequest) (json.RawMessage, error) {
	return func(a *toolRequest) (json.RawMessage, error) {
		var in In
		if err := decode(a.arguments, &in); err != nil {
			return nil, err
		}
		if err := checkRequired(in); err != nil {
			return nil, err
		}
		out, err := do(a, in)
		if err != nil {
			return nil, err
		}
		return automation.PlainJSON(out)
	}
}

// decode reads arguments. The error is a *automation.Rejection.
func decode(arguments []byte, in any) error {
	d := json.NewDecoder(bytes.NewReader(arguments))
	d.DisallowUnknownFields()
	err := d.Decode(in)
	if err == nil {
		return nil
	}
	if fieldErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return invalid(fieldErr.Field, fmt.Sprintf("unexpected %s", fieldErr.Value))
	}
	return invalid("", "invalid arguments: "+strings.TrimPrefix(err.Error(), "json: "))
}

// checkRequired returns a *automation.Rejection if a field without omitempty is zero.
func checkRequired(in any) error {
	v := reflect.ValueOf(in)
	for i := range v.NumField() {
		name, options, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		if name != "" && options == "" && v.Field(i).IsZero() {
			return invalid(name, "is required")
		}
	}
	return nil
}

// invalid returns the rejection for an invalid argument.
func invalid(name, msg string) error {
	fieldErr := automation.FieldError{Loc: []string{}, Msg: msg, Type: "value"}
	if name != "" {
		fieldErr.Loc = strings.Split(name, ".")
	}
	return &automation.Rejection{Type: automation.ValidationFailed, Message: fieldErr.Error(), Errors: []automation.FieldError{fieldErr}}
}

// pageSize validates a requested page size and applies the default.
func pageSize(name string, requested int) (int, error) {
	switch {
	case requested == 0:
		return defaultLimit, nil
	case requested < 0 || requested > maxLimit:
		return 0, invalid(name, fmt.Sprintf("must be between 1 and %d", maxLimit))
	}
	return requested, nil
}

// fitToLimit halves the [pageSize] that the named argument requests until the encoded result fits in maxResult.
func fitToLimit(name string, requested int, list func(limit int) (out any, count int, err error)) (any, error) {
	limit, err := pageSize(name, requested)
	if err != nil {
		return nil, err
	}

	for {
		out, count, err := list(limit)
		if err != nil {
			return nil, err
		}
		result, err := automation.PlainJSON(out)
		if err != nil || len(result) <= maxResult {
			return json.RawMessage(result), err
		}
		if count <= 1 {
			return nil, &automation.Rejection{
				Type: automation.TooLarge, Limit: maxResult,
				Message: fmt.Sprintf("the next item has %d bytes and exceeds the result limit: continue after it", len(result)),
			}
		}
		limit = min(limit, count) / 2
	}
}

// paginate returns a page of a list sorted by name, and the name to continue after, which
// is empty on the last page.
func paginate[T any](all []T, name func(T) string, after string, limit int) (page []T, next string) {
	all = slices.DeleteFunc(slices.Clone(all), func(v T) bool { return after != "" && name(v) <= after })
	if len(all) <= limit {
		return all, ""
	}
	return all[:limit], name(all[limit-1])
}

// specName returns the name in a rule or schedule definition.
func specName(spec json.RawMessage) string {
	var v struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(spec, &v) // stored definitions are valid
	return v.Name
}

func readEvents(a *toolRequest, in ReadEvents) (any, error) {
	name := "limit"
	if in.Last != 0 {
		if in.Limit != 0 {
			return nil, invalid("last", "cannot be combined with limit")
		}
		name = "last"
	}
	if len(in.Types) == 0 {
		in.Types = nil // some models fill in every argument, and an empty list would match nothing
	}

	return fitToLimit(name, cmp.Or(in.Last, in.Limit), func(limit int) (any, int, error) {
		q := automation.Query{After: in.AfterSeq, Before: in.BeforeSeq, Types: in.Types, Limit: &limit}
		if in.Last != 0 {
			q.Limit, q.Last = nil, &limit
		}
		reservation, err := a.options.Pages.Reserve(a.ctx, httpkit.PageMemory)
		if err != nil {
			return nil, 0, err
		}
		defer reservation.Release()
		page, err := a.options.Service.Read(a.ctx, a.caller, in.StreamID, q)
		if err != nil {
			return nil, 0, err
		}
		defer page.Release()
		return struct {
			Events json.RawMessage `json:"events"`
			Next   uint64          `json:"next,omitempty"`
			Before uint64          `json:"before_seq,omitempty"`
		}{slices.Concat(page.Pieces...), page.Next, page.Earlier}, page.Count, nil
	})
}

func listRules(a *toolRequest, in ListRules) (any, error) {
	if in.Rule != "" {
		rule, err := a.options.Service.Rule(a.ctx, a.caller, in.Rule)
		return Rules{Rules: []automation.RuleVersion{rule}}, err
	}
	all, err := a.options.Service.Rules(a.ctx, a.caller)
	if err != nil {
		return nil, err
	}
	return fitToLimit("limit", in.Limit, func(limit int) (any, int, error) {
		page, next := paginate(all, func(r automation.RuleVersion) string { return specName(r.Rule) }, in.After, limit)
		return Rules{page, next}, len(page), nil
	})
}

func ruleStatus(a *toolRequest, in StatusOfRules) (any, error) {
	limit, err := pageSize("limit", in.Limit)
	if err != nil {
		return nil, err
	}
	all, err := a.options.Service.RuleStatuses(a.ctx, a.caller, in.StreamID, in.Rule)
	if err != nil {
		return nil, err
	}
	if in.Rule != "" && len(all) == 0 {
		return nil, &automation.Rejection{
			Type: automation.NotFound, Message: fmt.Sprintf("no rule %.100q watches this stream", in.Rule), Entity: "rule", ID: in.Rule,
		}
	}
	page, next := paginate(all, func(s automation.RuleStatus) string { return s.Rule }, in.After, limit)
	return RuleStatuses{page, next}, nil
}

func listRuns(a *toolRequest, in ListRuns) (any, error) {
	return fitToLimit("limit", in.Limit, func(limit int) (any, int, error) {
		q := automation.RunQuery{Rule: in.Rule, Scope: in.Scope, Status: in.Status, Held: in.Held, Before: in.Before, Limit: limit}
		page, err := a.options.Service.Runs(a.ctx, a.caller, in.StreamID, q)
		return Runs{page.Runs, page.Next}, len(page.Runs), err
	})
}

func getRun(a *toolRequest, in GetRun) (any, error) {
	return a.options.Service.Run(a.ctx, a.caller, in.StreamID, in.RunID, in.Checkpoint)
}

func listDeadLetters(a *toolRequest, in ListDeadLetters) (any, error) {
	return fitToLimit("limit", in.Limit, func(limit int) (any, int, error) {
		page, err := a.options.Service.DeadLetters(a.ctx, a.caller, in.StreamID, automation.DeadLetterQuery{Rule: in.Rule, Before: in.Before, Limit: limit})
		return DeadLetters{page.DeadLetters, page.Next}, len(page.DeadLetters), err
	})
}

func listSchedules(a *toolRequest, in Names) (any, error) {
	all, err := a.options.Service.Schedules(a.ctx, a.caller, a.options.Now())
	if err != nil {
		return nil, err
	}
	return fitToLimit("limit", in.Limit, func(limit int) (any, int, error) {
		page, next := paginate(all, func(s automation.ScheduleStatus) string { return specName(s.Schedule) }, in.After, limit)
		return Schedules{page, next}, len(page), nil
	})
}

func explainEvent(a *toolRequest, in ExplainEvent) (any, error) {
	return a.options.Service.Inspector().Explain(a.ctx, a.caller, in.StreamID, in.Rule, in.Seq)
}

func testRule(a *toolRequest, in TestRule) (any, error) {
	return a.options.Service.Inspector().DryRun(a.ctx, a.caller, in.StreamID, automation.DryRunRequest{Rule: in.Rule, FromSeq: in.FromSeq})
}
