package engine

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"hearth/relay/reflex"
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

func (p *testEngine) dryRun(rule string) reflex.DryRunResult {
	p.t.Helper()
	r, err := p.analyst().Rehearse(p.t.Context(), caller, home.Name, reflex.DryRunRequest{Rule: []byte(rule)})
	if err != nil {
		p.t.Fatal(err)
	}
	return r
}

// Each test is tried as a filter and as a state, in the dry run and in the status.
func TestWarningsOfIncomparableValues(t *testing.T) {
	events := []string{
		`{"type":"r","channel":"A","t":50,"state":"unavailable","battery":"low","level":"7"}`,
		`{"type":"r","channel":2,"t":1,"state":"40","battery":"ok","level":7,"low":false}`,
		`{"type":"r","channel":"A","t":1,"state":"unavailable","battery":"ok","level":7}`,
	}
	channel, battery, typo := whereJSON("channel", "eq", "2"), whereJSON("battery", "lt", "20"), whereJSON("typo", "gt", "9")
	for filter, want := range map[string]string{
		groupJSON("all", channel, whereJSON("t", "gt", "90")):                      `^$`,
		celJSON("double(event.state) < 36"):                                        `^$`,
		celJSON("event.channel == 3"):                                              `^$`,
		groupJSON("any", whereJSON("t", "eq", "true"), whereJSON("t", "eq", "99")): `^$`,

		whereJSON("level", "gt", "9"): `^event 1: gt compares text with a number`,
		battery:                       `^event 1: field "battery" is "low", which lt cannot compare with 20$`,
		groupJSON("any", battery, whereJSON("low", "eq", "true")): `field "battery" is "low"`,
		celJSON("event.t > 9 && event.battery < 20"):              `^event 1: .* compares text with a number`,
		celJSON("event.t > 9 && double(event.battery) < 20"):      `^event 1: .* conversion error`,

		groupJSON("all", channel, typo):                             `^event 3: field "typo" is missing[^:]*$`,
		groupJSON("all", typo, channel):                             `^event 3: field "typo" is missing[^:]*$`,
		groupJSON("all", battery, typo):                             `field "typo" is missing.*field "battery" is "low"`,
		groupJSON("all", celJSON("double(event.state) < 99"), typo): `^event 3: field "typo" is missing[^:]*$`,
		celJSON("event.channel != 3 && event.typo > 9"):             `field "typo" is missing$`,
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
