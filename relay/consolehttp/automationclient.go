package consolehttp

import (
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/relay/console"
)

// Rules implements [console.Automations].
func (c *Client) Rules(ctx context.Context) ([]console.Rule, error) {
	rules, err := get[[]Rule](ctx, c, "rules", nil)
	return mapSlice(rules, Rule.Console), err
}

// Rule implements [console.Automations].
func (c *Client) Rule(ctx context.Context, rule console.RuleRef) (console.Rule, error) {
	r, err := get[Rule](ctx, c, "rule", streamQuery(console.StreamRef(rule)))
	return r.Console(), err
}

// PutRule implements [console.Automations].
func (c *Client) PutRule(ctx context.Context, in console.StreamRef, text string) (console.Rule, error) {
	r, err := post[Rule](ctx, c, "putrule?"+streamQuery(in).Encode(), Text{text})
	return r.Console(), restoreTextError(err)
}

// TryRule implements [console.Automations].
func (c *Client) TryRule(ctx context.Context, in console.StreamRef, text string) (console.Trial, error) {
	t, err := post[Trial](ctx, c, "tryrule?"+streamQuery(in).Encode(), Text{text})
	return t.Console(), restoreTextError(err)
}

// SwitchRule implements [console.Automations].
func (c *Client) SwitchRule(ctx context.Context, rule console.RuleRef, on bool) error {
	q := streamQuery(console.StreamRef(rule))
	q.Set("on", strconv.FormatBool(on))
	return c.postCommand(ctx, "switchrule", q)
}

// ArchiveRule implements [console.Automations].
func (c *Client) ArchiveRule(ctx context.Context, rule console.RuleRef) error {
	return c.postCommand(ctx, "archiverule", streamQuery(console.StreamRef(rule)))
}

// RuleRuns implements [console.Automations]. It returns at most 1,000 items.
func (c *Client) RuleRuns(ctx context.Context, filter console.RunQuery) (console.RunList, error) {
	q := streamQuery(filter.In)
	q.Set("rule", filter.Rule)
	status := make([]string, len(filter.Status))
	for i, s := range filter.Status {
		status[i] = string(s)
	}
	q.Set("status", strings.Join(status, ","))
	q.Set("held", strconv.FormatBool(filter.Held))
	q.Set("before", strconv.FormatUint(filter.Before, 10))
	q.Set("limit", formatLimit(filter.Limit))
	list, err := get[RunList](ctx, c, "runs", q)
	return list.Console(), err
}

// RuleRun implements [console.Automations].
func (c *Client) RuleRun(ctx context.Context, run console.RunRef) (console.Run, error) {
	r, err := get[Run](ctx, c, "run", runQuery(run))
	return r.Console(), err
}

// OperateRun implements [console.Automations].
func (c *Client) OperateRun(ctx context.Context, run console.RunRef, do console.RunOperation) error {
	q := runQuery(run)
	q.Set("do", string(do))
	return c.postCommand(ctx, "operaterun", q)
}

// DeadLetters implements [console.Automations]. It returns at most 1,000 items.
func (c *Client) DeadLetters(ctx context.Context, before uint64, limit int) ([]console.DeadLetter, error) {
	deadLetters, err := get[[]DeadLetter](ctx, c, "deadletters", url.Values{"before": {strconv.FormatUint(before, 10)}, "limit": {formatLimit(limit)}})
	return mapSlice(deadLetters, DeadLetter.Console), err
}

// Acknowledge implements [console.Automations].
func (c *Client) Acknowledge(ctx context.Context, in console.StreamRef, number uint64) error {
	q := streamQuery(in)
	q.Set("number", strconv.FormatUint(number, 10))
	return c.postCommand(ctx, "acknowledge", q)
}

// Schedules implements [console.Automations].
func (c *Client) Schedules(ctx context.Context) ([]console.Schedule, error) {
	schedules, err := get[[]Schedule](ctx, c, "schedules", nil)
	return mapSlice(schedules, Schedule.Console), err
}

// PutSchedule implements [console.Automations].
func (c *Client) PutSchedule(ctx context.Context, in console.StreamRef, text string) (console.Schedule, error) {
	s, err := post[Schedule](ctx, c, "putschedule?"+streamQuery(in).Encode(), Text{text})
	return s.Console(), restoreTextError(err)
}

// TrySchedule implements [console.Automations].
func (c *Client) TrySchedule(ctx context.Context, space, text string) ([]time.Time, error) {
	ticks, err := post[[]time.Time](ctx, c, "tryschedule?"+url.Values{"space": {space}}.Encode(), Text{text})
	return ticks, restoreTextError(err)
}

// DropSchedule implements [console.Automations].
func (c *Client) DropSchedule(ctx context.Context, space, name string) error {
	return c.postCommand(ctx, "dropschedule", streamQuery(console.StreamRef{Space: space, Name: name}))
}

// Notices implements [console.Automations].
func (c *Client) Notices(ctx context.Context, after uint64) ([]console.Notice, error) {
	notices, err := get[[]Notice](ctx, c, "notices", url.Values{"after": {strconv.FormatUint(after, 10)}})
	return mapSlice(notices, Notice.Console), err
}

// postCommand posts a request that has no result.
func (c *Client) postCommand(ctx context.Context, path string, q url.Values) error {
	_, err := post[empty](ctx, c, path+"?"+q.Encode(), empty{})
	return err
}

func runQuery(run console.RunRef) url.Values {
	q := streamQuery(run.StreamRef)
	q.Set("id", run.ID)
	return q
}
