package blobstore_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"io/fs"
	"syscall"
	"testing"
	"testing/iotest"

	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// badDisk fails to read the second sector of each blob.
type badDisk struct{ blobstore.Store }

func (d badDisk) Open(ctx context.Context, dir string, id protocol.BlobID, offset, length int64) (io.ReadCloser, error) {
	content, err := d.Store.Open(ctx, dir, id, offset, length)
	if err != nil || offset >= 8192 {
		return content, err
	}

	failure := iotest.ErrReader(&fs.PathError{Op: "read", Err: syscall.EIO})
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(io.LimitReader(content, 4096-offset), failure), content}, nil
}

func TestReadDamagedSkipsBadSector(t *testing.T) {
	s := blobstore.NewDirectory(t.TempDir())
	if err := s.Create(t.Context()); err != nil {
		t.Fatal(err)
	}

	for _, size := range []int{5000, 10_000} {
		want := bytes.Repeat([]byte{1}, size)
		key := blobstore.Key{Dir: blobstore.Stream{}.Dir(), ID: sha256.Sum256(want)}
		if err := blobstore.Write(t.Context(), s, key, want); err != nil {
			t.Fatal(err)
		}

		clear(want[4096:min(size, 8192)])
		if got, err := blobstore.ReadDamaged(t.Context(), badDisk{s}, key); err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %d bytes and %v, want %d with zeros in the second sector", len(got), err, size)
		}
	}
}
