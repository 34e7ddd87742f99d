package blobstore

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"

	"hearth/internal/base/durable"
	"hearth/relay/protocol"
)

const (
	// sectorSize is the unit in bytes in which a disk loses data.
	sectorSize = 4096

	// maxBadSectors limits the failed reads of one blob, because each can take seconds.
	maxBadSectors = 16
)

// ReadDamaged returns what is left of a blob, with zeros for bad sectors. The result is empty if
// the blob is missing. Its pieces authenticate themselves, so most of them may be usable.
func ReadDamaged(ctx context.Context, s Store, k Key) ([]byte, error) {
	size, err := s.Size(ctx, k.Dir, k.ID)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	limit := int(min(size, protocol.MaxBlob))
	var buffer bytes.Buffer
	for bad := 0; buffer.Len() < limit && bad < maxBadSectors; bad++ {
		content, err := s.Open(ctx, k.Dir, k.ID, int64(buffer.Len()), -1)
		if err != nil {
			return nil, err
		}

		_, err = CopyN(&buffer, content, int64(limit-buffer.Len()))
		_ = content.Close() // it was only read
		if !badSector(err) {
			return buffer.Bytes(), err
		}

		gap := sectorSize - buffer.Len()%sectorSize
		buffer.Write(make([]byte, min(gap, limit-buffer.Len())))
	}
	return buffer.Bytes(), nil
}

// KeepDamaged stores the result of [ReadDamaged], and returns the blob's state. It is the only way
// into a store for content that does not match its ID.
//
// A damaged blob is worth keeping, because clients can still read its sound pieces. It never replaces
// a stored copy, not even a corrupt copy: that may have other pieces intact, and the relay has no key
// with which to tell.
func KeepDamaged(ctx context.Context, s Store, k Key, data []byte) (state State, added bool, err error) {
	switch _, err := Verify(ctx, s, k.Dir, k.ID); {
	case err == nil:
		return Intact, false, nil
	case errors.Is(err, ErrHash), badSector(err):
		return Corrupt, false, nil
	case !errors.Is(err, ErrNotFound):
		return Missing, false, err
	case len(data) == 0:
		return Missing, false, nil
	}

	if d, ok := s.(*Directory); ok {
		err = d.putDamaged(k, data)
	} else {
		err = Write(ctx, s, k, data)
	}
	return Corrupt, err == nil, err
}

func (d *Directory) putDamaged(k Key, data []byte) error {
	path := d.path(k.Dir, k.ID)
	if err := durable.MakeFolder(filepath.Dir(path)); err != nil {
		return mapFull(err)
	}
	return mapFull(durable.WriteFile(path, data))
}
