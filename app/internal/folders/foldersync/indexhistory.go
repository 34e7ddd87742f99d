package foldersync

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"zombiezen.com/go/sqlite"
)

// fileTimeline returns a timeline in which one path has the same history as in the whole log.
// Its other paths and its changes may be incomplete.
//
// A rename is a deletion and an addition within one change, and other files can extend or end a
// change. fileTimeline reads the whole log only if they could decide about a rename.
func (x *index) fileTimeline(name string) (*timeline, error) {
	if x.format() == format1 { // an index from version 1 lacks the uses of earlier versions
		return x.timeline()
	}

	t, err := x.readRelated(name)
	if err != nil {
		return nil, err
	}

	rounds := t.rounds()
	assumed := make(map[entryRange]bool)
	for _, s := range t.history(name) {
		if s.addsContent() && !t.decidesRename(s, rounds, assumed) {
			return x.timeline()
		}
	}

	for entries := range assumed {
		indivisible, err := x.isIndivisible(entries)
		if err != nil {
			return nil, err
		}
		if !indivisible {
			return x.timeline()
		}
	}
	return t, nil
}

// readRelated reads the versions of a path, and of the paths that may be its former names.
func (x *index) readRelated(name string) (*timeline, error) {
	names := map[string]bool{name: true}
	for {
		list, err := json.Marshal(slices.Collect(maps.Keys(names)))
		if err != nil {
			return nil, err
		}
		t, err := x.readTimeline("path IN (SELECT value FROM json_each(?))", string(list))
		if err != nil {
			return nil, err
		}

		read := len(names)
		for _, s := range t.history(name) {
			if !s.addsContent() {
				continue
			}
			paths, err := x.pathsUsing(s.Chunks[0].Hash, -1)
			if err != nil {
				return nil, err
			}
			for _, other := range paths {
				names[other] = true
			}
		}
		if len(names) == read {
			return t, nil
		}
	}
}

// isIndivisible reports whether no change can end within some entries. That holds if they have one
// author, one time, and no path twice, and if no earlier version of their round can cut it.
func (x *index) isIndivisible(entries entryRange) (bool, error) {
	var last record
	indivisible := true
	seen := make(map[string]bool)
	err := x.queryRecords("SELECT record FROM versions WHERE seq BETWEEN ? AND ?", func(r record, _ *sqlite.Stmt) error {
		continues := len(seen) == 0 || r.author() == last.author() && r.Synced == last.Synced
		indivisible = indivisible && continues && !seen[r.Path]
		seen[r.Path] = true
		last = r
		return nil
	}, entries.first, entries.last)
	if err != nil || !indivisible {
		return false, err
	}

	// A round ends before the entry that edits one of its files again. The plus makes SQLite search by path.
	const earlier = `SELECT record FROM versions WHERE +seq < ?1
		AND path IN (SELECT path FROM versions INDEXED BY log WHERE seq > ?1 AND seq <= ?2)`
	err = x.queryRecords(earlier, func(r record, _ *sqlite.Stmt) error {
		sameRound := r.author() == last.author() && r.Synced == last.Synced
		indivisible = indivisible && !sameRound
		return nil
	}, entries.first, entries.last)
	return indivisible, err
}

// hasChildren reports whether the log has ever had a path below name.
func (x *index) hasChildren(name string) (found bool, err error) {
	err = x.query("SELECT 1 FROM versions WHERE path > ? AND path < ? LIMIT 1", func(*sqlite.Stmt) error {
		found = true
		return nil
	}, name+"/", name+"0") // '0' follows '/'
	return found, err
}

// readTimeline reads the versions that satisfy an SQL condition.
func (x *index) readTimeline(condition string, arg any) (*timeline, error) {
	t, err := x.readSteps(condition, arg)
	if err != nil {
		return nil, err
	}

	t.changes = newGrouper().add(t.steps)
	for _, c := range t.changes {
		pairRenames(c.steps)
	}
	return t, nil
}

// readSteps is like readTimeline, but forms no changes.
func (x *index) readSteps(condition string, arg any) (*timeline, error) {
	t := &timeline{paths: make(map[string][]*step), heads: make(map[string]*step)}
	sql := "SELECT record, seq, n FROM versions WHERE " + condition + " ORDER BY seq, n"
	err := x.queryRecords(sql, func(r record, row *sqlite.Stmt) error {
		if r.Privacy.isMark() {
			return nil
		}

		s := &step{record: r, seq: uint64(row.ColumnInt64(1)), n: row.ColumnInt(2), index: -1, previous: cmp.Or(t.heads[r.Path], noStep)}
		t.paths[r.Path] = append(t.paths[r.Path], s)
		if r.Vector.after(s.previous.Vector) {
			s.index = len(t.steps)
			t.steps = append(t.steps, s)
			t.heads[r.Path] = s
		}
		return nil
	}, arg)
	return t, err
}

func (x *index) timeline() (*timeline, error) { return x.readTimeline("seq > ?", 0) }
