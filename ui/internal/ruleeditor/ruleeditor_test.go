package ruleeditor

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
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
			uitest.WantText(t, s.row("URL"), "Enter a URL")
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

// A hook without events and a channel can be chosen, even if added while the form is open.
func TestSilentHookAlertsAChannel(t *testing.T) {
	url, requests := startReceiver(t)
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.set("Name", "No report")
	uitest.WantText(t, v.Content, "add a channel in Settings")
	if _, err := s.Relay.Hooks().AddHook(t.Context(), console.HookSpec{Name: "nightly", Space: "work", Stream: "jobs"}); err != nil {
		t.Fatal(err)
	}
	phone := console.ChannelRequest{Name: "pager", Type: console.ChannelNtfy, URL: url, Topic: "alerts"}
	if err := s.Env.Console.ChangeResources(t.Context(), console.ResourceChange{PutChannel: &phone}); err != nil {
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
