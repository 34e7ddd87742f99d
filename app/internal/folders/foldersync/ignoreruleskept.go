package foldersync

import (
	"context"
	"time"

	"hearth/internal/base/wake"
)

// liftDelay is how long an ignore file must stay the same before a running sync lifts one of its
// rules. A program may be writing the file in parts.
const liftDelay = 2 * time.Second

// The notices of ignore files that are missing or blank.
const (
	keptNotice   = "the file is missing or empty, so its last rules still apply. Put it back, or lift the rules by saving it with only a # in it"
	formerNotice = "these rules were in " + ignoreName + ", which is now missing or empty, and they still apply here. To lift them, delete this file"
)

// current returns the rules to keep after the last load.
func (r *ignoreRules) current() keptRules {
	text := func(name string) string {
		if f := r.file(name); len(exclusions(f.text)) > 0 {
			return f.text
		}
		return ""
	}
	return keptRules{
		Shared: text(ignoreName), Local: text(localIgnoreName), Former: text(formerIgnoreName),
		SharedVanished: r.file(ignoreName).kept, LocalVanished: r.localFile().kept,
	}
}

// keep saves the rules of the last load, which must have succeeded. The caller holds the folder's lock.
func (r *ignoreRules) keep() error {
	current := r.current()
	if current == r.kept {
		return nil
	}

	if err := current.save(r.state); err != nil {
		return err
	}
	r.kept = current
	return nil
}

// liftsKept reports whether the last load has lifted a kept rule.
func (r *ignoreRules) liftsKept() bool {
	return lacksExclusion(r.file(ignoreName).text, r.kept.Shared) || lacksExclusion(r.localFile().text, r.kept.Local)
}

// extendsKept reports whether the last load has found a rule that is not kept yet.
func (r *ignoreRules) extendsKept() bool {
	return lacksExclusion(r.kept.Shared, r.file(ignoreName).text) || lacksExclusion(r.kept.Local, r.localFile().text)
}

// returnForgotten adds the kept rules to a vanished file that has come back with other rules only,
// as when the user appends a line to the missing file. It then loads the rules again.
func (r *ignoreRules) returnForgotten() error {
	for name, vanished := range map[string]bool{ignoreName: r.kept.SharedVanished, localIgnoreName: r.kept.LocalVanished} {
		text := r.file(name).text
		if !vanished || !isUnrelated(text, r.kept.text(name)) {
			continue
		}

		if err := replaceFile(r.tree, name, []byte(withRestored(text, r.kept.text(name)))); err != nil {
			return err
		}
		if _, err := r.load(r.tree, r.state); err != nil {
			return err
		}
	}
	return nil
}

// awaitComplete loads the rules again until they lift no kept rule, or have stayed the same for liftDelay.
func (r *ignoreRules) awaitComplete(ctx context.Context) error {
	for r.liftsKept() {
		wake.Sleep(ctx, liftDelay)
		if err := ctx.Err(); err != nil {
			return err
		}
		if changed, err := r.load(r.tree, r.state); err != nil || !changed {
			return err
		}
	}
	return nil
}

// keptNotices returns a problem for each ignore file whose rules apply although it is missing or blank.
func (r *ignoreRules) keptNotices() (notices []Problem) {
	for _, f := range r.scopes["."].files {
		switch {
		case f.kept:
			notices = append(notices, Problem{Path: f.name, Message: keptNotice, Skipped: true})
		case f.name == formerIgnoreName && r.lacksShared() && !f.isInherited():
			notices = append(notices, Problem{Path: f.name, Message: formerNotice, Skipped: true})
		}
	}
	return notices
}

// lacksShared reports whether the shared ignore file is missing or blank.
func (r *ignoreRules) lacksShared() bool {
	f := r.file(ignoreName)
	return f.kept || isBlank(f.text)
}
