package foldersync

import (
	"maps"
	"math"
	"path"
	"time"
)

// returnPeriod is how long before this device's newest version a deletion counts as recent. It
// covers a move that is interrupted and continued on the next weekend.
const returnPeriod = 7 * 24 * time.Hour

// ownDeletions knows which paths return to the other computers if a copy of the folder has them.
//
// A move to another disk takes one file after the other, and a running sync sends each as a deletion
// until the marker has gone too. These deletions look like the user's, so all recent
// deletions of this device are undone. An old backup brings them back too, which is the lesser harm.
// A plain join has a new device, and so no such deletions.
type ownDeletions struct {
	recent   map[string]deletion // by path; nil until the log has been read
	returned map[string]bool     // the paths that no notice has counted yet
}

// deletion is a head that has deleted a path.
type deletion struct {
	vector vector
	last   record // the version that it has replaced
	twin   string // if set, the deletion was a rename, unless the folder also has the file at this path
}

// find reports whether head is a deletion that may be undone. joined is the join's position.
func (o *ownDeletions) find(x *index, head record, device, joined uint64) (d deletion, found bool, err error) {
	if head.Vector[device] == 0 {
		return deletion{}, false, nil
	}

	if o.recent == nil {
		t, err := x.readTimeline("seq <= ?", min(joined, math.MaxInt64))
		if err != nil {
			return deletion{}, false, err
		}
		o.recent = recentDeletions(t, device)
		o.returned = make(map[string]bool)
	}

	d = o.recent[head.Path]
	return d, maps.Equal(d.vector, head.Vector), nil
}

// forget makes find read the log again, for a new join's position.
func (o *ownDeletions) forget() { *o = ownDeletions{} }

// takeReturned counts the files that have returned since the last call.
func (o *ownDeletions) takeReturned(x *index) (files int, err error) {
	for name := range o.returned {
		f, err := x.file(name)
		if err != nil {
			return 0, err
		}
		if f.head.Kind == kindFile {
			files++
		}
	}
	clear(o.returned)
	return files, nil
}

// recentDeletions returns the heads with which device has lately deleted a path, other than by a rename.
func recentDeletions(t *timeline, device uint64) map[string]deletion {
	var newest int64
	newNames := make(map[*step]*step) // by the versions that they continue
	for _, s := range t.steps {
		if s.from != nil {
			newNames[s.from] = s
		}
		if s.device() == device {
			newest = max(newest, s.Synced)
		}
	}
	newest = min(newest, time.Now().Unix()) // the clock may once have been ahead
	since := time.Unix(newest, 0).Add(-returnPeriod).Unix()

	renamed := make(map[*change]map[string]bool)
	recent := make(map[string]deletion)
	for name, s := range t.heads {
		isRecent := s.Kind == kindNone && s.Synced >= since && s.device() == device
		if !isRecent {
			continue
		}

		// A duplicate that was made shortly before a move belongs to the same change, and looks like a new name.
		d := deletion{vector: s.Vector, last: s.previous.record}
		if s.renamed {
			if newNames[s.previous].Synced == s.Synced {
				continue
			}
			d.twin = newNames[s.previous].Path
		}

		if renamed[s.change] == nil {
			renamed[s.change] = renamedDirs(s.change)
		}
		if len(s.previous.Chunks) > 0 || !covers(renamed[s.change], name) {
			recent[name] = d
		}
	}
	return recent
}

// renamedDirs returns the directories that c deletes, and whose files it moves to a new directory.
// Empty files and directories have no content that would show their own rename.
func renamedDirs(c *change) map[string]bool {
	deleted := make(map[string]bool)
	created := make(map[string]bool)
	for _, s := range c.steps {
		deleted[s.Path] = s.previous.Kind == kindDir && s.Kind != kindDir
		created[s.Path] = s.previous.Kind != kindDir && s.Kind == kindDir
	}

	renamed := make(map[string]bool)
	for _, s := range c.steps {
		if s.from == nil {
			continue
		}

		from := s.from.Path
		to := s.Path
		for from != "." && path.Base(from) == path.Base(to) {
			from = path.Dir(from)
			to = path.Dir(to)
			if deleted[from] && created[to] {
				renamed[from] = true
			}
		}
	}
	return renamed
}
