// Package blobstore stores blobs: immutable byte strings that belong to a stream and are
// named by their hash. A [Store] holds their content, the database holds their
// [Inventory], and the [Service] keeps the two consistent.
//
// A blob is on disk before the database lists it. Only the owner deletes a blob, and must give the
// cursor of the entry that retired it. No blob is deleted during a backup or export, or while a
// before-restore-* folder needs it.
package blobstore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Errors of a [Store].
var (
	ErrNotFound = errors.New("blob not found")
	ErrHash     = errors.New("the content does not match the blob's ID")
	ErrOffline  = cause.With(cause.BlobsOffline, errors.New("the blob store is unavailable"))
)

// Store holds the content of blobs, in one directory per stream. It is safe for concurrent
// use. Its methods return [ErrOffline] if the store is missing as a whole.
type Store interface {
	// Check reports whether the store is available.
	Check(ctx context.Context) error

	// Create creates the store unless it exists.
	Create(ctx context.Context) error

	// Put durably stores or replaces a blob and returns its size. After an error, such as
	// [ErrHash] or a *store.FullError, no partial blob remains.
	Put(ctx context.Context, dir string, id protocol.BlobID, content io.Reader) (int64, error)

	// Open returns a blob's content from offset without checking its hash, or [ErrNotFound].
	// The caller reads at most length bytes, or all if length is negative.
	Open(ctx context.Context, dir string, id protocol.BlobID, offset, length int64) (io.ReadCloser, error)

	// Size returns the size of a blob without reading it, or [ErrNotFound].
	Size(ctx context.Context, dir string, id protocol.BlobID) (int64, error)

	// Dirs lists the directories.
	Dirs(ctx context.Context) ([]string, error)

	// List lists a directory's blobs in ascending order. A missing directory is empty.
	List(ctx context.Context, dir string) ([]protocol.BlobID, error)

	// Sizes is like List, and adds the sizes.
	Sizes(ctx context.Context, dir string) (map[protocol.BlobID]int64, error)

	// Delete deletes blobs, and ignores those that do not exist. It continues after an error.
	Delete(ctx context.Context, dir string, ids ...protocol.BlobID) error

	// DeleteDir deletes a directory with all its blobs, if it exists.
	DeleteDir(ctx context.Context, dir string) error
}

// Stream identifies the stream that a blob belongs to.
type Stream struct {
	store.Ref
	Identity protocol.Identity
}

// StreamOf returns the name and identity of s.
func StreamOf(s store.Stream) Stream { return Stream{Ref: s.Ref, Identity: s.Identity} }

// dirLength is the number of hexadecimal digits in the name of a directory.
const dirLength = 32

// isHex reports whether name consists of length lowercase hexadecimal digits.
func isHex(name string, length int) bool {
	return len(name) == length && strings.Trim(name, "0123456789abcdef") == ""
}

// Dir returns the name of the stream's directory. It is a hash of space, name and identity,
// because clients can choose identities.
func (s Stream) Dir() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s", s.Space, s.Name, s.Identity))
	return hex.EncodeToString(sum[:dirLength/2])
}

// Verify reads a blob and returns its size. It returns the errors of [Store.Open] and of
// reading, or [ErrHash].
func Verify(ctx context.Context, s Store, dir string, id protocol.BlobID) (int64, error) {
	content, err := s.Open(ctx, dir, id, 0, -1)
	if err != nil {
		return 0, err
	}
	defer content.Close()

	return Copy(io.Discard, content, id)
}

// BufferSize is the memory that a copy needs. It makes system calls cheap, and fits a CPU's cache.
const BufferSize = 224 << 10

var buffers = sync.Pool{New: func() any { return new([BufferSize]byte) }}

// Copy copies src to dst, and then returns [ErrHash] unless it was the blob with this ID.
func Copy(dst io.Writer, src io.Reader, id protocol.BlobID) (int64, error) {
	hash := sha256.New()
	size, err := CopyN(io.MultiWriter(hash, dst), src, protocol.MaxBlob+1)
	if err == nil && (size > protocol.MaxBlob || protocol.BlobID(hash.Sum(nil)) != id) {
		err = ErrHash
	}
	return size, err
}

// CopyN copies at most n bytes with a pooled buffer.
func CopyN(dst io.Writer, src io.Reader, n int64) (int64, error) {
	buffer := buffers.Get().(*[BufferSize]byte)
	defer buffers.Put(buffer)
	return io.CopyBuffer(dst, io.LimitReader(src, n), buffer[:])
}
