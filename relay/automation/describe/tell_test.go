package describe_test

import (
	"strings"
	"testing"

	"hearth/relay/automation/describe"
	"hearth/relay/automation/rules"
)

func TestRule(t *testing.T) {
	for _, test := range []struct{ when, scope, then, want string }{
		{
			`{"filter":{"kind":"on","types":["service.error"]},"pattern":{"kind":"count","at_least":3,"within":"PT5M"},"throttle":{"at_most":1,"per":"PT10M"}}`,
			`["service"]`, `{"action":"webhook"}`,
			"When 3 service.error for the same service arrive within 5 minutes, then call a webhook, at most once in 10 minutes.",
		},
		{
			`{"filter":{"kind":"on","types":["door.opened"]}}`, `[]`, `{"action":"notify"}`,
			"When door.opened arrives, then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["door.opened"]},"throttle":{"at_most":2,"per":"PT1H30M"}}`, `["door","floor"]`, `{"action":"notify"}`,
			"When door.opened arrives, then notify, at most twice in 90 minutes for each door and floor.",
		},
		{
			`{"filter":{"kind":"on","types":["backup.done"]},"pattern":{"kind":"absence","within":"P1D"}}`, `["host"]`, `{"action":"notify"}`,
			"When no backup.done for the same host arrives for 1 day after the last one, then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["a","b"]},"pattern":{"kind":"sequence","steps":[{"kind":"on","types":["a"]},{"kind":"on","types":["b"]}],"within":0.5}}`,
			`[]`, `{"action":"steps","params":{"steps":[{"action":"publish"},{"action":"webhook","params":{"url":"http://nas.local:8080/{{ event.id }}"}},{"action":"notify"}]}}`,
			"When a and then b arrive within 0.5 seconds, then publish, call nas.local and notify.",
		},
		{
			`{"filter":{"kind":"all","of":[{"kind":"on","types":["a","b","c","d","e","f"]},{"kind":"where","field":"level","op":"ge","value":5},
				{"kind":"any","of":[{"kind":"where","field":"host","op":"in","value":["nas","pi"]},{"kind":"where","field":"test","op":"exists","value":false}]}]}}`,
			`[]`, `{"action":"notify"}`,
			"When a, b, c or 3 more with level at least 5 and (host “nas” or “pi” or no test) arrives, then notify.",
		},
		{
			`{"filter":{"kind":"cel","expression":"event.size > 5"},"dedupe":{"key":["id"],"within":"PT1H"}}`, `[]`, `{"action":"notify"}`,
			"When an event with “event.size > 5” arrives, then notify; ignore duplicates with the same id for 1 hour.",
		},
		{
			`{"filter":{"kind":"not","filter":{"kind":"on","types":["a\nb"]}},"pattern":{"kind":"count","at_least":2,"within":61}}`, `[]`, `{"action":"notify"}`,
			"When 2 events with a type other than a b arrive within 61 seconds, then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["door.opened","door.closed"]},"pattern":{"kind":"state","is":{"kind":"on","types":["door.opened"]},"for":"10m"}}`,
			`[]`, `{"action":"notify"}`, "When a sender reports door.opened for 10 minutes (once, until that has ended), then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["a","b"]},"pattern":{"kind":"state","is":{"kind":"where","field":"c","op":"gt","value":30},"fire":"both"}}`,
			`[]`, `{"action":"notify"}`, "When the latest event of a or b first reports c above 30, and again when that has ended, then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["climate"]},"pattern":{"kind":"state","is":{"kind":"where","field":"c","op":"gt","value":30},
				"until":{"kind":"where","field":"c","op":"lt","value":28},"fire":"both"}}`,
			`["room"]`, `{"action":"notify"}`, "When climate first reports c above 30, and again when it reports c below 28, then notify, separately for each room.",
		},
		{
			`{"filter":{"kind":"on","types":["plug"]},"pattern":{"kind":"state","is":{"kind":"where","field":"power","op":"gt","value":9},"until_for":"3m","fire":"end"}}`,
			`[]`, `{"action":"notify"}`, "When plug has reported power above 9, and later that has ended for 3 minutes, then notify.",
		},
		{
			`{"filter":{"kind":"where","field":"state","op":"ne","value":"ON"}}`,
			`[]`, `{"action":"notify"}`, "When an event with state not “ON” arrives, then notify.",
		},
		{
			`{"filter":{"kind":"not","filter":{"kind":"where","field":"state","op":"eq","value":"ON"}}}`,
			`[]`, `{"action":"notify"}`, "When an event with state missing or not “ON” arrives, then notify.",
		},
		{
			`{"filter":{"kind":"all","of":[{"kind":"on","types":["a"]},{"kind":"not","filter":{"kind":"where","field":"n","op":"in","value":[1,2]}}]}}`,
			`[]`, `{"action":"notify"}`, "When a with (n missing or other than 1 or 2) arrives, then notify.",
		},
		{
			`{"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"state","is":{"kind":"not","filter":{"kind":"where","field":"state","op":"eq","value":"ON"}}}}`,
			`[]`, `{"action":"notify"}`, "When a first reports state not “ON” (once, until that has ended), then notify.",
		},
		{`{"filter":{"kind":"on","types":["button"]}}`, `[]`, `{"action":"notify"},"expires":"5m"`, "When button arrives, then notify; skip a run that is over 5 minutes late."},
	} {
		rule, err := rules.Parse([]byte(`{"name":"r","when":` + test.when + `,"scope":{"fields":` + test.scope + `},"then":` + test.then + `}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := describe.Rule(rule); got != test.want {
			t.Errorf("got  %s\nwant %s", got, test.want)
		}
	}
}

func TestRuleIsShort(t *testing.T) {
	long := strings.Repeat("x", 250)
	filter := `{"kind":"where","field":"` + long + `","op":"contains","value":"` + long + `"}`
	filters := strings.Repeat(filter+",", 30) + filter
	rule, err := rules.Parse([]byte(`{"name":"r","when":{"filter":{"kind":"any","of":[` + filters + `]},
		"pattern":{"kind":"sequence","within":1,"steps":[` + filters + `]}},"scope":{"fields":["` + long + `"]},"then":{"action":"notify"}}`))
	if err != nil {
		t.Fatal(err)
	}
	if got := describe.Rule(rule); len(got) > 2000 {
		t.Errorf("got %d bytes, want at most 2000: %s", len(got), got)
	}
}

func TestSchedule(t *testing.T) {
	for _, test := range []struct{ when, want string }{
		{`"every":"PT5M"`, "Every 5 minutes."},
		{`"every":"P1D"`, "Every day."},
		{`"every":"P1DT1H"`, "Every 25 hours."},
		{`"cron":"0 4 * * *","timezone":"Europe/Berlin"`, "Every day at 04:00, Europe/Berlin."},
		{`"cron":"30 6,18 * * *"`, "Every day at 06:30 and 18:30, UTC."},
		{`"cron":"0 9 * * MON-fri"`, "From Monday to Friday at 09:00, UTC."},
		{`"cron":"0 9 * * 0,3"`, "Every Sunday and Wednesday at 09:00, UTC."},
		{`"cron":"0 9 * * 7"`, "Every Sunday at 09:00, UTC."},
		{`"cron":"5 0 1 * *"`, "On day 1 of every month at 00:05, UTC."},
		{`"cron":"5 0 L * *"`, "On the last day of every month at 00:05, UTC."},
		{`"cron":"5 0 24 12 *"`, "Every year on 24 December at 00:05, UTC."},
		{`"cron":"* * * * *"`, "Every minute, UTC."},
		{`"cron":"*/15 * * * *"`, "Every 15 minutes, UTC."},
		{`"cron":"*/15 * * * 1-5"`, "Every 15 minutes from Monday to Friday, UTC."},
		{`"cron":"0 * * * *"`, "Every hour, UTC."},
		{`"cron":"20 */6 * * *"`, "Every 6 hours at 20 past, UTC."},
		{`"cron":"*/7 * * * *"`, "At “*/7 * * * *” (minute, hour, day, month, weekday), UTC."},
		{`"cron":"* 4 * * *"`, "At “* 4 * * *” (minute, hour, day, month, weekday), UTC."},
		{`"cron":"0 4 1 * mon"`, "At “0 4 1 * mon” (minute, hour, day, month, weekday), UTC."},
		{`"cron":"0 4 * * 5#2"`, "At “0 4 * * 5#2” (minute, hour, day, month, weekday), UTC."},
	} {
		schedule, err := rules.ParseSchedule([]byte(`{"name":"s",` + test.when + `}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := describe.Schedule(schedule); got != test.want {
			t.Errorf("%s: got %q, want %q", test.when, got, test.want)
		}
	}
}
