package foldersync

import (
	"context"
	"errors"
	"os"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/admin/computer"
)

var (
	errExists     = errors.New("another file has this name, and stays as it is")
	errUnreadable = errors.New("its content is missing or damaged")
)

// extraction is the state of [Reader.Extract].
type extraction struct {
	source  *rewind // reads the current state
	tree    *tree
	advance func(bytes int64)
	result  computer.ExtractedFolder
	buffer  []byte
	full    error // set once the disk is full
}

func (e *extraction) run(ctx context.Context, heads []record) (err error) {
	var batch, dirs []*step
	var bytes int64
	for i, head := range heads {
		if head.Privacy, err = privacyOf(e.source.log.index, head); err != nil {
			return err
		}

		s := &step{record: head}
		switch {
		case head.Kind == kindDir:
			dirs = append(dirs, s)
			batch = append(batch, s)
		case !e.skip(ctx, s):
			batch = append(batch, s)
			bytes += s.size()
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}

		if len(batch) < batchFiles && bytes < maxBatchBytes && i < len(heads)-1 {
			continue
		}
		if err := e.source.copyBatch(ctx, e.tree, batch, e.advance, e.report); err != nil {
			return err
		}
		if e.full != nil {
			return e.full
		}
		batch = nil
		bytes = 0
	}

	dateDirs(e.tree, dirs)
	return e.tree.syncDirs()
}

// skip reports whether the place of a file is taken, and notes whether by the same content.
func (e *extraction) skip(ctx context.Context, s *step) bool {
	at, _ := e.tree.lookup(s.Path) // writing reports the error
	if at.info == nil && !at.collides {
		return false
	}

	if e.holds(ctx, at, s.record) {
		e.result.Present++
	} else {
		e.report(s.record, errExists)
	}
	e.advance(s.size())
	return true
}

// holds reports whether the file at a location has the content of v.
func (e *extraction) holds(ctx context.Context, at location, v record) bool {
	if !at.isFile() || at.info.Size() != v.size() {
		return false
	}

	file, err := e.tree.root.Open(at.disk)
	if err != nil {
		return false
	}
	defer file.Close()

	for offset, c := range v.extents() {
		if e.buffer, err = readChunk(e.buffer, file, offset, c); err != nil || ctx.Err() != nil {
			return false
		}
	}
	return true
}

// report notes the outcome for a version.
func (e *extraction) report(v record, err error) {
	switch {
	case err == nil && v.Kind == kindFile:
		e.result.Written++
		e.result.Bytes += v.size()
		return
	case err == nil:
		return
	case durable.DiskFull(err):
		e.full = err
		return
	case errors.Is(err, errLost):
		e.result.Damaged = true
		err = errUnreadable
	case isAny(err, errChanged, errCollision, os.ErrExist): // on some disks, names that differ in case are the same
		err = errExists
	}

	if failure, ok := errors.AsType[*fileError](err); ok && failure.path == v.Path {
		err = failure.err
	}
	e.result.Failed = append(e.result.Failed, computer.FileFailure{Path: v.Path, Reason: cause.Text(err)})
}
