package relay

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/store"
)

func (c *clockTest) watchJob(limit time.Duration) admin.NewHook {
	c.t.Helper()
	hook, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: limit})
	c.must(err)
	c.sleep(time.Second)
	return hook
}

// job returns the only job.
func (c *clockTest) job() jobs.Job {
	c.t.Helper()
	list, err := jobs.List(c.t.Context(), c.service)
	c.must(err)
	return list[0]
}

// wantJob checks the status of the only job.
func (c *clockTest) wantJob(after, want string) {
	c.t.Helper()
	list, err := jobs.List(c.t.Context(), c.service)
	c.must(err)
	if len(list) != 1 || list[0].Status != want {
		c.t.Errorf("after %s, got %+v, want the status %s", after, list, want)
	}
}

func TestJobStatusIsNewestResult(t *testing.T) {
	withClock(t, func(c *clockTest) {
		hook := c.watchJob(day)
		for _, report := range []struct{ path, body, want string }{
			{"/start", "", "waiting"},
			{"/log", "fail", "waiting"},
			{"/fail", "", "failed"},
			{"/1", "", "failed"},
			{"/255", "no space", "failed"},
			{"/start", "", "failed"},
			{"?status=fail", "", "failed"},
			{"/0?status=fail", "", "failed"},
			{"/0", "", "ok"},
			{"?status=fail", "", "failed"},
			{"/log", "", "failed"},
			{"", "", "ok"},
			{"/start?status=fail", "", "ok"},
			{"?status=fail", "no space", "failed"},
			{"?status=ok", `{"disk": {"status": "fail"}, "Status": "fail"}`, "ok"},
			{"", `{"status": "fail"}`, "failed"},
			{"", `{"status": 1e999}`, "ok"},
		} {
			c.request("", hook.URL+report.path, report.body)
			c.sleep(time.Second)
			c.wantJob(report.path+" "+report.body, report.want)
		}

		c.must(jobs.Delete(c.t.Context(), c.service, hook.Hook))
		c.watchJob(day)
		c.wantJob("adding the job again", "waiting")
	})
}

func TestFailuresDoNotPostponeSilence(t *testing.T) {
	withClock(t, func(c *clockTest) {
		hook := c.watchJob(10 * time.Minute)
		c.sleep(8 * time.Minute)
		c.request("", hook.URL+"/1", "")
		c.request("", hook.URL+"?status=fail", "")
		c.request("", hook.URL+"?status=fail", "no space")
		c.request("", hook.URL, `{"status": "fail"}`)
		c.sleep(3 * time.Minute)
		c.wantJob("failures", "failed")

		alerts, err := c.service.Alerts(c.t.Context())
		c.must(err)
		if len(alerts) != 2 || !strings.HasPrefix(alerts[0].Text, "borg has not succeeded since ") {
			c.t.Errorf("got %+v, want a failure and then the silence", alerts)
		}
	})
}

func (c *clockTest) storedHook() store.Hook {
	c.t.Helper()
	list, err := c.store.Hooks(c.t.Context())
	c.must(err)
	return list[0]
}

// restartWithHook restarts the relay with another saved state of its hook.
func (c *clockTest) restartWithHook(hook store.Hook) {
	c.t.Helper()
	c.sleep(time.Minute) // leaves the shutdown nothing to save
	c.must(c.store.PutHooks(c.t.Context(), hook))
	c.reopen()
}

func TestJobResultIsSearchedIfNotSaved(t *testing.T) {
	withClock(t, func(c *clockTest) {
		hook := c.watchJob(day)
		c.request("", hook.URL, "")
		c.sleep(time.Minute)
		succeeded := c.storedHook()
		if !strings.Contains(string(succeeded.State), `"result":"ok"`) {
			c.t.Fatalf("the saved state is %s", succeeded.State)
		}

		c.request("", hook.URL+"?status=fail", "")
		c.request("", hook.URL+"/start", "")
		reported := time.Now()
		c.restartWithHook(succeeded)
		c.wantJob("a crash", "failed")
		if got := c.job().LastReport; got.Sub(reported).Abs() > time.Second {
			c.t.Errorf("the last report after a crash is %v, want %v", got, reported)
		}

		otherHistory := succeeded
		otherHistory.State = []byte(strings.Replace(string(succeeded.State), `"link":"`, `"link":"0`, 1))
		c.restartWithHook(otherHistory)
		c.wantJob("a restore", "failed")

		released, err := json.Marshal(hook.Hook)
		c.must(err)
		c.restartWithHook(store.Hook{Digest: succeeded.Digest, State: released})
		c.wantJob("an upgrade", "failed")
	})
}

// 0.10 has stored "ok" for such a report.
func TestReleasedResultIsReadAgain(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.request("", c.watchJob(day).URL+"?status=down", "")
		c.sleep(time.Minute)

		released := c.storedHook()
		released.State = []byte(strings.NewReplacer(`"failed"`, `"ok"`, `,"words":true`, "").Replace(string(released.State)))
		c.restartWithHook(released)
		c.wantJob("an upgrade", "failed")
	})
}
