package adminhttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// maxResponse limits a response body, in bytes. The largest response is an entry of up to
// 16 MiB.
const maxResponse = 16 << 20

var errTooLarge = fmt.Errorf("the relay's response exceeds %d bytes", maxResponse)

// UnreachableError reports that the relay did not respond, or that its response broke off.
type UnreachableError struct {
	URL string
	Err error
}

func (e *UnreachableError) Error() string { return "no response from " + e.URL }

func (e *UnreachableError) Unwrap() error { return e.Err }

func decodeJSON[T any](body []byte, err error) (T, error) {
	var result T
	if err != nil {
		return result, err
	}
	if err := decodeResponse(body, &result); err != nil {
		return *new(T), err
	}
	return result, nil
}

func decodeResponse(body []byte, result any) error {
	if err := json.Unmarshal(body, result); err != nil {
		return fmt.Errorf("invalid response from the relay: %w", err)
	}
	return nil
}

// postJSON sends payload as JSON and returns the response body.
func (c *Client) postJSON(ctx context.Context, timeout time.Duration, path string, payload any) ([]byte, error) {
	data, err := json.Marshal(payload)
	if err != nil {
		return nil, err
	}
	header := http.Header{"Content-Type": {"application/json"}}
	return c.roundTrip(ctx, timeout, http.MethodPost, path, bytes.NewReader(data), header)
}

// fetch sends a GET request and returns the response body.
func (c *Client) fetch(ctx context.Context, path string, q url.Values) ([]byte, error) {
	return c.roundTrip(ctx, getTimeout, http.MethodGet, withQuery(path, q), nil, make(http.Header))
}

func withQuery(path string, q url.Values) string {
	if len(q) == 0 {
		return path
	}
	return path + "?" + q.Encode()
}

// roundTrip sends a request, and returns the body of the response. It fails once the
// relay has been silent for timeout.
func (c *Client) roundTrip(
	ctx context.Context, timeout time.Duration, method, path string, payload io.Reader, header http.Header,
) ([]byte, error) {
	ctx, watchdog := netkit.NewWatchdog(ctx, timeout)
	defer watchdog.Stop()
	response, err := c.sendWithHeader(ctx, method, path, payload, header)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := readSized(watchdog.Watch(response.Body), response.ContentLength)
	if err != nil && !errors.Is(err, errTooLarge) {
		err = noResponse(ctx, response.Request.URL.Scheme+"://"+response.Request.URL.Host, err)
	}
	return body, err
}

// noResponse returns the error for a response that is missing or incomplete.
func noResponse(ctx context.Context, baseURL string, err error) error {
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) || errors.Is(context.Cause(ctx), context.DeadlineExceeded)
	if ctx.Err() != nil && !timedOut {
		return ctx.Err()
	}
	return &UnreachableError{baseURL, err}
}

// readSized is like readLimited, but allocates once if the length is known.
func readSized(from io.Reader, length int64) ([]byte, error) {
	if length < 0 || length > maxResponse {
		return readLimited(from)
	}

	body := make([]byte, length)
	if _, err := io.ReadFull(from, body); err != nil {
		return nil, err
	}
	return body, nil
}

// readLimited reads up to maxResponse bytes and fails on more.
func readLimited(from io.Reader) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(from, maxResponse+1))
	if err != nil {
		return nil, err
	}
	if len(body) > maxResponse {
		return nil, errTooLarge
	}
	return body, nil
}

// send sends a request and returns refusals as errors. The caller must close the response
// body.
func (c *Client) send(ctx context.Context, method, path string, payload io.Reader, mediaType string) (*http.Response, error) {
	header := make(http.Header)
	if payload != nil {
		header.Set("Content-Type", mediaType)
	}
	return c.sendWithHeader(ctx, method, path, payload, header)
}

// sendWithHeader is like send. It adds the token to header.
func (c *Client) sendWithHeader(ctx context.Context, method, path string, payload io.Reader, header http.Header) (*http.Response, error) {
	baseURL, token, err := c.find()
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, baseURL+Prefix+path, payload)
	if err != nil {
		return nil, err
	}
	SetRevision(request)
	request.Header = header
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := c.http.Do(request)
	if err != nil {
		return nil, noResponse(ctx, baseURL, err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer response.Body.Close()
	body, err := readLimited(response.Body)
	if err != nil {
		return nil, err
	}
	return nil, c.explainRefusal(ctx, response, decodeRefusal(response.StatusCode, body))
}

func decodeRefusal(status int, body []byte) error {
	refusal := &Refusal{Status: status}
	if json.Unmarshal(body, refusal) != nil || refusal.Code == "" {
		refusal.Code, refusal.Message = "unknown", "the server is not a Hearth relay: "+http.StatusText(status)
	}
	if refusal.Code == protocol.NotFound {
		return fmt.Errorf("%w: %w", admin.ErrNotFound, refusal)
	}
	return refusal
}
