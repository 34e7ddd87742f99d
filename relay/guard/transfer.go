package guard

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

const (
	// stallTimeout is how long a transfer may make no progress. It outlasts a typical
	// Wi-Fi dropout.
	stallTimeout = 30 * time.Second

	// drainTimeout limits the time spent discarding an unread body, which net/http does
	// before it responds. It must be well below stallTimeout, the deadline for that
	// response.
	drainTimeout = 10 * time.Second

	// minBytesPerSecond is the minimum average rate after an initial stallTimeout. The
	// largest body may take about half an hour.
	minBytesPerSecond = 8 << 10

	// readStep is the initial buffer size for a body of unknown length.
	readStep = 64 << 10

	// sendStep is the number of bytes written per deadline, slightly less than the
	// minimum rate transfers in stallTimeout.
	sendStep = 224 << 10
)

// TooLargeError reports a body that exceeds the limit.
type TooLargeError struct {
	Limit int64 // in bytes
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("body exceeds %d bytes", e.Limit)
}

// BodyError reports a failure to read a body.
type BodyError struct {
	Err error
}

func (e *BodyError) Error() string { return fmt.Sprintf("incomplete body: %v", e.Err) }

func (e *BodyError) Unwrap() error { return e.Err }

// EncodingError reports a compressed body.
type EncodingError struct {
	Encoding string
}

func (e *EncodingError) Error() string {
	return fmt.Sprintf("Content-Encoding %s is not supported: send the body uncompressed", e.Encoding)
}

// Body is a buffered request body and its memory reservation.
type Body struct {
	*Reservation
	Bytes  []byte
	buffer *buffer // backs Bytes; nil if not pooled
}

// Release frees the buffer and the reservation. Bytes, and any slice of it, must not be
// used afterwards.
func (b *Body) Release() {
	b.Reservation.Release()
	b.buffer.free()
	b.buffer = nil // prevent a double free
}

// Room is a source of memory reservations, such as a [Budget] or a client's share of one.
type Room interface {
	Reserve(ctx context.Context, n int64) (*Reservation, error)
	TryReserve(n int64) (_ *Reservation, ok bool)
}

// ReadBody reserves memory and reads a request body of at most limit bytes. The caller
// must Release the result. If Content-Length exceeds limit, nothing is read.
//
// The error is a [*TooLargeError], an [*EncodingError], a [*BodyError], [ErrBusy] or the
// context's error.
func ReadBody(w http.ResponseWriter, r *http.Request, budget Room, limit int64) (*Body, error) {
	if err := checkBody(r, limit); err != nil {
		return nil, err
	}
	size := limit
	if r.ContentLength >= 0 {
		size = bufferSize(r.ContentLength)
	}
	reservation, err := budget.Reserve(r.Context(), size)
	if err != nil {
		return nil, err
	}
	control := http.NewResponseController(w)
	buffer := newBuffer(r.ContentLength)
	b, err := readBody(control, r.Body, r.ContentLength, buffer.bytes(r.ContentLength), limit)
	if err != nil {
		buffer.free()
		reservation.Release()
		_ = control.SetReadDeadline(time.Now().Add(drainTimeout))
		return nil, err
	}
	_ = control.SetReadDeadline(time.Time{})
	if buffer == nil {
		reservation.Shrink(int64(cap(b)))
	}
	return &Body{Reservation: reservation, Bytes: b, buffer: buffer}, nil
}

// checkBody checks the length and encoding that a request declares.
func checkBody(r *http.Request, limit int64) error {
	if r.ContentLength > limit {
		return &TooLargeError{limit}
	}
	// Other values are ignored, because some clients put their charset in this header.
	switch encoding := strings.ToLower(r.Header.Get("Content-Encoding")); encoding {
	case "gzip", "x-gzip", "deflate", "br", "zstd", "compress":
		return &EncodingError{encoding}
	}
	return nil
}

// StreamBody is like [ReadBody] without a buffer. The reader fills each slice unless the body
// ends, and returns the errors of ReadBody.
func StreamBody(w http.ResponseWriter, r *http.Request, limit int64) (io.Reader, error) {
	if err := checkBody(r, limit); err != nil {
		return nil, err
	}
	return &bodyStream{request: r, control: http.NewResponseController(w), limit: limit, due: newDeadline()}, nil
}

type bodyStream struct {
	request     *http.Request
	control     *http.ResponseController
	limit, read int64
	due         deadline
	err         error
}

func (b *bodyStream) Read(p []byte) (filled int, _ error) {
	for filled < len(p) && b.err == nil {
		_ = b.control.SetReadDeadline(b.due.after(b.read))
		n, err := b.request.Body.Read(p[filled:])
		filled += n
		b.read += int64(n)

		switch {
		case b.read > b.limit:
			b.err = &TooLargeError{b.limit}
			_ = b.control.SetReadDeadline(time.Now().Add(drainTimeout))
		case err != nil && !errors.Is(err, io.EOF):
			b.err = &BodyError{err}
		case b.request.Context().Err() != nil:
			b.err = b.request.Context().Err()
		case err != nil:
			b.err = io.EOF
			_ = b.control.SetReadDeadline(time.Time{})
		}
	}
	return filled, b.err
}

// ReadMessage is like [ReadBody] for a message of unknown length. It sets read deadlines
// on conn and clears them before returning. Most messages are short, so it starts with a
// small reservation.
func ReadMessage(ctx context.Context, conn ReadDeadliner, src io.Reader, budget Room, limit int64) (*Body, error) {
	defer func() { _ = conn.SetReadDeadline(time.Time{}) }()
	reservation, err := budget.Reserve(ctx, smallSize)
	if err != nil {
		return nil, err
	}
	buffer := newBuffer(smallSize)
	b, err := readBody(conn, src, -1, buffer.bytes(smallSize), min(smallSize, limit))
	if _, long := errors.AsType[*TooLargeError](err); long && limit > smallSize {
		buffer.free() // b has outgrown the buffer
		buffer = nil
		reservation.Release()
		if reservation, err = budget.Reserve(ctx, limit); err != nil {
			return nil, err
		}
		b, err = readBody(conn, src, -1, b, limit)
	}
	if err != nil {
		buffer.free()
		reservation.Release()
		return nil, err
	}
	if buffer == nil {
		reservation.Shrink(int64(cap(b)))
	}
	return &Body{Reservation: reservation, Bytes: b, buffer: buffer}, nil
}

// ReadDeadliner is the read deadline method of [net.Conn].
type ReadDeadliner interface {
	SetReadDeadline(t time.Time) error
}

// readBody appends src to b. If length is not negative, b must have that capacity. With a
// *TooLargeError it also returns the bytes read so far.
func readBody(conn ReadDeadliner, src io.Reader, length int64, b []byte, limit int64) ([]byte, error) {
	due := newDeadline()
	for {
		if length >= 0 && int64(len(b)) == length {
			return b, nil
		}
		if len(b) == cap(b) {
			// One extra byte detects an oversized body.
			b = grow(b, int(limit)+1)
		}
		_ = conn.SetReadDeadline(due.after(int64(len(b))))
		n, err := src.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		switch {
		case int64(len(b)) > limit:
			return b, &TooLargeError{limit}
		case errors.Is(err, io.EOF):
			return b, nil
		case err != nil:
			return nil, &BodyError{err}
		}
	}
}

// grow quadruples the capacity of b, up to limit. The large factor reduces garbage.
func grow(b []byte, limit int) []byte {
	return append(make([]byte, 0, min(max(4*cap(b), readStep), limit)), b...)
}

// Send writes pieces to w, enforcing the stall timeout and minimum rate. An error means
// that the client disconnected or stalled, and the connection is unusable.
func Send(w http.ResponseWriter, pieces ...[]byte) error {
	due := newDeadline()
	control := http.NewResponseController(w)
	sent := 0
	for _, piece := range pieces {
		for len(piece) > 0 {
			step := piece[:min(len(piece), sendStep)]
			_ = control.SetWriteDeadline(due.after(int64(sent)))
			n, err := w.Write(step)
			if err != nil {
				return err
			}
			sent += n
			piece = piece[n:]
		}
	}
	return nil
}

// deadline computes the progress deadlines of one transfer.
type deadline struct {
	start time.Time
}

func newDeadline() deadline { return deadline{time.Now()} }

// after returns the next deadline once n bytes are transferred: the earlier of the stall
// timeout and the limit set by the minimum rate.
func (d deadline) after(n int64) time.Time {
	next := time.Now().Add(stallTimeout)
	earned := float64(n) / minBytesPerSecond * float64(time.Second) // integers overflow at 9.2 GB
	overall := d.start.Add(stallTimeout + time.Duration(earned))
	if overall.Before(next) {
		return overall
	}
	return next
}
