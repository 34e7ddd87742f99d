package jobs

import (
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs/jobrule"
)

// The filters of earlier releases.
const (
	dataFail  = `{"kind": "where", "field": "data.status", "op": "eq", "value": "fail"}`
	queryFail = `{"kind": "where", "field": "query.status", "op": "eq", "value": "fail"}`

	dataFailure = `{"kind": "any", "of": [` + failReport + `, {"kind": "all", "of": [` + report + `, ` + dataFail + `]}]}`
	dataSuccess = `{"kind": "all", "of": [` + report + `, {"kind": "not", "filter": ` + dataFail + `}]}`

	queryFailure = `{"kind": "any", "of": [` + failReport + `, {"kind": "all", "of": [` + report + `, {"kind": "any", "of": [` + dataFail + `, ` + queryFail + `]}]}]}`
	querySuccess = `{"kind": "all", "of": [` + report + `, {"kind": "not", "filter": ` + dataFail + `}, {"kind": "not", "filter": ` + queryFail + `}]}`
)

// releasedTexts holds the rules that earlier releases gave a job, oldest first.
var releasedTexts = [][]string{
	{`{"name": "$job` + jobrule.Silent + `", "streams": ["$stream"],
	"when": {"filter": ` + report + `, "pattern": {"kind": "absence", "within": "$limit", "from_save": true}}, "then": {"action": "notify"}}`},

	{silentRule(report), throttledRule(dataFailure), recoveredRule(dataFailure, dataSuccess, "It succeeded at {{ localTime(ts) }}.")},

	{
		silentRule(querySuccess), throttledRule(queryFailure),
		recoveredRule(queryFailure, querySuccess, "It succeeded at {{ localTime(ts) }}. At most five failures a day raise alerts."),
	},
}

func throttledRule(failure string) string {
	return `{"name": "$job` + jobrule.Failed + `", "streams": ["$stream"],
	"when": {"filter": ` + failure + `, "throttle": {"at_most": 5, "per": "1d"}},
	"then": {"action": "notify", "params": {"priority": "high", "text":
		"{{ has(event.exit_status) ? 'Exit status ' + string(event.exit_status) : 'It reported a failure' }}. ` +
		`{{ has(event.body) ? event.body : event.data != null ? event.data : 'It sent no output.' }}"}}}`
}

// Forms returns each set of rules that Hearth has given a job, in the order of [Rules] and without a channel.
func Forms(hook admin.Hook, limit time.Duration) [][]string {
	forms := [][]string{Rules(hook, limit, "")}
	for _, templates := range releasedTexts {
		forms = append(forms, fill(templates, hook, limit, ""))
	}
	return forms
}
