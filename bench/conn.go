package main

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
)

// initialBufferSize fits a small response in one read system call.
const initialBufferSize = 32 << 10

// conn is a minimal HTTP/1.1 client. The overhead of net/http's client would distort the
// results.
type conn struct {
	tcp net.Conn
	buf []byte // grows to the largest response
}

func (s *server) dial() (*conn, error) {
	tcp, err := net.Dial("tcp", s.address)
	if err != nil {
		return nil, err
	}
	if s.tls == nil {
		return &conn{tcp: tcp}, nil
	}
	// A first request keeps the handshake out of the measurement.
	c := &conn{tcp: tls.Client(tcp, s.tls)}
	if _, err := c.do(s.get("/health")); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (c *conn) close() { _ = c.tcp.Close() }

// do sends a request and returns the response body, which is valid until the next call.
// Any status other than 200 is an error.
func (c *conn) do(request []byte) ([]byte, error) {
	if err := c.send(request); err != nil {
		return nil, err
	}
	return c.readResponse()
}

func (c *conn) send(request []byte) error {
	_, err := c.tcp.Write(request)
	return err
}

// readResponse reads one response and returns its body.
func (c *conn) readResponse() ([]byte, error) {
	if c.buf == nil {
		c.buf = make([]byte, initialBufferSize)
	}
	n, end := 0, -1
	for end < 0 {
		if n == len(c.buf) {
			return nil, fmt.Errorf("response headers exceed %d bytes", n)
		}
		m, err := c.tcp.Read(c.buf[n:])
		n += m
		if end = bytes.Index(c.buf[:n], []byte("\r\n\r\n")); end < 0 && err != nil {
			return nil, err
		}
	}
	status, length, err := parseHead(c.buf[:end])
	if err != nil {
		return nil, err
	}
	start := end + 4
	total := start + length
	if total > len(c.buf) {
		c.buf = append(make([]byte, 0, total), c.buf[:n]...)[:total]
	}
	if _, err := io.ReadFull(c.tcp, c.buf[n:max(n, total)]); err != nil {
		return nil, err
	}
	body := c.buf[start:total]
	if status != http.StatusOK {
		return nil, fmt.Errorf("status %d: %.200q", status, body)
	}
	return body, nil
}

// parseHead returns the status and the length of the body.
func parseHead(head []byte) (status, length int, err error) {
	line, rest, _ := bytes.Cut(head, []byte("\r\n"))
	if len(line) < len("HTTP/1.1 200") {
		return 0, 0, fmt.Errorf("malformed status line %.20q", line)
	}
	if status, err = strconv.Atoi(string(line[9:12])); err != nil {
		return 0, 0, fmt.Errorf("malformed status line %.20q", line)
	}
	for len(rest) > 0 {
		line, rest, _ = bytes.Cut(rest, []byte("\r\n"))
		name, value, _ := bytes.Cut(line, []byte(":"))
		if bytes.EqualFold(name, []byte("Content-Length")) {
			length, err = strconv.Atoi(string(bytes.TrimSpace(value)))
			return status, length, err
		}
	}
	return 0, 0, fmt.Errorf("response has no Content-Length: %.200q", head)
}
