package sqlite_test

import (
	"encoding/binary"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"

	driver "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
)

const (
	// flipsVariable names the environment variable that sets the number of bit flips per
	// kind of page.
	flipsVariable = "HEARTH_FLIPS"

	defaultFlips = 2

	pageSize   = 4096
	headerSize = 100 // file header at the start of the first page

	// pageHead approximates the size of a page header, where a flip has more effect than
	// in the data.
	pageHead = 32
)

func flipCount(t *testing.T) int {
	text, given := os.LookupEnv(flipsVariable)
	if !given {
		return defaultFlips
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s must be a positive number, got %q", flipsVariable, text)
	}
	return n
}

// span is a byte range of a file.
type span struct {
	from, size int64
}

// pagesByKind groups the pages of a database by table and page type.
func pagesByKind(t *testing.T, path string) map[string][]span {
	t.Helper()
	conn, err := driver.OpenConn(path, driver.OpenReadOnly)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	pages := map[string][]span{"file header": {{0, headerSize}}}
	used := map[int64]bool{1: true}
	err = sqlitex.ExecuteTransient(conn, "SELECT name, pagetype, pageno FROM dbstat", &sqlitex.ExecOptions{
		ResultFunc: func(stmt *driver.Stmt) error {
			kind, page := stmt.ColumnText(0)+", "+stmt.ColumnText(1), stmt.ColumnInt64(2)
			s := span{(page - 1) * pageSize, pageSize}
			if page == 1 {
				s.from, s.size = headerSize, pageSize-headerSize
			}
			pages[kind] = append(pages[kind], s)
			used[page] = true
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	// dbstat omits free pages and pointer maps.
	data := readFile(t, path)
	for page := int64(2); page <= int64(len(data)/pageSize); page++ {
		const each = pageSize/5 + 1 // pages per pointer map, including itself
		switch s := (span{(page - 1) * pageSize, pageSize}); {
		case used[page]:
		case (page-2)%each == 0:
			pages["pointer map"] = append(pages["pointer map"], s)
		case uint32(page) == binary.BigEndian.Uint32(data[32:]):
			pages["freelist trunk"] = append(pages["freelist trunk"], s)
		default:
			pages["free pages"] = append(pages["free pages"], s)
		}
	}
	return pages
}

// A flipped bit makes Open fail without modifying the file, is reported as corruption, or
// has no effect. Clients never receive wrong data with a valid hash chain.
func TestFlippedBits(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	o := variedDB(t)
	all := pagesByKind(t, o.path)
	for _, kind := range []string{
		"file header", "sqlite_schema, internal", "sqlite_schema, leaf", "pointer map", "freelist trunk", "free pages",
		"space, leaf", "stream, leaf", "run, internal", "run, leaf", "run, overflow", "batch, internal", "batch, leaf", "recent, leaf",
		"sqlite_autoindex_space_1, leaf", "sqlite_autoindex_stream_1, leaf",
	} {
		if len(all[kind]) == 0 {
			t.Errorf("no page of kind %q in %v", kind, all)
		}
	}
	data := readFile(t, o.path)
	outcomes := tally{}
	t.Cleanup(func() { outcomes.log(t) })
	for kind, spans := range all {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(1, uint64(len(kind))))
			for n := range flipCount(t) {
				s := spans[random.IntN(len(spans))]
				at := s.from + random.Int64N(min(s.size, pageHead))
				for range n % 2 * pageSize { // prefer a nonzero byte
					if at = s.from + random.Int64N(s.size); data[at] != 0 {
						break
					}
				}
				bit := byte(1) << random.IntN(8)
				path := snapshot(t, o.path)
				editFile(t, path, func(data []byte) []byte { data[at] ^= bit; return data })
				result := o.classify(t, path, false)
				outcomes.add(kind, result)
				if t.Failed() {
					t.Fatalf("bit %08b at offset %d of page %d: %s", bit, at%pageSize, at/pageSize+1, result)
				}
			}
		})
	}
}

// A truncated database is refused or reported as corrupt.
func TestTruncated(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	o := variedDB(t)
	size := int64(len(readFile(t, o.path)))
	outcomes := tally{}
	random := rand.New(rand.NewPCG(2, 0))
	for n := range 2 * flipCount(t) {
		left := random.Int64N(size)
		if n%2 == 0 {
			left -= left % pageSize
		}
		path := snapshot(t, o.path)
		editFile(t, path, func(data []byte) []byte { return data[:left] })
		outcomes.add("cut", o.classify(t, path, false))
		if t.Failed() {
			t.Fatalf("truncated from %d to %d bytes", size, left)
		}
	}
	outcomes.log(t)
}

func editFile(t *testing.T, path string, edit func([]byte) []byte) {
	t.Helper()
	if err := os.WriteFile(path, edit(readFile(t, path)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// tally counts outcomes by kind of corruption.
type tally struct {
	mu     sync.Mutex
	counts map[string]map[outcome]int
}

func (c *tally) add(kind string, f outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = make(map[string]map[outcome]int)
	}
	if c.counts[kind] == nil {
		c.counts[kind] = make(map[outcome]int)
	}
	c.counts[kind][f]++
}

func (c *tally) log(t *testing.T) {
	for kind, outcomes := range c.counts {
		t.Logf("%s: %v", kind, outcomes)
	}
}
