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
func openArchive(ctx context.Context, o Options, log *replica, listed map[client.BlobID]client.Blob) (*archive, error) {
	state := StateDir(o.Data, o.Dir)
	retired, err := log.index.anyRetired(listed)
	if err != nil {
		return nil, err
	}

	streams, err := openEarlier(ctx, o, log)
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
