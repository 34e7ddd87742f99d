package foldersync

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"hearth/internal/data/appstate"
)

// followedFile, in the state directory, holds the position up to which followRenames has read the log.
const followedFile = "followed.json"

// loadRules is [ignoreRules.load] for a sync, which calls it after each pull and before any download.
func (f *Folder) loadRules(ctx context.Context, t *tree) (changed bool, err error) {
	rules := &f.ignore
	rules.leaving = f.options.leaving
	if changed, err = rules.load(t, f.stateDir); err != nil {
		return changed, err
	}

	if f.queue.running {
		if err := rules.awaitComplete(ctx); err != nil {
			return changed, err
		}
	}
	if err := f.keepRules(rules); err != nil {
		return changed, err
	}
	return changed, f.followRenames(rules)
}

// keepRules saves the loaded rules. A new rule dates the marker like any change, or a backup
// from before it would lift that rule unnoticed.
func (f *Folder) keepRules(rules *ignoreRules) error {
	if err := rules.returnForgotten(); err != nil {
		return err
	}

	if rules.extendsKept() {
		if err := f.noteBatch(); err != nil {
			return err
		}
	}
	return rules.keep()
}

// keepNewRules keeps the rules after a pass that may have failed before it loaded them, as without
// a relay. The next pass reports any failure.
func (f *Folder) keepNewRules() {
	_ = f.withRules(nil, func(rules *ignoreRules) error {
		if rules.liftsKept() {
			return nil
		}
		return f.keepRules(rules)
	})
}

// followRenames leaves off the new name of a directory that is left off. The old rule stays,
// because the rename may be incomplete, a copy, or undone later.
func (f *Folder) followRenames(rules *ignoreRules) error {
	rules.followedRenames = slices.DeleteFunc(rules.followedRenames, func(p Problem) bool { return !rules.match(p.Path, true) })
	text := rules.localFile().text
	leftOff := leftOffRules(text)
	if len(leftOff) == 0 {
		return nil
	}

	cursor, err := f.db.cursor()
	if err != nil {
		return err
	}

	seen := appstate.ReadOptional[uint64](f.stateDir, followedFile, nil)
	if seen > cursor.Seq { // as after a restore of the relay
		seen = 0
	}
	seen = max(seen, f.db.joined)
	if seen >= cursor.Seq {
		return nil
	}

	renamed, err := findRenamed(f.db, rules, leftOff, seen)
	if err != nil {
		return err
	}

	for _, dir := range slices.Sorted(maps.Keys(renamed)) {
		text = addRules(text, dir)
		message := fmt.Sprintf("it is left off this computer too, because it holds the files of %s. To download it, bring it back", renamed[dir])
		rules.followedRenames = append(rules.followedRenames, Problem{Path: dir, Message: message, Skipped: true})
	}
	return f.saveRules(rules, text)
}

// saveRules replaces the local ignore file. followRenames does not revise it for what the index has now.
func (f *Folder) saveRules(rules *ignoreRules, text string) error {
	cursor, err := f.db.cursor()
	if err != nil {
		return err
	}
	if err := rules.writeLocal(text); err != nil {
		return err
	}
	return appstate.WriteJSON(f.stateDir, followedFile, cursor.Seq)
}

// findRenamed returns the old names of left-off directories by their new ones. A new name does not
// exist here, and most bytes of its current files after a position were first at the same paths under
// the old name. It cannot wait for the deletions, which a sender logs last.
func findRenamed(x *index, rules *ignoreRules, leftOff []leftOffRule, after uint64) (map[string]string, error) {
	type rename struct{ from, to string }
	matching := make(map[rename]int64)
	total := make(map[string]int64)
	err := x.versionsAfter(after, func(v record, seq uint64) error {
		if v.size() == 0 || rules.excludes(v) {
			return nil
		}

		f, err := x.file(v.Path)
		if err != nil || !maps.Equal(f.head.Vector, v.Vector) {
			return err
		}

		for dir := path.Dir(v.Path); dir != "."; dir = path.Dir(dir) {
			total[dir] += v.size()
			for _, rule := range leftOff {
				found, err := hadContent(x, rule.dir+v.Path[len(dir):], v, seq)
				if err != nil {
					return err
				}
				if found {
					matching[rename{rule.dir, dir}] += v.size()
				}
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	renamed := make(map[string]string)
	for r, size := range matching {
		f, err := x.file(r.to)
		if err != nil {
			return nil, err
		}
		if f.head.Kind != kindDir || 2*size <= total[r.to] || checkLeavable(r.to) != nil {
			continue
		}

		stamps, err := x.stamps(r.to)
		if err != nil {
			return nil, err
		}

		at, unreadable := rules.tree.lookup(r.to)
		if len(stamps) == 0 && unreadable == nil && at.info == nil {
			renamed[r.to] = max(renamed[r.to], r.from)
		}
	}
	return renamed, nil
}

// hadContent reports whether a path had the content of v before a position.
func hadContent(x *index, name string, v record, before uint64) (found bool, err error) {
	err = x.versions(name, func(r record, seq uint64) error {
		found = found || seq < before && r.sameContent(v)
		return nil
	})
	return found, err
}
