package blobstore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// ErrLost is returned by [Read] for a blob that is missing, corrupt or on a bad sector.
var ErrLost = errors.New("the blob is missing or corrupt")

// Read returns the verified content of a blob, which is never nil and is stored in buffer.
func Read(ctx context.Context, s Store, dir string, id protocol.BlobID, buffer *bytes.Buffer) ([]byte, error) {
	buffer.Reset()
	buffer.Grow(1)

	content, err := s.Open(ctx, dir, id, 0, -1)
	if err == nil {
		defer content.Close()
		_, err = Copy(buffer, content, id)
	}

	switch {
	case errors.Is(err, ErrNotFound), errors.Is(err, ErrHash), badSector(err):
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	case err != nil:
		return nil, err
	}
	return buffer.Bytes(), nil
}

// badSector reports whether err is the failure to read an open file.
func badSector(err error) bool {
	failed, ok := errors.AsType[*fs.PathError](err)
	return ok && failed.Op == "read"
}

// Snapshot returns the records of a stream and whether it has blobs enabled. A nil
// inventory is empty.
func Snapshot(ctx context.Context, inventory Inventory, s store.Stream) (blobs []Blob, enabled bool, err error) {
	if inventory == nil || s.Kind != store.Entries {
		return nil, false, nil
	}

	blobs, err = All(ctx, inventory, StreamOf(s))
	if err != nil || len(blobs) > 0 {
		return blobs, true, err
	}

	streams, err := inventory.BlobStreams(ctx)
	return nil, slices.ContainsFunc(streams, func(u Usage) bool { return u.Ref == s.Ref }), err
}

// Archive writes the record of s and its [Snapshot]. A blob whose content is nil is only listed.
// With [ErrLost], content returns the result of [ReadDamaged], which the archive keeps.
func Archive(ctx context.Context, w *archive.Writer, s store.Stream, blobs []Blob, enabled bool, content func(dir string, b Blob) ([]byte, error)) error {
	if !enabled {
		return w.Stream(s)
	}
	if err := w.BlobStream(s); err != nil {
		return err
	}

	dir := StreamOf(s).Dir()
	for _, b := range blobs {
		data, err := content(dir, b)
		record := archive.Blob{ID: b.ID, Size: b.Size, Stored: b.Stored, Data: data}
		if errors.Is(err, ErrLost) {
			err = nil
			if sha256.Sum256(data) != b.ID {
				record.Data = nil
				record.Damaged = data
			}
		}

		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if err := w.Blob(record); err != nil {
			return err
		}
	}
	return nil
}
