package rules

import (
	"strconv"
	"strings"
	"testing"
)

// repeatOf returns the safe_to_repeat of a submitted rule: "true", "false", "" or "choose".
func repeatOf(t *testing.T, text, stored []byte) string {
	t.Helper()
	r, _, err := submit(t, text, stored)
	switch {
	case err != nil && strings.Contains(err.Error(), "safe_to_repeat: true") && strings.Contains(err.Error(), "safe_to_repeat: false"):
		return "choose"
	case err != nil:
		t.Fatalf("%s: %v", text, err)
	case r.SafeToRepeat == nil:
		return ""
	case r.StrictOnce != r.SendsOnce():
		t.Errorf("%s: strict_once = %t", text, r.StrictOnce)
	}
	return strconv.FormatBool(*r.SafeToRepeat)
}

func TestWriterChoosesRepeat(t *testing.T) {
	t.Parallel()
	const (
		ticks   = "filter: {kind: on, types: [tick]}"
		state   = "filter: " + onPIR + ", pattern: {kind: state, fire: both, is: " + occupied + "}"
		absence = "filter: " + onPIR + ", pattern: {kind: absence, within: 1m}"
		toggle  = "{action: webhook, params: {url: /toggle}}"
	)
	call := func(params string) string { return "{action: webhook, params: {" + params + "}}" }
	steps := func(a, b string) string { return "{action: steps, params: {steps: [" + a + ", " + b + "]}}" }
	switches := call("url: '/?on={{ active }}'")

	for _, test := range []struct{ when, then, want string }{
		{ticks, toggle, "choose"},
		{state, toggle, "choose"},
		{absence, toggle, "choose"},
		{"filter: {kind: on, types: [tick, button]}", toggle, "choose"},
		{"filter: " + where("schedule", "eq", "feed"), toggle, "choose"},
		{"filter: " + expression("type == 'tick' && event.at > '2027'"), toggle, "choose"},
		{"filter: " + where("type", "matches", "^ti"), toggle, "choose"},
		{"filter: {kind: on, types: [tick, pir]}, pattern: {kind: sequence, within: 1m, steps: [" + onPIR + ", {kind: on, types: [tick]}]}", toggle, "choose"},
		{state, call("url: '/active?{{ event.active }}'"), "choose"},
		{state, steps(switches, toggle), "choose"},

		{ticks, toggle + ", safe_to_repeat: false", "false"},
		{state, switches + ", safe_to_repeat: false", "false"},
		{absence, toggle + ", safe_to_repeat: true, strict_once: true", "true"},
		{ticks, toggle + ", retry: {max_attempts: 9}", "true"},
		{state, switches, "true"},
		{state, call(`body: {on: "{{ active ? 1 : 0 }}"}`), "true"},
		{state, steps(switches, call("method: PUT")), "true"},
		{ticks, call(`url: "/?on={{ event.schedule == 'on' }}"`), "true"},
		{ticks, call("method: DELETE"), ""},
		{state, "{action: exec}", ""},

		{"filter: " + onPIR, toggle, "false"},
		{"filter: {kind: not, filter: " + onPIR + "}", toggle, "false"},
		{"filter: {kind: not, filter: {kind: on, types: [tick]}}", toggle, "false"},
		{"filter: {kind: all, of: [" + onPIR + ", " + where("schedule", "eq", "eco") + "]}", toggle, "false"},
	} {
		if got := repeatOf(t, ruleJSON(t, test.when, test.then), nil); got != test.want {
			t.Errorf("%s, then %s: got %q, want %q", test.when, test.then, got, test.want)
		}
	}

	// An edit does not inherit a default that no longer fits.
	for _, before := range [][2]string{{state, switches}, {state, call("method: PUT")}, {"filter: " + onPIR, toggle}} {
		_, stored := mustSubmit(t, ruleJSON(t, before[0], before[1]), nil)
		if got := repeatOf(t, ruleJSON(t, state, toggle), stored); got != "choose" {
			t.Errorf("after %s: got %q, want a refusal", stored, got)
		}
	}
}

func TestCallsDeviceAt(t *testing.T) {
	t.Parallel()
	off := &Schedule{Name: "off", Streams: []string{"house"}}
	ofSchedule := func(op, value string) string {
		return "filter: {kind: all, of: [{kind: on, types: [tick]}, " + where("schedule", op, value) + "]}"
	}
	const put = "{action: webhook, params: {method: PUT}}"

	for _, test := range []struct {
		when, then string
		want       bool
	}{
		{ofSchedule("eq", "'off'"), put, true},
		{ofSchedule("in", "['on', 'off']"), "{action: exec}", true},
		{"filter: " + expression("type == 'tick' && ts.getHours('UTC') == 8"), put, true},
		{ofSchedule("eq", "other"), put, false},
		{ofSchedule("eq", "'off'"), "{action: notify}", false},
		{ofSchedule("eq", "'off'"), put + ", enabled: false", false},
		{"filter: " + where("humidity", "gt", "65"), put, false},
	} {
		r, _ := mustSubmit(t, ruleJSON(t, test.when, test.then), nil)
		if got := r.CallsDeviceAt(off); got != test.want {
			t.Errorf("%s, then %s: got %t", test.when, test.then, got)
		}
		if r.CallsDeviceAt(&Schedule{Name: "off", Streams: []string{"garden"}}) {
			t.Errorf("%s: the tick of another stream counts", test.when)
		}
	}
}
