package backup

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"filippo.io/age"

	"hearth/relay/backup/recovery"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// The starts of a file that is encrypted with age, and of an archive of any version.
const (
	ageMagic     = "age-encryption.org/"
	archiveMagic = "HEARTH-ARCHIVE"
)

// Reader reads a backup. One with packs also needs a [PackSource].
type Reader struct {
	*archive.Reader
	Encrypted bool
	file      *os.File
	packs     *PackSource // nil unless a RepairSource has opened the backup
	download  *Download   // owns file; nil unless a RepairSource has downloaded it
}

// Contents holds the metadata and files of a backup.
type Contents struct {
	archive.Manifest
	Files   []archive.File
	Streams []store.Stream

	// LostStreams names those of [archive.Manifest.Lacking] that have lost both copies of a pack.
	LostStreams []string
}

// Entries returns the total number of entries.
func (c Contents) Entries() (n uint64) {
	for _, s := range c.Streams {
		n += s.Head
	}
	return n
}

// Bytes returns the total size of the entry data.
func (c Contents) Bytes() (n uint64) {
	for _, s := range c.Streams {
		n += s.Bytes
	}
	return n
}

// Open opens a backup. For an encrypted one, identities is the content of an age identity
// file. The caller must close the reader. An unusable backup yields a [*DecryptError], an
// [*archive.CorruptError], [archive.ErrNewer] or an I/O error.
func Open(path string, identities []byte) (*Reader, error) {
	keys, err := optionalIdentities(identities)
	if err != nil {
		return nil, err
	}
	return open(path, keys...)
}

// NewReader is like [Open], but reads an open file from its start. The caller closes the
// file instead of the reader.
func NewReader(file *os.File, identities []byte) (*Reader, error) {
	keys, err := optionalIdentities(identities)
	if err != nil {
		return nil, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	return newReader(file, keys)
}

func optionalIdentities(text []byte) ([]age.Identity, error) {
	if len(text) == 0 {
		return nil, nil
	}
	file, err := recovery.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKeyFile, err)
	}
	return file.Identities, nil
}

func open(path string, identities ...age.Identity) (*Reader, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	r, err := newReader(file, identities)
	if err != nil {
		_ = file.Close()
	}
	return r, err
}

func newReader(file *os.File, identities []age.Identity) (*Reader, error) {
	r := &Reader{file: file}
	path := file.Name()
	buffered := bufio.NewReaderSize(file, 256<<10)
	header, err := buffered.Peek(len(ageMagic))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}

	var in io.Reader = buffered
	r.Encrypted = string(header) == ageMagic
	if r.Encrypted {
		if len(identities) == 0 || identities[0] == nil {
			return nil, newDecryptError(path, nil)
		}
		if in, err = decrypt(path, buffered, identities); err != nil {
			return nil, err
		}
	}

	r.Reader, err = archive.NewReader(in)
	return r, err
}

// DamagedPacks is like [PackSource.Damaged] for the backup of a [RepairSource].
func (r *Reader) DamagedPacks() []protocol.BlobID { return r.packs.Damaged() }

// Close closes the file.
func (r *Reader) Close() error {
	if r.download != nil {
		r.download.Close()
		return nil
	}
	return r.file.Close()
}

// Prove verifies the whole backup and returns its contents. If visit is not nil, it is
// called for every record. The error is an [*archive.CorruptError], an I/O error, or
// comes from visit or ctx.
func (r *Reader) Prove(ctx context.Context, visit func(archive.Record) error) (Contents, error) {
	var c Contents
	for {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			c.Manifest = r.Manifest()
			c.LostStreams = r.LostStreams()
			return c, nil
		}
		if err == nil && visit != nil {
			err = visit(record)
		}

		if err := errors.Join(err, ctx.Err()); err != nil {
			return Contents{}, err
		}

		switch {
		case record.File != nil:
			c.Files = append(c.Files, *record.File)
		case record.Stream != nil:
			c.Streams = append(c.Streams, *record.Stream)
		}
	}
}

func decrypt(path string, in io.Reader, identities []age.Identity) (io.Reader, error) {
	text, err := age.Decrypt(in, identities...)
	if none, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return nil, newDecryptError(path, none)
	}
	if err != nil {
		return nil, wrapAgeError(0, err)
	}
	return &decryptReader{in: text}, nil
}

// decryptReader adds the plaintext offset to decryption errors.
type decryptReader struct {
	in     io.Reader
	offset uint64
}

func (u *decryptReader) Read(p []byte) (int, error) {
	n, err := u.in.Read(p)
	u.offset += uint64(n)
	if err != nil && !errors.Is(err, io.EOF) {
		err = wrapAgeError(u.offset, err)
	}
	return n, err
}

// wrapAgeError reports age errors as corruption and passes I/O errors through.
func wrapAgeError(at uint64, err error) error {
	if _, disk := errors.AsType[*fs.PathError](err); disk {
		return err
	}
	return &archive.CorruptError{Reason: fmt.Sprintf("decryption failed after byte %d of the plaintext", at), Err: err}
}
