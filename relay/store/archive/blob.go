package archive

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Blob is a blob of the current stream.
type Blob struct {
	ID     protocol.BlobID
	Size   int64
	Stored time.Time

	// Data is the content, or nil if the archive only lists the blob. In a [Record], it is
	// valid until the next call to Next.
	Data []byte

	// Damaged holds the remains of a blob that has no Data, if there are any. They do not
	// match ID, and are valid as long as Data.
	Damaged []byte
}

// The last byte of a blob's header says what follows.
const (
	noContent      = 0
	soundContent   = 1
	damagedContent = 2 // preceded by its own hash
)

// blobHeaderLen covers a blob's ID, size, Unix milliseconds and the kind of its content.
const blobHeaderLen = sha256.Size + 8 + 8 + 1

// ErrNoBlobs is returned by [Writer.Blob] if the manifest counts no blobs.
var ErrNoBlobs = errors.New("an archive whose manifest counts no blobs cannot hold any")

// ErrBlobContent is the cause of a [*CorruptError] that [Reader.Salvage] would avoid.
var ErrBlobContent = errors.New("its content does not match its hash")

// BlobStream is like [Writer.Stream] for a stream that has blobs enabled.
func (w *Writer) BlobStream(s store.Stream) error { return w.startStream(s, true) }

// Blob writes a blob. A stream's blobs precede its segments, in ascending order of ID.
func (w *Writer) Blob(b Blob) error {
	if !w.hasBlobs {
		return ErrNoBlobs
	}

	w.buffer = append(w.buffer[:0], b.ID[:]...)
	w.buffer = binary.BigEndian.AppendUint64(w.buffer, uint64(b.Size))
	w.buffer = binary.BigEndian.AppendUint64(w.buffer, uint64(b.Stored.UnixMilli()))
	switch {
	case b.Data != nil:
		w.buffer = append(w.buffer, soundContent)
		w.buffer = append(w.buffer, b.Data...)
	case len(b.Damaged) > 0:
		sum := sha256.Sum256(b.Damaged)
		w.buffer = append(w.buffer, damagedContent)
		w.buffer = append(w.buffer, sum[:]...)
		w.buffer = append(w.buffer, b.Damaged...)
	default:
		w.buffer = append(w.buffer, noContent)
	}
	return w.writeRecord(kindBlob, w.buffer)
}

// Salvage makes r return content that was altered in the archive as [Blob.Damaged], instead of
// failing. Call it before Next.
func (r *Reader) Salvage() { r.salvage = true }

// Salvaged reports whether r has returned altered content. The archive's checksum cannot match
// then, so r ignores it: it still verifies the entries, but only the form of the other records.
func (r *Reader) Salvaged() bool { return r.salvaged }

func (r *Reader) readBlob(body []byte) (Record, error) {
	if !r.blobsAllowed || r.verifier.Seq() > r.packs.end || len(body) < blobHeaderLen {
		return Record{}, r.corrupt(nil, "invalid or misplaced blob record")
	}

	b := Blob{
		ID:     protocol.BlobID(body),
		Size:   int64(binary.BigEndian.Uint64(body[sha256.Size:])),
		Stored: time.UnixMilli(int64(binary.BigEndian.Uint64(body[sha256.Size+8:]))).UTC(),
	}
	if b.Size < 0 || b.Size > protocol.MaxBlob || !validTime(b.Stored) || bytes.Compare(b.ID[:], r.lastBlob) <= 0 {
		return Record{}, r.corrupt(nil, "blob %s has an invalid size or time, or is out of order", b.ID)
	}
	r.lastBlob = b.ID[:]

	kind := body[blobHeaderLen-1]
	content := body[blobHeaderLen:]
	want := b.ID
	switch {
	case kind == noContent && len(content) == 0:
		return Record{Blob: &b}, nil
	case kind == soundContent && int64(len(content)) == b.Size:
		b.Data = content
	case kind == damagedContent && len(content) > sha256.Size && len(content) <= sha256.Size+protocol.MaxBlob:
		want = protocol.BlobID(content)
		content = content[sha256.Size:]
		b.Damaged = content
	default:
		return Record{}, r.corrupt(nil, "blob %s has content of an invalid kind or size", b.ID)
	}

	if sha256.Sum256(content) != want {
		if !r.salvage {
			return Record{}, r.corrupt(ErrBlobContent, "blob %s", b.ID)
		}
		r.salvaged = true
		b.Data = nil
		b.Damaged = content
	}
	return Record{Blob: &b}, nil
}
