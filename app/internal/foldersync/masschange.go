package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"hearth/app/internal/appstate"
	"hearth/internal/admin"
)

const (
	// A burst is a mass change if it replaces massFiles files, or half of the folder and at
	// least minMassFiles.
	massFiles    = 50
	minMassFiles = 5

	// burstPause is the time in seconds that ends a burst.
	burstPause = 120

	// burstPatience is how long a burst is expected to continue. It allows for a wrong clock.
	burstPatience = time.Hour
)

// burst is a series of deletions and overwrites by one computer. It can span changes, because a
// running sync can see a file twice while a program overwrites it.
type burst struct {
	first, last *step
	lost        map[string]*loss // by path, while the content has not returned
}

// loss is what a burst has done to a file.
type loss struct {
	content record
	deleted bool
}

// bursts returns the bursts after a position.
func (t *timeline) bursts(after uint64) (bursts []*burst) {
	open := make(map[uint64]*burst)     // by device, because computers can share a name
	losers := make(map[string][]*burst) // by path
	for _, s := range t.steps {
		returns := false
		for _, b := range losers[s.Path] {
			if l := b.lost[s.Path]; l != nil && (s.Restored || s.sameContent(l.content)) {
				delete(b.lost, s.Path)
				returns = true
			}
		}
		if s.seq <= after || s.Restored || returns || len(s.previous.Chunks) == 0 || s.sameContent(s.previous.record) {
			continue
		}

		b := open[s.device()]
		if b == nil || b.endsBefore(s) {
			b = &burst{first: s, lost: make(map[string]*loss)}
			open[s.device()] = b
			bursts = append(bursts, b)
		}

		b.last = s
		if b.lost[s.Path] == nil && !s.renamed {
			b.lost[s.Path] = &loss{content: s.previous.record}
			losers[s.Path] = append(losers[s.Path], b)
		}
		if l := b.lost[s.Path]; l != nil {
			l.deleted = s.Kind != kindFile
		}
	}
	return bursts
}

// endsBefore reports whether s starts another burst. A few edits shortly before a large change
// are ordinary work, which its undo must keep.
func (b *burst) endsBefore(s *step) bool {
	startsLarge := len(b.lost) < minMassFiles && s.change.replaced >= minMassFiles
	return s.Synced-b.last.Synced > burstPause || startsLarge && s.isApartFrom(b.last)
}

// isApartFrom reports whether a pause or a new start of the sync lies between an earlier step and s.
func (s *step) isApartFrom(earlier *step) bool {
	return s.Synced-earlier.Synced > changePause || s.Run != earlier.Run
}

// series returns the changes that an undo of first covers: all of the mass change that it starts,
// or else only itself.
func (t *timeline) series(x *index, first *change) (map[*change]bool, error) {
	series := map[*change]bool{first: true}
	rest := &timeline{steps: t.steps[first.steps[0].index:]}
	bursts := rest.bursts(0)
	i := slices.IndexFunc(bursts, func(b *burst) bool { return b.first.change == first })
	if i < 0 {
		return series, nil
	}

	b := bursts[i]
	_, mass, err := b.massChange(x)
	if !mass {
		return series, err
	}

	changes := []*change{first}
	for _, s := range t.steps[b.first.index : b.last.index+1] {
		if !series[s.change] && s.device() == b.first.device() {
			series[s.change] = true
			changes = append(changes, s.change)
		}
	}

	for _, c := range laterWork(changes) {
		delete(series, c)
	}
	return series, nil
}

// laterWork returns the last changes of a burst if they are a few edits that follow a large change
// after a pause. They are ordinary work, like those before one.
func laterWork(changes []*change) (work []*change) {
	if !slices.ContainsFunc(changes, func(c *change) bool { return c.replaced >= minMassFiles }) {
		return nil
	}

	replaced := 0
	for i := len(changes) - 1; i > 0; i-- {
		replaced += changes[i].replaced
		if replaced >= minMassFiles {
			break
		}

		previous := changes[i-1].steps
		if changes[i].steps[0].isApartFrom(previous[len(previous)-1]) {
			work = changes[i:]
		}
	}
	return work
}

// massChange describes b, and reports whether it is a mass change of the folder that x indexes.
func (b *burst) massChange(x *index) (m admin.MassChange, mass bool, err error) {
	m = admin.MassChange{Number: b.first.change.number, Time: time.Unix(b.first.Synced, 0), Computer: b.first.Computer}
	for _, l := range b.lost {
		if l.deleted {
			m.Deleted++
		} else {
			m.Changed++
		}
	}
	if len(b.lost) < minMassFiles || len(b.lost) >= massFiles {
		return m, len(b.lost) >= massFiles, nil
	}

	spared := 0 // of the files from before the burst
	err = x.heads(func(head record) error {
		if head.Kind != kindFile || b.lost[head.Path] != nil {
			return nil
		}

		older := false
		err := x.versions(head.Path, func(_ record, seq uint64) error {
			older = older || seq < b.first.change.steps[0].seq
			return nil
		})
		if err != nil {
			return err
		}

		if older {
			spared++
		}
		if spared > len(b.lost) {
			return fs.SkipAll
		}
		return nil
	})
	if errors.Is(err, fs.SkipAll) {
		return m, false, nil
	}
	return m, err == nil, err
}

// massChanges returns the mass changes after a position.
func (t *timeline) massChanges(x *index, after uint64) (found []admin.MassChange, err error) {
	for _, b := range t.bursts(after) {
		m, mass, err := b.massChange(x)
		if err != nil {
			return nil, err
		}
		if mass {
			found = append(found, m)
		}
	}
	return found, nil
}

// massWatch remembers the last search for mass changes.
type massWatch struct {
	announced, end uint64
	suspects       []admin.MassChange
}

// findMassChanges updates [Status.MassChanges]. It looks at the files with recent versions
// first. Only the whole log tells renames and the numbers of changes.
func (f *Folder) findMassChanges() error {
	if err := f.restoreUnannounced(); err != nil {
		return err
	}

	announced, end, err := f.db.announced()
	if err != nil || announced == f.mass.announced && end == f.mass.end {
		return err
	}

	recent, err := f.db.readTimeline(recentlyReplaced, announced)
	if err != nil {
		return err
	}

	suspects, err := recent.massChanges(f.db, announced)
	if err != nil {
		return err
	}

	if len(suspects) == 0 {
		f.status.MassChanges = nil
	} else if !slices.Equal(suspects, f.mass.suspects) {
		all, err := f.db.timeline()
		if err != nil {
			return err
		}
		found, err := all.massChanges(f.db, announced)
		if err != nil {
			return err
		}
		f.status.MassChanges = found
	}

	next := end
	for _, b := range recent.bursts(announced) {
		if len(f.status.MassChanges) > 0 || time.Since(time.Unix(b.last.Synced, 0)) < burstPatience {
			next = min(next, b.first.seq-1)
		}
	}

	f.mass = massWatch{announced: next, end: end, suspects: suspects}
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
	return appstate.WriteJSON(f.state, unannouncedFile, first)
}

func (f *Folder) restoreUnannounced() error {
	var first versionRef
	err := appstate.ReadJSON(f.state, unannouncedFile, &first)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrState, err)
	}

	err = f.db.versions(first.Path, func(v record, seq uint64) error {
		if !maps.Equal(v.Vector, first.Vector) {
			return nil
		}
		return f.db.exec("UPDATE folder SET announced = min(announced, ?)", seq-1)
	})
	if err != nil {
		return err
	}
	return appstate.Remove(filepath.Join(f.state, unannouncedFile))
}

// DismissMassChanges ends the announcement of the mass changes so far. It works during a sync,
// whose status follows at the next pass.
func DismissMassChanges(data, dir string) error {
	x, _, err := openHistory(data, dir)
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
