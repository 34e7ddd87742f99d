package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// A user who has ignored a synced directory may delete it, in the belief that the other computers
// keep its files. This file reports the files for which that is not true.

const (
	maxUnsentFiles = 3  // named for a directory; the search ends at the next
	maxUnsentDirs  = 10 // listed, of those that are left off and of the others

	// modifiedInPlace replaces [fileState.modified] if an ignored file has new content with the old time.
	modifiedInPlace = -1
)

var errUnsent = errors.New("only on this computer")

// unsentError is [errUnsent] for an ignored directory.
type unsentError struct {
	files   []string // some of them, relative to the directory
	leftOff bool     // only this computer ignores the directory
}

func (e *unsentError) Error() string {
	list := strings.Join(e.files[:min(len(e.files), maxUnsentFiles)], ", ")
	if len(e.files) > maxUnsentFiles {
		list += " and more"
	}

	if e.leftOff {
		return fmt.Sprintf("%v: %s. The directory is left off; leave it off again to upload them and free their space, or bring it back", errUnsent, list)
	}
	return fmt.Sprintf("%v: %s. The directory is ignored; before you delete it, move such files out, or remove its rule and sync", errUnsent, list)
}

func (e *unsentError) Unwrap() error { return errUnsent }

// unsentSearch looks for such files.
type unsentSearch struct {
	log       *replica
	tree      *tree
	ignore    *ignoreRules
	generated []string // the directories whose rules Hearth has written
}

func newUnsentSearch(log *replica, t *tree, ignore *ignoreRules) unsentSearch {
	return unsentSearch{log: log, tree: t, ignore: ignore, generated: leftOffDirs(ignore.localFile().text)}
}

// directories returns the directories that Hearth has left off and that hold such files.
func (u unsentSearch) directories(ctx context.Context) (dirs []string, err error) {
	for _, dir := range u.generated {
		at, _ := u.tree.lookup(dir) // a sync reports the failure
		if at.info == nil || !at.info.IsDir() {
			continue
		}

		unsent, err := u.check(ctx, dir, at.disk)
		if err != nil {
			return nil, err
		}
		if unsent.leftOff && len(unsent.files) > 0 {
			dirs = append(dirs, dir)
		}
	}
	return dirs, nil
}

// check describes the files that the relay lacks in an ignored directory that the stream has or
// had, or that Hearth has left off. It reads no other directory, nor the content of any file.
func (u unsentSearch) check(ctx context.Context, name, disk string) (unsent unsentError, err error) {
	f, err := u.log.index.file(name)
	if err != nil {
		return unsent, err
	}

	// A new or restored stream may not know a directory that is still left off.
	hasRule := slices.Contains(u.generated, name)
	if !hasRule && f.head.Vector == nil && f.base.Vector == nil {
		return unsent, nil
	}

	scope := u.ignore.scope(path.Dir(name))
	names, _, _ := u.tree.list(disk) // the search reports a failure
	bare := isRepository(names) && !scope.includes(name, true)
	if bare || scope.checkDefaults(name, true) != nil {
		return unsent, nil //nolint:nilerr // it would not be synced without the rule either
	}

	unsent.leftOff = (hasRule || f.head.Kind == kindDir) && !scope.ignoresEverywhere(name, true)
	unsent.files, err = u.find(ctx, name, disk)
	return unsent, err
}

// find returns the first files in a directory that the relay lacks or that cannot be examined.
func (u unsentSearch) find(ctx context.Context, dir, disk string) (files []string, err error) {
	err = fs.WalkDir(u.tree.root.FS(), disk, func(onDisk string, entry fs.DirEntry, readErr error) error {
		relative := norm.NFC.String(cmp.Or(strings.TrimPrefix(onDisk[len(disk):], "/"), "."))
		name := path.Join(dir, relative)

		var info fs.FileInfo
		if readErr == nil {
			info, readErr = entry.Info()
		}

		switch {
		case isGone(readErr):
		case readErr != nil:
			files = append(files, relative)
		case isScratch(name, info.IsDir()), u.ignore.isWithinNAS(name, info.IsDir()), isBackup(u.tree, onDisk):
			if info.IsDir() {
				return fs.SkipDir
			}
		case isReserved(entry.Name()), !isRegular(info):
		case !u.ignore.match(name, false): // a "!" line includes it
		default:
			sent, err := u.isSent(name, onDisk, info)
			if err != nil {
				return err
			}
			if !sent {
				files = append(files, relative)
			}
		}

		if len(files) > maxUnsentFiles {
			return fs.SkipAll
		}
		return ctx.Err()
	})
	return files, err
}

// isSent reports whether an ignored file has the size and time of a version that the relay can return.
func (u unsentSearch) isSent(name, disk string, info fs.FileInfo) (bool, error) {
	f, err := u.log.index.file(name)
	if err != nil {
		return false, err
	}

	version := f.head
	modified := f.head.Modified
	if f.base.Kind == kindFile {
		version = f.base
		modified = cmp.Or(f.modified, f.base.Modified)
	}
	if version.Kind != kindFile || version.size() != info.Size() {
		return false, nil
	}

	// A version has the whole time, and f.modified has the time that stat reported.
	reported := clampedNanos(info.ModTime())
	if modified != reported && modified != widenModified(u.tree.root, disk, reported) {
		return false, nil
	}

	isHead := maps.Equal(version.Vector, f.head.Vector) && version.sameContent(f.head)
	if isHead && len(u.log.damaged) == 0 {
		return true, nil // no clean-up removes a head
	}

	found, err := u.log.index.hasVersion(name, version.sameContent)
	if err != nil || !found {
		return false, err
	}
	return u.log.canFetch(version)
}

// limitUnsent replaces the ignored directories beyond maxUnsentDirs by their number. A rule for
// a name such as __pycache__ can match hundreds.
func limitUnsent(problems []Problem, causes map[string]error) []Problem {
	counts := make(map[bool]int)
	omitted := 0
	problems = slices.DeleteFunc(problems, func(p Problem) bool {
		if !errors.Is(causes[p.Path], errUnsent) {
			return false
		}

		counts[p.OnlyHere]++
		if counts[p.OnlyHere] <= maxUnsentDirs {
			return false
		}
		omitted++
		return true
	})
	if omitted == 0 {
		return problems
	}

	message := fmt.Sprintf("more ignored directories hold files that are %v: %d in all", errUnsent, counts[false]+counts[true])
	return slices.Insert(problems, 0, Problem{Path: ".", Message: message, Skipped: true})
}
