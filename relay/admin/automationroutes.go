package admin

import (
	"context"
	"strings"
	"time"
)

// sourceText is the JSON or YAML source of a rule or schedule, with its default stream.
type sourceText struct {
	StreamRef
	Text string `json:"text"`
}

var listRules = declareQuery(Route{Pattern: "GET /rules"}, Owner.Rules)

// Rules implements [Owner].
func (c Client) Rules(ctx context.Context) ([]Rule, error) {
	return listRules.call(ctx, c, none{})
}

var listStreamRules = declare(Route{Pattern: "GET /streamrules", Params: "space name"}, Owner.StreamRules)

// StreamRules implements [Owner].
func (c Client) StreamRules(ctx context.Context, stream StreamRef) ([]Rule, error) {
	return listStreamRules.call(ctx, c, stream)
}

var getRule = declare(Route{Pattern: "GET /rule", Params: "space name"}, Owner.Rule)

// Rule implements [Owner].
func (c Client) Rule(ctx context.Context, rule RuleRef) (Rule, error) {
	return getRule.call(ctx, c, rule)
}

var putRule = declare(
	Route{Pattern: "POST /putrule", MaxBody: maxText},
	func(o Owner, ctx context.Context, r sourceText) (Rule, error) {
		return o.PutRule(ctx, r.StreamRef, r.Text)
	},
)

// PutRule implements [Owner].
func (c Client) PutRule(ctx context.Context, in StreamRef, text string) (Rule, error) {
	return putRule.call(ctx, c, sourceText{StreamRef: in, Text: text})
}

type trialRequest struct {
	StreamRef
	Text    string `json:"text"`
	ForForm bool   `json:"for_form"`
}

var tryRule = declare(
	Route{Pattern: "POST /tryrule", ReadOnly: true, MaxBody: maxText},
	func(o Owner, ctx context.Context, r trialRequest) (Trial, error) {
		return o.TryRule(ctx, r.StreamRef, r.Text, r.ForForm)
	},
)

// TryRule implements [Owner].
func (c Client) TryRule(ctx context.Context, in StreamRef, text string, forForm bool) (Trial, error) {
	return tryRule.call(ctx, c, trialRequest{StreamRef: in, Text: text, ForForm: forForm})
}

type ruleSwitch struct {
	RuleRef
	On bool `json:"on"`
}

var switchRule = declareCommand(
	Route{Pattern: "POST /switchrule"},
	func(o Owner, ctx context.Context, r ruleSwitch) error { return o.SwitchRule(ctx, r.RuleRef, r.On) },
)

// SwitchRule implements [Owner].
func (c Client) SwitchRule(ctx context.Context, rule RuleRef, on bool) error {
	return switchRule.do(ctx, c, ruleSwitch{RuleRef: rule, On: on})
}

var archiveRule = declareCommand(Route{Pattern: "POST /archiverule"}, Owner.ArchiveRule)

// ArchiveRule implements [Owner].
func (c Client) ArchiveRule(ctx context.Context, rule RuleRef) error {
	return archiveRule.do(ctx, c, rule)
}

type runsRequest struct {
	streamPage
	Rule   string `json:"rule"`
	Status string `json:"status"` // separated by commas
	Held   bool   `json:"held,string"`
}

var listRuns = declare(
	Route{Pattern: "GET /runs", Params: "space name rule status held before limit"},
	func(o Owner, ctx context.Context, r runsRequest) (RunList, error) {
		status := splitList[RunStatus](r.Status, ",")
		return o.RuleRuns(ctx, RunQuery{In: r.StreamRef, Rule: r.Rule, Status: status, Held: r.Held, Before: r.Before, Limit: r.Limit})
	},
)

// RuleRuns implements [Owner]. It returns at most [MaxPage] items.
func (c Client) RuleRuns(ctx context.Context, q RunQuery) (RunList, error) {
	var status []string
	for _, s := range q.Status {
		status = append(status, string(s))
	}
	page := streamPage{StreamRef: q.In, Before: q.Before, Limit: min(q.Limit, MaxPage)}
	return listRuns.call(ctx, c, runsRequest{streamPage: page, Rule: q.Rule, Status: strings.Join(status, ","), Held: q.Held})
}

var getRun = declare(Route{Pattern: "GET /run", Params: "space name id"}, Owner.RuleRun)

// RuleRun implements [Owner].
func (c Client) RuleRun(ctx context.Context, run RunRef) (Run, error) {
	return getRun.call(ctx, c, run)
}

type runChange struct {
	RunRef
	Do RunOperation `json:"do"`
}

var operateRun = declareCommand(
	Route{Pattern: "POST /operaterun"},
	func(o Owner, ctx context.Context, r runChange) error { return o.OperateRun(ctx, r.RunRef, r.Do) },
)

// OperateRun implements [Owner].
func (c Client) OperateRun(ctx context.Context, run RunRef, do RunOperation) error {
	return operateRun.do(ctx, c, runChange{RunRef: run, Do: do})
}

type deadLetterPage struct {
	Before uint64 `json:"before,string"`
	Limit  int    `json:"limit,string"`
}

var listDeadLetters = declare(
	Route{Pattern: "GET /deadletters", Params: "before limit"},
	func(o Owner, ctx context.Context, r deadLetterPage) ([]DeadLetter, error) {
		return o.DeadLetters(ctx, r.Before, r.Limit)
	},
)

// DeadLetters implements [Owner]. It returns at most [MaxPage] items.
func (c Client) DeadLetters(ctx context.Context, before uint64, limit int) ([]DeadLetter, error) {
	return listDeadLetters.call(ctx, c, deadLetterPage{Before: before, Limit: min(limit, MaxPage)})
}

type deadLetterRef struct {
	StreamRef
	Number uint64 `json:"number"`
}

var acknowledge = declareCommand(
	Route{Pattern: "POST /acknowledge"},
	func(o Owner, ctx context.Context, r deadLetterRef) error {
		return o.Acknowledge(ctx, r.StreamRef, r.Number)
	},
)

// Acknowledge implements [Owner].
func (c Client) Acknowledge(ctx context.Context, in StreamRef, number uint64) error {
	return acknowledge.do(ctx, c, deadLetterRef{StreamRef: in, Number: number})
}

var listSchedules = declareQuery(Route{Pattern: "GET /schedules"}, Owner.Schedules)

// Schedules implements [Owner].
func (c Client) Schedules(ctx context.Context) ([]Schedule, error) {
	return listSchedules.call(ctx, c, none{})
}

var putSchedule = declare(
	Route{Pattern: "POST /putschedule", MaxBody: maxText},
	func(o Owner, ctx context.Context, r sourceText) (Schedule, error) {
		return o.PutSchedule(ctx, r.StreamRef, r.Text)
	},
)

// PutSchedule implements [Owner].
func (c Client) PutSchedule(ctx context.Context, in StreamRef, text string) (Schedule, error) {
	return putSchedule.call(ctx, c, sourceText{StreamRef: in, Text: text})
}

var trySchedule = declare(
	Route{Pattern: "POST /tryschedule", ReadOnly: true, MaxBody: maxText},
	func(o Owner, ctx context.Context, r sourceText) ([]time.Time, error) {
		return o.TrySchedule(ctx, r.Space, r.Text)
	},
)

// TrySchedule implements [Owner].
func (c Client) TrySchedule(ctx context.Context, space, text string) ([]time.Time, error) {
	return trySchedule.call(ctx, c, sourceText{Space: space, Text: text})
}

var dropSchedule = declareCommand(
	Route{Pattern: "POST /dropschedule"},
	func(o Owner, ctx context.Context, r StreamRef) error { return o.DropSchedule(ctx, r.Space, r.Name) },
)

// DropSchedule implements [Owner].
func (c Client) DropSchedule(ctx context.Context, space, name string) error {
	return dropSchedule.do(ctx, c, StreamRef{Space: space, Name: name})
}

type notificationPage struct {
	After uint64 `json:"after,string"`
}

var listNotifications = declare(
	Route{Pattern: "GET /notices", Params: "after"},
	func(o Owner, ctx context.Context, r notificationPage) ([]Notification, error) {
		return o.Notifications(ctx, r.After)
	},
)

// Notifications implements [Owner].
func (c Client) Notifications(ctx context.Context, after uint64) ([]Notification, error) {
	return listNotifications.call(ctx, c, notificationPage{After: after})
}
