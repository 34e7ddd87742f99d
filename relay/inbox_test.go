package relay_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay"
	"hearth/relay/admin"
)

// inboxFixture is a relay with notify rules in the stream jobs. It needs synctest.
type inboxFixture struct {
	t     *testing.T
	dir   string
	relay *relay.Relay
}

func newInboxFixture(t *testing.T, rules ...string) *inboxFixture {
	f := &inboxFixture{t: t, dir: t.TempDir()}
	f.open()
	t.Cleanup(f.close)
	for _, text := range rules {
		_, err := f.relay.Owner().PutRule(t.Context(), admin.StreamRef{Name: "jobs"}, text)
		f.check(err)
	}
	synctest.Wait()
	return f
}

func (f *inboxFixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *inboxFixture) open() {
	r, err := relay.Open(f.t.Context(), f.dir, relay.Options{})
	f.check(err)
	f.relay = r
}

func (f *inboxFixture) close() { f.check(f.relay.Shutdown(context.Background())) }

func (f *inboxFixture) restart() {
	f.close()
	f.open()
}

func (f *inboxFixture) report(job string) {
	_, err := f.relay.Owner().PublishEvent(f.t.Context(), admin.StreamRef{Name: "jobs"}, `{"type":"done","job":"`+job+`"}`)
	f.check(err)
	time.Sleep(time.Minute)
}

// want checks the sorted titles of the alerts.
func (f *inboxFixture) want(titles string) {
	f.t.Helper()
	alerts, err := f.relay.Owner().Alerts(f.t.Context())
	f.check(err)

	var got []string
	for _, a := range alerts {
		got = append(got, a.Title)
	}
	slices.Sort(got)
	if strings.Join(got, " ") != titles {
		f.t.Errorf("alerts = %q, want %q", got, titles)
	}
}

const overdue = 90 * time.Minute

func TestAbsenceAlertClearsInItsScope(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newInboxFixture(t, `{name: silent, scope: {fields: [job]}, then: {action: notify, params: {title: "{{scope.job}}"}},
  when: {filter: {kind: on, types: [done]}, pattern: {kind: absence, within: 1h}}}`)
		f.report("photos")
		f.report("mail")
		time.Sleep(overdue)
		f.want("mail photos")

		f.restart()
		f.report("photos")
		f.want("mail")
		f.restart()
		f.want("mail")

		// The job reports and falls silent again while nobody reads the inbox.
		f.report("mail")
		time.Sleep(overdue)
		f.want("mail photos")
	})
}

func TestOnlyTheEventClearsAnAbsenceAlert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const silent = `{name: silent, then: {action: notify, params: {title: silent}},
  when: {filter: {kind: on, types: [done]}, pattern: {kind: absence, within: 1h, from_save: true}}}`
		f := newInboxFixture(t, silent, `{name: each, then: {action: notify, params: {title: each}}, when: {filter: {kind: on, types: [done]}}}`)
		time.Sleep(overdue)
		f.want("silent")

		_, err := f.relay.Owner().PutRule(t.Context(), admin.StreamRef{Name: "jobs"}, strings.Replace(silent, "1h", "2h", 1))
		f.check(err)
		time.Sleep(time.Minute)
		f.want("silent")

		f.report("photos")
		f.report("photos")
		f.want("each each")

		// Archiving deletes the rule's state, which must not bring the alert back.
		f.check(f.relay.Owner().ArchiveRule(t.Context(), admin.RuleRef{Space: "default", Name: "silent"}))
		f.restart()
		f.want("each each")
	})
}

func TestAbsenceAlertClearsAfterItsRunIsPruned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newInboxFixture(t, `{name: silent, then: {action: notify, params: {title: silent}},
  when: {filter: {kind: on, types: [done]}, pattern: {kind: absence, within: 1h}}}`)
		f.relay.SetRunRetention(relay.RunRetention{Most: 1})
		for range 3 {
			f.report("photos")
			time.Sleep(2 * overdue)
		}
		list, err := f.relay.Owner().RuleRuns(t.Context(), admin.RunQuery{Limit: 3})
		if err != nil || len(list.Runs) != 1 {
			t.Fatalf("got %d runs, %v; want 1", len(list.Runs), err)
		}
		f.want("silent")

		f.report("photos")
		f.want("")
	})
}

// A state fires at a deadline like an absence, but neither its next wait nor its end clears its alert.
func TestStateAlertsStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newInboxFixture(t, `{name: busy, then: {action: notify, params: {title: "{{active}}"}}, when: {filter: {kind: on, types: [done]},
  pattern: {kind: state, is: {kind: where, field: job, op: eq, value: photos}, for: 1h, until_for: 1h, fire: both}}}`)
		f.relay.SetRunRetention(relay.RunRetention{Most: 1})
		for _, job := range []string{"photos", "mail"} {
			f.report(job)
			time.Sleep(2 * overdue)
		}

		f.report("photos")
		f.want("false true")
	})
}
