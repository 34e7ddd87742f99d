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

	streams  knownList[Stream] // the first page
	refusals knownList[Refused]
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

// Overview implements [admin.Relay].
func (c *Client) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := get[Overview](ctx, c, "overview", nil)
	return o.Console(), err
}

// Streams implements [admin.Relay]. It returns at most 1,000 items.
func (c *Client) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	known := &c.streams
	if after != (admin.StreamRef{}) {
		known = new(knownList[Stream])
	}

	streams, err := known.get(ctx, c, "streams", url.Values{
		"after_space": {after.Space}, "after_name": {after.Name}, "limit": {formatLimit(limit)},
	})
	return mapSlice(streams, Stream.Console), err
}

// Stream implements [admin.Relay].
func (c *Client) Stream(ctx context.Context, ref admin.StreamRef) (admin.Stream, error) {
	s, err := get[Stream](ctx, c, "stream", streamQuery(ref))
	return s.Console(), err
}

// Entries implements [admin.Relay]. It returns at most 1,000 items.
func (c *Client) Entries(ctx context.Context, ref admin.StreamRef, before uint64, limit int) ([]admin.Entry, error) {
	q := streamQuery(ref)
	q.Set("before", strconv.FormatUint(before, 10))
	q.Set("limit", formatLimit(limit))
	entries, err := get[[]Entry](ctx, c, "entries", q)
	return mapSlice(entries, Entry.Console), err
}

// EntryData implements [admin.Relay].
func (c *Client) EntryData(ctx context.Context, ref admin.StreamRef, position uint64) ([]byte, error) {
	q := streamQuery(ref)
	q.Set("position", strconv.FormatUint(position, 10))
	body, _, err := c.roundTrip(ctx, responseTimeout, http.MethodGet, withQuery("entry", q), nil, make(http.Header))
	return body, err
}

// Epochs implements [admin.Relay]. It returns at most 1,000 items.
func (c *Client) Epochs(ctx context.Context, ref admin.StreamRef, limit int) ([]admin.EpochStart, error) {
	q := streamQuery(ref)
	q.Set("limit", formatLimit(limit))
	starts, err := get[[]EpochStart](ctx, c, "epochs", q)
	return mapSlice(starts, EpochStart.Console), err
}

// Check implements [admin.Relay].
func (c *Client) Check(ctx context.Context, ref admin.StreamRef, cursor string) (admin.Verdict, error) {
	q := streamQuery(ref)
	q.Set("cursor", cursor)
	v, err := get[Verdict](ctx, c, "check", q)
	return v.Console(), err
}

// Activity implements [admin.Relay].
func (c *Client) Activity(ctx context.Context) (admin.Activity, error) {
	a, err := get[Activity](ctx, c, "activity", nil)
	return a.Console(), err
}

// Refusals implements [admin.Relay].
func (c *Client) Refusals(ctx context.Context) ([]admin.Refusal, error) {
	refusals, err := c.refusals.get(ctx, c, "refusals", nil)
	return mapSlice(refusals, Refused.Console), err
}

// Neighbourhood implements [admin.Network].
func (c *Client) Neighbourhood(ctx context.Context) (admin.Neighbourhood, error) {
	n, err := get[Neighbourhood](ctx, c, "neighbourhood", nil)
	return n.Console(), err
}

// SelfTest implements [admin.Network].
func (c *Client) SelfTest(ctx context.Context) ([]admin.Check, error) {
	checks, err := post[[]Check](ctx, c, "selftest", struct{}{})
	return mapSlice(checks, Check.Console), err
}

// Ask implements [admin.Network].
func (c *Client) Ask(ctx context.Context, address string) (admin.Check, error) {
	check, err := get[Check](ctx, c, "ask", url.Values{"address": {address}})
	return check.Console(), err
}

// Settings implements [admin.Settings].
func (c *Client) Settings(ctx context.Context) (admin.Values, error) {
	v, err := get[Values](ctx, c, "settings", nil)
	return v.Console(), err
}

// Change implements [admin.Settings].
func (c *Client) Change(ctx context.Context, change admin.Change) (string, error) {
	changed, err := post[Changed](ctx, c, "change", ChangeOf(change))
	return changed.Said, err
}

// Log implements [admin.Settings].
func (c *Client) Log(ctx context.Context) ([]admin.LogLine, error) {
	lines, err := get[[]LogLine](ctx, c, "log", nil)
	return mapSlice(lines, LogLine.Console), err
}

func streamQuery(ref admin.StreamRef) url.Values {
	return url.Values{"space": {ref.Space}, "name": {ref.Name}}
}

func formatLimit(limit int) string { return strconv.Itoa(min(limit, maxLimit)) }
