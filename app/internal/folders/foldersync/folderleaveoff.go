package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// Freed is the progress or the result of [Folder.LeaveOff].
type Freed struct {
	Files       int   // deleted on this computer
	Bytes       int64 // the size of the files
	Read, Total int64 // the bytes that are read back, and that have to be

	// Kept lists what stays on this computer and why, sorted by path. A later LeaveOff may free
	// those that are not Skipped.
	Kept []Problem
}

// LeaveOff keeps directories off this computer, and deletes nothing elsewhere. dirs are relative
// to the folder and use slashes. It syncs the folder once, without downloading into dirs, and adds
// rules to the local ignore file. It then deletes each file whose content it has read back from
// the relay, and calls progress, which may be nil. If no dir exists here, as after a join, it only
// adds the rules.
//
// It fails if it frees no byte and a file stays that is not Skipped. After any failure, dirs are
// left off only if it has freed bytes, or if they were before.
//
// Repeating it completes an interrupted call, and uploads and frees the files that are new since.
func (f *Folder) LeaveOff(ctx context.Context, dirs []string, progress func(Freed)) (Freed, error) {
	return f.LeaveOffIf(ctx, dirs, func(Extent) error { return nil }, progress)
}

// LeaveOffIf is like [Folder.LeaveOff], but calls approve between the upload and the first deletion,
// if there is a file to delete. It deletes nothing if approve fails.
func (f *Folder) LeaveOffIf(ctx context.Context, dirs []string, approve func(Extent) error, progress func(Freed)) (freed Freed, err error) {
	unreceived, present, err := f.checkLeaveOff(ctx, dirs)
	if err != nil {
		return Freed{}, err
	}

	var before []leftOffRule
	err = f.withRules(nil, func(rules *ignoreRules) error {
		before = leftOffRules(rules.localFile().text)
		return nil
	})
	if err != nil {
		return Freed{}, err
	}

	defer func() {
		if err != nil && freed.Bytes == 0 {
			err = cmp.Or(f.removeNewRules(dirs, before), err)
		}
	}()

	// The other rules follow the upload, so that a crash does not stop later uploads.
	if err := f.editRules(func(text string) string { return addRules(text, unreceived...) }); err != nil {
		return Freed{}, err
	}

	e := &eviction{reasons: make(map[string]string), progress: progress, crashPoint: f.crashPoint}
	if present {
		if err := f.syncLeaving(ctx, dirs, e); err != nil {
			return Freed{}, err
		}
		if err := f.approveExtent(ctx, dirs, approve); err != nil {
			return Freed{}, err
		}
	}

	if err := f.editRules(func(text string) string { return addRules(text, dirs...) }); err != nil {
		return Freed{}, err
	}

	err = f.withRules(dirs, func(rules *ignoreRules) error {
		e.rules = rules
		e.log = newReplica(f.db, f.client) // its cache is empty, so every chunk comes from the relay
		e.log.onVersion = f.queue.noteVersion
		return e.run(ctx, dirs)
	})
	return e.freed, err
}

// syncLeaving uploads dirs, and tells e why files were not sent.
func (f *Folder) syncLeaving(ctx context.Context, dirs []string, e *eviction) error {
	f.options.leaving = dirs
	status, err := f.Sync(ctx)
	f.options.leaving = nil
	if err != nil && !status.Downloaded {
		return err
	}

	e.refusal = err
	for _, p := range status.Problems {
		e.reasons[p.Path] = p.Message
	}
	for name, t := range f.queue.waiting {
		if errors.Is(t.blocked, errWaitMetered) {
			e.reasons[name] = "it is large, so it waits until this computer is on the home network"
		}
	}
	return nil
}

// approveExtent calls approve, unless the relay has none of the files in dirs.
func (f *Folder) approveExtent(ctx context.Context, dirs []string, approve func(Extent) error) error {
	var e Extent
	err := f.withRules(dirs, func(rules *ignoreRules) (err error) {
		e, err = findExtent(ctx, f.db, rules, dirs)
		return err
	})
	if err != nil || e.Position == 0 {
		return err
	}
	return approve(Extent{Stream: f.options.Stream, Position: e.Position}) // unsent files stay
}

// removeNewRules removes the rules for dirs that are not among before. Other new rules stay, such as for a rename.
func (f *Folder) removeNewRules(dirs []string, before []leftOffRule) error {
	isNew := func(r leftOffRule) bool {
		return slices.Contains(dirs, r.dir) && !slices.ContainsFunc(before, func(old leftOffRule) bool { return old.dir == r.dir })
	}
	if err := f.editRules(func(text string) string { return filterRules(text, isNew) }); err != nil {
		return fmt.Errorf("cannot undo the change to %s: %w", localIgnoreName, err)
	}
	return nil
}

// CheckLeaveOff reports why [Folder.LeaveOff] would refuse dirs, and whether any of them exists on
// this computer. If none does, LeaveOff deletes nothing and needs no confirmation.
func (f *Folder) CheckLeaveOff(ctx context.Context, dirs []string) (present bool, err error) {
	_, present, err = f.checkLeaveOff(ctx, dirs)
	return present, err
}

// checkLeaveOff validates dirs. It returns those that only the relay has had, and whether any exists here.
func (f *Folder) checkLeaveOff(ctx context.Context, dirs []string) (unreceived []string, present bool, err error) {
	for _, dir := range dirs {
		if err := checkLeavable(dir); err != nil {
			return nil, false, err
		}
	}

	if err := f.withRules(nil, func(rules *ignoreRules) error { return f.checkPrivate(rules, dirs) }); err != nil {
		return nil, false, err
	}

	err = f.withRules(dirs, func(rules *ignoreRules) error {
		for _, dir := range dirs {
			at, err := rules.tree.lookup(dir)
			if err != nil {
				return err
			}

			state, err := f.findDirectory(ctx, dir, at)
			if err != nil {
				return err
			}
			if state.head.Kind == kindDir && state.base.Kind == kindNone {
				unreceived = append(unreceived, dir)
			}

			if at.info != nil && rules.match(dir, true) {
				return fmt.Errorf("%s is not synced, because another rule ignores it; see %s and %s", dir, ignoreName, localIgnoreName)
			}
			present = present || at.info != nil
		}
		return nil
	})
	return unreceived, present, err
}

// checkPrivate refuses to upload a directory that a hand-written rule has kept from the relay.
func (f *Folder) checkPrivate(rules *ignoreRules, dirs []string) error {
	for _, rule := range leftOffRules(rules.localFile().text) {
		if rule.generated || !slices.ContainsFunc(dirs, func(dir string) bool { return within(dir, rule.dir) }) {
			continue
		}

		state, err := f.db.file(rule.dir)
		if err != nil {
			return err
		}
		if state.head.Kind != kindDir {
			return fmt.Errorf("a rule in %s keeps %s from the relay; to upload it, delete that line first", localIgnoreName, rule.dir)
		}
	}
	return nil
}

// findDirectory returns the state of a directory that exists here or on the relay.
func (f *Folder) findDirectory(ctx context.Context, dir string, at location) (fileState, error) {
	state, err := f.db.file(dir)
	if err == nil && at.info == nil && state.head.Kind != kindDir { // it may be new
		if err := f.connect(ctx); err != nil {
			return state, err
		}
		if err := newReplica(f.db, f.client).update(ctx); err != nil {
			return state, err
		}
		state, err = f.db.file(dir)
	}

	isDir := state.head.Kind == kindDir
	if at.info != nil {
		isDir = at.info.IsDir()
	}
	if err == nil && !isDir {
		err = fmt.Errorf("the folder has no directory %q", dir)
	}
	return state, err
}

// BringBack removes the rules that leave dirs off, so that the next sync downloads them. Directories
// within them that have their own rules stay off. It needs no relay. It changes nothing if one of
// dirs is unknown, or stays excluded by a parent or another rule.
func (f *Folder) BringBack(dirs []string) error {
	return f.withRules(nil, func(rules *ignoreRules) error {
		old := rules.localFile().text
		text := filterRules(old, func(r leftOffRule) bool { return slices.Contains(dirs, r.dir) })
		for _, dir := range dirs {
			if err := f.checkBringBack(rules, dir, text); err != nil {
				return err
			}
		}

		// No sync may have seen the rule since the user deleted the files.
		if err := dropMissingBases(f.db, rules.tree, dirs); err != nil {
			return err
		}
		return f.saveRules(rules, text)
	})
}

// checkBringBack fails unless dir is synced once the local ignore file holds text.
func (f *Folder) checkBringBack(rules *ignoreRules, dir, text string) error {
	for _, rule := range leftOffRules(text) {
		if within(dir, rule.dir) {
			return fmt.Errorf("%s is in %s, which is left off as a whole; bring that back, and leave off its other directories", dir, rule.dir)
		}
	}

	if newMatcher(text).MatchPath(dir, true) || rules.scope(".").ignoresEverywhere(dir, true) {
		return fmt.Errorf("a hand-written rule ignores %s; change it in %s or %s", dir, localIgnoreName, ignoreName)
	}

	state, err := f.db.file(dir)
	if err == nil && state.head.Kind != kindDir && !rules.match(dir, true) {
		return fmt.Errorf("%s is not left off", dir)
	}
	return err
}

// withRules calls do with the folder's current rules. See [ignoreRules.leaving].
func (f *Folder) withRules(leaving []string, do func(*ignoreRules) error) error {
	t, err := openSynced(f.options.Data, f.options.Dir, f.db)
	if err != nil {
		return err
	}
	defer t.root.Close()

	rules := &ignoreRules{leaving: leaving}
	if _, err := rules.load(t, f.stateDir); err != nil {
		return err
	}
	return do(rules)
}

func (f *Folder) editRules(edit func(text string) string) error {
	return f.withRules(nil, func(rules *ignoreRules) error { return f.saveRules(rules, edit(rules.localFile().text)) })
}
