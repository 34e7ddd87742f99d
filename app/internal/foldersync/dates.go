package foldersync

import (
	"context"
	"maps"
	"path"
	"slices"
	"time"
)

// dirDates lists the directories whose modification time a round may have to send or set. A
// directory's time travels only with a change within it, because scratch files change it too.
type dirDates struct {
	changed  map[string]bool // they hold a local change
	sent     map[string]bool // they have a version only for their time
	received map[string]bool // they hold a received change, or have a new head
}

func newDirDates() dirDates {
	return dirDates{changed: make(map[string]bool), sent: make(map[string]bool), received: make(map[string]bool)}
}

// receive notes an applied head.
func (d dirDates) receive(head record) {
	if head.Kind == kindDir {
		d.received[head.Path] = true
	}
	if head.Run != 0 { // earlier releases send no time for the parent
		d.received[path.Dir(head.Path)] = true
	}
}

// touched reports whether a file's modification time, or a path's privacy, has changed since it matched its base.
func (l local) touched(f fileState) bool {
	dated := l.Modified != f.modified
	if f.modified == 0 { // the file may never have had the base's time, or only a rounded one
		dated = f.stamp != stampUnknown && l.stamp != f.stamp && time.Duration(l.Modified-f.base.Modified).Abs() > timestampTick
	}
	return l.Kind == kindFile && dated || l.Kind == f.base.Kind && l.Privacy != f.base.Privacy
}

// adopt makes a head with the content of l its base, and gives l the head's time.
func (r *round) adopt(l local, f fileState) {
	state := l.syncedAs(f.head)
	if isNew := !maps.Equal(f.head.Vector, f.base.Vector); isNew && l.Kind == kindDir {
		r.batch.dates.received[l.Path] = true
	} else if isNew && l.Kind == kindFile && l.Modified != f.head.Modified {
		r.tree.setModified(l.disk, f.head.Modified)
		if info, err := r.tree.root.Lstat(l.disk); err == nil && info.ModTime().UnixNano() != l.Modified {
			state.modified = info.ModTime().UnixNano()
			state.stamp = stampUnknown // a write may have come between
			r.status.Received++
		}
	}
	r.batch.bases = append(r.batch.bases, state)
}

// dateDirectories sends and sets the times of directories, once their files are in place.
func (r *round) dateDirectories(ctx context.Context) error {
	names := slices.Collect(maps.Keys(r.batch.dates.changed))
	names = slices.AppendSeq(names, maps.Keys(r.batch.dates.received))
	slices.Sort(names)
	changed := maps.Clone(r.batch.dates.changed)

	for _, name := range slices.Compact(names) {
		f, err := r.index.file(name)
		if err != nil {
			return err
		}
		if f.head.Kind != kindDir || f.base.Vector.after(f.head.Vector) {
			continue
		}

		l, _ := r.tree.stat(name) // the next scan reports a failure
		switch {
		case l.Kind != kindDir || l.Modified == f.head.Modified:
		case changed[name] && maps.Equal(f.head.Vector, f.base.Vector):
			r.batch.dates.sent[name] = true
			if err := r.uploadChange(ctx, r.withModes(l, f), f); err != nil {
				return err
			}
		case r.batch.dates.received[name] && f.head.Modified != 0:
			r.tree.setModified(l.disk, f.head.Modified)
		}
	}
	return nil
}
