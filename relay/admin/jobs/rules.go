package jobs

import (
	"strings"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs/jobrule"
)

// failedStatus matches the values of the field status that report a failure.
const failedStatus = `(?i)^(fail|failed|failure|error|down)$`

// Filters for the reports of a job. A query becomes the event's data, unless the request has a body.
const (
	report     = `{"kind": "on", "types": ["$type"]}`
	failReport = `{"kind": "on", "types": ["$type.fail"]}`

	// A state rule ignores a report for which a where filter is unknown, so it needs an expression.
	// The test of the size keeps a long text within the cost limit.
	statusFailed = `{"kind": "cel", "expression": "['data', 'query'].exists(k, k in event && type(event[k]) == map && has(event[k].status) && ` +
		`type(event[k].status) == string && size(event[k].status) < 20 && event[k].status.matches('` + failedStatus + `'))"}`

	failure = `{"kind": "any", "of": [` + failReport + `, {"kind": "all", "of": [` + report + `, ` + statusFailed + `]}]}`

	// The window's form can show these tests, so the limit can be changed there.
	success = `{"kind": "all", "of": [` + report + `,
		{"kind": "not", "filter": {"kind": "where", "field": "data.status", "op": "matches", "value": "` + failedStatus + `"}},
		{"kind": "not", "filter": {"kind": "where", "field": "query.status", "op": "matches", "value": "` + failedStatus + `"}}]}`
)

// ruleTexts holds a job's rules. Each fires once for a change, and its alert gives the time.
// They set no title, so a job's name is never read as an expression.
//
// If you change them after a release, add the released texts to releasedTexts.
var ruleTexts = []string{
	silentRule(success),

	`{"name": "$job` + jobrule.Failed + `", "streams": ["$stream"],
	"when": {"filter": {"kind": "on", "types": ["$type", "$type.fail"]}, "pattern": {"kind": "state", "is": ` + failure + `}},
	"then": {"action": "notify", "params": {"priority": "high", "channels": [$channel], "text":
		"{{ has(event.exit_status) && event.exit_status != 0 ? 'Exit status ' + string(event.exit_status) : 'It reported a failure' }} ` +
		`at {{ localTime(ts) }}. {{ has(event.body) ? event.body : has(event.data) && event.data != null ? event.data : 'It sent no output.' }}"}}}`,

	recoveredRule(failure, success, "It succeeded at {{ localTime(ts) }}."),
}

func silentRule(filter string) string {
	return `{"name": "$job` + jobrule.Silent + `", "streams": ["$stream"],
	"when": {"filter": ` + filter + `, "pattern": {"kind": "absence", "within": "$limit", "from_save": true}},
	"then": {"action": "notify", "params": {"priority": "high", "channels": [$channel]}}}`
}

func recoveredRule(failure, success, text string) string {
	return `{"name": "$job` + jobrule.Recovered + `", "streams": ["$stream"],
	"when": {"filter": {"kind": "on", "types": ["$type", "$type.fail", "rule_fired"]}, "pattern": {"kind": "sequence", "within": "3650d", "steps": [
		{"kind": "any", "of": [` + failure + `, {"kind": "where", "field": "rule", "op": "eq", "value": "$job` + jobrule.Silent + `"}]}, ` + success + `]}},
	"then": {"action": "notify", "params": {"text": "` + text + `", "channels": [$channel]}}}`
}

// Rules returns the texts of a job's rules: for silence, for a failure, and for the recovery.
// channel may be empty.
func Rules(hook admin.Hook, limit time.Duration, channel string) []string {
	return fill(ruleTexts, hook, limit, channel)
}

func fill(templates []string, hook admin.Hook, limit time.Duration, channel string) (texts []string) {
	if channel != "" {
		channel = `"` + escape.JSONString(channel) + `"`
	}
	values := strings.NewReplacer(
		"$job", escape.JSONString(hook.Name),
		"$type", escape.JSONString(hook.Type),
		"$stream", jobrule.Stream,
		"$limit", limit.String(),
		"$channel", channel,
	)

	for _, template := range templates {
		texts = append(texts, values.Replace(template))
	}
	return texts
}
