package sqlite_test

import (
	"strings"
	"testing"
	"time"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// The first stream, rule and run have the key 1, for which SQLite would make a plan of its own.
func TestStatementsArePlannedOnce(t *testing.T) {
	ctx := t.Context()
	s := open(t, tempPath(t), sqlite.Options{})
	ref := named("events")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	_, err := s.Publish(ctx, store.Publish{Ref: ref, Origin: []byte(`"stream_id":"events","actor":{"kind":"system"},"causation":null`), Events: []store.Event{{ID: "first", JSON: []byte(`{"type":"a"}`)}}})
	check(err)
	seedAutomations(t, s)
	write(t, s, "notes", "a", "b")
	read(t, s, "notes")

	_, err = s.Find(ctx, ref, "first")
	check(err)
	_, _, err = s.Rules(ctx, ref.Space)
	check(err)
	_, err = s.Standing(ctx, ref)
	check(err)
	_, err = s.RuleRun(ctx, ref, "first")
	check(err)
	_, _, err = s.DueRuns(ctx, store.Due{Ref: ref, Rule: "alarm", At: time.Now(), Each: 1})
	check(err)
	_, err = s.DueStates(ctx, ref, "alarm", time.Now(), 1)
	check(err)
	for _, rule := range []string{"", "alarm"} {
		_, err = s.RuleRuns(ctx, ref, store.RunFilter{Rule: rule}, 1)
		check(err)
		_, err = s.DeadLetters(ctx, ref, store.DeadLetterFilter{Rule: rule}, 1)
		check(err)
	}

	replans := s.Replans()
	if len(replans) < 50 {
		t.Fatalf("found only %d statements", len(replans))
	}
	for query, count := range replans {
		if count > 0 && strings.Contains(query, "?") {
			t.Errorf("planned %d more times: %s", count, query)
		}
	}
}
