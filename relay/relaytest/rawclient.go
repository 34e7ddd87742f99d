package relaytest

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"strconv"
	"testing"

	"hearth/relay/protocol"
)

// RawClient is a minimal HTTP/1.1 client that keeps client overhead out of benchmarks.
type RawClient struct {
	Conn net.Conn
	in   *bufio.Reader
}

// Dial opens a connection that is closed when the benchmark ends.
func Dial(b *testing.B, address string) *RawClient {
	conn, err := new(net.Dialer).DialContext(b.Context(), "tcp", address)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = conn.Close() })
	return &RawClient{conn, bufio.NewReader(conn)}
}

// Do sends a request, discards the response body and returns the status.
func (c *RawClient) Do(request []byte) (status int, err error) {
	if _, err := c.Conn.Write(request); err != nil {
		return 0, err
	}
	length := 0
	for first := true; ; first = false {
		line, err := c.in.ReadSlice('\n')
		if err != nil {
			return 0, err
		}
		if first {
			if status, err = strconv.Atoi(string(line[9:12])); err != nil {
				return 0, err
			}
			continue
		}
		if name, value, ok := bytes.Cut(bytes.TrimSpace(line), []byte(": ")); ok {
			if bytes.EqualFold(name, []byte("Content-Length")) {
				if length, err = strconv.Atoi(string(value)); err != nil {
					return 0, err
				}
			}
			continue
		}
		_, err = c.in.Discard(length)
		return status, err
	}
}

// AppendRequest returns the HTTP request that appends a batch.
func AppendRequest(stream string, batch protocol.Batch) []byte {
	body := batch.Append(nil)
	return fmt.Appendf(nil, "POST /v1/streams/%s/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s",
		stream, protocol.MediaType, len(body), body)
}
