package fetches

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/durable"
	"hearth/relay/internal/datadir"
	"hearth/relay/store"
)

// A crash loses the positions of saveInterval, which a device shows again at its next request.
// Long polls change the times all day, so times alone are saved less often, to spare the disk.
const (
	saveInterval     = time.Minute
	timeSaveInterval = datadir.IdleSaveInterval
)

// file is the state of the saved table.
type file struct {
	path    string
	logger  *slog.Logger
	saved   counts
	failing bool
}

// Store supplies the identities and heads of streams.
type Store interface {
	Heads(ctx context.Context, space string, names []string) ([]store.State, error)
}

// Load returns the table of the data folder dir. A damaged file counts as empty. Load drops the
// rows that do not fit the store, as after an erasure or after the database was replaced by hand.
func Load(ctx context.Context, dir string, s Store, logger *slog.Logger) *Table {
	t := &Table{
		rows: make(map[rowID]*Row),
		file: file{path: filepath.Join(dir, datadir.FetchesFile), logger: logger},
	}

	rows := appstate.ReadOptional[[]Row](dir, datadir.FetchesFile, logger)
	for _, row := range rows[max(0, len(rows)-maxRows):] {
		states, err := s.Heads(ctx, row.Space, []string{row.Name})
		if err != nil || states[0].Stream.String() != row.Identity || states[0].Head < row.Position {
			continue
		}

		t.counts.fetches++
		row.used = t.counts.fetches
		t.rows[rowID{states[0].Stream, row.Key}] = &row
	}

	t.file.saved = t.counts
	if len(t.rows) < len(rows) { // or the rows would return once the stream has grown
		t.counts.advances++
	}
	return t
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
	data, err := json.Marshal(rows)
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
