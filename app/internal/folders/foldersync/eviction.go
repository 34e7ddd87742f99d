package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"hearth/internal/base/cause"
)

// An eviction reads back at most this many files or bytes, plus one file, before it deletes.
const (
	evictionFiles = 1000
	evictionBytes = 64 << 20
)

// eviction deletes the local copies of files that the relay has just returned. It drops a path's
// base before it deletes the path, so no later sync can take that for a deletion, even without the rule.
type eviction struct {
	log      *replica
	rules    *ignoreRules
	reasons  map[string]string // why the sync has skipped a path
	refusal  error             // of the uploads, or nil
	progress func(Freed)
	freed    Freed

	crashPoint func() // is called between the steps; tests abort there
}

func (e *eviction) run(ctx context.Context, dirs []string) error {
	defer func() {
		slices.SortFunc(e.freed.Kept, func(a, b Problem) int { return cmp.Compare(a.Path, b.Path) })
	}()

	if err := dropMissingBases(e.log.index, e.rules.tree, dirs); err != nil {
		return err
	}

	// The user wants the space, so no file of dirs stays as a displaced file.
	e.rules.tree.displacesNone = true
	e.rules.tree.sweep("", func(d displacedFile) bool { return withinOne(d.path, dirs) }, e.fail)

	files, subdirs, err := e.find(ctx, dirs)
	if err != nil {
		return err
	}

	var size int64
	start := 0
	for i, head := range files {
		size += head.size()
		if i+1 < len(files) && i+1-start < evictionFiles && size < evictionBytes {
			continue
		}

		if err := e.evict(ctx, files[start:i+1]); err != nil {
			return err
		}
		start = i + 1
		size = 0
	}

	if i := slices.IndexFunc(e.freed.Kept, func(p Problem) bool { return !p.Skipped }); i >= 0 && e.freed.Bytes == 0 {
		kept := e.freed.Kept[i]
		return fmt.Errorf("no file can be freed: %w", cmp.Or(e.refusal, errors.New(kept.Path+": "+kept.Message)))
	}

	if err := e.log.index.dropBases(subdirs); err != nil {
		return err
	}
	for _, name := range slices.Backward(subdirs) {
		e.crashPoint()
		if l, err := e.rules.tree.stat(name); err == nil && l.Kind == kindDir {
			_, _ = removeCaches(e.rules.tree, e.rules, l) // a leftover only wastes space
			_ = e.rules.tree.remove(l)                    // it stays unless it is empty
		}
	}
	return nil
}

// find returns the heads of the files that the relay may have, and its directories with parents first.
func (e *eviction) find(ctx context.Context, dirs []string) (files []record, subdirs []string, err error) {
	found := make(map[string]location)
	var names []string
	w := walker{
		tree: e.rules.tree, ignore: e.rules, removeTemps: true,
		visit: func(name string, at location) {
			found[name] = at
			names = append(names, name)
		},
		skip: func(name string, err error) { e.keep(noticePath(name, err), cause.Text(err), true) },
		ignored: func(name string, at location) {
			if !isCache(e.rules.tree, e.rules, name, at) {
				e.keep(name, "it is ignored, so it is not uploaded", true)
			}
		},
	}

	for i, dir := range dirs {
		at, err := w.tree.lookup(dir)
		if err != nil {
			return nil, nil, err
		}
		if at.info != nil && !withinOne(path.Dir(dir), dirs) && slices.Index(dirs, dir) == i {
			w.walk(ctx, dir, at)
		}
	}

	for _, name := range names {
		f, err := e.log.index.file(name)
		l, unusable := e.rules.tree.stat(name)
		if unusable == nil {
			unusable = e.rules.tree.checkClosed(l) // an open file keeps its base
		}

		switch at := found[name]; {
		case err != nil:
			return nil, nil, err
		case unusable != nil:
			e.fail(name, unusable)
		case at.info.IsDir() && f.head.Kind == kindDir:
			subdirs = append(subdirs, name)
		case at.info.IsDir():
		case f.head.Kind == kindFile && f.head.size() == at.info.Size():
			files = append(files, f.head)
			e.freed.Total += f.head.size()
		default:
			e.keepUnsent(name)
		}
	}
	return files, subdirs, ctx.Err()
}

// evict reads heads back from the relay, and then deletes the files that equal them.
func (e *eviction) evict(ctx context.Context, heads []record) error {
	e.advance(0)
	unread, err := e.readBack(ctx, heads)
	if err != nil {
		return err
	}

	e.crashPoint()
	t := e.rules.tree
	var equal []local
	for _, head := range heads {
		l, err := t.stat(head.Path)
		if err == nil {
			l.Chunks, err = t.split(l, func(chunk, []byte) error { return ctx.Err() })
		}

		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			e.fail(l.Path, err)
		case l.Kind == kindNone:
		case !l.sameContent(head):
			e.keepUnsent(l.Path)
		default:
			equal = append(equal, l)
		}
	}

	reason := "the relay cannot return its content"
	if err := e.repair(ctx, equal, unread); err != nil {
		reason += ", and uploading it again failed: " + cause.Text(err)
	}
	if err := ctx.Err(); err != nil {
		return err
	}

	var returned []local
	for _, l := range equal {
		if slices.ContainsFunc(l.Chunks, func(c chunk) bool { return unread[c.Hash] > 0 }) {
			e.keep(l.Path, reason, false)
		} else {
			returned = append(returned, l)
		}
	}
	return e.remove(returned)
}

// repair uploads the chunks of files that the relay has lost, or has only in damaged blobs. It then
// tries the unread chunks again. No sync would do so: a relay does not notice damage in a bucket.
func (e *eviction) repair(ctx context.Context, files []local, unread map[hash]int64) error {
	if len(e.log.damaged) == 0 {
		return nil
	}

	p := newPacker(e.log, blobSize)
	defer p.wait()
	addDamaged := func(c chunk, data []byte) error {
		if _, safe, err := e.log.locate(c.Hash); err != nil || safe {
			return err
		}
		return p.add(ctx, c.Hash, data)
	}

	for _, l := range files {
		safe, err := e.log.canFetch(l.record)
		if err == nil && !safe {
			_, err = e.rules.tree.split(l, addDamaged)
		}
		if err != nil {
			return err
		}
	}

	if err := p.finish(ctx); err != nil {
		return err
	}
	if err := e.log.update(ctx); err != nil {
		return err
	}
	return e.fetch(ctx, slices.Collect(maps.Keys(unread)), unread)
}

// remove deletes files, after their bases.
func (e *eviction) remove(files []local) error {
	var names []string
	for _, l := range files {
		names = append(names, l.Path)
	}
	if err := e.log.index.dropBases(names); err != nil {
		return err
	}

	for _, l := range files {
		e.crashPoint()
		if err := e.rules.tree.remove(l); err != nil {
			e.fail(l.Path, err)
			continue
		}
		e.freed.Files++
		e.freed.Bytes += l.size()
	}
	return nil
}

// readBack downloads and verifies the chunks of heads. It returns those that the relay lacks,
// with the bytes that they have in all files.
func (e *eviction) readBack(ctx context.Context, heads []record) (unread map[hash]int64, err error) {
	unread = make(map[hash]int64)
	var hashes []hash
	for _, head := range heads {
		for _, c := range head.Chunks {
			if unread[c.Hash] == 0 {
				hashes = append(hashes, c.Hash)
			}
			unread[c.Hash] += int64(c.Size)
		}
	}

	return unread, e.fetch(ctx, hashes, unread)
}

// fetch downloads and verifies chunks, and deletes those that arrive from unread.
func (e *eviction) fetch(ctx context.Context, hashes []hash, unread map[hash]int64) error {
	return e.log.fetch(ctx, hashes, func(h hash, _ []byte) error {
		e.advance(unread[h])
		delete(unread, h)
		return nil
	})
}

// advance counts bytes as read back, and reports the progress.
func (e *eviction) advance(bytes int64) {
	e.freed.Read += bytes
	if e.progress != nil {
		e.progress(e.freed)
	}
}

// keepUnsent keeps a file that differs from its head.
func (e *eviction) keepUnsent(name string) {
	reason := "the relay does not have this version"
	if e.refusal != nil {
		reason += ": " + cause.Text(e.refusal)
	}
	e.keep(name, cmp.Or(e.reasons[name], reason), false)
}

func (e *eviction) keep(name, reason string, skipped bool) {
	e.freed.Kept = append(e.freed.Kept, Problem{Path: name, Message: reason, Skipped: skipped})
}

func (e *eviction) fail(name string, err error) {
	if failure, ok := errors.AsType[*fileError](err); ok {
		err = failure.err
	}
	e.keep(name, cause.Text(err), false)
}

// dropMissingBases forgets the paths within dirs that are not here, so that a sync does not send their deletion.
func dropMissingBases(x *index, t *tree, dirs []string) error {
	var missing []string
	for _, dir := range dirs {
		stamps, err := x.stamps(dir)
		if err != nil {
			return err
		}

		for name := range stamps {
			if at, _ := t.lookup(name); at.info == nil {
				missing = append(missing, name)
			}
		}
	}
	return x.dropBases(missing)
}
