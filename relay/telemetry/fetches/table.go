// Package fetches records how far each access key has fetched each stream, by its cursors, and whether it is refused.
//
// Reads, long polls and WebSockets are fetches. The reads of the owner and of Hearth's commands, a read
// without data and a lookup of the stream's key are not, so a device that only writes gets no row.
// The apps of a linked computer share its key and so its row, and all clients without a key share one row.
//
// A lasting refusal is the refusal of a cursor, an identity or an epoch that no client resolves by
// itself. It is kept by the stream's name and apart from the row, because after a restore the
// stream may be shorter than the row says, have another identity, or be missing.
//
// An outdated app that only reads is never refused, and is served up to the head. It is stuck if it
// says so, or if it keeps reading from the entry before a newer epoch. The table then adds a lasting
// refusal of its own, which a later cursor ends.
package fetches

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// maxRows fits 20 devices that each read 200 streams, in a file of less than 1.5 MB.
const maxRows = 4096

// A Row is the progress of one access key in one stream.
type Row struct {
	Space    string `json:"space"`
	Name     string `json:"name"`
	Identity string `json:"identity"`      // of the stream, in hexadecimal
	Key      string `json:"key,omitempty"` // ID; empty for clients without a key
	Position uint64 `json:"position"`      // the furthest so far
	Time     int64  `json:"time"`          // of the last fetch, in Unix seconds

	Cursor uint64 `json:"cursor,omitempty"` // the position that the key has presented last
	Reads  int    `json:"reads,omitempty"`  // from Cursor, in a row
	Stop   uint64 `json:"stop,omitempty"`   // if not 0, the position at which the key is stuck

	used uint64 // orders the rows by their last fetch, whatever the wall clock does
}

type rowID struct {
	stream protocol.Identity
	key    string
}

// A Table holds the most recently used rows. It is safe for concurrent use.
type Table struct {
	mu       sync.Mutex
	rows     map[rowID]*Row
	refusals map[refusalID]Refused
	counts   counts

	hasRefusals atomic.Bool // spares most reads and appends the search for one
	changed     func()      // called when a refusal has ended, or a key is stuck
	store       Store
	file        file
}

// counts tell whether a table has changed.
type counts struct {
	fetchesAndRefusals uint64
	advances           uint64 // new rows and positions, and refusals that began or ended
}

// Note records that a key has read a stream up to a position, which ends the refusal of its cursor.
// It never lowers a position, and does no I/O.
func (t *Table) Note(key string, ref store.Ref, stream protocol.Identity, position uint64) {
	t.NotePoll(key, ref, stream, position)
	if position > 0 && t.hasRefusals.Load() {
		t.endRefusals(key, ref, endsByRead)
	}
}

// NotePoll is like Note for a long poll. It ends no refusal, because a diverged cursor can have
// the position of the head.
func (t *Table) NotePoll(key string, ref store.Ref, stream protocol.Identity, position uint64) {
	if position == 0 {
		return
	}
	now := clock.Now().Unix()

	t.mu.Lock()
	defer t.mu.Unlock()

	row := t.rows[rowID{stream, key}]
	if row == nil {
		// The names can share memory with a long request.
		row = &Row{Space: strings.Clone(ref.Space), Name: strings.Clone(ref.Name), Identity: stream.String(), Key: key}
		t.makeRoom()
		t.rows[rowID{stream, key}] = row
	}

	t.counts.fetchesAndRefusals++
	row.used = t.counts.fetchesAndRefusals
	row.Time = now
	if position > row.Position {
		row.Position = position
		t.counts.advances++
	}
}

// makeRoom evicts the least recently used eighth of a full table, so that evictions are rare.
func (t *Table) makeRoom() {
	if len(t.rows) < maxRows {
		return
	}

	used := make([]uint64, 0, len(t.rows))
	for _, row := range t.rows {
		used = append(used, row.used)
	}
	slices.Sort(used)
	maps.DeleteFunc(t.rows, func(_ rowID, row *Row) bool { return row.used < used[maxRows/8] })
}

// Rows returns the rows of a stream, or all rows for the zero Ref, in no order.
func (t *Table) Rows(only store.Ref) []Row {
	t.mu.Lock()
	defer t.mu.Unlock()

	var rows []Row
	for _, row := range t.rows {
		if only == (store.Ref{}) || only == row.Ref() {
			rows = append(rows, *row)
		}
	}
	return rows
}

// Ref returns the row's stream.
func (r Row) Ref() store.Ref { return store.Ref{Space: r.Space, Name: r.Name} }

func (t *Table) currentCounts() counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.counts
}
