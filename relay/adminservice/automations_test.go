package adminservice_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// The owner reports rule status per stream, runs, attempts, dead letters and notifications.
func TestAutomations(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	a, ctx := srv.Owner(), t.Context()
	if status := srv.Append(t, "opaque", 1, []byte("no event")); status != 200 {
		t.Fatal(status)
	}
	door := admin.StreamRef{Space: "default", Name: "doors"}
	report := func(stream, name string) {
		t.Helper()
		answer := srv.Automation(t, "POST", "streams/"+stream+"/events", fmt.Sprintf(`{"event":{"type":"door.opened","door":%q}}`, name))
		if !strings.HasPrefix(answer, "200") {
			t.Fatal(answer)
		}
	}
	notifyRule, err := a.PutRule(ctx, door, `{"name":"notify","when":{"filter":{"kind":"on","types":["door.opened"]}},
		"then":{"action":"notify","params":{"title":"A door"}}}`)
	if err != nil {
		t.Fatal(err)
	}
	// This action fails permanently, because its target is not an event stream.
	forward, err := a.PutRule(ctx, admin.StreamRef{}, `
name: forward
streams: [doors, gates]
when:
  filter: {kind: on, types: [door.opened]}
scope: {fields: [door]}
then: {action: publish, params: {stream: opaque, event: {type: seen}}}
retry: {max_attempts: 3}`)
	if err != nil {
		t.Fatal(err)
	}
	if notifyRule.Summary != "When door.opened arrives, then notify." || notifyRule.Version != 1 || !notifyRule.On || notifyRule.Action != "notify" || !strings.Contains(notifyRule.Text, "\n  \"when\": {") {
		t.Errorf("PutRule = %+v", notifyRule)
	}
	report("gates", "garden")
	report("doors", "front")
	report("doors", "back")

	var letters []admin.DeadLetter
	relaytest.Eventually(t, "three dead letters", func() bool {
		if letters, err = a.DeadLetters(ctx, 0, 100); err != nil {
			t.Fatal(err)
		}
		return len(letters) == 3
	})
	var notifications []admin.Notification
	relaytest.Eventually(t, "two notices", func() bool {
		if notifications, err = a.Notifications(ctx, 0); err != nil {
			t.Fatal(err)
		}
		return len(notifications) == 2
	})
	if later, err := a.Notifications(ctx, notifications[0].Number); err != nil || len(later) != 1 || later[0] != notifications[1] || later[0].Title != "A door" || later[0].Rule != "notify" {
		t.Errorf("Notices after the first = %+v, %v; want the second", later, err)
	}

	// Check the status of each rule in each stream.
	var statuses []string
	relaytest.Eventually(t, "all rules to be idle", func() bool {
		rules, err := a.Rules(ctx)
		if err != nil {
			t.Fatal(err)
		}
		statuses = nil
		left := uint64(0)
		for _, r := range rules {
			for _, s := range r.Streams {
				left += s.Behind + uint64(s.Waiting+s.Running)
				statuses = append(statuses, fmt.Sprint(r.Name, " in ", s.Stream, ": lag ", s.Behind, ", ", s.Letters, " dead letters, ", s.Waiting+s.Running,
					" to run, fired ", !s.FiredAt.IsZero(), s.Trouble, r.Text))
			}
		}
		return left == 0
	})
	want := []string{
		"forward in doors: lag 0, 2 dead letters, 0 to run, fired true", "forward in gates: lag 0, 1 dead letters, 0 to run, fired true",
		"notify in doors: lag 0, 0 dead letters, 0 to run, fired true",
	}
	if diff := cmp.Diff(want, statuses); diff != "" {
		t.Errorf("rule status (-want +got):\n%s", diff)
	}

	// Runs of all streams are paged newest first.
	var scopes []string
	last := uint64(1 << 63)
	for q := (admin.RunQuery{Rule: "forward", Limit: 2}); ; {
		list, err := a.RuleRuns(ctx, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range list.Runs {
			if r.Number >= last {
				t.Errorf("run %d is listed after run %d", r.Number, last)
			}
			last = r.Number
			scopes = append(scopes, fmt.Sprint(r.Name, " ", r.Scope, " ", r.Status, " ", r.Tried, "/", r.MaxAttempts))
		}
		if q.Before = list.Next; q.Before == 0 {
			break
		}
	}
	slices.Sort(scopes) // streams are evaluated concurrently
	want = []string{"doors back dead_lettered 1/3", "doors front dead_lettered 1/3", "gates garden dead_lettered 1/3"}
	if diff := cmp.Diff(want, scopes); diff != "" {
		t.Errorf("runs (-want +got):\n%s", diff)
	}

	// Retry one run and skip another.
	first := admin.RunRef{StreamRef: letters[0].StreamRef, ID: letters[0].Run}
	if err := a.OperateRun(ctx, first, admin.RetryRun); err != nil {
		t.Fatal(err)
	}
	relaytest.Eventually(t, "another attempt", func() bool {
		r, err := a.RuleRun(ctx, first)
		if err != nil {
			t.Fatal(err)
		}
		return r.Status == admin.RunDeadLettered && len(r.Attempts) == 2 && !r.Attempts[1].Ended.IsZero() && r.Attempts[1].Error != ""
	})
	second := admin.RunRef{StreamRef: letters[1].StreamRef, ID: letters[1].Run}
	if err := a.OperateRun(ctx, second, admin.SkipRun); err != nil {
		t.Fatal(err)
	}
	if err := a.OperateRun(ctx, second, admin.CancelRun); err == nil || errors.Is(err, admin.ErrNotFound) {
		t.Errorf("cancelling a finished run: got %v, want a rejection", err)
	}
	if left, err := a.DeadLetters(ctx, 0, 1); err != nil || len(left) != 1 || left[0].Run != first.ID {
		t.Errorf("newest dead letter = %+v, %v; want the retried run", left, err)
	}

	// Disable one rule and archive the other.
	if err := a.SwitchRule(ctx, notifyRule.RuleRef, false); err != nil {
		t.Fatal(err)
	}
	if r, err := a.Rule(ctx, notifyRule.RuleRef); err != nil || r.On || r.Version != 2 {
		t.Errorf("Rule = %+v, %v; want disabled at version 2", r, err)
	}
	if err := a.ArchiveRule(ctx, forward.RuleRef); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Rule(ctx, forward.RuleRef); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("archived rule: got %v, want ErrNotFound", err)
	}
	if rules, err := a.Rules(ctx); err != nil || len(rules) != 1 {
		t.Errorf("got %d rules, %v; want 1", len(rules), err)
	}
}

// Errors in a definition carry its line and path. Neither invalid definitions nor dry
// runs are saved.
func TestDefinitionErrors(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	a, ctx := srv.Owner(), t.Context()
	home := admin.StreamRef{Space: "default", Name: "home"}
	srv.Publish(t, "home", "a", "b", "a")
	rule := func(when string) string { return "name: r\nwhen:\n  filter: " + when + "\nthen:\n  action: notify\n" }
	putRule := func(text string) error { _, err := a.PutRule(ctx, home, text); return err }
	tryRule := func(text string) error { _, err := a.TryRule(ctx, home, text, false); return err }
	trySchedule := func(text string) error { _, err := a.TrySchedule(ctx, "default", text); return err }
	putSchedule := func(text string) error { _, err := a.PutSchedule(ctx, home, text); return err }
	for _, test := range []struct {
		put  func(string) error
		text string
		want admin.Mistake // without the reason
	}{
		{putRule, "", admin.Mistake{}},
		{putRule, "{\n\"name\": \"r\",\n\"name\": \"r\"}", admin.Mistake{Line: 3}},
		{putRule, rule("{kind: on}"), admin.Mistake{Line: 3, Place: "when.filter.types"}},
		{tryRule, rule("{kind: on, types: [a]}") + "other: 1", admin.Mistake{Line: 6, Place: "other"}},
		{putRule, strings.Replace(rule("{kind: on, types: [a]}"), "notify", "dance", 1), admin.Mistake{Line: 4, Place: "then"}},
		{putRule, rule("{kind: on, types: [a]}") + "---\n" + rule("{kind: on, types: [a]}"), admin.Mistake{Line: 7}},
		{putRule, rule("{kind: where, field: id, op: eq, value: 123E45}"), admin.Mistake{Line: 3, Place: "when.filter.value"}},
		{tryRule, rule("{kind: cel, expression: event.c / 10 > 21}"), admin.Mistake{Line: 3, Place: "when.filter.expression"}},
		{putSchedule, "name: s\ncron: 0 25 * * *", admin.Mistake{Line: 2, Place: "cron"}},
		{trySchedule, "name: s\ncron: 0 4 * *", admin.Mistake{Line: 2, Place: "cron"}},
		{putSchedule, "name: s\nevery: 60\nstreams: [_relay]", admin.Mistake{Line: 3, Place: "streams"}},
	} {
		textErr, ok := errors.AsType[*admin.TextError](test.put(test.text))
		if !ok || len(textErr.Mistakes) != 1 || textErr.Mistakes[0].Reason == "" {
			t.Errorf("%q: got %+v, want one mistake with a reason", test.text, textErr)
			continue
		}
		got := textErr.Mistakes[0]
		got.Reason = ""
		if got != test.want {
			t.Errorf("%q: got %+v, want %+v", test.text, got, test.want)
		}
	}
	trial, err := a.TryRule(ctx, home, rule("{kind: on, types: [a]}"), false)
	if err != nil || trial.Stream != home || trial.Events != 3 || trial.Fired != 2 || trial.Latest.Before(trial.Since) || trial.Since.IsZero() {
		t.Errorf("TryRule = %+v, %v; want 3 events and 2 firings", trial, err)
	}
	if rules, err := a.Rules(ctx); err != nil || len(rules) != 0 {
		t.Errorf("Rules = %+v, %v; want an empty list", rules, err)
	}
}

// The owner can create, list, dry-run, update and delete a schedule.
func TestSchedules(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	a, ctx := srv.Owner(), t.Context()
	home := admin.StreamRef{Space: "default", Name: "home"}
	s, err := a.PutSchedule(ctx, home, "name: pulse\nevery: PT0.1S")
	if err != nil || s.Summary != "Every 0.1 seconds." || s.Space != "default" || !cmp.Equal(s.Streams, []string{"home"}) {
		t.Fatalf("PutSchedule = %+v, %v", s, err)
	}
	relaytest.Eventually(t, "a tick", func() bool {
		list, err := a.Schedules(ctx)
		if err != nil || len(list) != 1 {
			t.Fatal(list, err)
		}
		return list[0].Last.After(s.Last)
	})
	leap := `{"name": "pulse", "cron": "0 4 29 2 *", "timezone": "Europe/Berlin"}`
	ticks, err := a.TrySchedule(ctx, "default", leap)
	if err != nil || len(ticks) != admin.TriedTicks || ticks[0].Before(time.Now()) || ticks[2].Year() != ticks[0].Year()+8 {
		t.Errorf("TrySchedule = %v, %v; want the next leap days", ticks, err)
	}
	if list, err := a.Schedules(ctx); err != nil || list[0].Summary != s.Summary {
		t.Errorf("the dry run changed the schedule: %+v, %v", list, err)
	}
	s, err = a.PutSchedule(ctx, home, leap)
	if err != nil || s.Summary != "Every year on 29 February at 04:00, Europe/Berlin." || s.Next.Before(time.Now()) || !s.Last.IsZero() {
		t.Errorf("PutSchedule = %+v, %v", s, err)
	}
	if err := a.DropSchedule(ctx, "default", "pulse"); err != nil {
		t.Fatal(err)
	}
	if err := a.DropSchedule(ctx, "default", "pulse"); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("second DropSchedule: got %v, want ErrNotFound", err)
	}
}
