package httpkit

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/connect/certs"
)

func listenTLS(t *testing.T, timeout time.Duration) net.Listener {
	cert, certErr := certs.Identity(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(certErr, err); err != nil {
		t.Fatal(err)
	}
	l = OptionalTLS(l, &tls.Config{Certificates: []tls.Certificate{*cert}}, timeout)
	t.Cleanup(func() { l.Close() })
	return l
}

func dial(t *testing.T, l net.Listener) net.Conn {
	conn, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	conn.SetDeadline(time.Now().Add(time.Minute))
	t.Cleanup(func() { conn.Close() })
	return conn
}

func TestSilentClientDelaysNoOther(t *testing.T) {
	l := listenTLS(t, time.Hour)
	silent := dial(t, l)
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Method, r.TLS != nil) }))
	for want, conn := range map[string]net.Conn{
		"GETfalse": dial(t, l), "GETtrue": tls.Client(dial(t, l), &tls.Config{InsecureSkipVerify: true}),
	} {
		io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n")
		if got, err := io.ReadAll(conn); !bytes.HasSuffix(got, []byte(want)) {
			t.Errorf("got %q, %v; want %s", got, err, want)
		}
	}
	l.Close()
	if _, err := io.ReadAll(silent); err != nil {
		t.Errorf("Close left a silent connection open: %v", err)
	}
}

func TestSilentClientTimesOut(t *testing.T) {
	if _, err := io.ReadAll(dial(t, listenTLS(t, time.Millisecond))); err != nil {
		t.Error(err)
	}
}

func TestTLSWriteResumesAfterTimeout(t *testing.T) {
	l := listenTLS(t, time.Minute)
	client := tls.Client(dial(t, l), &tls.Config{InsecureSkipVerify: true})
	go client.Handshake()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	server = Resumable(server)
	var want []byte
	for chunk := make([]byte, 100_000); err == nil || len(want) < len(chunk); {
		rand.Read(chunk)
		server.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
		var n int
		if n, err = server.Write(chunk); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatal(err)
		}
		want = append(want, chunk[:n]...)
	}
	go func() {
		server.SetWriteDeadline(time.Time{})
		io.WriteString(server, "end")
		server.Close()
	}()
	if got, err := io.ReadAll(client); err != nil || !bytes.Equal(got, append(want, "end"...)) {
		t.Errorf("read %d bytes, %v; want %d", len(got), err, len(want)+3)
	}
}

// countingListener counts the writes to its connections.
type countingListener struct {
	net.Listener
	writes atomic.Int64
}

func (l *countingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return countingConn{conn, &l.writes}, err
}

type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

func TestSendCoalesced(t *testing.T) {
	cert, certErr := certs.Identity(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(certErr, err); err != nil {
		t.Fatal(err)
	}
	l := &countingListener{Listener: tcp}

	content := make([]byte, 200_000)
	rand.Read(content)
	received := make(chan bool)
	server := &http.Server{ConnContext: ConnContext, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		size, _ := strconv.Atoi(r.URL.RawQuery)
		before := l.writes.Load()
		err := SendCoalesced(w, r, content[:size])
		if writes := l.writes.Load() - before; err != nil || writes > 3 {
			t.Errorf("%d bytes took %d writes: %v", size, writes, err)
		}
		<-received // nothing may wait for the end of the response
	})}
	go server.Serve(OptionalTLS(l, &tls.Config{Certificates: []tls.Certificate{*cert}}, time.Minute))
	defer server.Close()

	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for _, size := range []int{len(content), maxRecord + 1, 2 * maxRecord, 3*maxRecord + 100, len(content)} {
		resp, err := client.Get(fmt.Sprintf("https://%s/?%d", l.Addr(), size))
		if err != nil {
			t.Fatal(err)
		}

		got := make([]byte, size)
		_, err = io.ReadFull(resp.Body, got)
		received <- true
		rest, restErr := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err := errors.Join(err, restErr); err != nil || len(rest) > 0 || !bytes.Equal(got, content[:size]) {
			t.Errorf("%d bytes arrived changed: %v", size, err)
		}
	}
}
