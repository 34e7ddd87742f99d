package foldersync

import (
	"slices"

	"zombiezen.com/go/sqlite"
)

// This file holds the part of the index that knows which content was purged.

func (x *index) addPurge(p purge) error {
	x.hasPurges = true
	return x.exec(`INSERT INTO purges (size, version, content, logged) VALUES (?, ?, ?, 1)
		ON CONFLICT DO UPDATE SET logged = 1`, p.Size, p.Version[:], p.Content[:])
}

// confirmPurges records purges that a clean-up on this computer has ordered. The record ends
// when the purge is lifted, so a replay of the purge is not confirmed.
func (x *index) confirmPurges(purges []purge) error {
	return x.transaction(func() error {
		for _, p := range purges {
			x.hasPurges = true
			err := x.exec(`INSERT INTO purges (size, version, content, logged, confirmed) VALUES (?, ?, ?, 0, 1)
				ON CONFLICT DO UPDATE SET content = excluded.content, confirmed = 1`, p.Size, p.Version[:], p.Content[:])
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// purges returns the purges that satisfy an SQL condition.
func (x *index) purges(condition string, args ...any) (purges []purge, err error) {
	if !x.hasPurges {
		return nil, nil
	}
	err = x.query("SELECT version, content, size FROM purges WHERE "+condition, func(s *sqlite.Stmt) error {
		purges = append(purges, purge{Version: hash(columnBytes(s, 0)), Content: hash(columnBytes(s, 1)), Size: s.ColumnInt64(2)})
		return nil
	}, args...)
	return purges, err
}

// purgedVersions returns the IDs of the versions whose purges satisfy an SQL condition.
func (x *index) purgedVersions(condition string) (map[hash]bool, error) {
	purges, err := x.purges(condition)
	ids := make(map[hash]bool)
	for _, p := range purges {
		ids[p.Version] = true
	}
	return ids, err
}

// liftPurges forgets the purges of the content of a new head, which someone has put back on
// purpose. A purged version that a restore has brought back lifts nothing.
func (x *index) liftPurges(head record) error {
	purges, err := x.purges("size = ?", head.size())
	if len(purges) == 0 {
		return err
	}

	id := head.id()
	if slices.ContainsFunc(purges, func(p purge) bool { return p.Version == id }) {
		return nil
	}
	return x.forgetPurges(head)
}

func (x *index) forgetPurges(r record) error {
	content := r.contentID()
	return x.exec("DELETE FROM purges WHERE size = ? AND content = ?", r.size(), content[:])
}

// liftPurge lets a folder's sync upload a purged version that the user has restored. That lifts
// the purge on the other computers too.
func liftPurge(o Options, version record) error {
	return withIndex(o, func(x *index) error { return x.forgetPurges(version) })
}

// withIndex opens a folder's own index without taking the lock of a sync.
func withIndex(o Options, do func(*index) error) error {
	x, _, err := openState(StateDir(o.Data, o.Dir), o.Dir)
	if err != nil {
		return err
	}
	defer x.Close()
	return do(x)
}

// isPurged reports whether the content of r was purged, and no current file holds it.
func (x *index) isPurged(r record) (bool, error) {
	purges, err := x.purges("size = ?", r.size())
	if len(purges) == 0 || len(r.Chunks) == 0 {
		return false, err
	}

	content := r.contentID()
	if !slices.ContainsFunc(purges, func(p purge) bool { return p.Content == content }) {
		return false, nil
	}

	current, err := x.isCurrent(r)
	return !current && err == nil, err
}
