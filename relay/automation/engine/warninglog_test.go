package engine

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"hearth/relay/automation"
)

func whereJSON(field, op, value string) string {
	return fmt.Sprintf(`{"kind":"where","field":%q,"op":%q,"value":%s}`, field, op, value)
}

func celJSON(expression string) string {
	return fmt.Sprintf(`{"kind":"cel","expression":%q}`, expression)
}

func groupJSON(kind string, filters ...string) string {
	return fmt.Sprintf(`{"kind":%q,"of":[%s]}`, kind, strings.Join(filters, ","))
}

func (p *testEngine) dryRun(rule string) automation.DryRunResult {
	p.t.Helper()
	r, err := p.inspector().DryRun(p.t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(rule)})
	if err != nil {
		p.t.Fatal(err)
	}
	return r
}

// Each test is tried as a filter and as a state, in the dry run and in the status.
func TestWarningsOfIncomparableValues(t *testing.T) {
	events := []string{
		`{"type":"r","channel":"A","t":50,"state":"unavailable","battery":"low","level":"07"}`,
		`{"type":"r","channel":2,"t":1,"state":"40","battery":"ok","level":7,"low":false}`,
		`{"type":"r","channel":"A","t":1,"state":"unavailable","battery":"ok","level":7}`,
	}
	channel, battery, typo := whereJSON("channel", "eq", "2"), whereJSON("battery", "lt", "20"), whereJSON("typo", "gt", "9")
	for filter, want := range map[string]string{
		groupJSON("all", channel, whereJSON("t", "gt", "90")):                      `^$`,
		celJSON("double(event.state) < 36"):                                        `^$`,
		celJSON("event.channel == 3"):                                              `^$`,
		groupJSON("any", whereJSON("t", "eq", "true"), whereJSON("t", "eq", "99")): `^$`,

		whereJSON("level", "eq", "9"): `^event 1: eq compares text with a number`,
		battery:                       `^event 1: field "battery" is "low", which lt cannot compare with 20$`,
		groupJSON("any", battery, whereJSON("low", "eq", "true")): `field "battery" is "low"`,
		celJSON("event.t > 9 && event.battery < 20"):              `^event 1: .* compares text with a number`,
		celJSON("event.t > 9 && double(event.battery) < 20"):      `^event 1: .* conversion error`,

		groupJSON("all", channel, typo):                             `^event 3: field "typo" is missing[^:]*$`,
		groupJSON("all", typo, channel):                             `^event 3: field "typo" is missing[^:]*$`,
		groupJSON("all", battery, typo):                             `field "typo" is missing.*field "battery" is "low"`,
		groupJSON("all", celJSON("double(event.state) < 99"), typo): `^event 3: field "typo" is missing[^:]*$`,
		celJSON("event.channel != 3 && event.typo > 9"):             `^event 3: field "typo" is missing[^:]*$`,
	} {
		for _, rule := range []string{reportRule(","+filter, ""), reportRule("", `,"pattern":{"kind":"state","is":`+filter+`}`)} {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.play(append([]string{rule}, events...)...)
				for _, got := range []string{p.health().Warning, strings.Join(p.dryRun(rule).Warnings, "\n")} {
					if !regexp.MustCompile(want).MatchString(got) {
						t.Errorf("%s\nwarning = %q, want %s", rule, got, want)
					}
				}
			})
		}
	}
}

// A filter can skip or select offline sensors. In a state, the same test is unknown for each number.
func TestWarningOfOfflineTest(t *testing.T) {
	online := groupJSON("all", whereJSON("t", "ne", `"unavailable"`), whereJSON("t", "gt", "30"))
	for _, filter := range []string{
		online,
		whereJSON("t", "eq", `"unavailable"`),
		whereJSON("t", "in", `["unavailable","unknown"]`),
		celJSON("event.t != 'unavailable' && event.t > 30"),
		celJSON("event.t in ['unavailable', 'unknown']"),
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.publish(`{"type":"r","t":20}`, `{"type":"r","t":40}`)
			equal(t, "warnings of the filter", 0, len(p.dryRun(reportRule(","+filter, "")).Warnings))
			equal(t, "warnings of the state", 1, len(p.dryRun(reportRule("", `,"pattern":{"kind":"state","is":`+filter+`}`)).Warnings))
		})
	}
}

// After a restart, the first event may come from the other device.
func TestRestartKeepsComparedValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.play(reportRule(","+whereJSON("channel", "eq", "2"), ""), `{"type":"r","channel":1}`, "night", `{"type":"r","channel":"A"}`)
		equal(t, "warning", "", p.health().Warning)
	})
}

// Each rule is tried in the dry run and in the status, also after it has fired and after a restart.
func TestWarnsOfMissingFields(t *testing.T) {
	const (
		inData  = `^event \d+: field "room" is missing; the events have "data.room"$`
		nowhere = `^event \d+: field "typo" is missing; check its name and its path[^;]*$`
		none    = `^$`
	)
	not := func(f string) string { return `{"kind":"not","filter":` + f + `}` }
	filter := func(f string) string { return reportRule(","+f, "") }
	pattern := func(members string) string { return reportRule("", `,"pattern":{`+members+`}`) }
	dedupe := func(field string) string { return reportRule("", `,"dedupe":{"key":["`+field+`"],"within":"1h"}`) }
	leak, room, typo := whereJSON("data.leak", "eq", "true"), whereJSON("room", "eq", `"bath"`), whereJSON("typo", "eq", "1")

	for rule, want := range map[string]string{
		filter(room):                         inData,
		filter(not(room)):                    inData,
		filter(groupJSON("any", leak, room)): inData,
		filter(groupJSON("all", whereJSON("room", "exists", "true"), room)): inData,
		dedupe("room"):      inData,
		dedupe("typo"):      nowhere,
		dedupe("data.room"): none,
		strings.Replace(filter(whereJSON("data.leak", "eq", "false")), `"then"`, `"scope":{"fields":["room"]},"then"`, 1): inData,

		pattern(`"kind":"state","ignore_offline":true,"is":` + room):                   inData,
		pattern(`"kind":"state","is":` + leak + `,"until":` + typo):                    nowhere,
		pattern(`"kind":"sequence","within":"1h","steps":[` + leak + "," + room + "]"): inData,

		filter(not(celJSON("event.room == 'bath'"))):               inData,
		filter(celJSON("event.data.leak || event.typo")):           nowhere,
		filter(celJSON("!event.data.leak && event.typo")):          nowhere,
		filter(celJSON("has(event.data.leak) && event.typo")):      nowhere,
		filter(celJSON("event.data.list.exists(x, x.typo)")):       `failed: field "typo" is missing$`,
		filter(groupJSON("all", leak, whereJSON("c", "gt", "30"))): `field "c" is missing`, // only another device has it
		filter(groupJSON("any", leak, typo, room)):                 `"typo" is missing.*"room" is missing`,

		pattern(`"kind":"state","is":` + not(typo)): nowhere,

		filter(groupJSON("any", whereJSON("typo", "exists", "false"), typo)):  none,
		filter(groupJSON("all", whereJSON("button", "exists", "true"), typo)): none,
		filter(celJSON("has(event.button) && event.typo")):                    none,
		filter(not(typo)): none,
		filter(whereJSON("room", "exists", "true")):                                               none,
		filter(not(whereJSON("room", "exists", "true"))):                                          none,
		filter(celJSON("has(event.room) && event.room == 'a'")):                                   none,
		filter(celJSON("'room' in event && event.room == 'a'")):                                   none,
		filter(celJSON("type == 'r' ? true : event.typo")):                                        none,
		filter(celJSON("type == 'smoke' && event.typo || true")):                                  none,
		filter(groupJSON("any", leak, whereJSON("c", "gt", "30"))):                                none,
		filter(groupJSON("any", leak, groupJSON("all", `{"kind":"on","types":["smoke"]}`, typo))): none,
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.play(rule, "1s", `{"type":"r","c":20}`, `{"type":"r","data":{"leak":true,"room":"bath","list":[{}]}}`, `{"type":"other","room":1,"typo":1}`)
			got := []string{p.health().Warning, strings.Join(p.dryRun(rule).Warnings, "\n")}
			p.play("night", `{"type":"r","data":{"leak":true,"room":"attic","list":[{}]}}`)

			for _, got := range append(got, p.health().Warning) {
				if !regexp.MustCompile(want).MatchString(got) {
					t.Errorf("%s\nwarning = %q, want %s", rule, got, want)
				}
			}
		})
	}
}

func TestNoWarningOfUnreadEvent(t *testing.T) {
	hot := whereJSON("t", "gt", "30")
	for _, rule := range []string{reportRule(","+hot, ""), reportRule("", `,"pattern":{"kind":"state","is":`+hot+`}`)} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.play(`{"type":"r","t":"21.5"}`, `{"type":"r","t":"low"}`, "1s", rule, `{"type":"r"}`)
			equal(t, "warning", "", p.health().Warning)
		})
	}
}
