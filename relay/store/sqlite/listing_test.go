package sqlite_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// openRooms opens a store with the streams room-1 and so on. Each has a rule of its name, and shares the rule "all".
// The first two are in the space "quiet", and have the oldest runs. The others are in "home", and take turns.
// Every tenth run has a dead letter, and room-3 has progress for every rule. The clock has run backward.
func openRooms(t *testing.T, rooms, runsEach int) *sqlite.Store {
	t.Helper()
	path := tempPath(t)
	closeStore(t, open(t, path, sqlite.Options{}))

	count := func(n int) string {
		return fmt.Sprintf("WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) ", n)
	}
	execSQL(t, path,
		"INSERT INTO space VALUES (1, 'quiet', 0), (2, 'home', 0)",
		count(rooms)+"INSERT INTO stream SELECT i, iif(i < 3, 1, 2), 'room-' || i, 1, randomblob(16), 0, 0, 0, zeroblob(32), 0, 1, 1 FROM n",
		"INSERT INTO run SELECT key << 38 | 1, 1, 0, 1, NULL, x'' FROM stream",
		"UPDATE stream SET head = 1",
		"INSERT INTO rule SELECT key, space, name FROM stream",
		"INSERT INTO rule (space, name) VALUES (1, 'all'), (2, 'all')",
		`INSERT INTO progress SELECT s.key, r.key, 0, 0, 0, 'd', 0, 0 FROM stream s JOIN rule r ON r.space = s.space
			WHERE r.name IN (s.name, 'all') OR s.key = 3`,
		count(runsEach)+`INSERT INTO firing SELECT NULL, s.key, 'run-' || i, r.key, '[' || (i % 3) || ']', x'00', 1, x'', '', 0, 1000000 - i, 0, 0,
			i = 1, CASE WHEN i = 1 THEN 0 WHEN i % 10 = 0 THEN 3 ELSE 4 END, 1, 1, 0, NULL, 0, 1, '', '', '', 0, x'', NULL, 0, 0
			FROM n, stream s JOIN rule r ON r.space = s.space AND r.name = iif(i % 4, s.name, 'all') ORDER BY s.space, i, s.key`,
		"INSERT INTO letter SELECT NULL, stream, rule, 1, id, '', '', 1 FROM firing WHERE status = 3 ORDER BY number",
	)
	return open(t, path, sqlite.Options{})
}

// allPages collects a list in pages of three items.
func allPages[T any](t *testing.T, number func(T) uint64, read func(before uint64, limit int) ([]T, error)) (all []T) {
	t.Helper()
	for before := uint64(0); ; {
		page, err := read(before, 3)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page...)
		if len(page) < 3 {
			return all
		}
		before = number(page[2])
	}
}

func TestListsOfSeveralStreams(t *testing.T) {
	t.Parallel()
	const rooms = 6
	s := openRooms(t, rooms, 40)

	var runs []store.RuleRun
	var letters []store.DeadLetter
	for i := 1; i <= rooms; i++ {
		for _, space := range []string{"quiet", "home"} {
			ref := store.Ref{Space: space, Name: fmt.Sprint("room-", i)}
			moreRuns, runsErr := s.RuleRuns(t.Context(), ref, store.RunFilter{}, noLimit)
			moreLetters, lettersErr := s.DeadLetters(t.Context(), ref, store.DeadLetterFilter{}, noLimit)
			if err := cmp.Or(runsErr, lettersErr); err != nil {
				t.Fatal(err)
			}
			runs = append(runs, moreRuns...)
			letters = append(letters, moreLetters...)
		}
	}
	equal(t, "runs and dead letters", []int{240, 24}, []int{len(runs), len(letters)})
	slices.SortFunc(runs, func(a, b store.RuleRun) int { return cmp.Compare(b.Number, a.Number) })
	slices.SortFunc(letters, func(a, b store.DeadLetter) int { return cmp.Compare(b.Number, a.Number) })

	matches := func(filter, value string) bool { return filter == "" || filter == value }
	for _, space := range []string{"", "quiet", "home", "unknown"} {
		for _, rule := range []string{"", "all", "room-1", "room-4", "unknown"} {
			for _, f := range []store.RunFilter{
				{},
				{ID: "run-20"},
				{ID: "unknown"},
				{Held: true},
				{ScopeKeys: []string{"[0]", "[2]"}},
				{Status: []store.RunStatus{store.DeadLettered}},
				{Status: []store.RunStatus{store.Pending, store.Succeeded}},
			} {
				f.Rule = rule
				var want []store.RuleRun
				for _, r := range runs {
					named := matches(space, r.Space) && matches(rule, r.Rule) && matches(f.ID, r.ID)
					inScope := f.ScopeKeys == nil || slices.Contains(f.ScopeKeys, r.ScopeKey)
					hasStatus := (f.Status == nil || slices.Contains(f.Status, r.Status)) && (r.Held || !f.Held)
					if named && inScope && hasStatus {
						want = append(want, r)
					}
				}

				got := allPages(t, func(r store.RuleRun) uint64 { return r.Number }, func(before uint64, limit int) ([]store.RuleRun, error) {
					f.Before = before
					return s.RuleRuns(t.Context(), store.Ref{Space: space}, f, limit)
				})
				equal(t, fmt.Sprintf("runs in %q for %+v", space, f), want, got)
			}

			var want []store.DeadLetter
			for _, l := range letters {
				if matches(space, l.Stream.Space) && matches(rule, l.Rule) {
					want = append(want, l)
				}
			}
			got := allPages(t, func(l store.DeadLetter) uint64 { return l.Number }, func(before uint64, limit int) ([]store.DeadLetter, error) {
				return s.DeadLetters(t.Context(), store.Ref{Space: space}, store.DeadLetterFilter{Rule: rule, Before: before}, limit)
			})
			equal(t, fmt.Sprintf("dead letters in %q of %q", space, rule), want, got)
		}
	}
}

func TestStandingOfOneRule(t *testing.T) {
	t.Parallel()
	s := openRooms(t, 6, 40)
	ref := store.Ref{Space: "home", Name: "room-3"}
	all, err := s.Standing(t.Context(), ref)
	if err != nil || len(all.Rules) != 5 {
		t.Fatalf("got %d rules, %v, want 5", len(all.Rules), err)
	}

	for _, rule := range all.Rules {
		want := all
		want.Rules = []store.RuleStanding{rule}
		got, err := s.StandingOf(t.Context(), ref, rule.Rule)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, rule.Rule, want, got)
	}
}

// No read grows with the runs. A search for rare rows may take some instructions for each stream,
// because no index spans the streams.
func TestReadsDoNotGrow(t *testing.T) {
	t.Parallel()
	const rooms, runsEach, limit = 30, 30, 3
	small := openRooms(t, rooms, runsEach)
	moreRuns := openRooms(t, rooms, 10*runsEach)
	moreRooms := openRooms(t, 10*rooms, runsEach)

	home, quiet := store.Ref{Space: "home"}, store.Ref{Space: "quiet"}
	runs := func(ref store.Ref, f store.RunFilter) func(*sqlite.Store) error {
		return func(s *sqlite.Store) error {
			_, err := s.RuleRuns(t.Context(), ref, f, limit)
			return err
		}
	}
	letters := func(ref store.Ref, rule string) func(*sqlite.Store) error {
		return func(s *sqlite.Store) error {
			_, err := s.DeadLetters(t.Context(), ref, store.DeadLetterFilter{Rule: rule}, limit)
			return err
		}
	}

	for _, c := range []struct {
		name    string
		read    func(*sqlite.Store) error
		perRoom int // further instructions
	}{
		{"runs of all spaces", runs(store.Ref{}, store.RunFilter{}), 0},
		{"runs of a space", runs(home, store.RunFilter{}), 0},
		{"older runs", runs(home, store.RunFilter{Before: 700}), 0},
		{"failed runs", runs(home, store.RunFilter{Status: []store.RunStatus{store.DeadLettered}}), 0},
		{"dead letters", letters(home, ""), 0},
		{"runs of a rule", runs(home, store.RunFilter{Rule: "room-4"}), 30},
		{"dead letters of a rule", letters(home, "room-4"), 30},
		{"runs of a quiet space", runs(quiet, store.RunFilter{}), 70},
		{"run by ID", runs(home, store.RunFilter{ID: "unknown"}), 70},
		{"held runs", runs(home, store.RunFilter{Held: true, Status: []store.RunStatus{store.Pending}}), 70},
		{"status of a rule", func(s *sqlite.Store) error {
			_, err := s.StandingOf(t.Context(), store.Ref{Space: "home", Name: "room-3"}, "room-4")
			return err
		}, 0},
	} {
		steps := func(s *sqlite.Store) int {
			before := s.Steps()
			if err := c.read(s); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			return s.Steps() - before
		}

		base := steps(small)
		if got := steps(moreRuns); got > 2*base {
			t.Errorf("%s: %d instructions, but %d with ten times the runs", c.name, base, got)
		}
		if got := steps(moreRooms); got > 2*base+c.perRoom*9*rooms {
			t.Errorf("%s: %d instructions, but %d with ten times the streams and rules", c.name, base, got)
		}
	}
}
