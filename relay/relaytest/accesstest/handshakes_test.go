package accesstest

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/connect/certs"
	"hearth/relay"
	"hearth/relay/admin/refusal"
)

// muted drops the writes after the first, as a client does that leaves without an alert.
type muted struct {
	net.Conn
	wrote bool
}

func (c *muted) Write(p []byte) (int, error) {
	if c.wrote {
		return 0, errors.ErrUnsupported
	}
	c.wrote = true
	return c.Conn.Write(p)
}

// visit opens a connection for use, and waits until the relay has closed its end.
func (f fixture) visit(use func(net.Conn)) {
	f.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(f.URL, "http://"))
	f.check(err)
	defer conn.Close()

	use(conn)
	_ = conn.(*net.TCPConn).CloseWrite()
	_, _ = io.Copy(io.Discard, conn)
}

func handshake(config *tls.Config) func(net.Conn) {
	return func(conn net.Conn) { _ = tls.Client(conn, config).Handshake() }
}

// wantHandshakeRow waits for a new row, which the relay adds after it has closed the connection.
func (f fixture) wantHandshakeRow(after time.Time, text string, routine bool) {
	f.t.Helper()
	for list := f.refusals(); len(list) == 0 || !list[0].Last.After(after); list = f.refusals() {
		f.check(f.ctx.Err())
		time.Sleep(time.Millisecond)
	}

	r := f.refusals()[0]
	e := refusal.Explain(r)
	if r.Code != "tls_failed" || r.Client != "127.0.0.1" || e.Routine != routine || !strings.Contains(e.Title+e.What+e.Advice, text) {
		f.t.Errorf("got %+v and %+v, want %q and routine %t", r, e, text, routine)
	}
}

func (f fixture) roots() *x509.CertPool {
	info, err := f.Owner().ShareInfo(f.ctx)
	f.check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(info.CA))
	return roots
}

func TestFailedHandshakesAreRefusals(t *testing.T) {
	f, log := startWithLog(t, t.TempDir(), slog.LevelInfo)
	name, roots, none := f.ServerName(), f.roots(), x509.NewCertPool()
	for _, test := range []struct {
		config  *tls.Config
		text    string
		routine bool
	}{
		{&tls.Config{ServerName: name, RootCAs: none}, "lacks the relay's CA", false},
		{&tls.Config{ServerName: name, RootCAs: none, MaxVersion: tls.VersionTLS12}, "lacks the relay's CA", false},
		{&tls.Config{ServerName: "127.0.0.1", RootCAs: roots}, "valid only for " + name, false},
		{&tls.Config{ServerName: "nas", RootCAs: roots}, "valid only for " + name, false},
		{&tls.Config{ServerName: name, MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS11}, "no supported version", false},
		{&tls.Config{ServerName: name, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256}}, "no supported cipher", false},
		{&tls.Config{ServerName: name, NextProtos: []string{"h2"}}, "no supported HTTP version", false},
		{&tls.Config{InsecureSkipVerify: true}, "valid only for " + name, true},
	} {
		before := time.Now()
		f.visit(handshake(test.config))
		f.wantHandshakeRow(before, test.text, test.routine)
	}

	before := time.Now()
	f.visit(func(conn net.Conn) { handshake(&tls.Config{ServerName: name, RootCAs: none})(&muted{Conn: conn}) })
	f.wantHandshakeRow(before, "left during", true)

	before = time.Now()
	f.visit(func(conn net.Conn) {
		handshake(&tls.Config{ServerName: name, RootCAs: none, MaxVersion: tls.VersionTLS12})(&muted{Conn: conn})
		const certificateExpired = 45
		_, _ = conn.Write([]byte{21, 3, 3, 0, 2, 2, certificateExpired}) // a fatal alert, which package tls never sends
	})
	f.wantHandshakeRow(before, "clock", false)

	for _, serverName := range []string{name, "127.0.0.1"} {
		before = time.Now()
		f.visit(func(conn net.Conn) {
			handshake(&tls.Config{ServerName: serverName, RootCAs: none, MaxVersion: tls.VersionTLS12})(&muted{Conn: conn})
			const certificateUnknown = 46 // from Mbed TLS in the year 2000
			_, _ = conn.Write([]byte{21, 3, 3, 0, 2, 2, certificateUnknown})
		})
		f.wantHandshakeRow(before, "CA, or its clock is not set", false)
	}

	if strings.Contains(log(), "refusal") || strings.Contains(log(), "handshake") {
		t.Errorf("the log has handshakes: %s", log())
	}
}

func TestHarmlessConnectionsAreNoRefusals(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	for _, use := range []func(net.Conn){
		func(net.Conn) {}, // a port scan
		func(conn net.Conn) { _, _ = conn.Write([]byte{22, 3, 1, 0, 2, 9, 9}) },
		handshake(&tls.Config{ServerName: f.ServerName(), RootCAs: f.roots()}), // a browser's spare connection
		handshake(certs.Pinned(f.ID())),
		handshake(certs.Pinned(strings.Repeat("0", 16))), // a search for another relay
		handshake(&tls.Config{ServerName: certs.IdentityName, MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS10}),
		func(conn net.Conn) {
			_, _ = io.WriteString(tls.Client(conn, &tls.Config{InsecureSkipVerify: true}), "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
		},
	} {
		f.visit(use)
	}

	before := time.Now()
	f.visit(handshake(&tls.Config{ServerName: f.ServerName(), NextProtos: []string{"h2"}}))
	f.wantHandshakeRow(before, "HTTP version", false)
	if list := f.refusals(); len(list) != 1 {
		t.Errorf("got %+v", list)
	}
}

func TestHandshakeNamesDamagedCA(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	f.check(os.WriteFile(filepath.Join(dir, "ca-key.pem"), []byte("damaged"), 0o600))
	f.visit(handshake(&tls.Config{ServerName: f.ServerName()}))
	f.wantHandshakeRow(time.Time{}, "ca-key.pem", false)
}
