package actions

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// pushServer records requests and echoes them with a settable status.
type pushServer struct {
	url      string
	status   atomic.Int32
	requests chan string
}

func newPushServer(t *testing.T, status int32) *pushServer {
	t.Helper()
	s := &pushServer{requests: make(chan string, 10)}
	s.status.Store(status)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		line := strings.Join([]string{r.Method, r.RequestURI, r.Header.Get(contentType), r.Header.Get("Authorization"), r.Header.Get("X-Gotify-Key"), string(body)}, "|")
		s.requests <- line
		w.WriteHeader(int(s.status.Load()))
		fmt.Fprint(w, line)
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func TestChannelRequests(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{
		"open":   {Type: "ntfy", URL: s.url, Topic: "a"},
		"keyed":  {Type: "ntfy", URL: s.url + "/", Topic: "door", Token: "tk_1"},
		"gotify": {Type: "gotify", URL: s.url + "/push/", Token: "A.b-1"},
	}})
	for _, c := range []struct{ channel, text, want string }{
		{"open", `a\n\"b\"`, `POST|/|application/json|||{"message":"a\n\"b\"","title":"Tür 🚪","topic":"a"}`},
		{"keyed", `{{secret.token}}`, `POST|/|application/json|Bearer tk_1||{"message":"{{secret.token}}","title":"Tür 🚪","topic":"door"}`},
		{"gotify", ` `, `POST|/push/message|application/json||A.b-1|{"message":"Tür 🚪","priority":5,"title":"Tür 🚪"}`},
	} {
		run := p.newRun(`{"type":"door","text":"` + c.text + `"}`)
		output, err := p.try(&run, "notify", `{"title":"Tür 🚪","text":"{{event.text}}","channels":["`+c.channel+`"]}`)
		if err != nil || output != `{"channels":["`+c.channel+`"]}` {
			t.Fatalf("%s: got %s, %v", c.channel, output, err)
		}
		if got := <-s.requests; got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
	if err := p.Check(newAction(t, "webhook", `{"url":"`+s.url+`"}`)); err == nil {
		t.Error("a channel opened its server to webhooks")
	}
}

func TestRetrySkipsReachedChannels(t *testing.T) {
	up, down := newPushServer(t, http.StatusOK), newPushServer(t, http.StatusServiceUnavailable)
	p := newFixture(t, Settings{Channels: map[string]Channel{
		"up": {Type: "ntfy", URL: up.url, Topic: "topic"}, "down": {Type: "ntfy", URL: down.url, Topic: "hidden1", Token: "hidden2"},
	}})
	const params = `{"text":"x","channels":["down","up","up"]}`
	run := p.newRun(`{"type":"door"}`)
	_, err := p.try(&run, "notify", params)
	if text := wantFailure(t, err, "http_503", false).Error(); !strings.HasPrefix(text, `channel "down"`) || strings.Contains(text, "hidden") || len(p.notices) != 1 {
		t.Errorf("got %d notices and error %s", len(p.notices), text)
	}
	down.status.Store(http.StatusForbidden)
	_, err = p.try(&run, "notify", params)
	_ = wantFailure(t, err, "http_403", true)
	down.status.Store(http.StatusOK)
	if _, err := p.try(&run, "notify", params); err != nil || len(up.requests) != 1 || len(down.requests) != 3 {
		t.Errorf("got %d and %d requests, %v; want 1 and 3", len(up.requests), len(down.requests), err)
	}
}

func TestMissingResources(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{"restored": {Type: "ntfy", URL: s.url}}})
	for _, c := range []struct{ action, params, reason, want string }{
		{"notify", `{"text":"x","channels":["restored"]}`, "invalid_channel", "the topic is missing: " + restoreHint},
		{"notify", `{"text":"x","channels":["deleted"]}`, "invalid_channel", `channel "deleted": not found`},
		{"webhook", `{"url":"` + s.url + `/{{secret.path}}"}`, invalidParams, `no secret "path": ` + restoreHint},
	} {
		_, err := p.Do(t.Context(), &Task{Action: newAction(t, c.action, c.params)})
		if f := wantFailure(t, err, c.reason, true); !strings.Contains(f.Error(), c.want) {
			t.Errorf("got %v, want %s", f, c.want)
		}
	}
}
