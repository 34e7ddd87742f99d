package adminhttp

import (
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/relay/admin"
)

// Rules implements [admin.Automations].
func (c *Client) Rules(ctx context.Context) ([]admin.Rule, error) {
	rules, err := get[[]Rule](ctx, c, "rules", nil)
	return mapSlice(rules, Rule.Console), err
}

// Rule implements [admin.Automations].
func (c *Client) Rule(ctx context.Context, rule admin.RuleRef) (admin.Rule, error) {
	r, err := get[Rule](ctx, c, "rule", streamQuery(admin.StreamRef(rule)))
	return r.Console(), err
}

// PutRule implements [admin.Automations].
func (c *Client) PutRule(ctx context.Context, in admin.StreamRef, text string) (admin.Rule, error) {
	r, err := post[Rule](ctx, c, "putrule?"+streamQuery(in).Encode(), Text{text})
	return r.Console(), restoreTextError(err)
}

// TryRule implements [admin.Automations].
func (c *Client) TryRule(ctx context.Context, in admin.StreamRef, text string) (admin.Trial, error) {
	t, err := post[Trial](ctx, c, "tryrule?"+streamQuery(in).Encode(), Text{text})
	return t.Console(), restoreTextError(err)
}

// SwitchRule implements [admin.Automations].
func (c *Client) SwitchRule(ctx context.Context, rule admin.RuleRef, on bool) error {
	q := streamQuery(admin.StreamRef(rule))
	q.Set("on", strconv.FormatBool(on))
	return c.postCommand(ctx, "switchrule", q)
}

// ArchiveRule implements [admin.Automations].
func (c *Client) ArchiveRule(ctx context.Context, rule admin.RuleRef) error {
	return c.postCommand(ctx, "archiverule", streamQuery(admin.StreamRef(rule)))
}

// RuleRuns implements [admin.Automations]. It returns at most 1,000 items.
func (c *Client) RuleRuns(ctx context.Context, filter admin.RunQuery) (admin.RunList, error) {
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

// RuleRun implements [admin.Automations].
func (c *Client) RuleRun(ctx context.Context, run admin.RunRef) (admin.Run, error) {
	r, err := get[Run](ctx, c, "run", runQuery(run))
	return r.Console(), err
}

// OperateRun implements [admin.Automations].
func (c *Client) OperateRun(ctx context.Context, run admin.RunRef, do admin.RunOperation) error {
	q := runQuery(run)
	q.Set("do", string(do))
	return c.postCommand(ctx, "operaterun", q)
}

// DeadLetters implements [admin.Automations]. It returns at most 1,000 items.
func (c *Client) DeadLetters(ctx context.Context, before uint64, limit int) ([]admin.DeadLetter, error) {
	deadLetters, err := get[[]DeadLetter](ctx, c, "deadletters", url.Values{"before": {strconv.FormatUint(before, 10)}, "limit": {formatLimit(limit)}})
	return mapSlice(deadLetters, DeadLetter.Console), err
}

// Acknowledge implements [admin.Automations].
func (c *Client) Acknowledge(ctx context.Context, in admin.StreamRef, number uint64) error {
	q := streamQuery(in)
	q.Set("number", strconv.FormatUint(number, 10))
	return c.postCommand(ctx, "acknowledge", q)
}

// Schedules implements [admin.Automations].
func (c *Client) Schedules(ctx context.Context) ([]admin.Schedule, error) {
	schedules, err := get[[]Schedule](ctx, c, "schedules", nil)
	return mapSlice(schedules, Schedule.Console), err
}

// PutSchedule implements [admin.Automations].
func (c *Client) PutSchedule(ctx context.Context, in admin.StreamRef, text string) (admin.Schedule, error) {
	s, err := post[Schedule](ctx, c, "putschedule?"+streamQuery(in).Encode(), Text{text})
	return s.Console(), restoreTextError(err)
}

// TrySchedule implements [admin.Automations].
func (c *Client) TrySchedule(ctx context.Context, space, text string) ([]time.Time, error) {
	ticks, err := post[[]time.Time](ctx, c, "tryschedule?"+url.Values{"space": {space}}.Encode(), Text{text})
	return ticks, restoreTextError(err)
}

// DropSchedule implements [admin.Automations].
func (c *Client) DropSchedule(ctx context.Context, space, name string) error {
	return c.postCommand(ctx, "dropschedule", streamQuery(admin.StreamRef{Space: space, Name: name}))
}

// Notices implements [admin.Automations].
func (c *Client) Notices(ctx context.Context, after uint64) ([]admin.Notice, error) {
	notices, err := get[[]Notice](ctx, c, "notices", url.Values{"after": {strconv.FormatUint(after, 10)}})
	return mapSlice(notices, Notice.Console), err
}

// postCommand posts a request that has no result.
func (c *Client) postCommand(ctx context.Context, path string, q url.Values) error {
	_, err := post[empty](ctx, c, path+"?"+q.Encode(), empty{})
	return err
}

func runQuery(run admin.RunRef) url.Values {
	q := streamQuery(run.StreamRef)
	q.Set("id", run.ID)
	return q
}
