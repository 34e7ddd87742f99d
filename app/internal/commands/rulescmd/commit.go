package rulescmd

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
)

// skipBacklogs skips the waiting events of the rules that a plan enables from now. Call it before
// commit, because an enabled rule fires at once.
func (r *client) skipBacklogs(ctx context.Context, plan []*planStep) error {
	for _, step := range plan {
		if !step.Skips {
			continue
		}

		var installed ruleHead
		if err := attach.DecodeResponse(step.before, &installed); err != nil {
			return err
		}
		if err := r.skipBacklog(ctx, installed); err != nil {
			return err
		}
	}
	return nil
}

// commit applies the changes of a plan atomically and records the new rule versions.
func (r *client) commit(ctx context.Context, plan []*planStep) error {
	var request automation.Definitions
	sent := make(map[[2]string]*planStep) // by list and index in the request
	for _, step := range plan {
		if step.text == nil {
			continue
		}
		name, list := "rules", &request.Rules
		if step.def.Schedule {
			name, list = "schedules", &request.Schedules
		}
		sent[[2]string{name, strconv.Itoa(len(*list))}] = step
		*list = append(*list, step.text)
	}
	body, err := automation.PlainJSON(request)
	if err != nil || len(sent) == 0 {
		return err
	}
	var result automation.Applied
	err = r.Retry(ctx, func() error {
		data, _, err := r.AsOwner().Do(ctx, http.MethodPost, "/definitions", body)
		if err != nil {
			return err
		}
		return attach.DecodeResponse(data, &result)
	})
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok {
		return cause.WithHint(commitError(rejection, sent), "nothing was changed")
	}
	for i, outcome := range result.Rules {
		if step := sent[[2]string{"rules", strconv.Itoa(i)}]; step != nil {
			step.Version = outcome.Version
		}
	}
	return err
}

// commitError maps a rejection to the lines of the definitions that caused it.
func commitError(rejection *automation.Rejection, sent map[[2]string]*planStep) error {
	var list terminal.ErrorList
	for _, e := range rejection.Errors {
		var element [2]string
		n := copy(element[:], e.Loc)
		if step := sent[element]; step != nil {
			list = append(list, step.def.errorAt(e.Loc[n:], errors.New(e.Msg)))
		}
	}
	if len(list) == 0 {
		return automationError(rejection)
	}
	return list
}
