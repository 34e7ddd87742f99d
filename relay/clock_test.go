package relay

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
	"hearth/relay/backup"
)

// TestClockJumps checks each use of the wall clock against each kind of jump.
func TestClockJumps(t *testing.T) {
	needtest.Long(t, "tries each jump with each use of the clock")
	uses := []struct {
		name  string
		check func(*clockTest)
	}{
		{"backups", (*clockTest).backups},
		{"nightly backups", (*clockTest).nightlyBackups},
		{"schedules", (*clockTest).schedules},
		{"absences", (*clockTest).absences},
		{"throttles", (*clockTest).throttles},
		{"new rules", (*clockTest).newRules},
		{"warning", (*clockTest).warning},
		{"retries", (*clockTest).retries},
		{"alerts", (*clockTest).alerts},
		{"run retention", (*clockTest).runRetention},
		{"keys", (*clockTest).keyLimits},
		{"pairing codes", (*clockTest).pairingCodes},
		{"certificates", (*clockTest).leafCertificates},
	}
	for i, use := range uses {
		for j, by := range []time.Duration{2 * time.Hour, -2 * time.Hour, year, -year} {
			for k, c := range []clockTest{{}, {restart: true}, {corrected: true}, {corrected: true, restart: true}} {
				if needtest.Sampled() && (i+j)%4 != k { // each use still meets each jump and each ending
					continue
				}

				t.Run(fmt.Sprintf("%s/%+.0fh,corrected=%t,restart=%t", use.name, by.Hours(), c.corrected, c.restart), func(t *testing.T) {
					withClock(t, func(opened *clockTest) {
						opened.by = by
						opened.corrected = c.corrected
						opened.restart = c.restart
						use.check(opened)
					})
				})
			}
		}
	}
}

// A jump causes at most one extra backup, also together with its correction. Later backups
// keep their interval and replace those with a wrong date.
func (c *clockTest) backups() {
	c.options.Backups = backup.Plan{Every: time.Hour, Keep: 3}
	c.reopen()
	c.sleep(2*time.Hour + 10*time.Minute)
	before := c.Relay.backups.State().Kept
	c.jump()
	c.sleep(10 * time.Minute)

	extra := 1
	if c.corrected && c.restart {
		extra = 2 // one for each direction, since a new process cannot tell the last backup's age
	}
	kept := c.Relay.backups.State().Kept
	if len(before) != 3 || len(kept) != 3 || !slices.ContainsFunc(kept[:extra+1], func(k backup.Kept) bool { return k.Name == before[0].Name }) {
		c.t.Errorf("kept %v after %v, want at most %d new", kept, before, extra)
	}

	c.sleep(3 * time.Hour)
	for i, k := range c.Relay.backups.State().Kept {
		if age := clock.Now().Sub(k.Made); age.Truncate(time.Hour) != time.Duration(i)*time.Hour || age < 0 {
			c.t.Errorf("backup %d is %v old, want hourly backups", i, age)
		}
	}
}

// A jump adds at most one tick. Afterwards, schedules keep their pace across restarts.
func (c *clockTest) schedules() {
	for _, spec := range []string{`{"name":"cron","cron":"0 * * * *"}`, `{"name":"every","every":"PT1H"}`} {
		_, err := c.service.PutSchedule(c.t.Context(), inSpace("home"), spec)
		c.must(err)
	}
	c.jump()
	for _, name := range []string{"cron", "every"} {
		if n := c.count(`"schedule":"` + name + `"`); n > 1 || c.by > 0 && n == 0 {
			c.t.Errorf("%s: %d ticks during the jump", name, n)
		}
	}

	c.sleep(2 * time.Hour)
	before := c.count(`"type":"tick"`)
	for range 4 {
		c.reopen()
		c.sleep(30 * time.Minute)
	}
	if n := c.count(`"type":"tick"`) - before; n != 4 {
		c.t.Errorf("%d ticks of two hourly schedules in two hours, want 4", n)
	}
}

// Absences follow real time, whether they began before or after the jump, and a replay
// fires at the same positions. A jump forward looks like sleep and ends a running absence.
func (c *clockTest) absences() {
	c.rule("short", `"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"absence","within":"PT6S"}`)
	c.rule("long", `"filter":{"kind":"on","types":["b"]},"pattern":{"kind":"absence","within":"PT3H"}`)
	c.rule("running", `"filter":{"kind":"on","types":["c"]},"pattern":{"kind":"absence","within":"PT1H"}`)
	c.publish("c")
	c.jump()
	if c.by < 0 {
		c.firesAfter("running", time.Hour-jumpTime, time.Minute)
	} else if c.fired("running") != 1 {
		c.t.Error("the running absence has not fired")
	}

	c.publish("a")
	c.firesAfter("short", 6*time.Second, 100*time.Millisecond)

	c.publish("b")
	rule, err := c.service.Rule(c.t.Context(), admin.RuleRef{Space: "default", Name: "long"})
	c.must(err)
	if left := rule.Streams[0].Due.Sub(clock.Now()); (left - 3*time.Hour).Abs() > time.Second {
		c.t.Errorf("the deadline is shown in %v, want 3h", left)
	}
	c.sleep(20 * time.Minute)
	if c.restart {
		c.close()
		time.Sleep(10 * time.Minute)
		c.open(c.dir)
	} else {
		c.sleep(10 * time.Minute)
	}
	c.firesAfter("long", 150*time.Minute, 2*time.Minute)

	for _, name := range []string{"short", "long", "running"} {
		c.request("", "/reflex/v1/streams/home/commands",
			`{"type":"command","command_id":"`+name+`","command":{"type":"replay_rule","rule":"`+name+`","from_seq":0,"mode":"refire"}}`)
		c.sleep(time.Second)
		if runs := c.runs(name); len(runs) != 2 || runs[0].FiredAt != runs[1].FiredAt {
			c.t.Errorf("%s: runs after a replay are %+v, want two from one position", name, runs)
		}
	}
}

func (c *clockTest) throttles() {
	for _, per := range []time.Duration{3 * time.Second, 3 * time.Hour} {
		name := per.String()
		c.rule(name, fmt.Sprintf(`"filter":{"kind":"on","types":["t%s"]},"throttle":{"at_most":1,"per":%.0f}`, name, per.Seconds()))
	}
	c.jump()
	for _, per := range []time.Duration{3 * time.Second, 3 * time.Hour} {
		name := per.String()
		for i, step := range []struct {
			wait time.Duration
			want int
		}{{0, 1}, {per * 98 / 100, 1}, {per * 4 / 100, 2}} {
			c.sleep(step.wait)
			c.publish("t" + name)
			if got := c.fired(name); got != step.want {
				c.t.Errorf("throttle of %s, event %d: %d firings, want %d", name, i, got, step.want)
			}
		}
	}
}

// A rule that is installed after the jump ignores earlier events, sees later ones, and counts
// an absence from its saving.
func (c *clockTest) newRules() {
	c.jump()
	c.publish("noise")
	c.sleep(time.Second)
	for _, through := range []string{"home", "other"} {
		streams := map[string]string{"home": `["home"]`, "other": `["other","home"]`}[through]
		for name, when := range map[string]string{
			"each":  `"filter":{"kind":"on","types":["noise"]}`,
			"quiet": `"filter":{"kind":"on","types":["never"]},"pattern":{"kind":"absence","within":"PT10M","from_save":true}`,
		} {
			spec := fmt.Sprintf(`{"name":"%s-%s","streams":%s,"when":{%s},"then":%s}`, name, through, streams, when, succeeds)
			_, err := c.service.PutRule(c.t.Context(), inSpace(through), spec)
			c.must(err)
		}
		c.firesAfter("quiet-"+through, 10*time.Minute, 10*time.Second)
		c.publish("noise")
		if n := c.fired("each-" + through); n != 1 {
			c.t.Errorf("installed through %s: %d firings, want 1", through, n)
		}
		c.sleep(time.Second)
	}
}

// The overview names exactly the streams whose events are dated in the future.
func (c *clockTest) warning() {
	_, err := c.service.PublishEvent(c.t.Context(), inSpace("idle"), `{"type":"a"}`)
	c.must(err)
	if title := c.clockWarning(); title != "" {
		c.t.Errorf("before the jump: %s", title)
	}
	c.jump()

	var want string
	lead := map[time.Duration]string{2 * time.Hour: "2 hours", -2 * time.Hour: "1 hour", year: "1 year", -year: "1 year"}[c.by]
	switch {
	case c.by > 0 && c.corrected:
		want = "Events in home are dated up to " + lead + " in the future."
	case c.by < 0 && !c.corrected:
		want = "Events in idle are dated up to " + lead + " in the future."
	}
	if got := c.clockWarning(); got != want {
		c.t.Errorf("got warning %q, want %q", got, want)
	}

	c.sleep(2 * time.Hour)
	if got := c.clockWarning(); c.by.Abs() < day && got != "" {
		c.t.Errorf("after the clock has caught up: %s", got)
	}
}

// No jump stalls a run that waits for its retry.
func (c *clockTest) retries() {
	spec := `{"name":"fails","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"worker"},
		"retry":{"max_attempts":10,"backoff":"PT10M","max_backoff":"PT10M"}}`
	_, err := c.service.PutRule(c.t.Context(), inSpace("home"), spec)
	c.must(err)
	c.publish("a")
	claim := func() bool {
		return strings.Contains(c.request("", "/reflex/v1/streams/home/claims", `{"worker":"w","lease":1}`).Body.String(), `"epoch"`)
	}
	if !claim() {
		c.t.Fatal("no run to claim")
	}
	c.sleep(2 * time.Second) // the lease expires
	c.jump()
	c.sleep(15 * time.Minute)
	if !claim() || c.runs("fails")[0].Tried != 2 {
		c.t.Errorf("got %+v, want a second attempt", c.runs("fails"))
	}
}

// An alert keeps waiting for its channel at the usual pace, and a new one shows the wall
// clock.
func (c *clockTest) alerts() {
	c.options.Automations.Actions.Channels = map[string]actions.Channel{
		"phone": {Type: "ntfy", URL: "http://" + porttest.ReserveAddr(c.t).String(), Topic: "home"},
	}
	c.reopen()
	const spec = `{"name":"alert","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"notify","params":{"title":"A","channels":["phone"]}}}`
	_, err := c.service.PutRule(c.t.Context(), inSpace("home"), spec)
	c.must(err)
	c.publish("a")
	c.jump(func() { c.publish("a") })

	before := c.runs("alert")[1]
	c.sleep(4 * time.Minute)
	run := c.runs("alert")[1]
	if tried := run.Tried - before.Tried; run.Status != admin.RunRetrying || tried < 5 || tried > 48 {
		c.t.Errorf("the run is %s after %d attempts in four minutes, want retries every 5 to 48 seconds", run.Status, tried)
	}

	c.publish("a")
	list, err := c.Owner().Alerts(c.t.Context())
	c.must(err)
	now := clock.Now()
	if !slices.ContainsFunc(list, func(a admin.Alert) bool {
		return a.At.Sub(now).Abs() < time.Second && strings.Contains(a.Text, now.Local().Format("15:04"))
	}) {
		c.t.Errorf("got %+v, want an alert from %v", list, now)
	}
}

// A clock that is briefly wrong deletes no runs, and old runs are still deleted later.
func (c *clockTest) runRetention() {
	c.options.Automations.Runs.For = time.Hour
	c.reopen()
	c.rule("each", `"filter":{"kind":"on","types":["a"]}`)
	c.sleep(29 * time.Minute) // a pass falls into the jump
	for range 3 {
		c.publish("a")
	}
	c.jump()
	if n := c.fired("each"); n != 3 {
		c.t.Errorf("%d runs after the jump, want 3", n)
	}

	c.sleep(2 * time.Hour)
	if n := c.fired("each"); n != 1 && (c.by > 0 || c.corrected) {
		c.t.Errorf("%d runs after two hours, want only the newest", n)
	}
}

// Expiry follows the current wall clock. Rate limits ignore it.
func (c *clockTest) keyLimits() {
	expires := clock.Now().Add(time.Hour)
	expiring, err := c.keys.AddKey(c.t.Context(), admin.KeyRequest{Name: "guest", Expires: expires})
	c.must(err)
	limited, err := c.keys.AddKey(c.t.Context(), admin.KeyRequest{Name: "sensor", Rate: 1})
	c.must(err)
	expect := func(key admin.NewKey, want int) {
		c.t.Helper()
		if got := c.request(key.Secret, "/reflex/v1/streams/home/events", `{"type":"a"}`).Code; got != want {
			c.t.Errorf("key %s at %v: status %d, want %d", key.Name, clock.Now(), got, want)
		}
	}
	checkExpiry := func() {
		c.t.Helper()
		if clock.Now().Before(expires) {
			expect(expiring, http.StatusOK)
		} else {
			expect(expiring, http.StatusUnauthorized)
		}
	}

	expect(limited, http.StatusOK)
	testhook.ClockOffset.Store(int64(c.by))
	expect(limited, http.StatusTooManyRequests)
	c.jump(checkExpiry)
	expect(limited, http.StatusOK)
	expect(limited, http.StatusTooManyRequests)
	checkExpiry()
	c.sleep(time.Hour)
	checkExpiry()
}

// No jump extends a code, and a code from after the jump lasts as long as any other.
func (c *clockTest) pairingCodes() {
	start := func() admin.Pairing {
		c.SetShared(true)
		p, err := c.sharing.StartPairing(c.t.Context(), admin.PairingRequest{})
		c.must(err)
		return p
	}
	waits := func(p admin.Pairing) bool {
		p, err := c.sharing.Pairing(c.t.Context(), p.ID)
		return err == nil && p.State == admin.PairingWaiting
	}

	early := start()
	lifetime := early.Expires.Sub(clock.Now())
	c.jump()
	late := start()
	c.sleep(lifetime - time.Second)
	if waits(early) || !waits(late) {
		c.t.Errorf("waiting: early code %t, late code %t; want only the late one", waits(early), waits(late))
	}
	c.sleep(2 * time.Second)
	if waits(late) {
		c.t.Error("the late code has not expired")
	}
}

// A CA that was created under the wrong clock stays valid, and the leaf follows the clock.
func (c *clockTest) leafCertificates() {
	roots := x509.NewCertPool()
	verify := func() {
		c.t.Helper()
		cert, err := c.certificates.Config().GetCertificate(&tls.ClientHelloInfo{ServerName: c.ServerName()})
		c.must(err)
		chain := x509.NewCertPool()
		for _, der := range cert.Certificate[1:] {
			issuer, err := x509.ParseCertificate(der)
			c.must(err)
			chain.AddCert(issuer)
		}
		_, err = cert.Leaf.Verify(x509.VerifyOptions{DNSName: c.ServerName(), Roots: roots, Intermediates: chain, CurrentTime: clock.Now()})
		c.must(err)
	}

	c.jump(func() {
		ca, err := c.certificates.CA()
		c.must(err)
		roots.AppendCertsFromPEM([]byte(ca.PEM()))
		verify()
	})
	verify()
}
