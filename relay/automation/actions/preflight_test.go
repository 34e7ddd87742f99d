package actions

import (
	"strings"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

func TestPreviewAlert(t *testing.T) {
	p := newFixture(t, Settings{Secrets: map[string]string{"token": "hunter2"}})
	run := p.newRun(`{"type":"door","door":"garage","key":"hunter2"}`)
	firing := automation.Firing{Matched: run.Matched}
	long := strings.Repeat("a", maxTitle-5)

	for _, test := range []struct{ action, params, alert, warning string }{
		{"notify", `{"text":"{{event.door}} moved","channels":["phone"]}`, "r: garage moved", ""},
		{"notify", `{"text":"{{event.data.door}} moved"}`, "r: [unknown] moved", `"data"`},
		{"notify", `{"title":"` + long + `{{event.key}}","text":"{{event.key}}"}`, long + redacted + ": " + redacted, ""},
		{"notify", `{"text":"{{event[event.key]}}"}`, "r: [unknown]", redacted},
		{"publish", `{"event":{"type":"copy"}}`, "", ""},
	} {
		rule := &rules.Rule{Name: "r", Then: newAction(t, test.action, test.params)}
		alert, warning, err := p.PreviewAlert(t.Context(), rule, run.Ref, firing)
		if err != nil || alert != test.alert {
			t.Errorf("%s: alert = %q, %v; want %q", test.params, alert, err, test.alert)
		}
		if !strings.Contains(warning, test.warning) || (warning == "") != (test.warning == "") {
			t.Errorf("%s: warning = %q, want %q", test.params, warning, test.warning)
		}
	}

	rule := &rules.Rule{Name: "r", Then: newAction(t, "notify", `{"text":"{{secret.token}}"}`)}
	if alert, _, err := p.PreviewAlert(t.Context(), rule, run.Ref, firing); err == nil {
		t.Errorf("a text that reads a secret has the preview %q", alert)
	}
	if len(p.notifications) > 0 || len(p.warnings) > 0 {
		t.Errorf("the previews recorded the alerts %v and the warnings %q", p.notifications, p.warnings)
	}
}
