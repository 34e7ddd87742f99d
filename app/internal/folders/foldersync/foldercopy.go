package foldersync

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
)

// longComparison is the number of bytes above which the user is told that a copy is being read.
const longComparison = 1 << 30

const comparisonNotice = "the folder was moved, or replaced by a copy. Hearth reads all its files before it syncs again, " +
	"and an edit during that time can become a conflict copy"

const restoreWarning = "Do not repeat or continue a restore now: its files would replace the current versions on all computers"

// adoptCopy makes a copy of the folder join again.
//
// No date or size tells an edit from an outdated or half-restored file, so a path keeps its base only
// if it has the base's content. That base saves a conflict copy if the head is newer, and is sent
// if the relay lacks it. Every other path merges as in a join, where the head keeps the name.
//
// After a restore in place, backup is the date of the restored marker, and edits keep their bases too;
// see isEditOfBackup. Otherwise it is zero.
func (f *Folder) adoptCopy(ctx context.Context, backup time.Time) error {
	f.stopTransfers()
	f.forgetWork()
	f.queue.clearPostponed()
	f.disk = disk{}
	f.replayed = replaySchedule{} // for the former heads of compareBases

	if err := f.beginJoin(); err != nil {
		return err
	}

	t, err := openTree(f.options.Dir, f.db.sizeLimit(), f.db.chunking)
	if err != nil {
		return err
	}
	defer t.root.Close()

	kept, err := readKeptRules(f.stateDir)
	if err != nil {
		return err
	}
	if err := kept.restore(t); err != nil { // the current shared rules are downloaded first
		return err
	}

	names, size, err := f.db.listBases()
	if err != nil {
		return err
	}
	if size > longComparison {
		f.options.OnCopy(comparisonNotice)
	}

	differing := 0
	for part := range slices.Chunk(names, roundFiles) {
		files, err := compareBases(ctx, f.db, t, part, f.marker.Device, backup)
		if err != nil {
			return err
		}
		differing += files
	}

	if !backup.IsZero() {
		f.options.OnCopy(restoreNotice(differing))
	} else if differing > 0 || size > longComparison {
		f.options.OnCopy(copyNotice(differing))
	}
	return nil
}

// compareBases drops the bases whose content the paths do not have, and counts the files among them.
// A base that the log lacks becomes a former head, because another computer or the queue may have it.
func compareBases(ctx context.Context, x *index, t *tree, names []string, device uint64, backup time.Time) (files int, err error) {
	var kept []fileState
	var copied []record
	var dropped []string
	var unsent []formerHead
	for _, name := range names {
		f, err := x.file(name)
		if err != nil {
			return 0, err
		}

		l, unreadable := t.stat(name)
		if unreadable == nil && f.base.Kind == kindFile {
			l, unreadable = t.readContext(ctx, name)
		}

		edited := false
		if unreadable == nil && !backup.IsZero() {
			if edited, err = isEditOfBackup(x, l, f, backup); err != nil {
				return 0, err
			}
		}

		switch {
		case ctx.Err() != nil:
			return 0, ctx.Err()
		case edited: // the next scan finds it
		case unreadable != nil || !l.sameContent(f.base):
			dropped = append(dropped, name)
			if f.isUnsent() {
				unsent = append(unsent, formerHead{Versions: []record{f.base}})
			}
			if isDifferentFile(l, f, device) {
				files++
			}
		case f.base.Kind != kindNone:
			kept = append(kept, keepBase(t, l, f))
			copied = append(copied, f.base)
		}
	}

	t.syncPaths(copied...)

	if err := x.addFormerHeads(unsent); err != nil {
		return 0, err
	}
	return files, errors.Join(x.saveBases(kept), x.dropBases(dropped))
}

// isEditOfBackup reports whether l is an edit of its base, although an older marker has come back with
// it. That happens if the user works on a USB stick, and copies the stick back. The path must never have had
// the content. A wiped relay forgets that, so the dates must agree too: first the base, then the backup, then the edit.
func isEditOfBackup(x *index, l local, f fileState, backup time.Time) (edited bool, err error) {
	differs := l.Kind == kindFile && f.base.Kind == kindFile && !l.sameContent(f.base)
	isInOrder := f.base.Synced <= backup.Unix() && max(f.base.Modified, backup.UnixNano()) <= l.Modified
	if !differs || !isInOrder {
		return false, nil
	}

	had, err := hadContent(x, l.Path, l.record, math.MaxUint64)
	return !had, err
}

// isDifferentFile reports whether [copyNotice] counts a path that differs from its base. A file
// that this device has deleted is reported after the sync, as returned or as skipped.
func isDifferentFile(l local, f fileState, device uint64) bool {
	base := step{record: f.base, previous: noStep}
	deletedHere := base.Kind == kindNone && base.device() == device
	return f.stamp != stampHidden && !deletedHere && (base.Kind == kindFile || l.isFile())
}

// keepBase returns the row of a path with the content of its base. The copy's date and permissions
// are no changes: an interrupted restore leaves files that are private, and dated now.
func keepBase(t *tree, l local, f fileState) fileState {
	if l.access != f.access {
		f.rights = rights{access: l.access, taken: f.taken}
	}
	l.rights = f.rights
	l.inode = t.identify(l.location)

	state := l.syncedAs(f.base)
	if l.Kind == kindFile && l.Modified != f.modified {
		state = t.redate(l, f.base)
	}
	if f.stamp == stampHidden {
		state.stamp = stampHidden
	}
	return state
}

func copyNotice(files int) string {
	if files == 0 {
		return "the folder was moved, or replaced by a copy. Hearth has read it, and no synced file differs"
	}
	return "the folder was replaced by a copy with " + english.Plural(files, "missing or different file", "") +
		". Hearth downloads the current versions, and keeps the different files as conflict copies. " + restoreWarning
}

func restoreNotice(files int) string {
	if files == 0 {
		return "an older backup was put back into the folder. Hearth has read it, and no synced file is missing or outdated"
	}
	return "an older backup was put back into the folder, with " + english.Plural(files, "missing or outdated file", "") +
		". Hearth downloads the current versions, and keeps the outdated files as conflict copies. " +
		`To take all computers back instead, undo the later changes in History, or with "hearth history --undo"`
}

// reportReturned reports the files that a copy has brought back, once all are sent.
func (f *Folder) reportReturned() error {
	if f.isBusy() {
		return nil
	}

	files, err := f.deletions.takeReturned(f.db)
	if files > 0 {
		f.options.OnCopy(returnNotice(files))
	}
	return err
}

func returnNotice(files int) string {
	return "Hearth has brought back " + english.Plural(files, "file", "") +
		" that this computer had recently deleted, for example while the folder was moved. " + restoreWarning
}
