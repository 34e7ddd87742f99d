package foldersync

import (
	"context"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"time"
)

// maxKeptFor limits the files that a namesake waits for, so that its row can be decoded. A namesake
// of more files stays.
const maxKeptFor = 100_000

// keptNamesake is a file whose deletion this computer has overridden after a restore. It also decodes
// as a [formerHead]; see namesakeID.
type keptNamesake struct {
	Version [1]record       `cbor:"1,keyasint"`           // overrides the deletion
	For     map[hash]record `cbor:"3,keyasint"`           // the former heads that it may have become, by ID
	Dirs    []string        `cbor:"4,keyasint,omitempty"` // the deleted directories that return with it
}

// namesakes keeps deleted files while they may be all that is left of a former head; see [ancestry].
//
// That is a guess, so it ends when the relay can return every file that a namesake was kept for. The
// deletion is then repeated, unless somebody has changed the namesake. Like any deletion, it loses
// against a concurrent edit, and leaves the content in the history.
type namesakes struct {
	log     *replica
	kept    map[string]*keptNamesake // by path
	added   map[string]bool          // the paths whose versions keep has added
	changed bool                     // kept differs from the index
}

func loadNamesakes(log *replica) (*namesakes, error) {
	kept, err := log.index.keptNamesakes()
	return &namesakes{log: log, kept: kept, added: make(map[string]bool)}, err
}

// save must precede the sending of the versions, so that a crash loses no reason for keeping a file.
func (n *namesakes) save() error {
	if !n.changed {
		return nil
	}
	return n.log.index.setKeptNamesakes(n.kept)
}

// keep adds versions to w that override the deletions of the namesakes of h, unless the log has a
// file at the path of h.
func (n *namesakes) keep(h formerHead, w *entryWriter) error {
	own, err := n.log.index.file(h.head().Path)
	if err != nil || own.head.Kind == kindFile {
		return err
	}

	id := h.head().id()
	for _, deletion := range h.Namesakes {
		if err := n.override(deletion, w); err != nil {
			return err
		}

		k := n.kept[deletion.Path]
		if k == nil || k.For[id].Vector != nil {
			continue
		}

		k.For[id] = h.head()
		n.changed = true
		if len(k.For) > maxKeptFor {
			delete(n.kept, deletion.Path)
		}
	}
	return nil
}

// override adds a version to w that keeps a file, if the log has yet to get its deletion.
func (n *namesakes) override(deletion record, w *entryWriter) error {
	x := n.log.index
	f, err := x.file(deletion.Path)
	if err != nil {
		return err
	}

	v := f.head
	if v.Kind != kindFile || n.added[v.Path] || !deletion.Vector.after(v.Vector) {
		return nil
	}

	purged, err := x.isPurged(v)
	if err != nil || purged {
		return err
	}

	k := n.kept[v.Path] // exists after a crash or a second restore
	if k == nil {
		dirs, err := deletedParents(x, v.Path)
		if err != nil {
			return err
		}
		k = &keptNamesake{For: make(map[hash]record), Dirs: dirs}
	}

	v.Vector = successor(deletion.Vector, k.Version[0].Vector, rand.Uint64()) //nolint:gosec // unique, not secret
	v.Previous = 0
	v.Restored = true
	w.addRecord(v)

	k.Version[0] = v
	n.kept[v.Path] = k
	n.added[v.Path] = true
	n.changed = true
	return nil
}

// deletedParents returns the directories above a path whose deletions this computer has applied.
func deletedParents(x *index, name string) (dirs []string, err error) {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		f, err := x.file(dir)
		if err != nil || f.base.Kind != kindNone || f.base.Vector == nil {
			return dirs, err
		}
		dirs = append(dirs, dir)
	}
	return dirs, nil
}

// release adds deletions to w for the namesakes that are no longer needed, and for the directories
// that have returned only with them.
func (n *namesakes) release(ctx context.Context, w *entryWriter, by author) error {
	if w.records > 0 { // the index does not show these versions yet
		return nil
	}

	unneeded, err := n.unneeded(ctx)
	if err != nil {
		return err
	}

	// With a device of its own, a deletion cannot be taken for a descendant of an unsent edit.
	device := rand.Uint64() //nolint:gosec // unique, not secret
	now := time.Now().Unix()
	deleted := make(map[string]bool)
	remove := func(head record) {
		w.addRecord(record{Path: head.Path, Vector: successor(head.Vector, nil, device), Synced: now, Computer: by.computer, Run: by.run})
		deleted[head.Path] = true
	}

	var dirs []string
	for _, k := range unneeded {
		remove(k.Version[0])
		dirs = append(dirs, k.Dirs...)
	}

	slices.Sort(dirs)
	for _, dir := range slices.Backward(slices.Compact(dirs)) {
		f, err := n.log.index.file(dir)
		if err != nil {
			return err
		}

		empty, err := n.log.index.isEmptyWithout(dir, deleted)
		if err != nil {
			return err
		}
		if empty && f.head.Kind == kindDir {
			remove(f.head)
		}
	}
	return nil
}

// unneeded returns the namesakes that are still heads, and whose files have all arrived. It forgets
// the namesakes that were changed or deleted.
func (n *namesakes) unneeded(ctx context.Context) (list []*keptNamesake, err error) {
	for _, name := range slices.Sorted(maps.Keys(n.kept)) {
		k := n.kept[name]
		f, err := n.log.index.file(name)
		if err != nil {
			return nil, err
		}

		if !k.Version[0].Vector.includes(f.head.Vector) {
			delete(n.kept, name)
			n.changed = true
		}
		if !maps.Equal(k.Version[0].Vector, f.head.Vector) {
			continue
		}

		arrived, err := n.haveArrived(ctx, k.For)
		if err != nil {
			return nil, err
		}
		if arrived {
			list = append(list, k)
		}
	}
	return list, nil
}

// haveArrived reports whether all files are in the folder again, and the relay can return them now.
func (n *namesakes) haveArrived(ctx context.Context, files map[hash]record) (bool, error) {
	var hashes []hash
	for _, v := range files {
		current, found, err := currentContent(n.log.index, v)
		if err != nil || !found {
			return false, err
		}
		for _, c := range current {
			hashes = append(hashes, c.Hash)
		}
	}

	if err := n.log.examine(ctx, hashes); err != nil {
		return false, err
	}
	return !slices.ContainsFunc(hashes, func(h hash) bool { return n.log.evidence.chunks[h] != stored }), nil
}

// currentContent returns the chunks of the head that continues the file v: v itself, a later edit, or
// the same content under another name. A deletion does not count, because it may be half of a rename
// whose content is missing.
func currentContent(x *index, v record) (chunks []chunk, found bool, err error) {
	f, err := x.file(v.Path)
	if err != nil {
		return nil, false, err
	}
	if f.head.Kind == kindFile && f.head.Lost == nil && f.head.Vector.includes(v.Vector) {
		return f.head.Chunks, true, nil
	}

	if len(v.Chunks) > 0 {
		found, err = x.isCurrent(v)
	}
	return v.Chunks, found, err
}
