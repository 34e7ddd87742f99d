package blobstore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"sync"

	"hearth/relay/protocol"
)

// errSender reports that the content of a put has failed, not the bucket.
var errSender = errors.New("the upload was abandoned")

// Put implements [Store]. It streams an *io.LimitedReader, whose limit must be its size, so
// that its sender sees the progress of a slow upload. It buffers other content.
func (b *Bucket) Put(ctx context.Context, dir string, id protocol.BlobID, content io.Reader) (int64, error) {
	sized, ok := content.(*io.LimitedReader)
	if !ok || sized.N == 0 {
		var buffer bytes.Buffer
		size, err := Copy(&buffer, content, id)
		if err != nil {
			return 0, err
		}
		return size, b.putVerified(ctx, dir, id, buffer.Bytes())
	}

	size := sized.N
	body := &verifyingBody{in: sized, id: id, hash: sha256.New()}
	var bodyErr error
	err := b.write(ctx, func() error {
		err := b.client.Stream(ctx, b.key(dir, id), body, size, id)
		if bodyErr = body.stop(); bodyErr != nil {
			return errSender
		}
		return err
	})
	return size, cmp.Or(bodyErr, err)
}

func (b *Bucket) putVerified(ctx context.Context, dir string, id protocol.BlobID, data []byte) error {
	return b.write(ctx, func() error { return b.client.Put(ctx, b.key(dir, id), data) })
}

// verifyingBody withholds the last bytes of a blob unless its hash is right, because some
// servers do not check SHA-256. The transport may still read it after a request has failed.
type verifyingBody struct {
	mu      sync.Mutex
	in      *io.LimitedReader
	id      protocol.BlobID
	hash    hash.Hash
	err     error
	stopped bool
}

func (v *verifyingBody) Read(p []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.stopped {
		return 0, io.ErrClosedPipe
	}

	n, err := v.in.Read(p)
	v.hash.Write(p[:n])
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		v.err = err
	case (err != nil || v.in.N == 0) && protocol.BlobID(v.hash.Sum(nil)) != v.id:
		v.err = ErrHash
	default:
		return n, err
	}
	return 0, v.err
}

// stop prevents further reads, and returns the error of the content.
func (v *verifyingBody) stop() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.stopped = true
	return v.err
}
