package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/relay/admin"
)

var alertStream = admin.StreamRef{Space: "default", Name: "house"}

// raiseAlerts adds the channel "phone" and a rule that uses it, and fires the rule once
// for each text.
func raiseAlerts(t *testing.T, srv *Server, url string, texts ...string) {
	t.Helper()
	changeResources(t, srv, admin.ResourceChange{PutChannel: &admin.ChannelRequest{Name: "phone", Type: "ntfy", URL: url + "/house"}})
	const rule = `{name: leak, when: {filter: {kind: on, types: [leak]}},
  then: {action: notify, params: {title: "{{event.text}}", text: "In {{event.room}}.", priority: urgent, channels: [phone]}}}`
	if _, err := srv.PutRule(t.Context(), alertStream, rule); err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if _, err := srv.PublishEvent(t.Context(), alertStream, fmt.Sprintf(`{"type":"leak","text":%q}`, text)); err != nil {
			t.Fatal(err)
		}
	}
}

// waitWarnings waits until the overview has one warning for each part, in that order.
func waitWarnings(t *testing.T, srv *Server, parts ...string) {
	t.Helper()
	apptest.Eventually(t, fmt.Sprintf("the warnings %q", parts), func() bool {
		o, err := srv.Overview(t.Context())
		return err == nil && slices.EqualFunc(o.JSON().Warnings, parts, func(w admin.WarningJSON, part string) bool {
			return strings.Contains(string(w.Code)+": "+w.Title+" "+w.Advice, part)
		})
	})
}

func restart(t *testing.T, srv *Server) *Server {
	t.Helper()
	saved := readSaved(t, srv)
	if err := srv.Close(); err != nil {
		t.Fatal(err)
	}
	return startServerWith(t, config.ForFolder(srv.settings.Folder.Value), saved)
}

func TestWaitingAndUndeliveredAlertsAreReported(t *testing.T) {
	t.Parallel()
	var status atomic.Int32
	status.Store(http.StatusBadGateway)
	phone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	defer phone.Close()
	srv := startServer(t, config.File{Port: new(0)})
	raiseAlerts(t, srv, phone.URL, "a", "b")

	const waiting = "alerts_waiting: Could not reach “phone”; still trying. 2 alerts are waiting. Last error: 127.0.0.1 returned 502"
	waitWarnings(t, srv, waiting)
	ref := admin.RuleRef{Space: alertStream.Space, Name: "leak"}
	if rule, err := srv.Rule(t.Context(), ref); err != nil || !strings.Contains(rule.Streams[0].Warning, `"room", which does not exist`) {
		t.Errorf("got %+v, %v; want a warning about the missing field", rule.Streams, err)
	}
	status.Store(http.StatusTooManyRequests)
	srv = restart(t, srv)
	waitWarnings(t, srv, "limits the rate of alerts; still trying. 2 alerts are waiting")

	if err := srv.SwitchRule(t.Context(), ref, false); err != nil {
		t.Fatal(err)
	}
	waitWarnings(t, srv)
	status.Store(http.StatusOK) // without a receipt
	if err := srv.SwitchRule(t.Context(), ref, true); err != nil {
		t.Fatal(err)
	}
	const undelivered = "2 alerts were not delivered to “phone”. Last error: 127.0.0.1 is not an ntfy server"
	waitWarnings(t, srv, "alerts_undelivered: "+undelivered)

	// The corrected channel reports the loss, and a retry repairs it.
	url, wantBody := startReceiver(t)
	changeResources(t, srv, admin.ResourceChange{PutChannel: &admin.ChannelRequest{Name: "phone", Type: "ntfy", URL: url + "/house", Problems: true}})
	wantBody(undelivered)
	letters, err := srv.DeadLetters(t.Context(), 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range letters {
		if err := srv.OperateRun(t.Context(), admin.RunRef{StreamRef: l.StreamRef, ID: l.Run}, admin.RetryRun); err != nil {
			t.Fatal(err)
		}
		wantBody("In [unknown].")
	}
	waitWarnings(t, srv)
}

func TestNtfyReceivesAlertsAfterOutage(t *testing.T) {
	ntfy := apptest.NewNtfy(t)
	srv := startServer(t, config.File{Port: new(0)})
	raiseAlerts(t, srv, ntfy.URL, "a", "b", "c")
	waitWarnings(t, srv, "3 alerts are waiting")
	srv = restart(t, srv)
	waitWarnings(t, srv, "3 alerts are waiting")

	ntfy.Start(t)
	waitWarnings(t, srv)
	var got []string
	for _, m := range ntfy.Messages(t, "house") {
		got = append(got, fmt.Sprint(m.Title, m.Priority))
	}
	if want := []string{"a5", "b5", "c5"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
