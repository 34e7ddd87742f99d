package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"hearth/relay/client"
)

// retiredContent finds content that the relay has although the log does not list it: in the streams
// from before a move, and in retired blobs.
type retiredContent struct {
	sources []*replica // their indexes hold only the places of chunks
	unread  error      // why a stream that may hold more is not among the sources
}

// openRetiredContent opens the retired content of the folder whose replica is log. listed holds the relay's
// blobs of that stream. The caller must call Close.
func openRetiredContent(ctx context.Context, o Options, log *replica, listed map[client.BlobID]client.Blob) (*retiredContent, error) {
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

	c := new(retiredContent)
	for _, s := range streams {
		if err := c.add(ctx, state, s); err != nil {
			c.unread = cmp.Or(c.unread, fmt.Errorf("the stream %q may still hold the content: %w", s.name, err))
		}
	}
	return c, nil
}

// retiredIndexFile returns the name of the index of a stream's chunks in the state directory. It is
// kept, because building it downloads the whole log, which in format 1 is all content.
func retiredIndexFile(stream string) string { return "archive-" + stream + ".db" }

// add makes a stream a source, or closes it.
func (c *retiredContent) add(ctx context.Context, state string, s earlierStream) error {
	if s.err != nil {
		return s.err
	}

	source, err := openRetiredSource(ctx, state, s)
	if isDataLoss(err) || errors.Is(err, ErrState) {
		_ = removeDatabases(state, retiredIndexFile(s.name)) // the second attempt fails if this does
		source, err = openRetiredSource(ctx, state, s)
	}
	if err != nil {
		return errors.Join(err, s.stream.Close())
	}

	c.sources = append(c.sources, source)
	return nil
}

func openRetiredSource(ctx context.Context, state string, s earlierStream) (*replica, error) {
	x, err := openIndex(filepath.Join(state, retiredIndexFile(s.name)))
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
func (c *retiredContent) find(ctx context.Context, v record) (*replica, error) {
	for _, source := range c.sources {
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
func (c *retiredContent) Close() (err error) {
	for _, source := range c.sources {
		err = errors.Join(err, source.Close())
	}
	return err
}
