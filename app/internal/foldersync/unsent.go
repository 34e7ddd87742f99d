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
	leftOff bool     // the other computers still sync the directory
}

func (e *unsentError) Error() string {
	list := strings.Join(e.files[:min(len(e.files), maxUnsentFiles)], ", ")
	if len(e.files) > maxUnsentFiles {
		list += " and more"
	}
	return fmt.Sprintf("%v: %s. A rule ignores the directory; before you delete it, move such files out, or remove the rule and sync", errUnsent, list)
}

func (e *unsentError) Unwrap() error { return errUnsent }

// reportUnsent reports an ignored directory that the stream has or had, if the relay lacks any of
// its files. It does not read a directory that was never synced, nor the content of any file.
func (r *round) reportUnsent(ctx context.Context, name, disk string) error {
	f, err := r.index.file(name)
	if err != nil || f.head.Vector == nil && f.base.Vector == nil {
		return err
	}

	scope := r.ignore.scope(path.Dir(name))
	names, _, _ := r.tree.list(disk) // the search reports a failure
	bare := isRepository(names) && !scope.includes(name, true)
	if bare || scope.checkDefaults(name, true) != nil {
		return nil //nolint:nilerr // it would not be synced without the rule either
	}

	files, err := r.findUnsent(ctx, name, disk)
	if len(files) > 0 {
		r.queue.problems[name] = &unsentError{files: files, leftOff: f.head.Kind == kindDir && !scope.ignoresEverywhere(name)}
	}
	return err
}

// findUnsent returns the first files in a directory that the relay lacks or that cannot be examined.
func (r *round) findUnsent(ctx context.Context, dir, disk string) (files []string, err error) {
	err = fs.WalkDir(r.tree.root.FS(), disk, func(onDisk string, entry fs.DirEntry, readErr error) error {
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
		case isScratch(name, info.IsDir()) && info.IsDir():
			return fs.SkipDir
		case isScratch(name, false), isReserved(entry.Name()), !isRegular(info):
		case !r.ignore.match(name, false): // a "!" line includes it
		default:
			sent, err := r.isSent(name, info)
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
func (r *round) isSent(name string, info fs.FileInfo) (bool, error) {
	f, err := r.index.file(name)
	if err != nil {
		return false, err
	}

	version := f.head
	modified := f.head.Modified
	if f.base.Kind == kindFile {
		version = f.base
		modified = cmp.Or(f.modified, f.base.Modified)
	}
	if version.Kind != kindFile || version.size() != info.Size() || modified != info.ModTime().UnixNano() {
		return false, nil
	}

	if maps.Equal(version.Vector, f.head.Vector) && version.sameContent(f.head) && len(r.damaged) == 0 {
		return true, nil // no clean-up removes a head
	}

	found, err := r.index.hasVersion(name, version.sameContent)
	if err != nil || !found {
		return false, err
	}
	return r.canFetch(version)
}

// hide marks the base of a path that is now excluded. That drops its stamp, so hide first looks
// for an edit that the size and time do not show.
func (r *round) hide(ctx context.Context, name string, at location) (fileState, error) {
	f, err := r.index.file(name)
	if err != nil {
		return f, err
	}

	if at.isFile() && f.stamp != stampOf(at.info) && f.modified == at.info.ModTime().UnixNano() {
		if l, err := r.readLocal(ctx, name, f); err != nil || !l.sameContent(f.base) {
			f.modified = modifiedInPlace
		}
	}

	f.stamp = stampHidden
	return f, ctx.Err()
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
