package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/escape"
)

const (
	// historyWait is the time that a sync gets to upload content before a phone destroys it.
	historyWait = 2 * time.Second
	historyPoll = 20 * time.Millisecond
)

// findSource returns a path that is to be moved or deleted, and its contents.
func (v *view) findSource(name string, c Condition) (local, []local, error) {
	l, err := v.findExisting(name)
	if err != nil {
		return l, nil, err
	}
	if err := c.check(l); err != nil {
		return l, nil, err
	}

	files, err := v.contents(l)
	return l, files, err
}

// contents returns l and all paths within it, children first. It fails if l has a file that phones
// do not see, or if another computer has a path there that this computer lacks. It leaves out a NAS's
// thumbnails, which are moved or deleted with their directory.
func (v *view) contents(l local) ([]local, error) {
	if l.Path == "." {
		return nil, fmt.Errorf("%w: it is the folder itself", ErrForbidden)
	}
	if l.Kind == kindFile {
		if err := v.tree.checkDatabase(l); err != nil {
			return nil, err
		}
		return []local{l}, v.tree.checkMovable(l)
	}

	children, hidden, err := v.list(l)
	if err != nil {
		return nil, err
	}

	hidden = slices.DeleteFunc(hidden, func(name string) bool { return errors.Is(v.rules.checkWithinNAS(name, true), errThumbnails) })
	if len(hidden) > 0 {
		return nil, fmt.Errorf("%w: %s holds files that are not synced, or are being written", ErrForbidden, escape.Quote(l.Path))
	}
	if err := v.checkComplete(l.Path, children, nil); err != nil {
		return nil, err
	}

	var all []local
	for _, child := range children {
		below, err := v.contents(child)
		if err != nil {
			return nil, err
		}
		all = append(all, below...)
	}
	return append(all, l), nil
}

// hash adds the chunks to a file.
func (v *view) hash(ctx context.Context, l local) (_ local, err error) {
	l.Chunks, err = v.tree.split(l, func(chunk, []byte) error { return ctx.Err() })
	return l, err
}

// isScratch reports whether the file at name is served although it does not sync.
func (v *view) isScratch(name string) bool {
	return errors.Is(v.rules.scope(path.Dir(name)).checkDefaults(firstOriginal(name), false), errIgnored)
}

// isSaved reports whether the history holds the content of l. If it does not, a phone's change
// keeps l as a conflict copy.
//
// Unlike [replica.custodyOf], it trusts the index and does not ask the relay, because phones also use
// a folder that is paused, offline or locked. It therefore cannot see that the relay has lost a blob.
func (v *view) isSaved(l local) (bool, error) {
	logged, err := v.index.hasVersion(l.Path, l.sameContent)
	if err != nil || !logged {
		return false, err
	}

	purged, err := v.index.isPurged(l.record)
	if err != nil || purged {
		return false, err
	}
	return v.index.hasChunks(l.record, nil)
}

// isDisposable reports whether l never becomes a conflict copy: it is missing, a directory, empty or a scratch file.
func (v *view) isDisposable(l local) bool {
	return l.Kind != kindFile || l.info.Size() == 0 || v.isScratch(l.Path)
}

// findKept returns the files, by path, that a change must keep as conflict copies: the files of
// which the app has another version, and the files that the history lacks.
func (v *view) findKept(ctx context.Context, seen *Seen, files ...local) (map[string]local, error) {
	unseen := make(map[string]local)
	var others []local
	for _, l := range files {
		if v.isDisposable(l) || !seen.isOutdated(v.tree.root.Name(), l.Path, v.describe(l, l.info)) {
			others = append(others, l)
			continue
		}

		l, err := v.hash(ctx, l)
		if err != nil {
			return nil, err
		}
		l.Computer = Options{}.computer()
		unseen[l.Path] = l
	}

	kept, err := v.awaitHistory(ctx, others...)
	if err != nil {
		return nil, err
	}
	maps.Copy(kept, unseen)
	return kept, nil
}

// awaitHistory returns the files, by path, that the history still lacks after historyWait. It leaves
// out scratch files and empty ones. It fails for a single conflict copy, or each retry would add another.
func (v *view) awaitHistory(ctx context.Context, files ...local) (map[string]local, error) {
	unsaved := make(map[string]local)
	patience := v.patience
	for _, l := range files {
		if v.isDisposable(l) {
			continue
		}

		if l.info.Size() > growingSize && reliableStamp(l.info) == stampUnknown {
			patience = v.patience + timestampTick // the sync waits for it to stop changing
		}

		l, err := v.hash(ctx, l)
		if err != nil {
			return nil, err
		}
		l.Computer = Options{}.computer()
		unsaved[l.Path] = l
	}

	wakeSync := sync.OnceFunc(func() { requestScan(v.stateDir) })
	for deadline := time.Now().Add(patience); ; time.Sleep(historyPoll) {
		for name, l := range unsaved {
			saved, err := v.isSaved(l)
			if err != nil {
				return nil, err
			}
			if saved {
				delete(unsaved, name)
			}
		}

		if len(unsaved) == 0 || time.Now().After(deadline) || ctx.Err() != nil {
			break
		}
		wakeSync()
	}

	for name := range unsaved {
		if len(files) == 1 && conflictOriginal(name) != name {
			return nil, fmt.Errorf("%w; wait until %s has synced, or delete it on the computer", ErrUnsavedCopy, escape.Quote(name))
		}
	}
	return unsaved, ctx.Err()
}

// change calls do under the lock if ctx has not ended and files are unchanged, and makes the result durable.
func (v *view) change(ctx context.Context, files []local, do func() error) error {
	unlock, err := lockChanges(v.stateDir, os.O_CREATE)
	if err != nil {
		return err
	}

	err = ctx.Err()
	for _, l := range files {
		err = cmp.Or(err, v.tree.checkStamp(l))
	}
	if err == nil {
		err = do()
	}

	unlock()
	return cmp.Or(err, v.tree.syncDirs())
}

// remove deletes files in their order. The files from findKept become or stay conflict copies, and
// keep their directories.
func (v *view) remove(ctx context.Context, files []local, seen *Seen) error {
	for _, l := range files { // before the first deletion, so that a directory stays whole
		if err := v.tree.checkClosed(l); err != nil {
			return err
		}
	}

	kept, err := v.findKept(ctx, seen, files...)
	if err != nil {
		return err
	}

	return v.change(ctx, files, func() (err error) {
		for _, l := range files {
			switch hashed, isKept := kept[l.Path]; {
			case l.Kind == kindDir:
				_, err = removeCaches(v.tree, &v.rules, l)
				if err == nil {
					err = v.tree.remove(l)
				}
			case !isKept:
				err = v.tree.remove(l)
			case len(files) == 1, conflictOriginal(l.Path) == l.Path:
				_, err = v.tree.moveAside(hashed)
			default:
				continue
			}

			isOccupied := l.Kind == kindDir && errors.Is(err, fs.ErrExist)
			if err != nil && !isOccupied {
				return err
			}
		}
		return nil
	})
}

// replace renames source to target. It first copies what would be lost, so that target never vanishes.
func (v *view) replace(ctx context.Context, source, target local, seen *Seen) error {
	doomed, err := v.findDoomed(ctx, source, target)
	if err != nil {
		return err
	}

	kept, err := v.findKept(ctx, seen, doomed)
	if err != nil {
		return err
	}

	return v.change(ctx, []local{source, target}, func() (err error) {
		var copied string
		if l, ok := kept[doomed.Path]; ok {
			copied, err = v.copyAside(l)
		}
		if err == nil {
			_, err = v.tree.replaceTarget(&stagedFile{target: target, temp: source.disk, source: &source})
		}
		if err != nil && copied != "" && v.tree.checkStamp(doomed) == nil {
			_ = v.tree.root.Remove(copied) // a leftover loses nothing
		}
		return err
	})
}

// changeCase renames l to a name that the disk takes for its own.
func (v *view) changeCase(ctx context.Context, l, next local) error {
	err := v.change(ctx, []local{l}, func() error { return failFile(l.Path, v.tree.rename(l.disk, next.disk)) })
	if err != nil {
		return err
	}

	clear(v.tree.dirs)
	_, err = v.findTarget(next.Path, l.Kind == kindDir) // some systems ignore such a rename
	return err
}

// findDoomed returns the file, if any, whose content no longer syncs once source is renamed to target.
func (v *view) findDoomed(ctx context.Context, source, target local) (_ local, err error) {
	if source.Kind == kindFile && v.isScratch(target.Path) {
		return source, nil
	}
	if target.Kind != kindFile || source.info.Size() != target.info.Size() {
		return target, nil
	}

	// An app repeats an upload whose answer was lost.
	if source, err = v.hash(ctx, source); err != nil {
		return local{}, err
	}
	if target, err = v.hash(ctx, target); err != nil || source.sameContent(target.record) {
		return local{}, err
	}
	return target, nil
}

// copyAside makes a durable conflict copy of l, unless there is one. It returns a new copy's path on disk.
func (v *view) copyAside(l local) (string, error) {
	t := v.tree
	l.record = t.widen(l)
	to, err := t.conflictCopy(l.record)
	if err != nil || to.Kind == kindFile {
		return "", err
	}

	from, err := t.root.Open(l.disk)
	if err != nil {
		return "", failFile(l.Path, err)
	}
	defer from.Close()

	s := stage(l.record, to)
	release := pinTemp(s.temp)
	defer release()
	defer t.discard(s)

	t.former[to.Path] = l.location
	file, err := t.createTemp(s)
	if err != nil {
		return "", err
	}

	_, err = io.Copy(file, from)
	s.err = cmp.Or(err, file.Close())
	t.syncStaged(s)
	if _, err := t.replaceTarget(s); err != nil {
		return "", err
	}
	return to.disk, t.syncDirs()
}
