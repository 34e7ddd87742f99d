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
	"testing"
	"time"

	"hearth/internal/certs"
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
