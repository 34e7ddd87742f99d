package guard_test

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/guard"
)

// pipeWriter passes read deadlines to the pipe that is its request's body.
type pipeWriter struct {
	http.ResponseWriter
	conn net.Conn
}

func (w pipeWriter) SetReadDeadline(t time.Time) error { return w.conn.SetReadDeadline(t) }

func TestStreamBodyDeadlines(t *testing.T) {
	for name, test := range map[string]struct {
		piece int
		pause time.Duration
		fails bool
	}{
		"slow":    {200 << 10, 20 * time.Second, false},
		"stalled": {1 << 20, 31 * time.Second, true},
		"trickle": {1, 7 * time.Second, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			body, sender := net.Pipe()
			go func() {
				defer sender.Close()
				for range 10 {
					sender.Write(make([]byte, test.piece))
					time.Sleep(test.pause)
				}
			}()

			r, err := guard.StreamBody(pipeWriter{conn: body}, httptest.NewRequest(http.MethodPut, "/", body), 16<<20)
			if err == nil {
				_, err = io.Copy(io.Discard, r)
			}
			if _, failed := errors.AsType[*guard.BodyError](err); failed != test.fails || !failed && err != nil {
				t.Errorf("%s: got %v", name, err)
			}
			body.Close()
			time.Sleep(time.Hour) // for the sender
		})
	}
}
