//go:build unix

package faulttest_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"zombiezen.com/go/sqlite"

	"hearth/internal/admin"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
	"hearth/relay"
	"hearth/relay/internal/relaytest"
	sqlitestore "hearth/relay/store/sqlite"
)

// envPageFlips makes TestRepairEachPage damage all pages instead of a sample, with this many flips each.
const envPageFlips = "HEARTH_PAGE_FLIPS"

// active selects the keys, hooks and rules that are in effect.
const active = `SELECT 'key', name FROM access_key WHERE revoked_at = 0
	UNION SELECT 'hook', state ->> 'name' FROM hook WHERE state <> ''
	UNION SELECT 'rule', name FROM rule WHERE NOT (SELECT archived FROM version WHERE rule = key ORDER BY version DESC)
	UNION SELECT 'run', id FROM firing WHERE status < 3`

// kept selects what a repair without loss must keep, besides the entries.
const kept = `SELECT p.name, s.name, hex(s.id), s.kind FROM stream s JOIN space p ON p.key = s.space
	UNION ALL SELECT hex(digest), name, revoked_at, admin FROM access_key
	UNION ALL SELECT hex(digest), state, 0, 0 FROM hook
	UNION ALL SELECT name, version, archived, spec FROM rule JOIN version ON rule = key
	UNION ALL SELECT name, spec, stream, last FROM schedule LEFT JOIN tick ON schedule = key
	UNION ALL SELECT id, status > 3, held, tried FROM firing
	UNION ALL SELECT stream, rule, cursor, definition FROM progress
	UNION ALL SELECT stream, rule, scope, state FROM scope
	UNION ALL SELECT stream, hex(id), size, count FROM blob JOIN blob_stream USING (stream)
	UNION ALL SELECT hex(key), result, 0, 0 FROM command
	ORDER BY 1, 2, 3`

// pageSweep is the expected state of a household, and what each page of its database holds.
type pageSweep struct {
	*household
	entries      map[string][]string
	active, kept []string
	pages        map[int]pageUse
}

type pageUse struct {
	tree     string // empty for the pointer map and free pages
	index    bool
	interior bool
}

func TestRepairEachPage(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	needtest.Long(t, "slow")
	h := newHousehold(t)
	s := pageSweep{household: h, entries: entriesIn(t, h.dir), active: rows(t, h.dir, active), kept: rows(t, h.dir, kept), pages: make(map[int]pageUse)}
	query(t, h.dir, `SELECT pageno, name, type = 'index' OR name IN ('batch', 'recent'), pagetype = 'internal'
		FROM dbstat LEFT JOIN sqlite_schema USING (name)`, func(row *sqlite.Stmt) {
		s.pages[row.ColumnInt(0)] = pageUse{tree: row.ColumnText(1), index: row.ColumnBool(2), interior: row.ColumnBool(3)}
	})

	step := 1
	flips, err := strconv.Atoi(os.Getenv(envPageFlips))
	if err != nil {
		step = 5
		flips = 1
	}

	counts := make(map[string]int)
	for number := 1; number <= len(h.database)/pageSize; number++ {
		if (number-1)%step != 0 && !s.pages[number].interior {
			continue
		}

		name := fmt.Sprint(number, "-", s.pages[number].tree)
		t.Run(name+"-zeroed", func(t *testing.T) {
			database := bytes.Clone(h.database)
			clear(page(database, number))
			counts["zeroed: "+s.try(t, number, database)]++
		})

		random := rand.New(rand.NewPCG(1, uint64(number)))
		for i := range flips {
			database := bytes.Clone(h.database)
			at := rottest.UsedOffset(page(database, number), random.Uint64())
			page(database, number)[at] ^= 1 << random.IntN(8)
			t.Run(fmt.Sprint(name, "-flip", i, "-at", at), func(t *testing.T) { counts["flipped: "+s.try(t, number, database)]++ })
		}
	}

	for _, outcome := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[outcome], outcome)
	}
}

// try repairs a database with one damaged page, checks the result, and names the outcome.
func (s pageSweep) try(t *testing.T, number int, database []byte) string {
	use := s.pages[number]
	dir := s.with(t, database)
	backups := []string{s.backups}
	if use.index || use.tree == "" || use.interior {
		backups = nil
	}

	shown, err := repair(t.Context(), dir, false, backups...)
	report := shown
	switch {
	case errors.Is(err, admin.ErrRestoreOnly), relaytest.IsError[*sqlitestore.NewerError](err):
		wantUnchanged(t, dir, database)
		if use.tree != "sqlite_schema" {
			t.Errorf("the schema is intact, but: %v", err)
		}
		return "only a restore helps"
	case errors.Is(err, admin.ErrRepairLoses):
		wantUnchanged(t, dir, database)
		report, err = repair(t.Context(), dir, true, backups...)
		if !slices.Equal(shown.Cut, report.Cut) || !slices.Equal(shown.OtherLosses, report.OtherLosses) {
			t.Errorf("shown %+v, but done %+v", shown, report)
		}
	}
	noError(t, err)

	if report.Intact {
		wantUnchanged(t, dir, database)
		return s.classifyMissed(t, dir, use)
	}
	if !hasDatabase(report.Aside, database) {
		t.Error("the damaged database was not kept")
	}

	s.checkEntries(t, dir, number, report)
	for _, item := range rows(t, dir, active) {
		if !slices.Contains(s.active, item) {
			t.Errorf("%s is active again", item)
		}
	}
	if got := rows(t, dir, kept); !report.Loses() && !slices.Equal(got, s.kept) {
		t.Errorf("no loss was shown, but the rows are\n%q, want\n%q", got, s.kept)
	}
	relaytest.Start(t, dir).Stop(t)

	switch {
	case len(report.Cut) > 0:
		return "loses entries that no backup holds"
	case report.Loses():
		return "keeps all entries, but reports another loss"
	default:
		return "repaired without loss"
	}
}

// classifyMissed tells whether damage that verification has missed changes a stored value.
func (s pageSweep) classifyMissed(t *testing.T, dir string, use pageUse) string {
	if !maps.EqualFunc(entriesIn(t, dir), s.entries, slices.Equal) {
		t.Error("verification has missed an altered entry")
	}

	all := "SELECT * FROM " + use.tree
	same := use.index || use.tree == "" || slices.Equal(rows(t, dir, all), rows(t, s.dir, all))

	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		return "missed, and prevents the start: " + use.tree
	}
	noError(t, r.Shutdown(t.Context()))

	if same {
		return "missed, and changes no value"
	}
	return "missed, and changes a value in " + use.tree
}

// checkEntries checks that a stream loses entries only as shown, only to its own pages, and only
// those that no backup holds.
func (s pageSweep) checkEntries(t *testing.T, dir string, number int, report admin.DatabaseRepair) {
	use := s.pages[number]
	streams := entriesIn(t, dir)
	for name, want := range s.entries {
		got := streams[name]
		renamed := strings.Contains(strings.Join(report.OtherLosses, ""), "named default/"+name)
		if slices.Equal(got, want) || renamed && use.tree == "stream" {
			continue
		}

		head := uint64(len(got))
		onPage := func(entry string) bool { // by its position and link, or any part of a large entry
			content := page(s.database, number)
			return bytes.Contains(content, []byte(entry[:30])) || strings.Contains(entry, strings.TrimRight(string(content[4:]), "\x00"))
		}
		switch {
		case use.interior:
			t.Errorf("%s ends at %d, although an interior page holds no entries", name, head)
		case len(got) > len(want) || !slices.Equal(got, want[:head]):
			t.Errorf("%s has wrong entries", name)
		case !slices.ContainsFunc(report.Cut, func(c admin.CutStream) bool { return c.Stream == name && c.Head == head }):
			t.Errorf("%s ends at %d, but the report has %+v", name, head, report.Cut)
		case head < s.backedUp[name]:
			t.Errorf("%s ends at %d, although a backup has %d entries", name, head, s.backedUp[name])
		case use.tree != "run" || !slices.ContainsFunc(want[head:], onPage):
			t.Errorf("%s ends at %d, although the page has none of its later entries", name, head)
		}
	}
}
