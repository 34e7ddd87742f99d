package adminhttp

import (
	"context"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"hearth/relay/admin"
)

// These timeouts limit the silence before and within a response, so that a slow transfer can finish.
const (
	// getTimeout applies to a read. Reads are served from memory or an index, so a
	// slower relay is hung.
	getTimeout = 10 * time.Second

	// postTimeout applies to an action. A self-test takes seconds, and a settings change may
	// move the relay to another port.
	postTimeout = 30 * time.Second

	// responseTimeout applies to a large response, which may share a slow line with others.
	responseTimeout = 2 * time.Minute

	// noTimeout applies to an action that can wait for hours.
	noTimeout time.Duration = math.MaxInt64
)

// Find returns the relay's URL, such as http://127.0.0.1:2451, and its owner token. It is
// called before each request, because both may change on restart.
type Find func() (url, token string, err error)

// At returns a Find for a fixed URL and token.
func At(url, token string) Find {
	return func() (string, string, error) { return url, token, nil }
}

// Client is the [admin.Owner] of a relay in another process. Errors include *Refusal,
// *UnreachableError, admin.ErrNotFound and those of Find.
type Client struct {
	admin.Client
	find Find
	http http.Client

	// Local means that the relay runs on this computer. Set it before the first request.
	Local bool

	streams  knownList[admin.Stream] // the first page
	refusals knownList[admin.Refusal]
}

var _ admin.Owner = (*Client)(nil)

// NewClient returns a client for the relay that find locates. Close it after use.
func NewClient(find Find) *Client {
	c := &Client{find: find, http: http.Client{
		// Use no proxy and follow no redirect: either would leak the token. Keep-alives
		// are off because unused pooled connections delay the relay's shutdown.
		Transport:     &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	c.Client = admin.NewClient(c)
	return c
}

// Close frees the client's connections.
func (c *Client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

// Streams implements [admin.Owner]. It returns at most [admin.MaxPage] items.
func (c *Client) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	known := &c.streams
	if after != (admin.StreamRef{}) {
		known = new(knownList[admin.Stream])
	}

	return known.get(ctx, c, "streams", url.Values{
		"after_space": {after.Space}, "after_name": {after.Name}, "limit": {strconv.Itoa(min(limit, admin.MaxPage))},
	})
}

// EntryData implements [admin.Owner].
func (c *Client) EntryData(ctx context.Context, ref admin.StreamRef, position uint64) ([]byte, error) {
	q := streamQuery(ref)
	q.Set("position", strconv.FormatUint(position, 10))
	return c.roundTrip(ctx, responseTimeout, http.MethodGet, withQuery("entry", q), nil, make(http.Header))
}

// Refusals implements [admin.Owner].
func (c *Client) Refusals(ctx context.Context) ([]admin.Refusal, error) {
	return c.refusals.get(ctx, c, "refusals", nil)
}

func streamQuery(ref admin.StreamRef) url.Values {
	return url.Values{"space": {ref.Space}, "name": {ref.Name}}
}
