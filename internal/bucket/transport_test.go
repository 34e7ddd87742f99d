package bucket

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/connect/netkit"
)

// dialPipes gives a transport's connections their usual timeout, but ends them at answer in memory.
func dialPipes(t *testing.T, transport *http.Transport, addr string, answer func(net.Conn)) {
	t.Helper()
	conn, err := transport.DialContext(t.Context(), "tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	timeout := conn.(netkit.StallConn).Timeout
	transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go answer(far)
		return netkit.StallConn{Conn: near, Timeout: timeout}, nil
	}
}

// On a slow uplink, a write or the response can take a minute while the upload advances.
func TestPatientUploadOutlastsSlowLine(t *testing.T) {
	for name, test := range map[string]struct {
		patient         bool
		write, response time.Duration
		want            error
	}{
		"patient":                 {patient: true, write: time.Minute, response: time.Minute},
		"patient, dead line":      {patient: true, write: longPatience, want: ErrUnreachable},
		"patient, no response":    {patient: true, response: longPatience, want: ErrUnreachable},
		"someone waits":           {write: time.Minute, want: ErrUnreachable},
		"someone awaits response": {response: time.Minute, want: ErrUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			answer := func(conn net.Conn) {
				defer conn.Close()
				r, err := http.ReadRequest(bufio.NewReader(conn))
				if err != nil {
					return
				}
				time.Sleep(test.write)
				_, _ = io.Copy(io.Discard, r.Body)
				time.Sleep(test.response)
				_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
			}
			c := openAt(t, serve(t, http.NotFound), "here")
			dialPipes(t, c.transport.prompt, c.core.EndpointURL().Host, answer)
			dialPipes(t, c.transport.patient, c.core.EndpointURL().Host, answer)

			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				if test.patient {
					ctx = Patient(ctx)
				}
				if err := c.put(ctx, "blob", make([]byte, 1<<20)); !errors.Is(err, test.want) {
					t.Errorf("got %v, want %v", err, test.want)
				}
				time.Sleep(longPatience) // lets the server end
			})
		})
	}
}
