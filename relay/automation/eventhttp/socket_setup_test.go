package eventhttp_test

import (
	"encoding/binary"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"
)

// rawSocket is a WebSocket client that works on raw frames (RFC 6455).
type rawSocket struct {
	*conn
}

// dialRaw opens a socket and sends more directly after the request.
func (h *testRelay) dialRaw(t testing.TB, target string, more ...byte) *rawSocket {
	t.Helper()
	return h.dial(t).handshake(t, h.address, target, more...)
}

// handshake upgrades the connection.
func (c *conn) handshake(t testing.TB, host, target string, more ...byte) *rawSocket {
	t.Helper()
	c.write(t, "GET "+target+" HTTP/1.1\r\nHost: "+host+"\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"+string(more))
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("got status %d, want 101", resp.StatusCode)
	}
	return &rawSocket{c}
}

// The FIN bit and the opcodes.
const (
	fin          = 0x80
	continuation = 0x0
	textMessage  = 0x1
	closeCode    = 0x8
	pingCode     = 0x9
	pongCode     = 0xa
)

// masked returns a client frame with an all-zero mask.
func masked(first byte, payload string) []byte {
	b := []byte{first}
	switch n := len(payload); {
	case n < 126:
		b = append(b, 0x80|byte(n))
	case n < 1<<16:
		b = binary.BigEndian.AppendUint16(append(b, 0x80|126), uint16(n))
	default:
		b = binary.BigEndian.AppendUint64(append(b, 0x80|127), uint64(n))
	}
	return append(append(b, 0, 0, 0, 0), payload...)
}

// send sends a client's frame.
func (c *rawSocket) send(t testing.TB, first byte, payload string) {
	t.Helper()
	if _, err := c.Write(masked(first, payload)); err != nil {
		t.Fatal(err)
	}
}

// frame reads a frame.
func (c *rawSocket) frame() (first byte, payload []byte, err error) {
	_ = c.SetReadDeadline(time.Now().Add(time.Minute))
	var head [2]byte
	if _, err := io.ReadFull(c.in, head[:]); err != nil {
		return 0, nil, err
	}
	size := uint64(head[1])
	switch size {
	case 126:
		var b [2]byte
		_, err = io.ReadFull(c.in, b[:])
		size = uint64(binary.BigEndian.Uint16(b[:]))
	case 127:
		var b [8]byte
		_, err = io.ReadFull(c.in, b[:])
		size = binary.BigEndian.Uint64(b[:])
	}
	if err != nil || size > 32<<20 {
		return 0, nil, errors.Join(err, errors.New("invalid server frame"))
	}
	payload = make([]byte, size)
	_, err = io.ReadFull(c.in, payload)
	return head[0], payload, err
}

// message reads the next message.
func (c *rawSocket) message(t testing.TB) []byte {
	t.Helper()
	for {
		switch first, payload, err := c.frame(); {
		case err != nil || first != fin|textMessage && first != fin|pingCode:
			t.Fatalf("got frame %x %.200q, %v, want text or ping", first, payload, err)
		case first == fin|textMessage:
			return payload
		}
	}
}

// expect reads a message of the given type.
func (c *rawSocket) expect(t testing.TB, kind string) []byte {
	t.Helper()
	payload := c.message(t)
	if typeOf(t, payload) != kind {
		t.Fatalf("got %.200q, want %s", payload, kind)
	}
	return payload
}

// awaitClose reads until the close frame. It returns the code and the number of events
// read.
func (c *rawSocket) awaitClose(t testing.TB) (code int, events int) {
	t.Helper()
	for {
		first, payload, err := c.frame()
		switch {
		case err != nil:
			t.Fatalf("after %d events: got %v, want a close frame", events, err)
		case first == fin|closeCode && len(payload) >= 2:
			return int(binary.BigEndian.Uint16(payload)), events
		case first == fin|textMessage && typeOf(t, payload) == "event":
			events++
		}
	}
}

// awaitEOF waits until the relay closes the connection.
func (c *rawSocket) awaitEOF(t testing.TB) {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := io.Copy(io.Discard, c.in); err != nil {
		t.Errorf("got %v, want EOF", err)
	}
}
