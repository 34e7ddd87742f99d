package guard

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
)

// Completion decides how the requests of a server end. It is each server's outermost handler, and
// replaces two defaults of net/http that together would confirm a lost write:
//
//   - net/http cancels a request at the end of the client's input, although a client that has only
//     shut its sending side still waits for the response. Completion lets a write continue.
//   - net/http sends 200 for a handler that returns without a status. Completion aborts the connection.
type Completion struct {
	Next http.Handler

	// IsWrite reports whether a request continues without its client, once its body has arrived
	// whole. If IsWrite is nil, no request does. A request that can wait for long must not be a write.
	IsWrite func(*http.Request) bool

	// Life cancels the writes when it ends. It is required with IsWrite.
	Life context.Context
}

// ServeHTTP implements [http.Handler].
func (c *Completion) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := &statusWriter{ResponseWriter: w}
	if c.IsWrite != nil && c.IsWrite(r) {
		c.serveWrite(response, r)
	} else {
		c.Next.ServeHTTP(response, r)
	}

	if !response.hasStatus {
		panic(http.ErrAbortHandler)
	}
}

// serveWrite serves r with a context that the end of the client's input does not cancel.
func (c *Completion) serveWrite(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
	defer cancel()

	stop := context.AfterFunc(c.Life, cancel)
	defer stop()

	write := r.WithContext(ctx)
	if r.ContentLength != 0 {
		write.Body = &writeBody{ReadCloser: r.Body, client: r.Context(), cancel: cancel}
	}
	c.Next.ServeHTTP(w, write)
}

// writeBody cancels a write whose client leaves in the middle of the body.
type writeBody struct {
	io.ReadCloser
	client context.Context // ends with the client's input
	cancel context.CancelFunc
}

func (b *writeBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	failed := err != nil && !errors.Is(err, io.EOF)
	if failed && b.client.Err() != nil {
		b.cancel()
	}
	return n, err
}

// statusWriter records whether a handler has begun its response, or has taken the connection.
type statusWriter struct {
	http.ResponseWriter
	hasStatus bool
}

func (w *statusWriter) WriteHeader(status int) {
	if status >= http.StatusOK { // an informational status is no response
		w.hasStatus = true
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Write(p []byte) (int, error) {
	w.hasStatus = true
	return w.ResponseWriter.Write(p)
}

func (w *statusWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if err == nil {
		w.hasStatus = true
	}
	return conn, buffered, err
}

// Unwrap supports [http.ResponseController].
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
