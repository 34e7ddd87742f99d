package adminhttp

import (
	"errors"
	"net/http"

	"hearth/relay/admin"
)

// maxText limits the source of a rule or schedule, in bytes. That is 16 times the limit
// for a parsed rule, to allow for comments and whitespace.
const maxText = 1 << 20

// Text is the JSON or YAML source of a rule or schedule.
type Text struct {
	Text string `json:"text"`
}

// empty is the body of requests and responses that carry no data.
type empty struct{}

func automationRoutes(c admin.Automations) map[string]route {
	return map[string]route{
		"GET /rules": {serve: func(r *request) (any, error) {
			rules, err := c.Rules(r.Context())
			return mapSlice(rules, RuleOf), err
		}},
		"GET /rule": {params: "space name", serve: func(r *request) (any, error) {
			rule, err := c.Rule(r.Context(), r.rule())
			return RuleOf(rule), toRefusal(err)
		}},
		"POST /putrule": {params: "space name", serve: func(r *request) (any, error) {
			text, err := readBody[Text](r, "rule", maxText)
			if err != nil {
				return nil, err
			}
			rule, err := c.PutRule(r.Context(), r.ref, text.Text)
			return RuleOf(rule), toRefusal(err)
		}},
		"POST /tryrule": {params: "space name", serve: func(r *request) (any, error) {
			text, err := readBody[Text](r, "rule", maxText)
			if err != nil {
				return nil, err
			}
			trial, err := c.TryRule(r.Context(), r.ref, text.Text)
			return TrialOf(trial), toRefusal(err)
		}},
		"POST /switchrule": {params: "space name on", serve: func(r *request) (any, error) {
			return empty{}, toRefusal(c.SwitchRule(r.Context(), r.rule(), r.on))
		}},
		"POST /archiverule": {params: "space name", serve: func(r *request) (any, error) {
			return empty{}, toRefusal(c.ArchiveRule(r.Context(), r.rule()))
		}},
		"GET /runs": {params: "space name rule status held before limit", serve: func(r *request) (any, error) {
			list, err := c.RuleRuns(r.Context(), admin.RunQuery{
				In: r.ref, Rule: r.query.Get("rule"), Held: r.held, Before: r.before, Limit: r.limit,
				Status: mapSliceOrNil(r.list("status", ","), func(s string) admin.RunStatus { return admin.RunStatus(s) }),
			})
			return RunListOf(list), toRefusal(err)
		}},
		"GET /run": {params: "space name id", serve: func(r *request) (any, error) {
			run, err := c.RuleRun(r.Context(), r.run())
			return RunOf(run), toRefusal(err)
		}},
		"POST /operaterun": {params: "space name id do", serve: func(r *request) (any, error) {
			return empty{}, toRefusal(c.OperateRun(r.Context(), r.run(), admin.RunOperation(r.query.Get("do"))))
		}},
		"GET /deadletters": {params: "before limit", serve: func(r *request) (any, error) {
			deadLetters, err := c.DeadLetters(r.Context(), r.before, r.limit)
			return mapSlice(deadLetters, DeadLetterOf), err
		}},
		"POST /acknowledge": {params: "space name number", serve: func(r *request) (any, error) {
			return empty{}, toRefusal(c.Acknowledge(r.Context(), r.ref, r.number))
		}},
		"GET /schedules": {serve: func(r *request) (any, error) {
			schedules, err := c.Schedules(r.Context())
			return mapSlice(schedules, ScheduleOf), err
		}},
		"POST /putschedule": {params: "space name", serve: func(r *request) (any, error) {
			text, err := readBody[Text](r, "schedule", maxText)
			if err != nil {
				return nil, err
			}
			schedule, err := c.PutSchedule(r.Context(), r.ref, text.Text)
			return ScheduleOf(schedule), toRefusal(err)
		}},
		"POST /tryschedule": {params: "space", serve: func(r *request) (any, error) {
			text, err := readBody[Text](r, "schedule", maxText)
			if err != nil {
				return nil, err
			}
			ticks, err := c.TrySchedule(r.Context(), r.query.Get("space"), text.Text)
			return ticks, toRefusal(err)
		}},
		"POST /dropschedule": {params: "space name", serve: func(r *request) (any, error) {
			return empty{}, toRefusal(c.DropSchedule(r.Context(), r.query.Get("space"), r.query.Get("name")))
		}},
		"GET /notices": {params: "after", serve: func(r *request) (any, error) {
			notices, err := c.Notices(r.Context(), r.after)
			return mapSlice(notices, NoticeOf), err
		}},
	}
}

// Refusal codes of the automation routes.
const (
	codeInvalidSource = "mistaken" // the source text is invalid
	codeDeclined      = "declined" // the operation is not possible in the current state
)

var errAutomationNotFound = &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "not found"}

// toRefusal converts an automation error to a *Refusal. It returns nil for nil.
func toRefusal(err error) error {
	if err == nil {
		return nil
	}
	if textErr, ok := errors.AsType[*admin.TextError](err); ok {
		return &Refusal{
			Status: http.StatusUnprocessableEntity, Code: codeInvalidSource, Message: textErr.Error(), Mistakes: mapSlice(textErr.Mistakes, MistakeOf),
		}
	}
	if errors.Is(err, admin.ErrNotFound) {
		return errAutomationNotFound
	}
	return &Refusal{Status: http.StatusConflict, Code: codeDeclined, Message: err.Error()}
}

// restoreTextError converts a refusal of invalid source back to a *admin.TextError.
func restoreTextError(err error) error {
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == codeInvalidSource {
		return &admin.TextError{Mistakes: mapSliceOrNil(refusal.Mistakes, Mistake.Console)}
	}
	return err
}
