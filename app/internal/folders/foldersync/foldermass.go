package foldersync

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
)

// massWatch remembers the last search for mass changes.
type massWatch struct {
	announced, end uint64
	search         massSearch
	delayed        time.Time // when a burst last grew although it seemed over, as on a slow connection
	due            time.Time // the earliest next search during a backlog
}

// findMassChanges updates [Status.MassChanges].
func (f *Folder) findMassChanges() error {
	start := time.Now()
	if start.Before(f.mass.due) && f.hasBacklog() {
		return nil
	}

	if err := f.restoreUnannounced(); err != nil {
		return err
	}

	announced, end, err := f.db.announced()
	if err != nil || announced == f.mass.announced && end == f.mass.end {
		return err
	}

	bursts, found, err := f.mass.search.run(f.db, announced)
	if err != nil {
		return err
	}
	f.status.MassChanges = found

	next := end
	delayed := f.mass.delayed
	for _, b := range bursts {
		seemsOver := time.Since(time.Unix(b.newest, 0)) >= burstPatience
		if seemsOver && f.mass.end > 0 && b.last.seq > f.mass.end {
			delayed = time.Now()
		}
		if len(f.status.MassChanges) > 0 || !seemsOver || time.Since(delayed) < burstPatience {
			next = min(next, b.first.seq-1)
		}
	}

	f.mass.search.advance(next)
	f.mass.announced = next
	f.mass.end = end
	f.mass.delayed = delayed
	f.mass.due = start.Add(scanShare * time.Since(start))
	return f.db.setAnnounced(next)
}

// unannouncedFile, in the state directory, carries the notices across a move, which changes all
// positions. It names the first version that may belong to one.
const unannouncedFile = "unannounced.json"

type versionRef struct {
	Path   string `json:"path"`
	Vector vector `json:"vector"`
}

func (f *Folder) saveUnannounced() error {
	announced, _, err := f.db.announced()
	if err != nil {
		return err
	}

	var first versionRef
	err = f.db.versionsAfter(announced, func(v record, _ uint64) error {
		first = versionRef{Path: v.Path, Vector: v.Vector}
		return fs.SkipAll
	})
	if !errors.Is(err, fs.SkipAll) {
		return err
	}
	return appstate.WriteJSON(f.stateDir, unannouncedFile, first)
}

func (f *Folder) restoreUnannounced() error {
	first := appstate.ReadOptional[*versionRef](f.stateDir, unannouncedFile, nil)
	if first == nil {
		return nil
	}

	err := f.db.versions(first.Path, func(v record, seq uint64) error {
		if !maps.Equal(v.Vector, first.Vector) {
			return nil
		}
		return f.db.exec("UPDATE folder SET announced = min(announced, ?)", seq-1)
	})
	if err != nil {
		return err
	}
	return appstate.Remove(filepath.Join(f.stateDir, unannouncedFile))
}

// DismissMassChanges ends the announcement of the mass changes so far. It works during a sync,
// whose status follows at the next pass.
func DismissMassChanges(data, dir string) error {
	x, _, err := openState(StateDir(data, dir), dir)
	if err != nil {
		return err
	}
	defer x.Close()

	cursor, err := x.cursor()
	if err != nil {
		return err
	}
	return x.setAnnounced(cursor.Seq)
}
