package rules

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestAbsenceWatchesListedTypes(t *testing.T) {
	t.Parallel()
	const byType, both = "{action: notify}, scope: {fields: [type]}", `["pir"] ["pir_b"]`
	rule := func(filter, flags, then string) []byte {
		return ruleJSON(t, "filter: "+filter+", pattern: {kind: absence, within: 1h"+flags+"}", then)
	}
	without := func(filter string) string {
		return "{kind: all, of: [" + onBoth + ", {kind: not, filter: " + filter + "}]}"
	}
	plain := rule(onBoth, "", byType)
	_, watching := mustSubmit(t, plain, nil)
	_, declining := mustSubmit(t, rule(onBoth, ", watch_types: false", byType), nil)
	earlier := storedForm(t, strings.Replace(string(plain), "{", `{"streams":["house"],`, 1))
	timer := rule(onBoth, "", "{action: exec}, scope: {fields: [type]}")

	for name, test := range map[string]struct {
		text, stored []byte
		want         string
	}{
		"new":             {plain, nil, both},
		"further test":    {rule(without(where("retained", "eq", "true")), "", byType), nil, both},
		"expression":      {rule(expression("type in ['pir', 'pir_b']"), "", byType), nil, both},
		"excluded type":   {rule(without(onPIR), "", byType), nil, `["pir_b"]`},
		"no list":         {rule(where("type", "matches", "^pir"), "", byType), nil, ""},
		"other scope":     {rule(onBoth, "", "{action: notify}, scope: {fields: [type, room]}"), nil, ""},
		"two streams":     {rule(onBoth, "", byType+", streams: [up, down]"), nil, ""},
		"expires":         {rule(onBoth, "", byType+", expires: 1m"), nil, ""},
		"timer":           {timer, nil, ""},
		"becomes a timer": {timer, watching, ""},
		"applied again":   {plain, watching, both},
		"has declined":    {plain, declining, ""},
		"stored earlier":  {plain, []byte(earlier), ""},
		"changed":         {rule(onBoth, "", byType+", description: d"), []byte(earlier), both},
		"shown, changed":  {[]byte(strings.Replace(earlier, "PT1H", "PT2H", 1)), []byte(earlier), both},
	} {
		r, _ := mustSubmit(t, test.text, test.stored)
		if got := strings.Join(slices.Sorted(maps.Keys(r.ScopesFromSave())), " "); got != test.want {
			t.Errorf("%s: watches %s, want %s", name, got, test.want)
		}
	}

	_, err := Parse([]byte(strings.Replace(string(watching), `"notify"`, `"exec"`, 1)))
	if err == nil || !strings.Contains(err.Error(), "watch_types: needs") {
		t.Errorf("a rule that runs a program can watch its types: %v", err)
	}
}
