package eventscmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/app/internal/attach"
	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/browse"
	"hearth/relay/protocol"
)

const (
	// entryTimeout limits a request. It lets the longest line pass at 15 kB/s.
	entryTimeout = 5 * time.Minute

	// showTimeout limits showCursor, which only delays an error.
	showTimeout = 5 * time.Second

	// maxEntryResponse fits a page that ends with an entry of the largest size, in bytes.
	maxEntryResponse = 2 * protocol.MaxBody
)

// entryStream reaches a stream through protocol v1. Unlike package client, it reports positions
// and refusal codes, follows a restarted relay, and never repeats a request by itself.
type entryStream struct {
	relay *attach.Client
	name  protocol.Name
}

// streamStart is a page with the first entries of a stream.
type streamStart struct {
	Identity protocol.Identity `cbor:"0,keyasint"`
	Epoch    uint32            `cbor:"1,keyasint"`
	Entries  []struct {
		Epoch uint32 `cbor:"1,keyasint"`
		Data  []byte `cbor:"3,keyasint"`
	} `cbor:"3,keyasint"`
}

func (s *streamStart) encrypted() bool {
	_, err := seal.ParseKeyEntry(s.Entries[0].Data)
	return err == nil
}

// exists waits for the relay, and reports whether the stream exists. It causes no refusal.
func (s entryStream) exists(ctx context.Context) (bool, error) {
	var heads protocol.Heads
	err := s.get(ctx, "/v1/wait?timeout=0&watch="+string(s.name), &heads)
	return len(heads.Heads) > 0, err
}

// start returns the first one or two entries, or nil if the stream does not exist.
func (s entryStream) start(ctx context.Context) (*streamStart, error) {
	exists, err := s.exists(ctx)
	if err != nil || !exists {
		return nil, err
	}

	start := new(streamStart)
	if err := s.get(ctx, s.entriesPath()+"?limit=2", start); err != nil {
		return nil, err
	}
	if len(start.Entries) == 0 {
		return nil, errors.New("invalid response from the relay: the stream has no first entry")
	}
	return start, nil
}

// unlock returns the key of an existing stream. It reads through the events API, which waits out
// an outage.
func (s entryStream) unlock(ctx context.Context, passphrase string) (*seal.Key, error) {
	source, err := openEventSource(ctx, s.relay, admin.StreamRef{Space: s.relay.Space, Name: string(s.name)})
	if err != nil {
		return nil, err
	}

	reader, err := unlockWith(ctx, browse.NewReader(source, source.stream), passphrase)
	if err != nil {
		return nil, err
	}
	return reader.Key(), nil
}

// showCursor sends one read with a cursor that the stream's history lacks, so that the relay's owner
// sees why the reader is stuck. The events API records no refusal, because it restarts such a read.
func (s entryStream) showCursor(ctx context.Context, c protocol.Cursor) {
	ctx, cancel := context.WithTimeout(ctx, showTimeout)
	defer cancel()
	_ = s.call(ctx, http.MethodGet, s.entriesPath()+"?limit=1&after="+c.String(), nil, new(streamStart)) // the caller knows the cause
}

// post sends a batch once.
func (s entryStream) post(ctx context.Context, b protocol.Batch) (written protocol.Written, err error) {
	err = s.call(ctx, http.MethodPost, s.entriesPath(), b.Append(nil), &written)
	if err == nil && written.Last-written.First+1 != uint64(b.Entries.Len()) {
		return written, errors.New("invalid response from the relay: it confirmed a different batch")
	}
	return written, err
}

// get repeats a request until the relay answers it.
func (s entryStream) get(ctx context.Context, path string, result any) error {
	return s.relay.Retry(ctx, func() error { return s.call(ctx, http.MethodGet, path, nil, result) })
}

// call sends one request. A temporary failure is a [*attach.UnavailableError].
func (s entryStream) call(ctx context.Context, method, path string, body []byte, result any) error {
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()

	baseURL, header, err := s.endpoint()
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, method, baseURL+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = header
	if body != nil {
		request.Header.Set("Content-Type", protocol.MediaType)
		request.Header.Set("User-Agent", admin.AppendUserAgent)
	}

	response, err := s.relay.HTTP.Do(request)
	if err != nil {
		return &attach.UnavailableError{Err: attach.UnwrapURLError(err)}
	}
	defer response.Body.Close()
	data, err := io.ReadAll(io.LimitReader(response.Body, maxEntryResponse))
	if err != nil {
		return &attach.UnavailableError{Err: err}
	}

	if response.StatusCode != http.StatusOK {
		return decodeRefusal(response.Status, data)
	}
	if err := cbor.Unmarshal(data, result); err != nil {
		return fmt.Errorf("invalid response from the relay: %w", err)
	}
	return nil
}

func (s entryStream) endpoint() (baseURL string, header http.Header, err error) {
	baseURL, header, err = s.relay.Endpoint()
	return strings.TrimSuffix(baseURL, eventhttp.Prefix), header, err
}

func (s entryStream) entriesPath() string { return "/v1/streams/" + string(s.name) + "/entries" }
