package relay

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/problem"
	"hearth/relay/automation/actions"
)

// phone is an ntfy server. It runs outside the test's bubble, whose clock waits for each request.
type phone struct {
	url  string
	down atomic.Bool

	mu       sync.Mutex
	messages []string
}

func (p *phone) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Connection", "close") // an idle connection would stop the clock
	var m struct{ Title, Message string }
	if json.NewDecoder(r.Body).Decode(&m) != nil || p.down.Load() {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.messages = append(p.messages, m.Title+"\n"+m.Message)
	fmt.Fprint(w, `{"id":"a","event":"message"}`)
}

// want lets the relay check for problems. It expects one new message for each text.
func (p *phone) want(c *clockTest, texts ...string) {
	c.t.Helper()
	c.sleep(time.Minute)

	p.mu.Lock()
	defer p.mu.Unlock()
	got := p.messages
	p.messages = nil
	if len(got) != len(texts) {
		c.t.Fatalf("got the messages %q, want %q", got, texts)
	}
	for i, text := range texts {
		if !strings.Contains(got[i], text) {
			c.t.Errorf("got the message %q, want %q in it", got[i], text)
		}
	}
}

func withPhone(t *testing.T, f func(*clockTest, *phone)) {
	p := new(phone)
	server := httptest.NewServer(p)
	defer server.Close()
	p.url = server.URL

	withClock(t, func(c *clockTest) {
		c.options.Automations.Actions.Channels = map[string]actions.Channel{
			"phone": {Type: admin.ChannelNtfy, URL: p.url, Topic: "house", Problems: true},
		}
		c.reopen()
		f(c, p)
	})
}

// breakRule gives a new rule a dead letter. Each further event with the rule's name adds another.
func (c *clockTest) breakRule(name string) {
	const rule = `{"name":%q,"when":{"filter":{"kind":"on","types":[%[1]q]}},"scope":{"fields":["door"]},"then":%s}`
	_, err := c.service.PutRule(c.t.Context(), inSpace("home"), fmt.Sprintf(rule, name, succeeds))
	c.must(err)
	c.sleep(time.Second)
	c.publish(name)
}

func (c *clockTest) acknowledgeAll() {
	letters, err := c.service.DeadLetters(c.t.Context(), 0, 100)
	c.must(err)
	for _, l := range letters {
		c.must(c.service.Acknowledge(c.t.Context(), l.StreamRef, l.Number))
	}
}

func (c *clockTest) wantCode(code admin.ProblemCode, want bool) {
	c.t.Helper()
	if list := c.problems(); list.Has(code) != want {
		c.t.Errorf("got %v, want %s: %t", list, code, want)
	}
}

func (c *clockTest) reportMassChange(number int) {
	c.must(c.service.NoteProblems(problem.ComputerReport{
		Source: problem.HashID("a"), Codes: []admin.ProblemCode{problem.MassChange}, MassChanges: []string{problem.HashID(number)},
	}))
}

func (c *clockTest) reportHealthySync() {
	c.must(c.service.NoteProblems(problem.ComputerReport{Source: problem.HashID("a"), IfSilent: []admin.ProblemCode{problem.FolderStopped}}))
}

func TestEachRuleIsAnIncident(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		c.breakRule("lamp")
		p.want(c, "1 event could not be evaluated by “lamp”.")
		c.acknowledgeAll()
		p.want(c)
		c.publish("lamp")
		p.want(c)

		c.breakRule("valve")
		for range 101 { // more than the list of problems reads
			c.publish("lamp")
		}
		p.want(c, "New since the last message: “valve”.")

		for _, name := range []string{"third", "fourth"} {
			c.breakRule(name)
			p.want(c, name)
		}
		c.breakRule("fifth")
		p.want(c, "This is the last message of this kind")
		c.breakRule("sixth")
		p.want(c)
		c.reportMassChange(1)
		p.want(c, "many files changed")

		for range 2 {
			suspend(day)
			p.want(c, "sixth")
			p.want(c)
		}
	})
}

// The owner hears of each rule whose end fails, and the problem lasts until the device answers.
func TestWaitingEndIsReported(t *testing.T) {
	var answers atomic.Bool
	device := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		if !answers.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer device.Close()

	withPhone(t, func(c *clockTest, p *phone) {
		c.options.Automations.Actions.Webhooks = []string{device.Listener.Addr().String()}
		c.reopen()
		for _, name := range []string{"heater", "pump"} {
			const rule = `{"name":%q,"when":{"filter":{"kind":"on","types":["%[1]s.on","%[1]s.off"]},
				"pattern":{"kind":"state","is":{"kind":"on","types":["%[1]s.on"]},"fire":"end"}},"then":{"action":"webhook","params":{"url":%q}},
				"safe_to_repeat":true}`
			_, err := c.service.PutRule(c.t.Context(), inSpace("home"), fmt.Sprintf(rule, name, device.URL))
			c.must(err)
			c.sleep(time.Second)
			c.publish(name + ".on")
			c.publish(name + ".off")
			p.want(c, "“"+name+"” keeps failing at the end of a state")
		}

		c.reopen()
		c.wantCode(problem.EndWaiting, true)
		answers.Store(true)
		c.sleep(6 * time.Minute)
		c.wantCode(problem.EndWaiting, false)
		c.wantCode(problem.DeadLetters, false)
	})
}

func TestEachMassChangeIsAnIncident(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		c.reportMassChange(1)
		p.want(c, "many files changed")
		c.reportMassChange(1)
		p.want(c)
		c.reportMassChange(2)
		p.want(c, "This has happened again")
	})
}

func TestUnsentProblemWaits(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		p.down.Store(true)
		c.breakRule("lamp")
		p.want(c)
		c.wantCode(problem.AlertsWaiting, true)

		c.acknowledgeAll()
		c.reopen()
		c.wantCode(problem.AlertsWaiting, true)
		p.want(c)

		p.down.Store(false)
		c.sleep(5 * time.Minute)
		p.want(c, "The problem may have ended since.\n1 event could not be evaluated by “lamp”.")
		c.wantCode(problem.AlertsWaiting, false)
		c.reopen()
		p.want(c)
	})
}

func TestEachIncidentOfAnOutageWaits(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		p.down.Store(true)
		for _, rule := range []string{"freezer", "lamp"} {
			c.breakRule(rule)
			p.want(c)
			c.acknowledgeAll()
		}
		c.sleep(6 * time.Minute) // a failed retry keeps the order
		c.breakRule("valve")
		p.want(c)

		p.down.Store(false)
		c.sleep(5 * time.Minute)
		p.want(c, "valve", "freezer", "lamp")
		c.wantCode(problem.AlertsWaiting, false)
	})
}

func TestTestOrRemovalOfChannelEndsWaiting(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		p.down.Store(true)
		c.breakRule("lamp")
		p.want(c)
		p.down.Store(false)
		c.must(c.service.TestChannel(c.t.Context(), admin.ChannelRequest{Name: "phone", Type: admin.ChannelNtfy, URL: p.url}))
		p.want(c, "This channel works.", "automation failed\n1 event")
		c.wantCode(problem.AlertsWaiting, false)

		p.down.Store(true)
		c.breakRule("valve")
		p.want(c)
		c.wantCode(problem.AlertsWaiting, true)
		c.SetActionSettings(actions.Settings{})
		c.wantCode(problem.AlertsWaiting, false)
	})
}

// A laptop wakes briefly many times in a night, and its folders need a moment after each sleep.
func TestSleepRestartsDelay(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		c.reportHealthySync()
		for range 3 {
			suspend(time.Hour)
			c.sleep(10 * time.Minute)
		}
		p.want(c)
		c.sleep(5 * time.Minute)
		p.want(c, "folder not syncing")
	})
}

func (c *clockTest) backUpAndRestore() {
	folder := c.t.TempDir()
	b, err := c.service.BackUp(c.t.Context(), folder, nil)
	c.must(err)
	c.close()
	_, err = Restore{File: filepath.Join(folder, b.Name)}.Run(c.t.Context(), c.dir)
	c.must(err)
	c.open(c.dir)
}

func TestJobIsProblemUntilItSucceeds(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: 20 * time.Minute, Channel: "phone"})
		c.must(err)
		p.want(c)
		c.wantCode(problem.JobFailed, false)
		lastsUntilSuccess := func() {
			c.t.Helper()
			c.wantCode(problem.JobFailed, true)
			c.request("", hook.URL+"/start", "")
			c.turnOff(time.Minute)
			c.wantCode(problem.JobFailed, true)

			c.request("", hook.URL+"/0", "")
			p.want(c, "borg works again")
			c.wantCode(problem.JobFailed, false)
		}

		c.request("", hook.URL+"/2", "")
		p.want(c, "borg failed")
		lastsUntilSuccess()

		c.request("", hook.URL+"?status=fail", "")
		p.want(c, "borg failed")
		c.backUpAndRestore()
		lastsUntilSuccess()

		c.sleep(time.Hour)
		p.want(c, "borg did not report")
		lastsUntilSuccess()
	})
}

func TestBackupHasLastReportOfJob(t *testing.T) {
	withClock(t, func(c *clockTest) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: day})
		c.must(err)
		c.request("", hook.URL+"/fail", "")
		c.sleep(time.Hour)
		c.wantCode(problem.JobFailed, true)

		c.request("", hook.URL+"/0", "")
		c.sleep(time.Second) // the hook has not saved the request
		c.backUpAndRestore()
		c.wantCode(problem.JobFailed, false)
	})
}

// Enabling a rule from now skips its backlog, so its sequence starts over.
func TestJobRecoversAfterItsRuleStartsOver(t *testing.T) {
	withClock(t, func(c *clockTest) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: day})
		c.must(err)
		c.sleep(time.Minute)
		c.request("", hook.URL+"/fail", "")
		c.sleep(time.Minute)

		const skip = `{"type":"command","command_id":"1","command":{"type":"replay_rule","rule":"borg works again","mode":"skip"}}`
		w := c.request("", "/reflex/v1/streams/"+hook.Stream+"/commands", skip)
		if w.Code != http.StatusOK {
			c.t.Fatalf("status %d: %s", w.Code, w.Body)
		}
		c.wantCode(problem.JobFailed, true)

		c.request("", hook.URL+"/0", "")
		c.sleep(time.Minute)
		c.wantCode(problem.JobFailed, false)
	})
}
