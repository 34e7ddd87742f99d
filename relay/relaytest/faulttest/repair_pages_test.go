//go:build unix

package faulttest_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"zombiezen.com/go/sqlite"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
)

// envPageFlips makes TestRepairEachPage try all cases instead of a sample, with this many flips of each page.
const envPageFlips = "HEARTH_PAGE_FLIPS"

// sampleShare is the number of cases for each one in the random part of the sample.
const sampleShare = 50

// pairedTables are the tables whose loss changes how a repair treats the other pages.
var pairedTables = []string{
	"stream", "sqlite_autoindex_stream_1", "space", "timeline", "erased_stream", "blob", "blob_stream",
	"scope", "progress", "evaluation", "firing", "version",
}

// pageUse says what a page holds.
type pageUse struct {
	tree     string // empty for the pointer map and free pages
	index    bool
	interior bool
}

// pageDamage is one case of the sweep.
type pageDamage struct {
	kind  string
	pages []int
	apply func(database []byte)

	stale    bool // a page keeps its earlier content
	loseBlob bool
	sampled  bool // in every run
}

// TestRepairEachPage damages a household's database, and compares each repair with a restore.
// It allows two exceptions. After damage to a pair of pages, a restore may give more entries if
// the repair has shown the loss and kept the backups. A state rule may repeat a start if its
// stream is lost, or if its states and its events are lost together.
//
// A quarter of the entries is in no backup. The test does not check the rules after a stale page.
func TestRepairEachPage(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	needtest.Env(t, "HEARTH_BIN")
	flips, err := strconv.Atoi(os.Getenv(envPageFlips))
	all := err == nil

	share := sampleShare
	if needtest.Sampled() {
		share *= 3
	}

	var mu sync.Mutex
	counts := make(map[string]int)
	for _, late := range []bool{false, true} {
		t.Run(fmt.Sprint("erased after the backup=", late), func(t *testing.T) {
			s := newPageSweep(t, newHistory(t, late))
			random := rand.New(rand.NewPCG(1, 1))
			for _, d := range s.cases(max(flips, 1)) {
				if drawn := random.IntN(share) == 0; !all && !drawn && !d.sampled {
					continue
				}

				t.Run(s.name(d), func(t *testing.T) {
					t.Parallel()
					outcome := s.try(t, d)
					mu.Lock()
					defer mu.Unlock()
					counts[d.kind+": "+outcome]++
				})
			}
		})
	}

	for _, outcome := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[outcome], outcome)
	}
}

func pageUses(t *testing.T, dir string) map[int]pageUse {
	t.Helper()
	uses := make(map[int]pageUse)
	query(t, dir, `SELECT pageno, name, type = 'index' OR name IN ('batch', 'recent'), pagetype = 'internal'
		FROM dbstat LEFT JOIN sqlite_schema USING (name)`, func(row *sqlite.Stmt) {
		uses[row.ColumnInt(0)] = pageUse{tree: row.ColumnText(1), index: row.ColumnBool(2), interior: row.ColumnBool(3)}
	})
	return uses
}

func (s *pageSweep) name(d pageDamage) string {
	name := d.kind
	for _, number := range d.pages {
		name += fmt.Sprint("-", number, "-", s.pages[number].tree)
	}
	return name
}

func zeroed(kind string, numbers ...int) pageDamage {
	return pageDamage{kind: kind, pages: numbers, apply: func(database []byte) {
		for _, number := range numbers {
			clear(page(database, number))
		}
	}}
}

// firstPage returns the first page of a table or index.
func (s *pageSweep) firstPage(tree string) int {
	numbers := slices.Sorted(maps.Keys(s.pages))
	return numbers[slices.IndexFunc(numbers, func(number int) bool { return s.pages[number].tree == tree })]
}

func (s *pageSweep) cases(flips int) (list []pageDamage) {
	count := len(s.database) / pageSize
	for number := 1; number <= count; number++ {
		use := s.pages[number]
		random := rand.New(rand.NewPCG(1, uint64(number)))

		alone := zeroed("zeroed", number)
		alone.sampled = use.interior && use.tree == "run" || slices.ContainsFunc(s.lastEntries, func(entry string) bool { return s.isOn(number, entry) })
		withBlob := zeroed("zeroed and a missing blob", number)
		withBlob.loseBlob = true
		withBlob.sampled = use.tree == "blob"
		list = append(list, alone, withBlob, zeroed("pair", number, 1+random.IntN(count)))

		for range flips {
			at := rottest.UsedOffset(page(s.database, number), random.Uint64())
			bit := byte(1) << random.IntN(8)
			list = append(list, pageDamage{kind: "flipped", pages: []int{number}, apply: func(database []byte) { page(database, number)[at] ^= bit }})
		}

		for _, table := range pairedTables {
			if other := s.firstPage(table); use.tree == "run" || slices.Contains(pairedTables, use.tree) && other < number {
				list = append(list, zeroed("pair", other, number))
			}
		}
		list = append(list, s.staleCases(number)...)
	}
	return list
}

// staleCases gives a page its earlier contents. Verification misses many such pages, so each case
// comes a second time with a damaged index.
func (s *pageSweep) staleCases(number int) (list []pageDamage) {
	index := s.firstPage("sqlite_autoindex_space_1")
	for _, earlier := range s.earlier {
		if number*pageSize > len(earlier) || bytes.Equal(page(earlier, number), page(s.database, number)) {
			continue
		}
		content := page(earlier, number)

		alone := pageDamage{kind: "stale", pages: []int{number}, stale: true, apply: func(database []byte) { copy(page(database, number), content) }}
		alone.sampled = number == 1 || slices.Contains([]string{"stream", "access_key", "hook"}, s.pages[number].tree)
		paired := pageDamage{kind: "stale and zeroed", pages: []int{number, index}, stale: true, apply: func(database []byte) {
			alone.apply(database)
			clear(page(database, index))
		}}
		paired.sampled = s.pages[number].tree == "blob"
		list = append(list, alone, paired)
	}
	return list
}
