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
}

// blobHeaderLen covers a blob's ID, size, Unix milliseconds and whether its content follows.
const blobHeaderLen = sha256.Size + 8 + 8 + 1

// ErrNoBlobs is returned by [Writer.Blob] if the manifest counts no blobs.
var ErrNoBlobs = errors.New("an archive of version 2 cannot hold blobs")

// BlobStream is like [Writer.Stream] for a stream that has blobs enabled.
func (w *Writer) BlobStream(s store.Stream) error {
	record := recordOf(s)
	record.Blobs = true
	return w.writeJSON(kindStream, record)
}

// Blob writes a blob. A stream's blobs precede its segments, in ascending order of ID.
func (w *Writer) Blob(b Blob) error {
	if !w.hasBlobs {
		return ErrNoBlobs
	}

	w.buffer = append(w.buffer[:0], b.ID[:]...)
	w.buffer = binary.BigEndian.AppendUint64(w.buffer, uint64(b.Size))
	w.buffer = binary.BigEndian.AppendUint64(w.buffer, uint64(b.Stored.UnixMilli()))
	if b.Data == nil {
		return w.writeRecord(kindBlob, append(w.buffer, 0))
	}
	w.buffer = append(append(w.buffer, 1), b.Data...)
	return w.writeRecord(kindBlob, w.buffer)
}

func (r *Reader) readBlob(body []byte) (Record, error) {
	if !r.blobsAllowed || r.verifier.Seq() > 0 || len(body) < blobHeaderLen {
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

	switch embedded, data := body[blobHeaderLen-1], body[blobHeaderLen:]; {
	case embedded == 1 && int64(len(data)) == b.Size && sha256.Sum256(data) == b.ID:
		b.Data = data
	case embedded != 0 || len(data) > 0:
		return Record{}, r.corrupt(nil, "the content of blob %s does not match its ID", b.ID)
	}
	return Record{Blob: &b}, nil
}
