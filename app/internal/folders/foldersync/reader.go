package foldersync

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// readerRetries is how often a [Reader] repeats a download. Each attempt waits for over a minute
// if the relay waits for a bucket, which together covers a restart of the router.
const readerRetries = 3

// Reader reads the current files of a folder that this computer does not sync. It writes nothing
// to the relay. It is not safe for concurrent use.
type Reader struct {
	Files   int
	Bytes   int64
	Creator string // the computer that wrote the first version; untrusted text

	From    []string          // the streams from which the folder has moved, newest first
	Keys    map[string][]byte // of those, unless an earlier release has moved it
	MovedTo string            // set if a move has ended the stream

	log *replica
}

// OpenReader reads the log of o.Stream into a new index at the given path. It needs o.Relay, and
// a passphrase or key. The caller must call Close.
func OpenReader(ctx context.Context, o Options, index string) (*Reader, error) {
	o.Passphrase = normalizePassphrase(o.Passphrase)
	stream, err := o.openStream(ctx, o.Stream)
	if err != nil {
		return nil, err
	}

	x, err := openIndex(index)
	if err != nil {
		return nil, errors.Join(err, stream.Close())
	}

	r := &Reader{log: newReplica(x, stream)}
	r.log.retries = readerRetries
	if err := r.read(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Reader) read(ctx context.Context) error {
	first, err := firstEntry(ctx, r.log.stream)
	if err != nil {
		return err
	}
	if first.Start != nil {
		r.From = first.Start.From
		r.Keys = first.Keys
	}

	err = r.log.pull(ctx)
	if moved, ok := errors.AsType[*MovedError](err); ok {
		r.MovedTo = moved.Stream
	} else if err != nil {
		return err
	}

	err = r.log.index.queryVersions("seq = (SELECT min(seq) FROM versions WHERE seq > ?)", 0, func(v record, _ uint64) error {
		r.Creator = cmp.Or(r.Creator, v.Computer)
		return nil
	})
	if err != nil {
		return err
	}

	return r.log.index.heads(func(head record) error {
		if head.Kind == kindFile {
			r.Files++
			r.Bytes += head.size()
		}
		return ctx.Err()
	})
}

// Close closes the stream and the index.
func (r *Reader) Close() error { return r.log.Close() }

// selectHeads returns the files and directories within paths, or all if there are none. Parents
// come first.
func (r *Reader) selectHeads(paths []string) (heads []record, err error) {
	err = r.log.index.heads(func(head record) error {
		selected := len(paths) == 0 || slices.ContainsFunc(paths, func(top string) bool { return within(head.Path, top) })
		if selected && head.Kind != kindNone {
			heads = append(heads, head)
		}
		return nil
	})
	return heads, err
}

// List returns the files within paths, or all if there are none, sorted by path. It also returns
// the paths that name a file or directory.
func (r *Reader) List(paths []string) (files []computer.BackupFile, found []string, err error) {
	heads, err := r.selectHeads(paths)
	for _, head := range heads {
		if head.Kind == kindFile {
			files = append(files, computer.BackupFile{Path: head.Path, Size: head.size(), Modified: time.Unix(0, head.Modified)})
		}
	}

	for _, top := range paths {
		if slices.ContainsFunc(heads, func(head record) bool { return within(head.Path, top) }) {
			found = append(found, top)
		}
	}
	return files, found, err
}

// Lost returns the files whose content the relay cannot deliver. It reads only from the blobs that
// the relay knows to be damaged.
func (r *Reader) Lost(ctx context.Context) (paths []string, err error) {
	if r.log.index.format() == format1 {
		return nil, nil
	}
	if _, err := r.log.listBlobs(ctx); err != nil || len(r.log.damaged) == 0 {
		return nil, err
	}

	err = r.log.index.heads(func(head record) error {
		readable, err := r.log.canRead(ctx, head)
		if !readable {
			paths = append(paths, head.Path)
		}
		return err
	})
	return paths, err
}

// Includes reports whether r has every current version of other, or a later one. That holds after
// a move from other is complete.
func (r *Reader) Includes(other *Reader) (bool, error) {
	includes := true
	err := other.log.index.heads(func(head record) error {
		f, err := r.log.index.file(head.Path)
		includes = includes && f.head.Vector.includes(head.Vector)
		return err
	})
	return includes, err
}

// IsEncrypted reports whether package client has written a stream. Without the key, nothing more
// distinguishes a folder of format 1 from other data.
func IsEncrypted(ctx context.Context, relay client.Relay, stream string) (bool, error) {
	const keySize = 32
	s, err := client.Open(ctx, client.Options{Relay: relay, Stream: stream, Key: make([]byte, keySize)})
	switch {
	case err == nil:
		return true, s.Close()
	case errors.Is(err, client.ErrWrongPassphrase):
		return true, nil
	case errors.Is(err, client.ErrCorrupt):
		return false, nil
	}
	return false, err
}

// Extract is like [CopyEarlier] for the current files within paths, or for all if there are none.
// They keep their paths. It skips the files that to already holds, so it also resumes. The failure
// of a file is part of the result, which is valid after an error too. advance receives bytes.
func (r *Reader) Extract(ctx context.Context, paths []string, to string, advance func(bytes int64)) (computer.ExtractedFolder, error) {
	e := &extraction{source: &rewind{log: r.log}, advance: advance, result: computer.ExtractedFolder{Dir: to}}
	heads, err := r.selectHeads(paths)
	if err != nil {
		return e.result, err
	}

	if err := os.MkdirAll(to, 0o700); err != nil {
		return e.result, err
	}
	if e.tree, err = openTree(to, MaxFileSizeLimit, r.log.index.chunking); err != nil {
		return e.result, err
	}
	defer e.tree.root.Close()

	err = e.run(ctx, heads)
	return e.result, err
}
