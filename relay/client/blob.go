package client

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"hearth/relay/protocol"
)

// BlobID names a blob. It is the SHA-256 hash of the content.
type BlobID = protocol.BlobID

// Blob describes a blob: an immutable byte string of up to 16 MiB that the relay stores
// beside a stream. The relay's owner can delete it.
type Blob struct {
	ID     BlobID
	Size   int64
	Stored time.Time // of the latest put, by the relay's clock
}

// BlobStream describes a stream that has blobs enabled.
type BlobStream struct {
	Name string
	Size int64 // of its blobs, in bytes
}

const blobStreamsPath = "/blobs/v1/streams"

// errBlobOrder keeps a faulty relay from making a list endless.
var errBlobOrder = errors.New("invalid response: the list does not advance")

// BlobStreams lists the streams of the client's space that have blobs enabled, by name. It
// returns [ErrNoBlobs] if the relay does not support them.
func BlobStreams(ctx context.Context, relay Relay) ([]BlobStream, error) {
	r, err := newRemote(relay, "unused")
	if err != nil {
		return nil, err
	}
	defer r.close()

	var list protocol.BlobStreams
	if err := r.call(ctx, http.MethodGet, blobStreamsPath, nil, &list); err != nil {
		return nil, blobError(err)
	}

	streams := make([]BlobStream, len(list.Names))
	for i, name := range list.Names {
		streams[i].Name = name
		if i < len(list.Sizes) {
			streams[i].Size = list.Sizes[i]
		}
	}
	return streams, nil
}

// blobError turns the refusal of an unknown route into [ErrNoBlobs].
func blobError(err error) error {
	e, ok := errors.AsType[*refusalError](err)
	if ok && (e.kind == nil && (e.status == http.StatusNotFound || e.status == http.StatusMethodNotAllowed) || e.status == http.StatusNotImplemented) {
		return ErrNoBlobs
	}
	return err
}

func (s *Stream) blobsPath() string {
	_, record := s.snapshot()
	return fmt.Sprintf("%s/%s/%s", blobStreamsPath, s.remote.stream, record.Cursor.Stream)
}

// EnableBlobs adds the stream to [BlobStreams], as its first put does. Repeating it is harmless.
func (s *Stream) EnableBlobs(ctx context.Context) error {
	return blobError(s.remote.call(ctx, http.MethodPut, s.blobsPath(), nil, nil))
}

// PutBlob stores data as it is, without encrypting it. The blob is on the relay's disk when
// PutBlob returns, and data is no longer in use. It returns [ErrQuota] if the relay is full.
// If the relay is busy, it tries once more after the delay that the relay asks for.
func (s *Stream) PutBlob(ctx context.Context, data []byte) (BlobID, error) {
	if len(data) > protocol.MaxBlob {
		return BlobID{}, fmt.Errorf("a blob holds at most %d bytes, got %d", protocol.MaxBlob, len(data))
	}

	id := BlobID(sha256.Sum256(data))
	path := s.blobsPath() + "/" + id.String()
	if s.options.UseReserve {
		path += "?reserve=1"
	}

	var stored protocol.BlobInfo
	err := s.remote.call(ctx, http.MethodPut, path, data, &stored)

	// Buckets fail single requests routinely, and the relay keeps no copy to send again.
	if refusal, ok := errors.AsType[*refusalError](err); ok && refusal.status == http.StatusServiceUnavailable && refusal.retry > 0 {
		if err := s.remote.sleep(ctx, refusal.retry); err != nil {
			return BlobID{}, err
		}
		err = s.remote.call(ctx, http.MethodPut, path, data, &stored)
	}
	if err != nil {
		return BlobID{}, blobError(err)
	}
	if stored.ID != id {
		return BlobID{}, errors.New("invalid response: the relay confirmed a different blob")
	}
	return id, nil
}

// ReadBlob fills p with the bytes of a blob from offset on, in one request. The caller must
// authenticate them. It returns [ErrBlobNotFound], or [ErrCorrupt] if the blob is too short;
// p then starts with the bytes that the blob has.
func (s *Stream) ReadBlob(ctx context.Context, id BlobID, p []byte, offset int64) error {
	if offset < 0 || offset > protocol.MaxBlob {
		return fmt.Errorf("offset %d is outside of every blob", offset)
	}
	if len(p) == 0 {
		return nil
	}

	var invalid error
	header := http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", offset, offset+int64(len(p))-1)}}
	err := s.remote.send(ctx, http.MethodGet, s.blobsPath()+"/"+id.String(), header, nil, func(resp *http.Response) error {
		// A proxy may ignore the range.
		if resp.StatusCode != http.StatusPartialContent {
			if _, err := io.CopyN(io.Discard, resp.Body, offset); err != nil {
				return err
			}
		} else if resp.ContentLength >= 0 && resp.ContentLength != int64(len(p)) {
			invalid = fmt.Errorf("%w: blob %s is shorter than expected", ErrCorrupt, id)
			p = p[:min(resp.ContentLength, int64(len(p)))]
		}
		_, err := io.ReadFull(resp.Body, p)
		return err
	})
	if err != nil {
		return blobError(err)
	}
	return invalid
}

// CheckBlobs makes the relay verify blobs, in one request. It returns the conditions of the
// first ones, at least one; call it again for the rest. It needs only read access, and returns
// [ErrNoBlobs] if the relay is too old.
func (s *Stream) CheckBlobs(ctx context.Context, ids []BlobID) ([]protocol.BlobCondition, error) {
	if len(ids) == 0 {
		return nil, nil
	}

	names := make([]string, min(len(ids), protocol.MaxCheckBlobs))
	for i := range names {
		names[i] = ids[i].String()
	}

	_, record := s.snapshot()
	path := fmt.Sprintf("/blobs/v1/checks/%s/%s?ids=%s", s.remote.stream, record.Cursor.Stream, strings.Join(names, ","))
	var check protocol.BlobCheck
	if err := s.remote.call(ctx, http.MethodGet, path, nil, &check); err != nil {
		return nil, blobError(err)
	}

	if n := len(check.Conditions); n == 0 || n > len(names) {
		return nil, fmt.Errorf("invalid response: %d results for %d blobs", n, len(names))
	}
	return check.Conditions, nil
}

// Blobs iterates over the stream's blobs in order of ID, without those that the relay has
// found to be missing or corrupt. It stops after an error.
func (s *Stream) Blobs(ctx context.Context) iter.Seq2[Blob, error] {
	return func(yield func(Blob, error) bool) {
		path := s.blobsPath()
		var after []byte
		for {
			var page protocol.BlobPage
			if err := s.remote.call(ctx, http.MethodGet, fmt.Sprintf("%s?after=%x", path, after), nil, &page); err != nil {
				yield(Blob{}, blobError(err))
				return
			}

			for _, b := range page.Blobs {
				if slices.Compare(b.ID[:], after) <= 0 {
					yield(Blob{}, errBlobOrder)
					return
				}
				if !yield(Blob{ID: b.ID, Size: b.Size, Stored: time.UnixMilli(b.Stored)}, nil) {
					return
				}
				after = b.ID[:]
			}
			if !page.More || len(page.Blobs) == 0 {
				return
			}
		}
	}
}
