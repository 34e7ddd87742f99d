package ruleeditor

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// startReceiver returns a server that reports each request. Only the path / exists.
func startReceiver(t *testing.T) (url string, requests chan string) {
	requests = make(chan string, 10)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" {
			http.NotFound(w, r)
			return
		}
		body, _ := io.ReadAll(r.Body)
		requests <- fmt.Sprintf("%s %s %s %s", r.Method, r.Header.Get("X-Door"), r.Header.Get("Content-Type"), body)
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

func TestWebhookToAPrivateAddress(t *testing.T) {
	for button, host := range map[string]string{"Save": "localhost", "Send test": "127.0.0.1"} {
		t.Run(button, func(t *testing.T) {
			const event = `{"type":"bell","data":{"door":"front"}}`
			url, requests := startReceiver(t)
			s, v := newRuleFixture(t)
			s.Publish(event)
			v.CreateFor(house, "bell")
			s.set("Then", "Call a webhook")
			s.set("Method", "PUT")
			s.set("Headers", "X-Door")
			s.set("Body", `{"door": {{event.data.door}}}`)
			s.tap(button)
			uitest.WantText(t, s.row("URL"), "Enter a URL", "Unencrypted backups", "{{secret.NAME}}")
			uitest.WantText(t, s.row("Headers"), "line 1")
			uitest.WantText(t, s.row("Body"), "Invalid JSON")

			s.set("URL", strings.Replace(url, "127.0.0.1", host, 1))
			s.set("Headers", "X-Door: {{event.data.door}}")
			s.set("Body", `{"door": "{{event.data.door}}"}`)
			s.tap(button)
			uitest.WantText(t, s.Dialog(), "Allow rules to call this address?", host)
			s.TapDialog("Cancel")
			if s.closed || len(requests) > 0 {
				t.Fatal("the editor continued without permission")
			}
			s.tap(button)
			s.TapDialog("Allow")
			if s.closed != (button == "Save") {
				t.Fatalf("editor closed = %t", s.closed)
			}
			s.Publish(event)
			s.WaitFor("the request", func() bool { return len(requests) > 0 })
			if got, want := <-requests, `PUT front application/json {"door":"front"}`; got != want {
				t.Errorf("request = %s, want %s", got, want)
			}
			if !s.closed {
				uitest.WantText(t, v.Content, "200")
				s.set("URL", url+"/missing")
				s.tap(button)
				uitest.WantText(t, v.Content, "Test failed", "404")
			}
		})
	}
}

func TestSafeToRepeat(t *testing.T) {
	url, _ := startReceiver(t)
	s, v := newRuleFixture(t)
	saveAndReopen := func(want string) {
		t.Helper()
		s.mustSave()
		rule, err := Load(t.Context(), s.Env.Owner, s.saved)
		if err != nil || !strings.Contains(rule.Text, want) {
			t.Fatalf("got %s, %v; want %s", rule.Text, err, want)
		}
		v.Edit(rule)
		s.Drain()
	}

	v.CreateFor(house, "bell")
	s.set("Then", "Call a webhook")
	s.set("URL", url)
	s.tap("Send test")
	s.TapDialog("Allow")
	saveAndReopen(`"safe_to_repeat": false`)
	s.tap("Safe to repeat")
	saveAndReopen(`"safe_to_repeat": true`)
	s.set("Method", "PUT")
	uitest.WantNoText(t, v.Content, "Safe to repeat")
}

// Where no default is safe, the form asks, and saves nothing until it has an answer.
func TestFormAsksAboutRepeats(t *testing.T) {
	url, _ := startReceiver(t)
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.set("Name", "feed the fish")
	s.set("When", "At a set time")
	s.set("Then", "Call a webhook")
	s.set("URL", url)
	s.tap("Send test")
	s.TapDialog("Allow")
	s.tap("Save")
	uitest.WantText(t, s.row("No answer"), "Choose whether Hearth sends the request again.")
	uitest.WantNoText(t, v.Content, "Safe to repeat")

	for _, answer := range repeatAnswers[1:] {
		s.set("No answer", answer.Name)
		s.mustSave()
		rule := s.reopen(v)
		uitest.WantText(t, s.row("No answer"), answer.Name)
		if !strings.Contains(rule.Text, `"safe_to_repeat": `+answer.Value) {
			t.Errorf("after %q, the rule is %s", answer.Name, rule.Text)
		}
	}

	// A request that names the wanted state needs no answer.
	v.CreateFor(house, "leak")
	s.set("When", "A condition holds")
	v.ruleForm.state.is.field.SetText("wet")
	v.ruleForm.state.is.value.SetText("true")
	s.set("Fire", "At the start and at the end")
	s.set("Then", "Call a webhook")
	s.set("URL", url)
	uitest.WantText(t, v.Content, "No answer")
	s.set("URL", url+"?closed={{ active }}")
	uitest.WantNoText(t, v.Content, "No answer")
	s.mustSave()
}

// A rule that was stored without safe_to_repeat shows that it repeats, and an edit keeps that.
func TestRepeatOfAnEarlierRule(t *testing.T) {
	r, ok := parseRule("default", `{"name":"a","when":{"filter":{"kind":"on","types":["bell"]}},`+
		`"then":{"action":"webhook","params":{"url":"https://example.org"}},"retry":{}}`)
	if !ok || !r.repeat.safe || strings.Contains(r.marshal(), "safe_to_repeat") {
		t.Fatalf("got %+v, want a ticked box and no field", r)
	}

	r.name = "copy"
	if text := r.marshal(); !strings.Contains(text, `"safe_to_repeat": true`) {
		t.Errorf("a copy does not do what the form shows: %s", text)
	}
}

// A hook without events and a channel can be chosen, even if added while the form is open.
func TestSilentHookAlertsAChannel(t *testing.T) {
	url, requests := startReceiver(t)
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.set("Name", "No report")
	uitest.WantText(t, v.Content, "Phone alerts…")
	if _, err := s.Relay.Owner().AddHook(t.Context(), admin.HookSpec{Name: "nightly", Space: "work", Stream: "jobs"}); err != nil {
		t.Fatal(err)
	}
	phone := admin.ChannelRequest{Name: "pager", Type: admin.ChannelNtfy, URL: url, Topic: "alerts"}
	if err := s.Env.Owner.ChangeResources(t.Context(), admin.ResourceChange{PutChannel: &phone}); err != nil {
		t.Fatal(err)
	}
	s.Reload()
	s.choose(v.ruleForm.streams, "nightly (hook)")
	uitest.WantText(t, s.row("Stream"), "work / jobs")
	uitest.WantText(t, s.row("Event type"), "nightly")
	s.set("When", "No event for a time")
	s.set("For", "100 ms")
	s.tap("pager")
	s.mustSave()
	s.WaitFor("the alert", func() bool { return len(requests) > 0 })
	if got := <-requests; !strings.Contains(got, "No report") {
		t.Errorf("request = %s, want the rule's name", got)
	}
}

func TestAddedPhoneIsSelected(t *testing.T) {
	url, _ := startReceiver(t)
	s, v := newRuleFixture(t)
	v.CreateFor(house, "bell")
	for range 2 {
		s.tap("Phone alerts…")
		uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText(url)
		s.TapDialog("Save")
	}
	checks := uitest.FindAll[*widgets.Check](s.row("Also send to"))
	if len(checks) != 2 || !checks[0].Checked || !checks[1].Checked {
		t.Fatalf("got %+v, want two ticked channels", checks)
	}
	if got := strings.Join(v.def.action.notify.Channels, ","); got != "phone,phone 2" {
		t.Errorf("channels = %q", got)
	}
	if c := s.Actions.Saved.Channels; c["phone"].Topic == c["phone 2"].Topic {
		t.Errorf("both phones have the topic %q", c["phone"].Topic)
	}
	s.mustSave()
}

// The defaults suit a daily job, and leave the text and the retries to the relay.
func TestAbsenceDefaults(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "nightly job")
	s.set("When", "No event for a time")
	uitest.WantText(t, s.row("For"), "25 hours")
	if hint := v.ruleForm.action.text.PlaceHolder; !strings.Contains(hint, "has not reported since") {
		t.Errorf("placeholder = %q", hint)
	}
	for _, key := range []string{`"text"`, `"priority"`, `"retry"`} {
		if strings.Contains(v.text, key) {
			t.Errorf("the rule sets %s:\n%s", key, v.text)
		}
	}

	for _, template := range Templates {
		v.Create(&template)
		if strings.Contains(v.text, `"retry"`) || strings.Contains(v.text, `"within": "1 day"`) {
			t.Errorf("the template sets retry, or a day without a margin:\n%s", v.text)
		}
	}
}

func TestPriority(t *testing.T) {
	s, v := newRuleFixture(t)
	for value, shown := range map[string]string{
		`"low"`: "Low", `"default"`: "Default", `4`: "High", `"5"`: "Urgent", `"{{event.level}}"`: "{{event.level}}",
	} {
		v.Edit(admin.Rule{Text: `{"name": "r", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["a"]}},
			"then": {"action": "notify", "params": {"priority": ` + value + `}}}`})
		if got := uitest.FindAll[*widgets.DropDown](s.row("Priority"))[0].Selected; got != shown {
			t.Errorf("priority %s is shown as %q, want %q", value, got, shown)
		}
		s.set("Title", "Edited")
		if !strings.Contains(v.text, `"priority": `+value) {
			t.Errorf("editing the title changed the priority %s:\n%s", value, v.text)
		}
	}

	v.CreateFor(house, "leak")
	for _, o := range priorities {
		s.set("Priority", o.Name)
		if strings.Contains(v.text, `"priority": `+o.Value) != (o.Value != "") {
			t.Errorf("with priority %s, the rule is:\n%s", o.Name, v.text)
		}
	}
	s.mustSave()
}
