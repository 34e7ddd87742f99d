// Package httpkit holds the plumbing shared by the relay's HTTP APIs: routing, query
// parsing, responses, panic recovery and memory reservation for pages. Each API maps
// the errors of this package to its own wire format.
package httpkit

import (
	"cmp"
	"errors"
	"mime"
	"net/http"
	"strconv"

	"hearth/relay/access"
	"hearth/relay/guard"
)

var errUnauthenticated = errors.New("request bypassed authentication")

// Client returns the authenticated client of r. If r has not passed authentication,
// it returns an anonymous client for logging, and an error.
func Client(r *http.Request) (access.Client, error) {
	if client, ok := access.FromContext(r.Context()); ok {
		return client, nil
	}
	return access.Anonymous(r), errUnauthenticated
}

// HasMediaType reports whether r has the given Content-Type, ignoring case and parameters.
func HasMediaType(r *http.Request, want string) bool {
	got, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return (err == nil || errors.Is(err, mime.ErrInvalidMediaParameter)) && got == want
}

// Disconnected reports whether err only means that r's context has ended.
func Disconnected(r *http.Request, err error) bool {
	cause := r.Context().Err()
	return cause != nil && errors.Is(err, cause)
}

// Cause returns the reason why the client's grant ended if that caused err, and err
// otherwise. Call it before Disconnected, because such a client still awaits a response.
func Cause(r *http.Request, err error) error {
	if client, ok := access.FromContext(r.Context()); ok && Disconnected(r, err) {
		return cmp.Or(client.Grant.Err(), err)
	}
	return err
}

// Send writes an uncacheable response whose body is the concatenation of chunks. It
// fails if the client disconnects or stalls.
func Send(w http.ResponseWriter, r *http.Request, status int, mediaType string, chunks ...[]byte) error {
	size := 0
	for _, chunk := range chunks {
		size += len(chunk)
	}
	header := w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", mediaType)
	header.Set("Content-Length", strconv.Itoa(size))
	w.WriteHeader(status)
	if r.Method == http.MethodHead {
		return nil
	}
	return guard.Send(w, chunks...)
}

// Recover passes a panic to handle as a *guard.PanicError. It must be deferred.
// [http.ErrAbortHandler] keeps propagating.
func Recover(handle func(error)) {
	if err := guard.Recovered(recover()); err != nil {
		handle(err)
	}
}
