package fetches

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// A crash loses the positions and refusals of saveInterval, which a device shows again at its next request.
// Long polls and repeated refusals change the times all day, so times alone are saved less
// often, to spare the disk.
const (
	saveInterval     = time.Minute
	timeSaveInterval = datafolder.IdleSaveInterval
)

// file is the state of the saved table.
type file struct {
	path    string
	logger  *slog.Logger
	saved   counts
	failing bool
}

// A record is an element of the file: a [Row], or a [Refused] if it has a refusal.
type record struct {
	Row
	Refusal *admin.Refusal `json:"refusal"`
}

// Store supplies the identities, heads and epochs of streams, and the names of the erased ones.
type Store interface {
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	Heads(ctx context.Context, space string, names []string) ([]store.State, error)
	ErasedNames(ctx context.Context) (map[store.Ref]time.Time, error)
}

// Load returns the table of the data folder dir, which calls changed when a refusal ends or a key
// is stuck. A damaged file counts as empty. Load drops the rows that do not fit the store, as after an
// erasure or after the database was replaced by hand, and the refusals of erased streams.
func Load(ctx context.Context, dir string, s Store, logger *slog.Logger, changed func()) *Table {
	t := &Table{
		rows:     make(map[rowID]*Row),
		refusals: make(map[refusalID]Refused),
		changed:  changed,
		store:    s,
		file:     file{path: filepath.Join(dir, datafolder.FetchesFile), logger: logger},
	}

	records := appstate.ReadOptional[[]record](dir, datafolder.FetchesFile, logger)
	var erased map[store.Ref]time.Time
	if len(records) > 0 {
		erased, _ = s.ErasedNames(ctx) // a failing database fails Heads too
	}

	for _, r := range records[max(0, len(records)-maxRows-maxRefusals):] {
		states, err := s.Heads(ctx, r.Space, []string{r.Name})
		if _, blocked := erased[r.Ref()]; err == nil && !blocked {
			t.restore(r, states[0])
		}
	}

	t.file.saved = t.counts
	if len(t.rows)+len(t.refusals) < len(records) { // or the rows would return once the stream has grown
		t.counts.advances++
	}
	return t
}

// SavedRows returns the rows of a stopped relay. A refusal appears as a row at position 0.
func SavedRows(dir string) []Row {
	return appstate.ReadOptional[[]Row](dir, datafolder.FetchesFile, nil)
}

// restore adds a saved record if it fits the state of its stream.
func (t *Table) restore(r record, stream store.State) {
	if r.Refusal != nil {
		// Any other code shows that the stream existed, so it was erased and its name released.
		if stream.Exists() || r.Refusal.Code == protocol.StreamNotFound {
			t.putRefusal(Refused{Space: r.Space, Name: r.Name, Key: r.Key, Refusal: *r.Refusal})
		}
		return
	}

	if stream.Stream.String() == r.Identity && stream.Head >= r.Position {
		t.makeRoom()
		t.counts.fetchesAndRefusals++
		r.used = t.counts.fetchesAndRefusals
		t.rows[rowID{stream.Stream, r.Key}] = &r.Row
	}
}

// Run saves the table periodically until ctx is done.
func (t *Table) Run(ctx context.Context) {
	idle := time.Tick(timeSaveInterval)
	for tick := time.Tick(saveInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-idle:
			t.Save()
		case <-tick:
			if t.currentCounts().advances != t.file.saved.advances || t.file.failing {
				t.Save()
			}
		}
	}
}

// Save writes the table if it has changed, and logs the first of a series of failures. It must
// not be called during Run.
func (t *Table) Save() {
	current := t.currentCounts()
	if current == t.file.saved {
		return
	}

	rows := t.Rows(store.Ref{})
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(a.used, b.used) })
	records := []any{}
	for _, row := range rows {
		records = append(records, row)
	}
	for _, refused := range t.Refusals(store.Ref{}) {
		records = append(records, refused)
	}

	data, err := json.Marshal(records)
	if err == nil {
		err = durable.WriteFile(t.file.path, data)
	}

	if err == nil {
		t.file.saved = current
	} else if !t.file.failing {
		t.file.logger.Warn("cannot save what the devices have fetched", "error", err)
	}
	t.file.failing = err != nil
}
