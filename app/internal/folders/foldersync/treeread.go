package foldersync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/dustin/go-humanize"
)

// recheckChunks is the number of chunks after which reading stops if the file has been changed
// or deleted.
const recheckChunks = 32

// checkFile returns the reason why a file cannot be synced, if any.
func (t *tree) checkFile(info fs.FileInfo) error {
	switch {
	case info.IsDir() && fileSystemID(info) != t.rootFileSystem:
		return errMount // unmounting it would look like deleting its files
	case info.IsDir():
		return nil
	case info.Mode()&fs.ModeSymlink != 0:
		return errSymlink
	case !isRegular(info):
		return errSpecial
	case isPlaceholder(info):
		return errPlaceholder
	}
	return t.checkSize(info.Size())
}

func (t *tree) checkSize(size int64) error {
	if size > t.maxFileSize {
		return fmt.Errorf("%w of %s", errTooLarge, humanize.IBytes(uint64(t.maxFileSize)))
	}
	return nil
}

// read returns the current state of a path. Only a path that certainly does not exist has
// kindNone; anything unreadable is an error.
func (t *tree) read(name string) (local, error) { return t.readContext(context.Background(), name) }

// readContext is like read, but ends with ctx.
func (t *tree) readContext(ctx context.Context, name string) (local, error) {
	l, err := t.stat(name)
	if err == nil {
		l.Chunks, err = t.split(l, func(chunk, []byte) error { return ctx.Err() })
	}
	return l, err
}

// stat is like read, but leaves out the chunks.
func (t *tree) stat(name string) (local, error) {
	at, err := t.lookup(name)
	l := local{Path: name, location: at}
	if err == nil && (at.info != nil || t.listsJournal(name)) { // a download checks again before its rename
		err = t.checkDatabase(l)
	}
	if err != nil || at.info == nil {
		return l, err
	}
	if err := t.checkFile(at.info); err != nil {
		return l, failFile(name, err)
	}
	l.stamp = reliableStamp(at.info)
	l.access = t.access(at)
	l.Modified = clampedNanos(at.info.ModTime())
	if at.info.IsDir() {
		l.Kind = kindDir
		return l, nil
	}
	l.Kind = kindFile
	l.Executable = isExecutable(at.info)
	return l, nil
}

// split returns the chunks of a file, or errChanged if it no longer matches l.info. It passes
// each chunk to visit, if that is not nil.
func (t *tree) split(l local, visit func(chunk, []byte) error) (chunks []chunk, err error) {
	if l.Kind != kindFile {
		return nil, nil
	}

	f, err := t.chunking(l.info.Size())
	if err != nil {
		return nil, err
	}

	file, err := t.root.Open(l.disk)
	if err != nil {
		return nil, failFile(l.Path, err)
	}
	defer file.Close()

	next, err := t.splitter.open(io.LimitReader(file, l.info.Size()), f)
	if err != nil {
		return nil, err
	}

	for {
		data, err := next()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, failFile(l.Path, err)
		}
		if len(data) == 0 {
			break
		}

		c := chunkOf(data)
		chunks = append(chunks, c)
		t.hashed += int64(c.Size)
		if len(chunks)%recheckChunks == 0 {
			if err := t.checkStamp(l); err != nil {
				return nil, err
			}
		}

		if visit == nil {
			continue
		}
		if err := visit(c, data); err != nil {
			return nil, err
		}
	}

	info, err := file.Stat()
	if err == nil && stampOf(info) != stampOf(l.info) {
		err = errChanged
	}
	return chunks, failFile(l.Path, err)
}

// checkUnchanged fails with errChanged unless l still describes its path. It also fails for a
// database that a program has opened since.
func (t *tree) checkUnchanged(l local) error {
	if l.Kind == kindFile && l.stamp == stampUnknown {
		chunks, err := t.split(l, nil)
		if err != nil {
			return err
		}
		if !slices.Equal(chunks, l.Chunks) {
			return failFile(l.Path, errChanged)
		}
	}

	if err := t.checkDatabase(l); err != nil {
		return err
	}
	return t.checkStamp(l)
}

// checkReplaceable fails unless l is unchanged, closed and still mounted. A move needs only checkUnchanged
// and checkMovable.
func (t *tree) checkReplaceable(l local) error {
	if err := t.checkUnchanged(l); err != nil {
		return err
	}
	if err := t.checkClosed(l); err != nil {
		return err
	}
	if err := t.checkMounted(l.disk); err != nil {
		return err
	}
	return t.checkStamp(l) // a program may have written and closed the file between the checks
}

// checkClosed fails with errWriting if a program has l open for writing. Once the file is replaced or
// deleted, that program's writes would be lost. Scans must not call it; see isOpenForWriting.
func (t *tree) checkClosed(l local) error {
	if l.isFile() && t.isOpenForWriting(l.location) {
		return failFile(l.Path, errWriting)
	}
	return nil
}

// checkStamp is like checkUnchanged, but compares only the metadata.
func (t *tree) checkStamp(l local) error {
	info, err := t.root.Lstat(l.disk)
	switch {
	case l.info == nil && errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && (l.info == nil || stampOf(info) != stampOf(l.info)):
		err = errChanged
	}
	return failFile(l.Path, err)
}
