package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"hearth/relay/access"
	"hearth/relay/reflex"
	"hearth/relay/reflex/reflexhttp"
)

const (
	// requestTimeout limits one request. A 16 MiB body commits in about a second, but may
	// queue behind other writes.
	requestTimeout = time.Minute

	// maxResponseBytes limits a response. A page holds up to 8 MiB, or a single event of
	// up to 16 MiB.
	maxResponseBytes = 32 << 20

	// minBackoff and maxBackoff bound the delay between retries. A relay restart takes
	// about a second.
	minBackoff = 100 * time.Millisecond
	maxBackoff = 2 * time.Second
)

// flags selects the relay and space that a command uses.
type flags_ struct {
	folderFlag
	Space string `help:"Space name." default:"default" placeholder:"SPACE"`
}

// connect returns a client for the relay on the data folder. It fails if none is running.
func (f flags_) connect(ctx context.Context) (*client_, error) {
	folder, err := f.path()
	if err != nil {
		return nil, err
	}
	client, _, err := attachRunning(ctx, folder)
	if err != nil {
		return nil, err
	}
	if client == nil {
		return nil, &hintError{
			fmt.Errorf("no relay is running on %s", folder),
			`start a relay with "hearth serve", or choose another data folder with --data`,
		}
	}
	return &client_{
		folder: folder, space: f.Space,
		HTTP: http.Client{
			// Never send the owner token to a proxy or a redirect target.
			Transport:     new(http.Transport),
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		stderr: os.Stderr,
	}, client.Close()
}

// client calls the events API of the relay on a data folder as its owner. It reads the
// run file for each request, so it survives relay restarts.
type client_ struct {
	folder, space string
	run           string // the automation run that causes the requests, if any
	HTTP          http.Client
	stderr        io.Writer // receives connection notices
}

// close closes idle connections.
func (c *client_) close() { c.HTTP.CloseIdleConnections() }

// unavailableError reports that the relay cannot be reached.
type unavailableError struct{ err error }

func (e *unavailableError) Error() string { return fmt.Sprintf("the relay is unavailable: %v", e.err) }
func (e *unavailableError) Unwrap() error { return e.err }

// endpoint returns the current base URL of the events API and the headers that
// authenticate the owner. It returns an [*UnavailableError] if no relay is running.
func (c *client_) endpoint() (baseURL string, header http.Header, err error) {
	run, err := readRunFile(c.folder)
	if err != nil {
		return "", nil, err
	}
	if run == nil {
		return "", nil, &unavailableError{errNotRunning}
	}
	header = http.Header{"Authorization": {"Bearer " + run.Token}, access.SpaceHeader: {c.space}}
	if c.run != "" {
		header.Set(reflexhttp.RunHeader, c.run)
	}
	return run.URL + reflexhttp.Prefix, header, nil
}

var errNotRunning = errors.New("not running")

// do sends one request and returns the response body. It returns an [*UnavailableError]
// if the relay cannot be reached and a [*reflex.Rejection] if the relay rejects the
// request.
func (c *client_) do(ctx context.Context, method, path string, body []byte) (data []byte, header http.Header, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	baseURL, auth, err := c.endpoint()
	if err != nil {
		return nil, nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, baseURL+path, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	request.Header = auth
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	response, err := c.HTTP.Do(request)
	if err != nil {
		return nil, nil, &unavailableError{unwrapURLError(err)}
	}
	defer response.Body.Close()
	data, err = io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	switch {
	case err != nil:
		return nil, nil, &unavailableError{err}
	case len(data) > maxResponseBytes:
		return nil, nil, errors.New("the relay's response is too large")
	case response.StatusCode/100 != 2:
		return nil, nil, responseError(response.Status, data)
	}
	return data, response.Header, nil
}

// unwrapURLError strips the method and URL from a request error.
func unwrapURLError(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}

// responseError returns the rejection in an error response or command result. Any other
// body means that another server has taken over the relay's port.
func responseError(status string, data []byte) error {
	var body struct {
		Detail    *reflex.Rejection `json:"detail"`
		Rejection *reflex.Rejection `json:"rejection"`
	}
	err := json.Unmarshal(data, &body)
	if rejection := cmp.Or(body.Detail, body.Rejection); err == nil && rejection != nil {
		return rejection
	}
	return &unavailableError{fmt.Errorf("another server responded with %s", status)}
}

// isRetryable reports whether repeating the request may succeed.
func isRetryable(err error) bool {
	if _, unavailable := errors.AsType[*unavailableError](err); unavailable {
		return true
	}
	rejection, ok := errors.AsType[*reflex.Rejection](err)
	if !ok {
		return false
	}
	switch rejection.Type {
	case reflex.Busy, reflex.RateLimited:
		return true
	case reflex.Unauthorized: // the relay restarted and has a new token
		return true
	default:
		return false
	}
}

// retry calls do with exponential backoff until it succeeds, fails permanently, or ctx is
// canceled. It reports an outage and the recovery once each.
func (c *client_) retry(ctx context.Context, do func() error) error {
	reported := false
	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		err := do()
		switch {
		case err == nil || !isRetryable(err):
			if reported && err == nil {
				fmt.Fprintln(c.stderr, "hearth: reconnected to the relay")
			}
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case !reported && backoff > minBackoff: // do not report a single failure
			reported = true
			fmt.Fprintf(c.stderr, "hearth: %v; retrying\n", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(backoff):
		}
	}
}

// streamPath returns the API path of a resource of a stream.
func streamPath(stream, resource string) string {
	return "/streams/" + url.PathEscape(stream) + "/" + resource
}

// userError converts a rejection to a user-facing error: its validation errors or its
// message, with a hint if there is one. Other errors are returned unchanged.
func userError(err error) error {
	rejection, ok := errors.AsType[*reflex.Rejection](err)
	if !ok {
		return err
	}
	text := rejection.Message
	if len(rejection.Errors) > 0 {
		var details []string
		for _, detail := range rejection.Errors {
			details = append(details, detail.Error())
		}
		text = strings.Join(details, "\n        ")
	}
	err = errors.New(text)
	switch rejection.Type {
	case reflex.InvalidState:
		return &hintError{err, `publish to another stream; "hearth streams" lists them`}
	case reflex.StorageFull:
		return &hintError{err, `free up disk space on the relay; "hearth status" shows how much is left`}
	default:
		return err
	}
}
