package guard

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// deadlineRecorder is a ResponseRecorder that also records deadlines.
type deadlineRecorder struct {
	*httptest.ResponseRecorder
	reads, writes []time.Time
	writeErr      error
}

func (c *deadlineRecorder) SetReadDeadline(t time.Time) error {
	c.reads = append(c.reads, t)
	return nil
}

func (c *deadlineRecorder) SetWriteDeadline(t time.Time) error {
	c.writes = append(c.writes, t)
	return nil
}

func (c *deadlineRecorder) Write(b []byte) (int, error) {
	if c.writeErr != nil {
		return 0, c.writeErr
	}
	return c.ResponseRecorder.Write(b)
}

// ReadBody enforces the limit with or without Content-Length and holds a reservation
// until Release.
func TestReadBody(t *testing.T) {
	const limit = 200_000
	for name, tt := range map[string]struct {
		size     int
		declared int64
		wantErr  any
		unread   bool
	}{
		"empty":            {size: 0, declared: 0},
		"declared":         {size: 1000, declared: 1000},
		"declared, full":   {size: limit, declared: limit},
		"declared, over":   {size: limit + 1, declared: limit + 1, wantErr: new(*TooLargeError), unread: true},
		"chunked, empty":   {size: 0, declared: -1},
		"chunked":          {size: 100_000, declared: -1},
		"chunked, full":    {size: limit, declared: -1},
		"chunked, over":    {size: limit + 1, declared: -1, wantErr: new(*TooLargeError)},
		"chunked, endless": {size: 50 * limit, declared: -1, wantErr: new(*TooLargeError)},
	} {
		t.Run(name, func(t *testing.T) {
			want := bytes.Repeat([]byte("x"), tt.size)
			source := bytes.NewReader(want)
			r := httptest.NewRequest(http.MethodPost, "/", struct{ io.Reader }{source})
			r.ContentLength = tt.declared
			w := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
			budget := NewBudget(limit)
			body, err := ReadBody(w, r, budget, limit)
			if tt.wantErr != nil {
				if !errors.As(err, tt.wantErr) {
					t.Fatalf("error %v, want %T", err, tt.wantErr)
				}
				if read := source.Len() < tt.size; read == tt.unread {
					t.Errorf("%d of %d bytes are left unread", source.Len(), tt.size)
				}
			} else {
				if err != nil {
					t.Fatal(err)
				}
				if !bytes.Equal(body.Bytes, want) {
					t.Errorf("got %d bytes, want %d", len(body.Bytes), len(want))
				}
				if last := w.reads[len(w.reads)-1]; !last.IsZero() {
					t.Errorf("read deadline = %v, want none", last)
				}
				if tt.size == limit && budget.sem.TryAcquire(1) {
					t.Error("body holds no reservation")
				}
				body.Release()
			}
			if !budget.sem.TryAcquire(limit) {
				t.Error("reservation leaked")
			}
		})
	}
}

// failingReader returns text, then err.
type failingReader struct {
	text string
	err  error
}

func (s *failingReader) Read(b []byte) (int, error) {
	if s.text == "" {
		return 0, s.err
	}
	n := copy(b, s.text)
	s.text = s.text[n:]
	return n, nil
}

// A read error is wrapped and releases the reservation.
func TestReadBodyInterrupted(t *testing.T) {
	for _, cause := range []error{io.ErrUnexpectedEOF, os.ErrDeadlineExceeded} {
		r := httptest.NewRequest(http.MethodPost, "/", &failingReader{"half", cause})
		r.ContentLength = 8
		budget := NewBudget(8)
		_, err := ReadBody(httptest.NewRecorder(), r, budget, 8)
		if _, ok := errors.AsType[*BodyError](err); !ok || !errors.Is(err, cause) {
			t.Errorf("error %v, want a *BodyError with %v", err, cause)
		}
		if !budget.sem.TryAcquire(8) {
			t.Error("reservation leaked")
		}
	}
}

// Deadlines enforce both the stall timeout and the minimum rate.
func TestDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		due := newDeadline()
		in := func(n int64) time.Duration { return due.after(n).Sub(start) }
		got := []time.Duration{in(0), in(10e9)}
		time.Sleep(20 * time.Second)
		got = append(got, in(0), in(minBytesPerSecond*5), in(16<<20))
		want := []time.Duration{stallTimeout, stallTimeout, stallTimeout, stallTimeout + 5*time.Second, 20*time.Second + stallTimeout}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	})
}

// Send sets a deadline for each step and stops at the first error.
func TestSend(t *testing.T) {
	w := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
	text := strings.Repeat("x", 2*sendStep+1)
	if err := Send(w, nil, []byte(text), []byte("y")); err != nil {
		t.Fatal(err)
	}
	if got := w.Body.String(); got != text+"y" {
		t.Errorf("%d bytes were sent, want %d", len(got), len(text)+1)
	}
	if len(w.writes) != 4 {
		t.Errorf("%d deadlines, want 4", len(w.writes))
	}
	w.writeErr = os.ErrDeadlineExceeded
	if err := Send(w, []byte("z")); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("Send = %v, want os.ErrDeadlineExceeded", err)
	}
}

// ReadMessage enforces the limit, keeps reservations for short messages small, and leaks
// neither memory nor deadlines.
func TestReadMessage(t *testing.T) {
	const limit = 4 * smallSize
	for name, tt := range map[string]struct {
		size    int
		err     error // read error after size bytes
		held    int64 // expected reservation
		wantErr any
	}{
		"empty":            {size: 0, held: smallSize},
		"short":            {size: 100, held: smallSize},
		"largest small":    {size: smallSize, held: smallSize},
		"long":             {size: smallSize + 1, held: limit},
		"full":             {size: limit, held: limit},
		"over":             {size: limit + 1, wantErr: new(*TooLargeError)},
		"interrupted":      {size: 100, err: io.ErrUnexpectedEOF, wantErr: new(*BodyError)},
		"interrupted late": {size: smallSize + 100, err: io.ErrUnexpectedEOF, wantErr: new(*BodyError)},
	} {
		t.Run(name, func(t *testing.T) {
			want := bytes.Repeat([]byte("x"), tt.size)
			var from io.Reader = bytes.NewReader(want)
			if tt.err != nil {
				from = io.MultiReader(from, iotest.ErrReader(tt.err))
			}
			conn := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
			budget := NewBudget(2 * limit)
			message, err := ReadMessage(t.Context(), conn, from, budget, limit)
			if tt.wantErr != nil {
				if !errors.As(err, tt.wantErr) {
					t.Fatalf("error %v, want %T", err, tt.wantErr)
				}
			} else {
				if err != nil {
					t.Fatal(err)
				}
				if !bytes.Equal(message.Bytes, want) {
					t.Errorf("%d bytes, want %d", len(message.Bytes), len(want))
				}
				if _, ok := budget.TryReserve(2*limit - tt.held + 1); ok {
					t.Errorf("message of %d bytes reserved less than %d", tt.size, tt.held)
				}
				message.Release()
			}
			if _, ok := budget.TryReserve(2 * limit); !ok {
				t.Error("reservation leaked")
			}
			if last := conn.reads[len(conn.reads)-1]; !last.IsZero() {
				t.Errorf("read deadline = %v, want none", last)
			}
		})
	}
}
