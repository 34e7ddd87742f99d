package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/discovery/locate"
	"hearth/internal/base/lazyregexp"
	"hearth/internal/base/wake"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/throttle"
	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

const (
	// maxResponse fits a full page, one more entry of the largest size, and their framing.
	maxResponse = protocol.MaxPageData + protocol.MaxBody + 1<<20

	// minPoll paces long polls to a relay that ends them early, as it does while stopping.
	minPoll = time.Second

	// maxIdle is the number of connections that are kept for concurrent blob transfers.
	maxIdle = 16
)

var (
	relayID   = lazyregexp.New(`^[0-9a-f]{64}$`)
	accessKey = lazyregexp.New(`^[[:graph:]]{0,1000}$`)
	userAgent = lazyregexp.New(`^[[:print:]]{0,200}$`)

	// DecMode fails only for invalid options.
	decoder, _ = cbor.DecOptions{MaxArrayElements: protocol.MaxPageEntries}.DecMode()
)

// remote sends the requests for one stream.
type remote struct {
	base      string // URL without a trailing slash
	stream    protocol.Name
	accessKey string
	userAgent string
	space     string
	transport *http.Transport   // used directly, so that no redirect is followed
	limiter   *throttle.Limiter // may be nil
	keyLookup bool              // reads only look for key entries

	ctx    context.Context // ends the requests in flight
	cancel context.CancelFunc
}

func newRemote(relay Relay, stream string) (*remote, error) {
	name, err := protocol.ParseName(stream)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(cmp.Or(strings.TrimSpace(relay.URL), fmt.Sprint("http://127.0.0.1:", locate.DefaultPort)))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(relay.URL, "?#") {
		// The URL is not quoted, because it may contain a password.
		return nil, errors.New("invalid relay URL: use http://HOST:PORT or https://HOST:PORT, without a user or query")
	}
	addr := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), u.Scheme))
	r := &remote{
		stream: name, accessKey: strings.TrimSpace(relay.AccessKey),
		transport: &http.Transport{
			DialContext: dialTCP, DisableCompression: true, IdleConnTimeout: protocol.DefaultWait, MaxIdleConnsPerHost: maxIdle,
		},
	}
	switch {
	case !accessKey().MatchString(r.accessKey):
		return nil, errors.New("invalid access key: want at most 1,000 printable ASCII characters without spaces")
	case u.Scheme == "http" && r.accessKey != "" && !locate.IsLoopback(addr):
		return nil, fmt.Errorf("cannot send an access key to %s unencrypted: use an https URL", u.Host)
	case relay.ID == "":
	case u.Scheme != "https" || !relayID().MatchString(relay.ID):
		return nil, errors.New("a relay ID needs 64 lowercase hexadecimal digits and an https URL")
	default:
		r.transport.DialTLSContext, u.Host = dialPinned(addr, relay.ID), certs.IdentityName
	}
	r.base = strings.TrimRight(u.String(), "/")
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r, nil
}

func (r *remote) close() {
	r.cancel()
	r.transport.CloseIdleConnections()
}

// forKeyLookup returns a remote whose reads do not make the device a reader of the stream.
func (r *remote) forKeyLookup() *remote {
	lookup := *r
	lookup.keyLookup = true
	return &lookup
}

func (r *remote) entriesPath() string { return "/v1/streams/" + string(r.stream) + "/entries" }

// append writes a batch and returns the position of its last entry.
func (r *remote) append(ctx context.Context, b protocol.Batch) (uint64, error) {
	var w protocol.Written
	if err := r.call(ctx, http.MethodPost, r.entriesPath(), b.Append(nil), &w); err != nil {
		return 0, err
	}
	if w.First == 0 || w.Last-w.First+1 != uint64(b.Entries.Len()) || b.Stream != nil && w.Stream != *b.Stream {
		return 0, errors.New("invalid response: the relay confirmed a different batch")
	}
	return w.Last, nil
}

// poll sends one long poll and reports whether the stream differs from c.
func (r *remote) poll(ctx context.Context, c Cursor) (bool, error) {
	start := time.Now()
	var heads protocol.Heads
	if err := r.call(ctx, http.MethodGet, fmt.Sprintf("/v1/wait?watch=%s:%s", r.stream, c), nil, &heads); err != nil {
		return false, err
	}
	if len(heads.Heads) > 0 {
		return true, nil
	}
	return false, r.sleep(ctx, minPoll-time.Since(start))
}

func (r *remote) sleep(ctx context.Context, d time.Duration) error {
	if wake.Wait(ctx, r.ctx.Done(), d) {
		return errClosed
	}
	return ctx.Err()
}

// call sends a request and decodes the response into result, unless that is nil.
func (r *remote) call(ctx context.Context, method, path string, body []byte, result any) error {
	var data []byte
	err := r.send(ctx, method, path, make(http.Header), body, func(resp *http.Response) (err error) {
		data, err = readResponse(resp)
		return err
	})
	switch {
	case err != nil || result == nil:
		return err
	case len(data) > maxResponse:
		return fmt.Errorf("invalid response: more than %d bytes", maxResponse)
	}
	if err := decoder.Unmarshal(data, result); err != nil {
		return fmt.Errorf("invalid response; check that the URL belongs to a relay: %w", err)
	}
	return nil
}

// send sends a request and passes a successful response to read, whose error counts as a
// network failure.
func (r *remote) send(ctx context.Context, method, path string, header http.Header, body []byte, read func(*http.Response) error) error {
	err := r.roundTrip(ctx, method, path, header, body, read)
	_, refused := errors.AsType[*refusalError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case r.ctx.Err() != nil:
		return errClosed
	case err == nil || refused:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case untrusted:
		return fmt.Errorf("%w; pair with the relay or trust its CA", err)
	default:
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
}

func (r *remote) roundTrip(ctx context.Context, method, path string, header http.Header, body []byte, read func(*http.Response) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.ctx, cancel)()
	req, err := http.NewRequestWithContext(ctx, method, r.base+path, bytes.NewReader(body))
	if err != nil {
		return err
	}

	req.Header = header
	if method != http.MethodGet {
		// The relay recognizes a repeated batch or blob. This header is not sent, but lets
		// the transport retry when an idle connection turns out to be closed.
		header["Idempotency-Key"] = nil
	}
	if method == http.MethodPost {
		header.Set("Content-Type", protocol.MediaType)
	}
	if method == http.MethodPut && len(body) > 0 {
		// The transport can still read the body after RoundTrip has returned.
		var lent loan
		defer lent.end()
		header.Set("Content-Type", "application/octet-stream")
		req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(loanReader{&lent, bytes.NewReader(body)}), nil }
		req.Body, _ = req.GetBody() // never fails
	}
	if r.space != "" {
		header.Set("Hearth-Space", r.space)
	}
	if r.keyLookup {
		header.Set(seal.LookupHeader, "1")
	}
	if r.userAgent != "" {
		header.Set("User-Agent", r.userAgent)
	}
	if r.accessKey != "" {
		header.Set("Authorization", "Bearer "+r.accessKey)
	}

	if r.limiter != nil {
		return r.exchangeLimited(req, read)
	}
	return r.exchange(req, read)
}

// exchangeLimited is like exchange, within the speed limit.
func (r *remote) exchangeLimited(req *http.Request, read func(*http.Response) error) error {
	ctx := req.Context()
	release, err := r.limiter.Admit(ctx, int(req.ContentLength))
	if err != nil {
		return err
	}
	defer release()

	if getBody := req.GetBody; req.ContentLength > 0 {
		req.GetBody = func() (io.ReadCloser, error) {
			body, err := getBody()
			return io.NopCloser(r.limiter.Upload(ctx, body, release)), err
		}
		req.Body, _ = req.GetBody() // never fails
	}

	var received countingBody
	err = r.exchange(req, func(resp *http.Response) error {
		received.ReadCloser = resp.Body
		resp.Body = &received
		return read(resp)
	})
	if err != nil {
		return err
	}
	return r.limiter.Downloaded(ctx, received.size)
}

func (r *remote) exchange(req *http.Request, read func(*http.Response) error) error {
	resp, err := r.transport.RoundTrip(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	switch resp.StatusCode {
	case http.StatusOK, http.StatusNoContent, http.StatusPartialContent:
		return read(resp)
	}
	data, err := readResponse(resp)
	if err != nil {
		return err
	}
	return newRefusal(resp.StatusCode, data)
}

// readResponse reads at most one byte more than maxResponse.
func readResponse(resp *http.Response) ([]byte, error) {
	buf := bytes.NewBuffer(make([]byte, 0, min(resp.ContentLength, maxResponse)+bytes.MinRead))
	_, err := buf.ReadFrom(io.LimitReader(resp.Body, maxResponse+1))
	return buf.Bytes(), err
}

// countingBody counts the bytes that are read.
type countingBody struct {
	io.ReadCloser
	size int
}

func (b *countingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.size += n
	return n, err
}

// loan is the time during which the transport may read a caller's buffer.
type loan struct {
	mu    sync.Mutex
	ended bool
}

func (l *loan) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
}

// loanReader reads a buffer until its loan ends.
type loanReader struct {
	loan   *loan
	buffer *bytes.Reader
}

func (r loanReader) Read(p []byte) (int, error) {
	r.loan.mu.Lock()
	defer r.loan.mu.Unlock()
	if r.loan.ended && r.buffer.Len() > 0 {
		return 0, errClosed
	}
	return r.buffer.Read(p)
}
