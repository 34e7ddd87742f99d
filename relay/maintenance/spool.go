package maintenance

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/dustin/go-humanize"

	"hearth/internal/data/diskspace"
	"hearth/relay/datafolder"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// spoolFile holds an archive during an import, so that the imported bytes are exactly the
// verified ones.
const spoolFile = "import.part"

// diskCheckStep is the largest number of bytes written between disk space checks.
const diskCheckStep = 8 << 20

// spool is the temporary copy of an incoming archive.
type spool struct {
	*os.File
	dir       string
	size      uint64
	startRoom uint64 // importRoom before the first write
	nextCheck uint64 // size at which to check the disk space again
}

// newSpool creates an empty spool in a data folder or its blob store.
func newSpool(dir string) (*spool, error) {
	f, err := os.OpenFile(filepath.Join(dir, spoolFile), os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	return &spool{File: f, dir: dir, startRoom: importRoom(dir)}, nil
}

// RemoveSpool removes the temporary file of an import from dir, if there is one.
func RemoveSpool(dir string) error {
	if blobstore.CheckOwner(blobDirectory(dir)) == nil {
		_ = os.Remove(filepath.Join(dir, datafolder.BlobsDir, spoolFile)) // the store may be offline
	}
	if err := os.Remove(filepath.Join(dir, spoolFile)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// Write implements [io.Writer]. It returns a *store.FullError if the disk cannot also
// hold the spooled data in the database.
func (s *spool) Write(p []byte) (int, error) {
	if err := s.checkRoom(s.size); err != nil {
		return 0, err
	}
	n, err := s.File.Write(p)
	s.size += uint64(n)
	return n, err
}

// checkRoom returns a *store.FullError if the database has no room for size bytes.
func (s *spool) checkRoom(size uint64) error {
	if size < s.nextCheck {
		return nil
	}

	room := importRoom(s.dir)
	if size >= room {
		const format = "the archive and its content together need more than the %s that the disk has free besides the relay's reserve"
		return &store.FullError{Err: fmt.Errorf(format, humanize.Bytes(s.startRoom))}
	}
	s.nextCheck = size + min(diskCheckStep, (room-size)/2) // each byte is stored twice
	return nil
}

// importRoom returns the bytes that fit both into dir and into its database.
func importRoom(dir string) uint64 {
	spool := diskspace.Room(diskspace.Of(dir))
	database := diskspace.Room(datafolder.DatabaseDisk(dir))
	return uint64(max(0, min(spool, database)))
}

func (s *spool) rewind() error {
	_, err := s.Seek(0, io.SeekStart)
	return err
}

// Close closes and removes the file.
func (s *spool) Close() error { return errors.Join(s.File.Close(), RemoveSpool(s.dir)) }
