package foldersync

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"time"
)

// After a restore of the relay, a computer sends its deletions again, and some of those are the old
// names of renamed files. The new names must return too, even if this computer leaves them off. So
// the index keeps such heads, and a replay logs them again once the relay has their content.

// formerHead is a head from before a restore or a move.
type formerHead struct {
	Versions  []record `cbor:"1,keyasint"`           // the head, and then the file's earlier contents, newest first
	Namesakes []record `cbor:"2,keyasint,omitempty"` // deletions of the files that may have become this file
}

func (h formerHead) head() record { return h.Versions[0] }

// replaySchedule keeps a running sync from examining the former heads in every pass.
type replaySchedule struct {
	position uint64 // of the log at the last replay
	time     time.Time
	searched bool // the earlier streams, for content
}

// unsyncedHeads returns the heads that this computer cannot send from its own files, and the files
// among them whose content it lacks.
func unsyncedHeads(x *index, t *tree, state string) (heads []formerHead, absent []record, err error) {
	var rules ignoreRules
	_, _ = rules.load(t, state) // damaged rules exclude everything

	var unsynced []record
	err = x.heads(func(head record) error {
		f, err := x.file(head.Path)
		if err != nil {
			return err
		}

		if head.Kind == kindNone {
			// A file that was given up as lost is welcome back. A copy of the folder has no base for a deleted file.
			if head.Lost == nil && (rules.match(head.Path, false) || f.base.Vector == nil) {
				unsynced = append(unsynced, head)
			}
			return nil
		}

		l, unreadable := t.stat(head.Path)
		skipped := unreadable != nil || f.stamp == stampHidden || rules.excludes(head)
		if skipped || !f.hasApplied() {
			unsynced = append(unsynced, head)
		}

		received := f.hasApplied() || head.sameContent(f.base)
		vanished := skipped && l.info == nil
		if head.Kind == kindFile && (!received || vanished) {
			absent = append(absent, head)
		}
		return nil
	})
	if err != nil || len(unsynced) == 0 {
		return nil, nil, err
	}

	history, err := x.timeline()
	if err != nil {
		return nil, nil, err
	}

	a := newAncestry(history)
	for _, head := range unsynced {
		heads = append(heads, formerHead{Versions: a.withFallbacks(head), Namesakes: a.namesakes(head.Path)})
	}
	return heads, absent, nil
}

// candidates returns the versions of h that the folder would gain, best first.
func (h formerHead) candidates(x *index) (versions []record, err error) {
	f, err := x.file(h.head().Path)
	if err != nil {
		return nil, err
	}

	for i, v := range h.Versions {
		purged, err := x.isPurged(v)
		switch {
		case err != nil || purged:
			return versions, err
		case v.Vector.after(f.head.Vector):
			versions = append(versions, v)
		case i == 0 && v.Kind == kindFile:
			return conflictVersion(x, v, f.head)
		}
	}
	return versions, nil
}

// conflictVersion returns v as a conflict copy, because head has taken its name meanwhile. It
// returns nothing if head derives from the content of v, or if the folder has had such a copy.
func conflictVersion(x *index, v, head record) ([]record, error) {
	known, err := derivesFromContent(x, head, v)
	if err != nil || known {
		return nil, err
	}

	for n := 1; ; n++ {
		name := conflictName(v, n)
		f, err := x.file(name)
		if err != nil || len(name) > maxPath {
			return nil, err
		}
		if f.head.Vector == nil {
			return []record{asNewFile(v, name)}, nil
		}

		copied, err := derivesFromContent(x, f.head, v)
		if err != nil || copied {
			return nil, err
		}
	}
}

// derivesFromContent reports whether head or one of its ancestors has the content of v.
func derivesFromContent(x *index, head, v record) (bool, error) {
	return x.hasVersion(head.Path, func(r record) bool { return r.sameContent(v) && head.Vector.includes(r.Vector) })
}

// asNewFile returns v as the first version of another path. With its old vector, it could pass for a
// descendant of a file that the relay has lost there. All computers derive the same new vector.
func asNewFile(v record, name string) record {
	id := v.id()
	device := binary.BigEndian.Uint64(id[:])
	counter := slices.Max(slices.Collect(maps.Values(v.Vector)))

	v.Path = name
	v.Vector = vector{device: counter}
	v.Previous = 0
	return v
}

// replay adds the best version of h whose chunks exist to w. It returns the better versions.
func (h formerHead) replay(x *index, w *entryWriter, kept *namesakes) (lacking []record, err error) {
	versions, err := h.candidates(x)
	if err != nil || len(versions) == 0 {
		return nil, err
	}

	for i, v := range versions {
		exists, err := x.hasChunks(v, nil)
		if err != nil {
			return nil, err
		}
		if !exists {
			continue
		}

		if v.Path != h.head().Path {
			w.addRecord(h.head()) // stays in the history, like the loser of any race
		}
		w.addRecord(v)
		return versions[:i], nil
	}
	return versions, kept.keep(h, w)
}

// copyEarlier uploads, for each file, the first of its versions that an earlier stream holds.
func copyEarlier(ctx context.Context, o Options, log *replica, files [][]record) (err error) {
	a, err := openRetiredContent(ctx, o, log, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, a.Close()) }()

	bySource := make(map[*replica][]record)
	for _, versions := range files {
		for _, v := range versions {
			source, err := a.find(ctx, v)
			if err != nil {
				return err
			}
			if source != nil {
				bySource[source] = append(bySource[source], v)
				break
			}
		}
	}

	for source, versions := range bySource {
		if err := log.uploadFrom(ctx, source, versions, func(_, _ int64) {}); err != nil {
			return err
		}
	}
	return nil
}
