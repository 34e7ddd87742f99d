package foldersync

import "context"

// Extent says how much of a folder's stream a backup needs to hold some files of this computer.
type Extent struct {
	Stream   string
	Position uint64 // of the last entry with a current version of the files; 0 if the relay has none
	Unsent   bool   // a file is new or has changed since the last sync
}

// FindExtent describes the files that [Folder.LeaveOff] would delete in dirs, as of the last sync.
// It compares sizes and times. It needs no relay, and works during a sync.
func FindExtent(ctx context.Context, data, dir string, dirs []string) (e Extent, err error) {
	err = withTree(data, dir, func(x *index, t *tree) error {
		rules := &ignoreRules{leaving: dirs}
		if _, err := rules.load(t, t.state); err != nil {
			return err
		}

		e, err = findExtent(ctx, x, rules, dirs)
		return err
	})
	e.Stream = SavedStream(StateDir(data, dir))
	return e, err
}

// findExtent leaves [Extent.Stream] empty.
func findExtent(ctx context.Context, x *index, rules *ignoreRules, dirs []string) (e Extent, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	w := walker{
		tree: rules.tree, ignore: rules,
		visit: func(name string, at location) {
			if err := e.add(x, name, at); err != nil {
				cancel(err)
			}
		},
		skip:    func(string, error) {},
		ignored: func(string, location) {},
	}

	for _, dir := range dirs {
		at, err := w.tree.lookup(dir)
		if err != nil {
			return Extent{}, err
		}
		if at.info != nil {
			w.walk(ctx, dir, at)
		}
	}
	return e, context.Cause(ctx)
}

// add includes a path that exists here.
func (e *Extent) add(x *index, name string, at location) error {
	if at.info.IsDir() {
		return nil
	}

	f, err := x.file(name)
	if err != nil {
		return err
	}
	if f.head.Kind != kindFile {
		e.Unsent = true
		return nil
	}

	touched := f.modified != 0 && f.modified != clampedNanos(at.info.ModTime())
	if touched || f.head.size() != at.info.Size() {
		e.Unsent = true
	}
	return x.versions(name, func(_ record, seq uint64) error {
		e.Position = max(e.Position, seq)
		return nil
	})
}
