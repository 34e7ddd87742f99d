package rules

import (
	"strings"
	"testing"
)

// A new alert with a limit keeps its default text across edits, and the owner's own text stays.
func TestAlertTextAcrossEdits(t *testing.T) {
	t.Parallel()
	file := func(test, params string) []byte {
		return ruleJSON(t, "filter: "+test, "{action: notify, params: {"+params+"}}")
	}
	cold, colder := where("c", "lt", "14"), where("c", "lt", "10")
	_, stored := mustSubmit(t, file(cold, ""), nil)

	for name, test := range map[string]struct {
		text, stored []byte
		want         string
	}{
		"same file":           {file(cold, ""), stored, summaryText},
		"edited file":         {file(colder, ""), stored, summaryText},
		"now tests equality":  {file(where("c", "eq", "14"), ""), stored, ""},
		"own text":            {file(colder, "text: below 14"), stored, "below 14"},
		"own text, no limit":  {file(onPIR, "text: below 14"), stored, "below 14"},
		"declines":            {file(cold, "text: ''"), nil, ""},
		"stored without text": {file(colder, ""), []byte(storedForm(t, string(file(cold, "")))), ""},
	} {
		r, _ := mustSubmit(t, test.text, test.stored)
		if got, _ := r.Then.Params["text"].(string); !mentions(got, test.want) {
			t.Errorf("%s: text = %q, want %q", name, got, test.want)
		}
	}

	_, spec := mustSubmit(t, ruleJSON(t, "filter: "+cold, "{action: steps, params: {steps: [{action: exec}, {action: notify}]}}"), nil)
	if strings.Count(string(spec), summaryText) != 1 {
		t.Errorf("%s: want the text in the second step", spec)
	}
}
