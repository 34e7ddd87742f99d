package foldersync

import (
	"context"
	"maps"
	"math"
	"path/filepath"
	"slices"

	"hearth/internal/data/appstate"
)

// joiningFile is in the state directory from the start of a join until [Folder.endJoin].
// A copy of the folder joins with its index, which can be as old as the copy.
const joiningFile = "joining.json"

func (f *Folder) beginJoin() error {
	f.joining = true
	f.deletions.forget()
	return appstate.WriteJSON(f.stateDir, joiningFile, true)
}

// joinPosition returns the last position of the log that is older than the join.
func (f *Folder) joinPosition() uint64 {
	if f.joining {
		return math.MaxUint64
	}
	return f.db.joined
}

// endJoin ends a join at the current position. It must follow loadRules, which needs the earlier position.
// The join goes on while a path cannot make way, because that path would win afterwards.
func (f *Folder) endJoin(ctx context.Context, m *merger) error {
	if !f.joining {
		return nil
	}

	if err := m.yieldToFormerHeads(ctx); err != nil {
		return err
	}
	if err := m.moveDirectoriesAside(); err != nil || len(m.inTheWay) > 0 {
		return err
	}
	if err := f.db.rejoin(); err != nil {
		return err
	}

	f.joining = false
	return appstate.Remove(filepath.Join(f.stateDir, joiningFile))
}

// Preview describes the stream that a folder is about to join.
type Preview struct {
	Files     int
	Bytes     int64
	Shared    int      // of these files, those whose path also exists in the folder
	Computers []string // that wrote the current versions, sorted; untrusted text

	Elsewhere *Remembered // another folder of the data folder that syncs the stream, or nil

	Listing Listing
}

// confirmJoin reads the log and calls [Options.Confirm]. The first pass continues from there.
func (f *Folder) confirmJoin(ctx context.Context) error {
	if f.options.Confirm == nil {
		return nil
	}

	r := f.newReplica()
	r.onPull = func() {} // Open reports no status
	if err := r.pull(ctx); err != nil {
		return err
	}
	f.previewed = r

	t, err := openTree(f.options.Dir, f.db.sizeLimit(), nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	p := Preview{Elsewhere: f.findSibling()}
	computers := make(map[string]bool)
	err = f.db.heads(func(head record) error {
		computers[head.Computer] = true
		if head.Kind == kindFile {
			p.Files++
			p.Bytes += head.size()
			if at, _ := t.lookup(head.Path); at.info != nil {
				p.Shared++
			}
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}

	if p.Listing, err = listDirectories(f.db, t, f.stateDir); err != nil {
		return err
	}

	p.Computers = slices.Sorted(maps.Keys(computers))
	return f.options.Confirm(p)
}

// findSibling returns another remembered folder that syncs the same stream, or nil.
func (f *Folder) findSibling() *Remembered {
	list, _ := List(f.options.Data) // the state directory has just been created there
	found, _ := readMarker(f.options.Dir)
	for _, r := range list {
		itself := r.state == f.stateDir || r.Dir == "" && r.device == found.Device // moved before its path was recorded
		if itself || r.Stream != f.options.Stream {
			continue
		}
		if r.Dir == "" || !f.hasOtherIdentity(r.Dir) {
			return &r
		}
	}
	return nil
}

// hasOtherIdentity reports whether dir is known to sync a stream of the same name on another relay.
func (f *Folder) hasOtherIdentity(dir string) bool {
	x, _, err := openHistory(f.options.Data, dir)
	if err != nil {
		return false
	}
	defer x.Close()

	theirs, _ := x.cursor()
	ours, _ := f.db.cursor()
	return theirs.Seq > 0 && ours.Seq > 0 && theirs.Stream != ours.Stream
}
