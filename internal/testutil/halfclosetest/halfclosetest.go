// Package halfclosetest sends HTTP requests as "nc -N" does: the client shuts its sending side
// after the request, and then reads the response.
package halfclosetest

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/http"
)

// Transport is an [http.RoundTripper] that half-closes a new connection for each request.
type Transport struct {
	TLS *tls.Config // nil for plain HTTP
}

// RoundTrip returns the response with its whole body, or an error if the server aborts.
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	conn, err := new(net.Dialer).DialContext(r.Context(), "tcp", r.URL.Host)
	if err != nil {
		return nil, err
	}
	defer conn.Close()

	if deadline, ok := r.Context().Deadline(); ok {
		_ = conn.SetDeadline(deadline) // a failure shows in the write
	}
	if t.TLS != nil {
		conn = tls.Client(conn, t.TLS)
	}

	// One write lets the end of the input follow the request closely.
	var request bytes.Buffer
	if err := r.Write(&request); err != nil {
		return nil, err
	}
	if _, err := request.WriteTo(conn); err != nil {
		return nil, err
	}
	if err := conn.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
		return nil, err
	}

	response, err := io.ReadAll(conn)
	if err != nil {
		return nil, err
	}
	return http.ReadResponse(bufio.NewReader(bytes.NewReader(response)), r)
}

// AfterClose calls next only when net/http has canceled the request for the end of its input.
// Otherwise a quick handler could finish first.
func AfterClose(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		<-r.Context().Done()

		late := *r
		late.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, &late)
	})
}
