package ruleeditor

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRuleRoundTrip(t *testing.T) {
	rules := []simpleRule{
		{
			name: "a <b>", streams: []string{"house", "cellar"}, types: []string{"door.opened", "door.closed"}, pattern: patternCount, times: 2,
			within: period{90, 'S'}, groupBy: "door", cooldown: period{1, 'H'}, action: actionWebhook, params: map[string]string{"url": "https://example.org/?a=1&b=2"},
		},
		{
			name: "b", streams: []string{"house"}, types: []string{"a"}, pattern: patternEach,
			action: actionPublish, params: map[string]string{"type": "alarm", "message": "{{event.door}} is open"},
		},
	}
	for _, template := range Templates {
		rules = append(rules, template.rule)
	}
	for _, want := range rules {
		text := want.marshal(ruleJSON{})
		got, _, ok := parseRule(text)
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(simpleRule{}, period{})); !ok || diff != "" {
			t.Errorf("round trip of %s (-want +got):\n%s", text, diff)
		}
	}
}

func TestRuleKeepsOtherFields(t *testing.T) {
	const stored = `{
  "name": "r", "description": "why", "streams": ["house"],
  "when": {"filter": {"kind": "on", "types": ["a"]}, "dedupe": null, "pattern": {"kind": "each"}, "throttle": null},
  "scope": {"fields": []}, "then": {"action": "notify", "params": {"title": "A"}},
  "retry": {"max_attempts": 7}, "ordering": "none", "on_dead_letter": "block", "start": "now", "timeout": null, "enabled": false
}`
	o, base, ok := parseRule(stored)
	if !ok {
		t.Fatal("parseRule failed")
	}
	o.groupBy, o.params["text"] = "door", "b"
	const want = `{
  "name": "r",
  "description": "why",
  "streams": [
    "house"
  ],
  "when": {
    "filter": {
      "kind": "on",
      "types": [
        "a"
      ]
    }
  },
  "scope": {
    "fields": [
      "door"
    ]
  },
  "then": {
    "action": "notify",
    "params": {
      "title": "A",
      "text": "b"
    }
  },
  "retry": {
    "max_attempts": 7
  },
  "ordering": "none",
  "on_dead_letter": "block",
  "start": "now",
  "timeout": null,
  "enabled": false
}
`
	if diff := cmp.Diff(want, o.marshal(base)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestUnsupportedRules(t *testing.T) {
	for name, text := range map[string]string{
		"nothing":           ``,
		"truncated":         `{"name": "r", "when": {`,
		"two":               `{} {}`,
		"another filter":    `{"name": "r", "when": {"filter": {"kind": "cel", "expression": "true"}}, "then": {"action": "notify"}}`,
		"a sequence":        `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}, "pattern": {"kind": "sequence", "within": "PT1M"}}, "then": {"action": "notify"}}`,
		"fractional period": `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}, "pattern": {"kind": "absence", "within": "PT1.5H"}}, "then": {"action": "notify"}}`,
		"two fields":        `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}}, "scope": {"fields": ["a", "b"]}, "then": {"action": "notify"}}`,
		"another action":    `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}}, "then": {"action": "steps"}}`,
		"extra parameter":   `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}}, "then": {"action": "webhook", "params": {"url": "u", "method": "PUT"}}}`,
		"extra event field": `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}}, "then": {"action": "publish", "params": {"event": {"type": "a", "n": 1}}}}`,
	} {
		if o, _, ok := parseRule(text); ok {
			t.Errorf("%s: got %+v, want failure", name, o)
		}
	}
}

func TestPeriods(t *testing.T) {
	for text, want := range map[string]period{
		"PT90S": {90, 'S'}, "PT1M30S": {90, 'S'}, "PT1H30M": {90, 'M'}, "P1DT12H": {36, 'H'}, "P2D": {2, 'D'}, "PT2H": {2, 'H'},
		"": {}, "P": {}, "PT": {}, "PT0S": {}, "P1Y": {}, "PT0.5S": {}, "-PT1S": {},
	} {
		if got, ok := parsePeriod(text); got != want && ok || ok != (want != period{}) {
			t.Errorf("parsePeriod(%q) = %v, %v", text, got, ok)
		}
	}
}
