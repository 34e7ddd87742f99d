package actions

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"hearth/relay/automation/rules"
)

func TestActive(t *testing.T) {
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	})
	run := p.newRun(`{"type":"door"}`)

	const body = `,"body":{"a":"{{ active }}","b":"{{ active ? 'ON' : 'OFF' }}"}`
	for _, c := range []struct {
		active     *bool
		body, want string
	}{
		{new(true), body, `{"a":true,"b":"ON"}`},
		{new(false), body, `{"a":false,"b":"OFF"}`},
		{new(true), "", `"active":true,"events"`},
		{new(false), "", `"active":false,"events"`},
		{nil, "", `{"service":"auth"},"events"`},
		{nil, body, errNoState.Error()},
	} {
		run.Active = c.active
		got, err := p.try(&run, "webhook", `{"url":"`+url+`"`+c.body+`}`)
		if err != nil {
			got = wantFailure(t, err, invalidParams, true).Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestDefaultTextOfState(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"door"}`)
	run.CausedAt = time.Date(2020, 3, 6, 4, 0, 0, 0, time.Local)

	for active, want := range map[bool]string{true: "Started (auth) on Fri 6 Mar 04:00.", false: "Ended (auth) on Fri 6 Mar 04:00."} {
		run.Active = &active
		if _, err := p.Do(t.Context(), &Task{Run: run, Action: newAction(t, "notify", `{}`), Rule: new(rules.Rule)}); err != nil {
			t.Fatal(err)
		}
		if got := p.notifications[len(p.notifications)-1].Text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
