package consolehttp

import (
	"errors"
	"net/http"
	"strings"

	"hearth/relay/console"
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

// automationRoutes look at rules, runs and schedules, and have a hand in them.
func automationRoutes(c console.Automations) map[string]route {
	return map[string]route{
		Prefix + "rules": {answer: func(r *http.Request, _ query) (any, error) {
			rules, err := c.Rules(r.Context())
			return mapSlice(rules, RuleOf), err
		}},
		Prefix + "rule": {answer: func(r *http.Request, q query) (any, error) {
			rule, err := c.Rule(r.Context(), q.rule())
			return RuleOf(rule), toRefusal(err)
		}, parameters: []string{"space", "name"}},
		Prefix + "putrule": {answer: func(r *http.Request, q query) (any, error) {
			text, err := readBody[Text](r, "a rule", maxText)
			if err != nil {
				return nil, err
			}
			rule, err := c.PutRule(r.Context(), q.ref(), text.Text)
			return RuleOf(rule), toRefusal(err)
		}, parameters: []string{"space", "name"}, posted: true},
		Prefix + "tryrule": {answer: func(r *http.Request, q query) (any, error) {
			text, err := readBody[Text](r, "a rule", maxText)
			if err != nil {
				return nil, err
			}
			trial, err := c.TryRule(r.Context(), q.ref(), text.Text)
			return TrialOf(trial), toRefusal(err)
		}, parameters: []string{"space", "name"}, posted: true},
		Prefix + "switchrule": {answer: func(r *http.Request, q query) (any, error) {
			on, err := q.flag("on")
			if err != nil {
				return nil, err
			}
			return empty{}, toRefusal(c.SwitchRule(r.Context(), q.rule(), on))
		}, parameters: []string{"space", "name", "on"}, posted: true},
		Prefix + "archiverule": {answer: func(r *http.Request, q query) (any, error) {
			return empty{}, toRefusal(c.ArchiveRule(r.Context(), q.rule()))
		}, parameters: []string{"space", "name"}, posted: true},
		Prefix + "runs": {answer: func(r *http.Request, q query) (any, error) {
			asked, err := q.runs()
			if err != nil {
				return nil, err
			}
			list, err := c.RuleRuns(r.Context(), asked)
			return RunListOf(list), toRefusal(err)
		}, parameters: []string{"space", "name", "rule", "status", "held", "before", "limit"}},
		Prefix + "run": {answer: func(r *http.Request, q query) (any, error) {
			run, err := c.RuleRun(r.Context(), q.run())
			return RunOf(run), toRefusal(err)
		}, parameters: []string{"space", "name", "id"}},
		Prefix + "operaterun": {answer: func(r *http.Request, q query) (any, error) {
			return empty{}, toRefusal(c.OperateRun(r.Context(), q.run(), console.RunOperation(q["do"])))
		}, parameters: []string{"space", "name", "id", "do"}, posted: true},
		Prefix + "deadletters": {answer: func(r *http.Request, q query) (any, error) {
			before, err := q.position("before")
			if err != nil {
				return nil, err
			}
			limit, err := q.limit()
			if err != nil {
				return nil, err
			}
			letters, err := c.DeadLetters(r.Context(), before, limit)
			return mapSlice(letters, DeadLetterOf), err
		}, parameters: []string{"before", "limit"}},
		Prefix + "acknowledge": {answer: func(r *http.Request, q query) (any, error) {
			number, err := q.position("number")
			if err != nil {
				return nil, err
			}
			return empty{}, toRefusal(c.Acknowledge(r.Context(), q.ref(), number))
		}, parameters: []string{"space", "name", "number"}, posted: true},
		Prefix + "schedules": {answer: func(r *http.Request, _ query) (any, error) {
			schedules, err := c.Schedules(r.Context())
			return mapSlice(schedules, ScheduleOf), err
		}},
		Prefix + "putschedule": {answer: func(r *http.Request, q query) (any, error) {
			text, err := readBody[Text](r, "a schedule", maxText)
			if err != nil {
				return nil, err
			}
			schedule, err := c.PutSchedule(r.Context(), q.ref(), text.Text)
			return ScheduleOf(schedule), toRefusal(err)
		}, parameters: []string{"space", "name"}, posted: true},
		Prefix + "tryschedule": {answer: func(r *http.Request, _ query) (any, error) {
			text, err := readBody[Text](r, "a schedule", maxText)
			if err != nil {
				return nil, err
			}
			ticks, err := c.TrySchedule(r.Context(), text.Text)
			return ticks, toRefusal(err)
		}, posted: true},
		Prefix + "dropschedule": {answer: func(r *http.Request, q query) (any, error) {
			return empty{}, toRefusal(c.DropSchedule(r.Context(), q["space"], q["name"]))
		}, parameters: []string{"space", "name"}, posted: true},
		Prefix + "notices": {answer: func(r *http.Request, q query) (any, error) {
			after, err := q.position("after")
			if err != nil {
				return nil, err
			}
			notices, err := c.Notices(r.Context(), after)
			return mapSlice(notices, NoticeOf), err
		}, parameters: []string{"after"}},
	}
}

// rule returns the rule that the parameters space and name say.
func (q query) rule() console.RuleRef { return console.RuleRef{Space: q["space"], Name: q["name"]} }

// run returns the run that the parameters space, name and id say.
func (q query) run() console.RunRef { return console.RunRef{StreamRef: q.ref(), ID: q["id"]} }

// flag reads true or false; without it, false. The error is a *Refusal.
func (q query) flag(name string) (bool, error) {
	switch q[name] {
	case "true":
		return true, nil
	case "", "false":
		return false, nil
	}
	return false, badRequest("%s is true or false", name)
}

// runs reads which runs are listed. The error is a *Refusal.
func (q query) runs() (asked console.RunQuery, err error) {
	asked.In, asked.Rule = q.ref(), q["rule"]
	if asked.Before, err = q.position("before"); err != nil {
		return asked, err
	}
	if asked.Limit, err = q.limit(); err != nil {
		return asked, err
	}
	if asked.Held, err = q.flag("held"); err != nil {
		return asked, err
	}
	if q["status"] != "" {
		for status := range strings.SplitSeq(q["status"], ",") {
			asked.Status = append(asked.Status, console.RunStatus(status))
		}
	}
	return asked, nil
}

// Refusal codes of the automation routes.
const (
	codeMistaken = "mistaken" // the source text is invalid
	codeDeclined = "declined" // the operation is not possible in the current state
)

var errAutomationNotFound = &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "not found"}

// toRefusal converts an automation error to a *Refusal. It returns nil for nil.
func toRefusal(err error) error {
	if err == nil {
		return nil
	}
	if textErr, ok := errors.AsType[*console.TextError](err); ok {
		return &Refusal{
			Status: http.StatusUnprocessableEntity, Code: codeMistaken, Message: textErr.Error(), Mistakes: mapSlice(textErr.Mistakes, MistakeOf),
		}
	}
	if errors.Is(err, console.ErrNotFound) {
		return errAutomationNotFound
	}
	return &Refusal{Status: http.StatusConflict, Code: codeDeclined, Message: err.Error()}
}

// restoreTextError converts a refusal of invalid source back to a *console.TextError.
func restoreTextError(err error) error {
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == codeMistaken {
		return &console.TextError{Mistakes: mapSliceOrNil(refusal.Mistakes, Mistake.Console)}
	}
	return err
}
