// Package attach finds the relay of a data folder and connects to it as its owner.
package attach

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
	"slices"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/internal/connect/netkit"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
)

const (
	// requestTimeout limits the time until a response starts, and each silence within it. A 16 MiB
	// body commits in about a second, but may wait for earlier writes.
	requestTimeout = time.Minute

	// maxResponseBytes limits a response. A page holds up to 8 MiB, or a single event of
	// up to 16 MiB.
	maxResponseBytes = 32 << 20

	// MinBackoff and maxBackoff bound the delay between retries. A relay restart takes
	// about a second.
	MinBackoff = 100 * time.Millisecond
	maxBackoff = 2 * time.Second
)

// StartHint is the usual advice if a data folder has no running relay.
const StartHint = `start a relay with "hearth serve", or choose another data folder with --data`

// errNoResponse means that the address in the run file was silent for attachTimeout.
var errNoResponse = errors.New("does not respond")

// Flags selects the relay and space that a command uses.
type Flags struct {
	config.FolderFlag
	Space *string `help:"Space name (default: default; on a linked computer, the space of its access key)." placeholder:"SPACE"`
}

// Connect returns a client for the relay or link on the data folder, which must be running.
func (f Flags) Connect(ctx context.Context) (*Client, error) {
	folder, err := f.Path()
	if err != nil {
		return nil, err
	}

	probe, cancel := context.WithTimeoutCause(ctx, attachTimeout, errNoResponse)
	defer cancel()
	client, _, err := Running(probe, folder)
	if linked, ok := errors.AsType[*LinkedError](err); ok {
		if linked.State.Message != "" {
			return nil, errors.New(linked.State.Message)
		}
		c := f.NewClient(folder)
		if c.Space == access.DefaultSpace && (f.Space == nil || !linked.State.Report.Admin) {
			c.Space = linked.State.Space
		}
		c.OnAdministrator = linked.State.Report.Admin
		c.admin = c.Space != linked.State.Space
		return c, nil
	}
	if client == nil && errors.Is(context.Cause(probe), errNoResponse) {
		return nil, cause.WithHint(
			fmt.Errorf("the relay or link on %s %w", folder, errNoResponse),
			"it may be busy or suspended; try again, or restart it",
		)
	}
	if err != nil {
		return nil, err
	}
	if client == nil {
		return nil, NotRunning(folder, f.NoRelayHint(StartHint))
	}
	return f.NewClient(folder), client.Close()
}

// NewClient returns a client for the relay on folder, which need not be running yet.
func (f Flags) NewClient(folder string) *Client {
	space := access.DefaultSpace
	if f.Space != nil {
		space = *f.Space
	}
	return &Client{
		Folder: folder, Space: space,
		HTTP: http.Client{
			// Never send the owner token to a proxy or a redirect target.
			Transport:     new(http.Transport),
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		Stderr: os.Stderr,
	}
}

// Client calls the events API of the relay on a data folder as its owner. It reads the
// run file for each request, so it survives relay restarts.
type Client struct {
	Folder, Space string
	Run           string // the automation run that causes the requests, if any
	HTTP          http.Client
	Stderr        io.Writer // receives connection notices

	// WaitForSpace, if set, selects the errors of a full disk that [Client.Retry] also waits out.
	WaitForSpace func(error) bool

	// OnAdministrator is set if the client uses a link whose last report had an administrator's rights.
	OnAdministrator bool

	admin bool // whether requests through a link need an administrator
}

// AsOwner returns a client for requests that only the owner may make. Through a link, other
// requests have the rights of the device.
func (c *Client) AsOwner() *Client {
	owner := *c
	owner.admin = true
	return &owner
}

// Close closes idle connections.
func (c *Client) Close() { c.HTTP.CloseIdleConnections() }

// UnavailableError reports that the relay cannot be reached.
type UnavailableError struct{ Err error }

func (e *UnavailableError) Error() string { return fmt.Sprintf("the relay is unavailable: %v", e.Err) }
func (e *UnavailableError) Unwrap() error { return e.Err }

// Endpoint returns the current base URL of the events API and the headers that
// authenticate the owner. It returns an [*UnavailableError] if no relay is running.
func (c *Client) Endpoint() (baseURL string, header http.Header, err error) {
	run, err := ReadRunFile(c.Folder)
	if err != nil {
		return "", nil, err
	}
	if run == nil {
		return "", nil, &UnavailableError{ErrNotRunning}
	}
	token := run.Token
	if c.admin {
		token = run.OwnerToken()
	}
	header = http.Header{"Authorization": {"Bearer " + token}, access.SpaceHeader: {c.Space}, "User-Agent": {admin.CommandUserAgent}}
	if c.Run != "" {
		header.Set(eventhttp.RunHeader, c.Run)
	}
	return run.URL + eventhttp.Prefix, header, nil
}

// ErrNotRunning reports that no relay or link runs on the data folder.
var ErrNotRunning = errors.New("not running")

// Do sends one request and returns the response body. It returns an [*UnavailableError]
// if the relay cannot be reached and a [*automation.Rejection] if the relay rejects the
// request.
func (c *Client) Do(ctx context.Context, method, path string, body []byte) (data []byte, header http.Header, err error) {
	ctx, watchdog := netkit.NewWatchdog(ctx, requestTimeout)
	defer watchdog.Stop()
	baseURL, auth, err := c.Endpoint()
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
		return nil, nil, &UnavailableError{UnwrapURLError(err)}
	}
	defer response.Body.Close()
	data, err = io.ReadAll(io.LimitReader(watchdog.Watch(response.Body), maxResponseBytes+1))
	switch {
	case err != nil:
		return nil, nil, &UnavailableError{err}
	case len(data) > maxResponseBytes:
		return nil, nil, errors.New("the relay's response is too large")
	case response.StatusCode/100 != 2:
		return nil, nil, ResponseError(response.Status, data)
	}
	return data, response.Header, nil
}

// UnwrapURLError strips the method and URL from a request error.
func UnwrapURLError(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}

// ResponseError returns the rejection in an error response or command result. Any other
// body means that another server has taken over the relay's port.
func ResponseError(status string, data []byte) error {
	var body struct {
		Detail    *automation.Rejection `json:"detail"`
		Rejection *automation.Rejection `json:"rejection"`
	}
	err := json.Unmarshal(data, &body)
	if rejection := cmp.Or(body.Detail, body.Rejection); err == nil && rejection != nil {
		return rejection
	}
	return &UnavailableError{fmt.Errorf("another server responded with %s", status)}
}

// IsRetryable reports whether repeating the request may succeed.
func IsRetryable(err error) bool {
	if cause.Has[*UnavailableError](err) || cause.Has[*adminhttp.UnreachableError](err) {
		return true
	}
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); ok {
		return slices.Contains([]int{http.StatusServiceUnavailable, http.StatusTooManyRequests, http.StatusUnauthorized}, refusal.Status)
	}

	rejection, ok := errors.AsType[*automation.Rejection](err)
	if !ok {
		return false
	}
	switch rejection.Type {
	case automation.Busy, automation.RateLimited:
		return true
	case automation.Unauthorized: // the relay restarted and has a new token
		return true
	default:
		return false
	}
}

// Retry calls do with exponential backoff until it succeeds, fails permanently, or ctx is
// canceled. It reports an outage or a full disk, and the recovery, once each.
func (c *Client) Retry(ctx context.Context, do func() error) error {
	var awaited string // the recovery from the last reported failure
	backoff := wake.Backoff{Min: MinBackoff, Max: maxBackoff}
	for {
		delay := backoff.Next()
		err := do()
		full := c.WaitForSpace != nil && c.WaitForSpace(err)
		recovery := "reconnected to the relay"
		if full {
			recovery = "the relay has space again"
		}

		switch {
		case !full && !IsRetryable(err):
			if awaited != "" && err == nil {
				fmt.Fprintln(c.Stderr, "hearth:", awaited)
			}
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case awaited != recovery && delay > MinBackoff: // do not report a single failure
			awaited = recovery
			fmt.Fprintf(c.Stderr, "hearth: %s; retrying\n", terminal.Printable(err.Error())) // the retry is the remedy
		}
		if !wake.Sleep(ctx, delay) {
			return ctx.Err()
		}
	}
}

// StreamPath returns the API path of a resource of a stream.
func StreamPath(stream, resource string) string {
	return "/streams/" + url.PathEscape(stream) + "/" + resource
}

// UserError converts a rejection to a user-facing error: its validation errors or its
// message, with a hint if there is one. Other errors are returned unchanged.
func UserError(err error) error {
	rejection, ok := errors.AsType[*automation.Rejection](err)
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
	case automation.InvalidState:
		return cause.WithHint(err, `publish to another stream; "hearth streams" lists them`)
	case automation.StorageFull:
		return cause.WithHint(err, `free up disk space on the relay; "hearth status" shows how much is left`)
	default:
		return err
	}
}

// DecodeResponse decodes a JSON response body.
func DecodeResponse(data []byte, into any) error {
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("invalid response from the relay: %w", err)
	}
	return nil
}

// LinkParam returns a query parameter of the Link header (RFC 8288) with the given
// relation, or "" if the link is missing.
func LinkParam(header http.Header, relation, parameter string) string {
	for _, link := range header.Values("Link") {
		target, params, _ := strings.Cut(link, ">")
		if strings.Contains(params, `rel="`+relation+`"`) {
			if u, err := url.Parse(strings.TrimPrefix(target, "<")); err == nil {
				return u.Query().Get(parameter)
			}
		}
	}
	return ""
}
