package relay

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
)

func (c *clockTest) editJob(edit admin.JobEdit) {
	c.t.Helper()
	edit.Name = "borg"
	_, err := c.service.EditJob(c.t.Context(), edit)
	c.must(err)
}

// wantNoRuleWarnings checks the status and the dry run of each rule.
func (c *clockTest) wantNoRuleWarnings() {
	c.t.Helper()
	list, err := c.service.Rules(c.t.Context())
	c.must(err)
	for _, r := range list {
		r, err := c.service.Rule(c.t.Context(), r.RuleRef)
		c.must(err)
		trial, err := c.service.TryRule(c.t.Context(), admin.StreamRef{Space: r.Space}, r.Text, false)
		c.must(err)
		if s := r.Streams[0]; s.Warning != "" || s.Letters > 0 || trial.Warning != "" {
			c.t.Errorf("%s has the status %+v, and its dry run warns %q", r.Name, s, trial.Warning)
		}
	}
}

// The model sends a message for the first failure, for the deadline, and for the success after either.
func TestJobSendsOneMessageForEachChange(t *testing.T) {
	const limit = time.Hour
	type report struct{ path, body string }
	failures := []report{
		{"/fail", ""},
		{"/2", "no space"},
		{"?status=down", ""},
		{"/0?status=ERROR", "log"},
		{"", `{"status":"Failed","host":"nas"}`},
		{"?status=fail", `{"status":"up"}`},
		{"/1", `{"status":0}`},
		{"?status=failure", "[1]"},
	}
	successes := []report{
		{"", ""},
		{"/0", "done"},
		{"?status=up", ""},
		{"", `{"status":1,"host":"pi"}`},
		{"", `{"status":null}`},
		{"", `{"status":["fail"]}`},
		{"?status=no+error", ""},
		{"", "7"},
		{"", `{"status":"` + strings.Repeat("fail ", 100_000) + `"}`},
	}

	seeds := uint64(3)
	if needtest.Sampled() {
		seeds = 1
	}
	for seed := range seeds {
		withPhone(t, func(c *clockTest, p *phone) {
			hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: limit, Channel: "phone"})
			c.must(err)

			random := rand.New(rand.NewPCG(seed, 0))
			send := func(list []report) {
				r := list[random.IntN(len(list))]
				c.request("", hook.URL+r.path, r.body)
			}

			var failed, late bool
			var want []string
			status, deadline := "waiting", time.Now().Add(limit)
			for range 80 {
				switch n := random.IntN(10); {
				case n < 4:
					send(failures)
					if !failed {
						want = append(want, "borg failed")
					}
					failed, status = true, "failed"
				case n < 7:
					send(successes)
					if failed || late {
						want = append(want, "borg works again")
					}
					failed, late, status, deadline = false, false, "ok", time.Now().Add(limit)
				case n < 8:
					send([]report{{"/start", ""}, {"/log?status=down", "error"}})
				default:
					c.sleep(time.Duration(1+random.IntN(3)) * 25 * time.Minute)
				}

				c.sleep(time.Second)
				if !late && time.Now().Add(time.Minute).After(deadline) { // p.want takes a minute
					want = append(want, "borg did not report")
					late = true
				}
				if late && !failed {
					status = "late"
				}

				p.want(c, want...)
				want = nil
				c.wantJob("a step", status)
			}
			c.wantNoRuleWarnings()
		})
	}
}

func TestJobMessagesKeepTheirOrderInBurst(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: time.Hour, Channel: "phone"})
		c.must(err)

		c.request("", hook.URL+"/1", "")
		want := []string{"borg failed"}
		for range 20 {
			c.request("", hook.URL+"/0", "")
			c.request("", hook.URL+"/1", "")
			want = append(want, "borg works again", "borg failed")
		}
		p.want(c, want...)
		c.wantJob("the burst", "failed")
	})
}

// No worker claims the run of the changed rule, so it stays pending.
func TestJobMessagePassesStuckRun(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: time.Hour, Channel: "phone"})
		c.must(err)
		const rule = `{"name":"borg works again","when":{"filter":{"kind":"on","types":["borg"]}},"then":{"action":"worker"}}`
		_, err = c.service.PutRule(c.t.Context(), hook.Ref(), rule)
		c.must(err)
		c.sleep(time.Second)

		c.request("", hook.URL+"/0", "")
		c.request("", hook.URL+"/1", "")
		p.want(c, "borg failed")
	})
}

func TestJobMessagesGiveTheirTime(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: time.Hour, Channel: "phone"})
		c.must(err)
		start := time.Now()
		at := func(d time.Duration) string { return start.Add(d).Format("2006-01-02 15:04 MST") }

		c.request("", hook.URL+"/2", "no space")
		p.want(c, "Exit status 2 at "+at(0)+". no space")
		c.sleep(time.Hour)
		p.want(c, "borg has not succeeded since "+at(0)+". It became late at "+at(time.Hour)+".")
		c.request("", hook.URL, "")
		p.want(c, "It succeeded at "+at(62*time.Minute)+".")
	})
}

func TestJobIgnoresDeletedNamesake(t *testing.T) {
	for _, name := range []string{"borg", "tick"} { // a hook renames the second type
		withPhone(t, func(c *clockTest, p *phone) {
			spec := jobs.Spec{Name: name, Limit: time.Hour, Channel: "phone"}
			hook, err := jobs.Add(c.t.Context(), c.service, spec)
			c.must(err)
			c.request("", hook.URL, "")
			c.request("", hook.URL+"/1", "")
			p.want(c, "failed")
			c.must(jobs.Delete(c.t.Context(), c.service, hook.Hook))
			c.sleep(3 * time.Hour)

			hook, err = jobs.Add(c.t.Context(), c.service, spec)
			c.must(err)
			p.want(c)
			c.wantJob("adding it again", "waiting")

			const replay = `{"type":"command","command_id":"1","command":{"type":"replay_rule","rule":"%s did not report"}}`
			if w := c.request("", "/reflex/v1/streams/job-reports/commands", fmt.Sprintf(replay, name)); w.Code != http.StatusOK {
				c.t.Fatalf("status %d: %s", w.Code, w.Body)
			}
			c.request("", hook.URL+"/1", "")
			p.want(c, "failed")
			c.sleep(time.Hour)
			p.want(c, "did not report")
			c.wantNoRuleWarnings()
		})
	}
}

func TestEditJobMovesDeadline(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook := c.watchJob(time.Hour)
		c.request("", hook.URL, "")
		succeeded := time.Now()
		c.sleep(2 * time.Hour)
		c.wantJob("a silence", "late")

		c.editJob(admin.JobEdit{Limit: 5 * time.Hour, Channel: new("phone")})
		if job := c.job(); job.Status != "ok" || !job.Due.Equal(succeeded.Add(5*time.Hour)) {
			c.t.Errorf("got %+v after the edit", job)
		}
		c.sleep(3 * time.Hour)
		p.want(c, "borg did not report")
		c.request("", hook.URL, "")
		p.want(c, "borg works again")

		c.sleep(time.Hour)
		c.editJob(admin.JobEdit{Limit: time.Minute})
		p.want(c, "borg did not report")
		c.editJob(admin.JobEdit{Channel: new("")})
		c.wantJob("removing the channel", "late")
		c.request("", hook.URL+"/1", "")
		p.want(c)
	})
}

// addReleasedJob adds a daily job with the rules that a release has stored.
func (c *clockTest) addReleasedJob(release string) admin.NewHook {
	c.t.Helper()
	hook, err := c.service.AddHook(c.t.Context(), admin.HookSpec{Name: "borg", Stream: "job-reports"})
	c.must(err)

	texts, err := os.ReadFile("testdata/jobs/" + release + ".jsonl")
	c.must(err)
	withChannel := strings.NewReplacer(`"channels":[]`, `"channels":["phone"]`, `"params":{}`, `"params":{"channels":["phone"]}`)
	for text := range strings.Lines(string(texts)) {
		_, err := c.service.PutRule(c.t.Context(), hook.Ref(), withChannel.Replace(text))
		c.must(err)
	}
	c.sleep(time.Second)
	return hook
}

// A job that is late at the upgrade stays late, and still sends its all-clear.
func TestEditJobUpdatesReleasedRules(t *testing.T) {
	for _, release := range []string{"213324a", "b6e79b0", "7879fb6c"} {
		withPhone(t, func(c *clockTest, p *phone) {
			hook := c.addReleasedJob(release)
			for _, body := range []string{`{"status":0,"host":"nas","body":1}`, `{"status":"FAIL","host":"pi"}`, `{"host":"nas"}`} {
				c.request("", hook.URL, body)
			}
			c.suspend(24 * time.Hour)
			c.sleep(3 * time.Hour)
			p.want(c, "borg has not succeeded since")
			c.wantNoRuleWarnings()

			// The other job's deadline makes the relay record the downtime.
			other, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "other", Limit: time.Hour})
			c.must(err)
			c.sleep(time.Minute)
			c.turnOff(time.Minute)
			c.sleep(time.Minute)
			c.must(jobs.Delete(c.t.Context(), c.service, other.Hook))

			c.editJob(admin.JobEdit{})
			p.want(c)
			c.wantJob("the edit of "+release, "late")

			c.request("", hook.URL, "")
			p.want(c, "borg works again")
			for range 2 {
				c.request("", hook.URL+"?status=down", "")
			}
			p.want(c, "borg failed")
		})
	}
}

func TestEditJobKeepsChangedRules(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.watchJob(day)
		ref := admin.RuleRef{Space: "default", Name: "borg failed"}
		text := func() string {
			rule, _ := c.service.Rule(c.t.Context(), ref) // it may be archived
			return rule.Text
		}
		original := text()

		for _, change := range []func() error{
			func() error { return c.service.SwitchRule(c.t.Context(), ref, false) },
			func() error { return c.service.ArchiveRule(c.t.Context(), ref) },
			func() error {
				_, err := c.service.PutRule(c.t.Context(), inSpace("job-reports"), strings.Replace(original, `"high"`, `"urgent"`, 1))
				return err
			},
		} {
			c.must(change())
			changed := text()
			_, err := c.service.EditJob(c.t.Context(), admin.JobEdit{Name: "borg", Limit: time.Hour})
			if err == nil || !strings.Contains(err.Error(), `"borg failed" was edited`) || text() != changed {
				c.t.Errorf("got %v and the rule %s", err, text())
			}

			c.editJob(admin.JobEdit{Force: true})
			if text() != original {
				c.t.Errorf("got the rule %s", text())
			}
		}
	})
}

func TestEditKeepsDeadlineOfJobWithoutSuccess(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		created := time.Now()
		c.addReleasedJob("7879fb6c")
		c.suspend(24 * time.Hour)
		c.sleep(3 * time.Hour)
		p.want(c, "borg did not report")

		c.editJob(admin.JobEdit{})
		p.want(c)
		c.wantJob("the update", "late")

		c.editJob(admin.JobEdit{Limit: 2 * day})
		if job := c.job(); job.Status != "waiting" || !job.Due.Equal(created.Add(2*day)) {
			c.t.Errorf("got %+v for a job from %v", job, created)
		}
	})
}

func TestEditJobSkipsReportsOfDisabledRules(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook := c.addReleasedJob("7879fb6c")
		c.editJob(admin.JobEdit{})
		for _, name := range []string{"borg failed", "borg works again"} {
			c.must(c.service.SwitchRule(c.t.Context(), admin.RuleRef{Space: "default", Name: name}, false))
		}
		c.sleep(time.Second)
		for _, path := range []string{"/1", "/0", "/1"} {
			c.request("", hook.URL+path, "")
		}

		c.editJob(admin.JobEdit{Force: true})
		p.want(c, "borg failed")
		c.request("", hook.URL, "")
		p.want(c, "borg works again")
	})
}

// The released rules take the second failure for a success.
func TestEditJobCorrectsNewestMessage(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook := c.addReleasedJob("7879fb6c")
		c.request("", hook.URL+"/1", "")
		p.want(c, "borg failed")
		c.request("", hook.URL+"?status=down", "")
		p.want(c, "borg works again")

		c.editJob(admin.JobEdit{})
		p.want(c, "borg failed")
		c.editJob(admin.JobEdit{Limit: 2 * day})
		c.request("", hook.URL+"/1", "")
		p.want(c)
		c.request("", hook.URL, "")
		p.want(c, "borg works again")
	})
}

func TestEditJobRestoresArchivedRuleWithItsChannel(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: time.Hour, Channel: "phone"})
		c.must(err)
		c.must(c.service.ArchiveRule(c.t.Context(), jobs.Rule(hook.Hook)))

		c.editJob(admin.JobEdit{Force: true})
		c.sleep(time.Hour)
		p.want(c, "borg did not report")
	})
}
