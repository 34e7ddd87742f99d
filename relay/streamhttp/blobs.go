package streamhttp

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// The routes of this file are described in docs/protocol/blobs.md.

// blobStream returns the stream that the path names.
func (x *request) blobStream() (s blobstore.Stream, err error) {
	if s.Ref, err = x.ref(); err != nil {
		return s, err
	}
	if s.Identity, err = protocol.ParseIdentity(x.params.Identity); err != nil {
		return s, errorf(protocol.BadRequest, "%v", err)
	}
	return s, nil
}

// blob returns the stream and the blob that the path names.
func (x *request) blob() (s blobstore.Stream, id protocol.BlobID, err error) {
	if err := id.UnmarshalText([]byte(x.params.Name)); err != nil {
		return s, id, errorf(protocol.BadRequest, "%v", err)
	}
	s, err = x.blobStream()
	return s, id, err
}

// listBlobStreams responds with the streams of the client's space that have blobs enabled.
func (x *request) listBlobStreams() error {
	all, err := x.handler.options.Blobs.Database.BlobStreams(x.r.Context())
	if err != nil {
		return err
	}

	var list protocol.BlobStreams
	for _, s := range all {
		if s.Space == x.client.Space {
			list.Names = append(list.Names, s.Name)
			list.Sizes = append(list.Sizes, int64(s.Bytes))
		}
	}
	_ = x.send(http.StatusOK, protocol.Encode(list))
	return nil
}

// enableBlobs enables blobs for a stream.
func (x *request) enableBlobs() error {
	s, err := x.blobStream()
	if err != nil {
		return err
	}
	if err := x.handler.options.Blobs.Database.RecordBlobs(x.r.Context(), s); err != nil {
		return err
	}
	x.w.WriteHeader(http.StatusNoContent)
	return nil
}

// blobPageMemory is the number of bytes that a full page needs while it is encoded.
const blobPageMemory = 4 << 20

// listBlobs responds with a page of a stream's intact blobs.
func (x *request) listBlobs() error {
	s, err := x.blobStream()
	if err != nil {
		return err
	}

	q := httpkit.ParseQuery(x.r.URL.RawQuery, "after", "limit")
	text, _ := q.One("after")
	limit := int(q.Uint("limit", protocol.MaxPageBlobs, 1, protocol.MaxPageBlobs))
	if err := q.Err(); err != nil {
		return err
	}
	var after *protocol.BlobID
	if text != "" {
		after = new(protocol.BlobID)
		if err := after.UnmarshalText([]byte(text)); err != nil {
			return errorf(protocol.BadRequest, "%v", err)
		}
	}

	o := &x.handler.options
	memory, err := o.Sending.Share(x.r).Reserve(x.r.Context(), blobPageMemory)
	if err != nil {
		return err
	}
	defer memory.Release()

	page, err := o.Blobs.List(x.r.Context(), s, after, limit)
	if err != nil {
		return err
	}
	_ = x.send(http.StatusOK, protocol.Encode(page))
	return nil
}

// putBlob stores a blob.
func (x *request) putBlob() error {
	body, err := guard.StreamBody(x.w, x.r, protocol.MaxBlob)
	if err != nil {
		return err
	}
	b, err := x.storeBlob(body)
	if err != nil {
		// Some clients and proxies miss a response that arrives while they are sending.
		_, _ = io.Copy(io.Discard, body)
		return err
	}

	x.handler.options.Observer.BlobTransferred(x.r.Context(), x.client, Write, x.params.Stream, b.Size)
	_ = x.send(http.StatusOK, protocol.Encode(b))
	return nil
}

func (x *request) storeBlob(body io.Reader) (b protocol.BlobInfo, err error) {
	u := blobstore.Upload{Content: grantedReader{body, x.client.Grant}, Size: x.r.ContentLength, IgnoreQuota: x.client.Owner}
	if u.Stream, u.ID, err = x.blob(); err != nil {
		return b, err
	}
	if u.Size < 0 {
		u.Size = protocol.MaxBlob
	} else {
		u.Content = io.LimitReader(u.Content, u.Size) // tells a bucket the size
	}

	q := httpkit.ParseQuery(x.r.URL.RawQuery, "reserve")
	u.UseReserve = q.Uint("reserve", 0, 0, 1) == 1 && x.client.Owner
	if err := q.Err(); err != nil {
		return b, err
	}

	o := &x.handler.options
	need := int64(blobstore.BufferSize)
	if x.r.ContentLength < 0 && blobstore.PropertiesOf(o.Blobs.Store).NeedsSize {
		need = protocol.MaxBlob
	}
	memory, err := o.Bodies.Share(x.r).Reserve(x.r.Context(), need)
	if err != nil {
		return b, err
	}
	defer memory.Release()

	return o.Blobs.Put(x.r.Context(), u)
}

// grantedReader fails once a key is revoked. The request's context may end only later.
type grantedReader struct {
	body  io.Reader
	grant *access.Grant
}

func (r grantedReader) Read(p []byte) (int, error) {
	n, err := r.body.Read(p)
	if ended := r.grant.Err(); ended != nil {
		err = ended
	}
	return n, err
}

// getBlob responds with a blob or a range of it. It does not check the hash.
func (x *request) getBlob() error {
	s, id, err := x.blob()
	if err != nil {
		return err
	}
	if q := httpkit.ParseQuery(x.r.URL.RawQuery); q.Err() != nil {
		return q.Err()
	}

	ctx := x.r.Context()
	o := &x.handler.options
	memory, err := o.Sending.Share(x.r).Reserve(ctx, 2*blobstore.BufferSize) // content and TLS records
	if err != nil {
		return err
	}
	defer memory.Release()

	size, err := o.Blobs.Size(ctx, s, id)
	if err != nil {
		return err
	}

	header := x.w.Header()
	start, length, status := parseRange(x.r.Header.Get("Range"), size)
	if status == http.StatusRequestedRangeNotSatisfiable {
		header.Set("Content-Range", fmt.Sprintf("bytes */%d", size))
		return errorf(protocol.BadRange, "the range must be FIRST-LAST, FIRST- or -COUNT, and start within the blob's %d bytes", size)
	}

	var content io.ReadCloser
	if x.r.Method != http.MethodHead {
		content, err = o.Blobs.Store.Open(ctx, s.Dir(), id, start, length)
		if err != nil {
			return err
		}
		defer content.Close()
	}

	if status == http.StatusPartialContent {
		header.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", start, start+length-1, size))
	}
	header.Set("Accept-Ranges", "bytes")
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", "application/octet-stream")
	header.Set("Content-Length", strconv.FormatInt(length, 10))
	x.headerSent = true
	x.w.WriteHeader(status)
	if x.r.Method == http.MethodHead {
		return nil
	}

	sent, err := blobstore.CopyN(sender{x}, content, length)
	o.Observer.BlobTransferred(ctx, x.client, Read, s.Name, sent)
	if errors.Is(err, errNotSent) {
		panic(http.ErrAbortHandler) // the client must see the response as truncated
	}
	return err
}

var errNotSent = errors.New("the client has disconnected, stalled or lost its key")

// sender writes a response with the deadlines of [guard.Send].
type sender struct{ x *request }

func (s sender) Write(p []byte) (int, error) {
	if s.x.r.Context().Err() != nil || httpkit.SendCoalesced(s.x.w, s.x.r, p) != nil {
		return 0, errNotSent
	}
	return len(p), nil
}

// parseRange applies a Range header to size bytes (RFC 9110, section 14). It ignores other
// units and lists of ranges.
func parseRange(header string, size int64) (start, length int64, status int) {
	spec, ok := strings.CutPrefix(strings.ToLower(header), "bytes=")
	if !ok || strings.Contains(spec, ",") {
		return 0, size, http.StatusOK
	}

	from, to, ok := strings.Cut(strings.TrimSpace(spec), "-")
	first, firstErr := strconv.ParseUint(from, 10, 63)
	last, lastErr := strconv.ParseUint(to, 10, 63)
	switch {
	case from == "" && lastErr == nil:
		length = min(int64(last), size)
		start = size - length
	case ok && firstErr == nil && to == "":
		start = int64(first)
		length = size - start
	case firstErr == nil && lastErr == nil:
		start = int64(first)
		length = min(int64(last), size-1) - start + 1
	}

	if length <= 0 {
		return 0, 0, http.StatusRequestedRangeNotSatisfiable
	}
	return start, length, http.StatusPartialContent
}
