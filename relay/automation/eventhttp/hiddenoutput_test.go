package eventhttp_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/waittest"
	"hearth/relay/automation"
)

const (
	loginAction  = `{"action":"webhook","params":{"url":"URL/login"}}`
	loginStep    = `{"name":"login","action":"webhook","params":{"url":"URL/login"}}`
	publishStep  = `{"name":"log","action":"publish","params":{"stream":"log","event":{"type":"calling"},"id":"PUBLIC{{ size(steps.login.body.token) }}"}}`
	quotingStep  = `{"name":"open","action":"webhook","params":{"url":"URL/{{ event[steps.login.body.token] }}"}}`
	workerAction = `{"action":"worker"}`
)

func stepsAction(steps ...string) string {
	return `{"action":"steps","params":{"steps":[` + strings.Join(steps, ",") + `]}}`
}

// ring fires the rule, and returns the ID of its run once that has the status.
func (h *hookedRelay) ring(t *testing.T, status string) string {
	t.Helper()
	h.publish(t, "house", `{"events":[{"event":{"type":"ring"}}]}`)
	return h.awaitRun(t, status)
}

func (h *hookedRelay) awaitRun(t *testing.T, status string) string {
	t.Helper()
	var runs []automation.Run
	waittest.Eventually(t, 10*time.Millisecond, "a run is "+status, func() bool {
		runs = decode[[]automation.Run](t, h.get(t, nil, "/streams/house/runs?status="+status))
		return len(runs) > 0
	})
	return runs[0].ID
}

// wantResponseHidden checks that only the owner finds the credential in a run, and no event has it.
func (h *hookedRelay) wantResponseHidden(t *testing.T, id string) {
	t.Helper()
	h.wantOwnerOnly(t, "/streams/house/runs", "/streams/house/runs/"+id, "/streams/house/runs/"+id+"?checkpoint=whole")
	if events := h.get(t, h.owner, "/streams/house/events"); bytes.Contains(events, []byte(credential)) {
		t.Errorf("an event has the credential: %s", events)
	}
}

// Only the owner sees a response, also after the rule has changed. Other outputs stay visible.
func TestHiddenOutput(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ then, status, visible string }{
		"webhook": {loginAction, "succeeded", "only the relay's owner sees this output"},
		"steps":   {stepsAction(loginStep, publishStep), "succeeded", "PUBLIC5"},
		"error":   {stepsAction(loginStep, quotingStep), "dead_lettered", "reads an earlier step failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := startHooked(t, test.then)
			id := h.ring(t, test.status)
			h.wantResponseHidden(t, id)
			for _, path := range []string{"/streams/house/runs", "/streams/house/events"} {
				if body := h.get(t, nil, path); !bytes.Contains(body, []byte(test.visible)) {
					t.Errorf("%s lacks %q: %s", path, test.visible, body)
				}
			}

			h.putChat(t, "update_rule", workerAction)
			h.wantResponseHidden(t, id)
		})
	}
}

// The test changes the clock of all relays, so it is not parallel.
func TestHiddenOutputAfterClockWentBack(t *testing.T) {
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	for status, then := range map[string]string{"succeeded": loginAction, "dead_lettered": stepsAction(loginStep, quotingStep)} {
		testhook.ClockOffset.Store(0)
		h := startHooked(t, then)
		id := h.ring(t, status)

		testhook.ClockOffset.Store(int64(-time.Hour))
		h.putChat(t, "update_rule", workerAction)
		h.wantResponseHidden(t, id)
		if run := h.get(t, nil, "/streams/house/runs/"+id); bytes.Contains(run, []byte(automation.ReasonResponses)) {
			t.Errorf("the run shows its mark: %s", run)
		}
	}
}

// The warning about an incomplete alert does not quote a response.
func TestHiddenOutputInAlertWarning(t *testing.T) {
	t.Parallel()
	for _, params := range []string{`"text":"{{ event[steps.login.body.token] }}"`, `"priority":"{{ steps.login.body.token }}"`} {
		h := startHooked(t, stepsAction(loginStep, `{"name":"tell","action":"notify","params":{`+params+`}}`))
		h.ring(t, "succeeded")
		status := h.get(t, nil, "/streams/house/rules")
		if bytes.Contains(status, []byte(credential)) || !bytes.Contains(status, []byte("reads an earlier step")) {
			t.Errorf("%s: got %s, want a warning without the credential", params, status)
		}
	}
}

// A run that resumes under an edited rule hides the response that its checkpoint holds.
func TestHiddenOutputOfEarlierVersion(t *testing.T) {
	t.Parallel()
	h := startHooked(t, stepsAction(loginStep, quotingStep))
	id := h.ring(t, "dead_lettered")
	retry := fmt.Sprintf(`{"type":"retry_run","run_id":%q}`, id)

	h.putChat(t, "update_rule", workerAction)
	h.mustSend(t, retry)
	claim := h.do(t, http.MethodPost, "/reflex/v1/streams/house/claims", jsonHeader, strings.NewReader(`{"worker":"w","wait":30}`))
	if !bytes.Contains(claim.body, []byte(`"login"`)) || bytes.Contains(claim.body, []byte(credential)) {
		t.Errorf("got %s, want the checkpoint without the credential", claim.body)
	}

	h.putChat(t, "update_rule", stepsAction(`{"name":"login","action":"notify"}`))
	h.mustSend(t, retry)
	h.wantResponseHidden(t, h.awaitRun(t, "succeeded"))
}

// The versions before a run do not hide its output.
func TestOutputAfterWebhook(t *testing.T) {
	t.Parallel()
	h := startHooked(t, loginAction)
	h.putChat(t, "update_rule", `{"action":"publish","params":{"stream":"log","event":{"type":"calling"},"id":"PUBLIC"}}`)
	id := h.ring(t, "succeeded")
	if run := h.get(t, nil, "/streams/house/runs/"+id); !bytes.Contains(run, []byte("PUBLIC")) {
		t.Errorf("the output is hidden: %s", run)
	}
}

// A rule gets a warning if it can read a hidden output. The name of each rule says whether it does.
func TestHiddenOutputWarning(t *testing.T) {
	t.Parallel()
	h := startHooked(t, stepsAction(loginStep, publishStep))
	success := func(test string) string {
		return `{"kind":"all","of":[{"kind":"on","types":["run_succeeded"]},` + test + `]}`
	}
	cel := func(expression string) string { return fmt.Sprintf(`{"kind":"cel","expression":%q}`, expression) }
	ofChat := success(`{"kind":"where","field":"rule","op":"eq","value":"chat"}`)

	tests := map[string]struct{ filter, text string }{
		"warns of text":     {ofChat, "{{ event.output.login.body }}"},
		"warns of all":      {ofChat, "{{ events[0].output }}"},
		"warns of presence": {success(`{"kind":"where","field":"output.login.body","op":"exists","value":true}`), ""},
		"warns of CEL":      {success(cel("has(event.output) && event.output.login.status == 200")), ""},
		"no output":         {ofChat, "{{ event.run_id }}"},
		"public step":       {ofChat, "{{ event.output.log.seq }}"},
		"other rule":        {success(cel("event.rule == 'job' && event.output.login == 1")), ""},
		"other type":        {cel("type.startsWith('switch') && event.output == true"), ""},
	}
	for name, test := range tests {
		rule := fmt.Sprintf(`{"name":%q,"when":{"filter":%s},"then":{"action":"notify","params":{"text":%q}}}`, name, test.filter, "done "+test.text)
		tried := h.do(t, http.MethodPost, "/reflex/v1/streams/house/rules/test", jsonHeaderWith(), strings.NewReader(`{"rule":`+rule+`}`))
		if bytes.Contains(tried.body, []byte("events hide the output")) != strings.HasPrefix(name, "warns") {
			t.Errorf("%s: unexpected dry run %s", name, tried.body)
		}
		h.mustSend(t, `{"type":"install_rule","rule":`+rule+`}`)
	}

	statuses := decode[[]automation.RuleStatus](t, h.get(t, nil, "/streams/house/rules"))
	for name := range tests {
		i := slices.IndexFunc(statuses, func(s automation.RuleStatus) bool { return s.Rule == name })
		warning := statuses[i].Warning
		if strings.Contains(warning, `step of rule "chat"`) != strings.HasPrefix(name, "warns") {
			t.Errorf("%s: unexpected warning %q", name, warning)
		}
	}
}
