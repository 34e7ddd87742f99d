package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"hearth/relay/client"
)

// archive finds content that the relay has although the log does not list it: in the streams
// from before a move, and in retired blobs.
type archive struct {
	sources []*replica // their indexes hold only the places of chunks
	unread  error      // why a stream that may hold more is not among the sources
}

// openArchive opens the archive of the folder whose replica is log. listed holds the relay's
// blobs of that stream. The caller must call Close.
func (o Options) openArchive(ctx context.Context, log *replica, listed map[client.BlobID]client.Blob) (*archive, error) {
	state := StateDir(o.Data, o.Dir)
	retired, err := log.index.anyRetired(listed)
	if err != nil {
		return nil, err
	}

	streams, err := o.openEarlier(ctx, log)
	if err != nil {
		return nil, err
	}
	if retired {
		own := earlierStream{name: SavedStream(state)}
		own.stream, own.err = o.openStream(ctx, own.name)
		streams = append([]earlierStream{own}, streams...)
	}

	a := new(archive)
	for _, s := range streams {
		if err := a.add(ctx, state, s); err != nil {
			a.unread = cmp.Or(a.unread, fmt.Errorf("the stream %q may still hold the content: %w", s.name, err))
		}
	}
	return a, nil
}

func (x *index) anyRetired(blobs map[client.BlobID]client.Blob) (bool, error) {
	for id := range blobs {
		_, retired, err := x.blob(id)
		if retired || err != nil {
			return retired, err
		}
	}
	return false, nil
}

// archiveFile returns the name of the index of a stream's chunks in the state directory. It is
// kept, because building it downloads the whole log, which in format 1 is all content.
func archiveFile(stream string) string { return "archive-" + stream + ".db" }

// add makes a stream a source, or closes it.
func (a *archive) add(ctx context.Context, state string, s earlierStream) error {
	if s.err != nil {
		return s.err
	}

	source, err := openSource(ctx, state, s)
	if isDataLoss(err) || errors.Is(err, ErrState) {
		_ = removeDatabases(state, archiveFile(s.name)) // the second attempt fails if this does
		source, err = openSource(ctx, state, s)
	}
	if err != nil {
		return errors.Join(err, s.stream.Close())
	}

	a.sources = append(a.sources, source)
	return nil
}

func openSource(ctx context.Context, state string, s earlierStream) (*replica, error) {
	x, err := openIndex(filepath.Join(state, archiveFile(s.name)))
	if err != nil {
		return nil, err
	}

	source := newReplica(x, s.stream)
	err = source.pullContent(ctx)
	if err == nil && x.format() == format2 {
		_, err = source.listBlobs(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, x.Close())
	}
	return source, nil
}

// pullContent is like pull, but indexes only chunks and blobs. It ignores retirements, and ends
// without an error at a move.
func (r *replica) pullContent(ctx context.Context) error {
	cursor, err := r.index.cursor()
	if err != nil {
		return err
	}

	var batch []client.Entry
	size := 0
	for e, err := range r.stream.Read(ctx, cursor, 0) {
		if err != nil {
			return errors.Join(err, r.commitContent(batch))
		}
		if decoded, err := decodeEntry(e.Data); err == nil && decoded.ends(e) {
			break
		}
		if e.Foreign {
			continue
		}

		batch = append(batch, e)
		size += len(e.Data)
		if size < pullBatchSize {
			continue
		}
		if err := r.commitContent(batch); err != nil {
			return err
		}
		batch = nil
		size = 0
	}
	return r.commitContent(batch)
}

func (r *replica) commitContent(batch []client.Entry) error {
	return r.index.transaction(func() error {
		cursor, err := r.index.cursor() // another process may have been faster
		if err != nil {
			return err
		}

		for _, e := range batch {
			decoded, err := decodeEntry(e.Data)
			if err != nil || e.Cursor.Seq <= cursor.Seq { // a sync has reported the invalid ones
				continue
			}

			if decoded.Start != nil && cursor.Seq == 0 {
				if err := r.index.setStart(decoded.Start); err != nil {
					return err
				}
			}
			if _, err := r.indexContent(e, decoded); err != nil {
				return err
			}
			if err := r.index.addEntry(e); err != nil {
				return err
			}
			cursor = e.Cursor
		}
		return r.index.readFolder()
	})
}

// find returns a source from which all chunks of v can be read, or nil.
func (a *archive) find(ctx context.Context, v record) (*replica, error) {
	for _, source := range a.sources {
		found, err := source.canRead(ctx, v)
		if err != nil {
			return nil, err
		}
		if found {
			return source, nil
		}
	}
	return nil, nil
}

// Close closes the sources.
func (a *archive) Close() (err error) {
	for _, source := range a.sources {
		err = errors.Join(err, source.Close())
	}
	return err
}

// uploadFrom stores and announces the chunks of versions that r cannot fetch. It leaves out those
// that source cannot deliver either. progress receives bytes.
func (r *replica) uploadFrom(ctx context.Context, source *replica, versions []record, progress func(done, total int64)) error {
	var hashes []hash
	var done, total int64
	seen := make(map[hash]bool)
	for _, v := range versions {
		for _, c := range v.Chunks {
			_, found, err := r.locate(c.Hash)
			if err != nil {
				return err
			}
			if !found && !seen[c.Hash] {
				seen[c.Hash] = true
				hashes = append(hashes, c.Hash)
				total += int64(c.Size)
			}
		}
	}

	p := newPacker(r, blobSize)
	defer p.wait()
	err := source.fetch(ctx, hashes, func(h hash, data []byte) error {
		done += int64(len(data))
		progress(done, total)
		return p.add(ctx, h, data)
	})
	if err != nil {
		return err
	}

	if err := p.finish(ctx); err != nil {
		return err
	}
	return r.update(ctx)
}
