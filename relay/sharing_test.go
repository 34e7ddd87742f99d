package relay_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// tlsClient returns a client that sends every request to srv, and its number of dials.
func tlsClient(t *testing.T, srv *relaytest.Server, config *tls.Config) (*http.Client, *atomic.Int32) {
	dials := new(atomic.Int32)
	transport := &http.Transport{
		TLSClientConfig: config, ForceAttemptHTTP2: true, MaxConnsPerHost: 1,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			dials.Add(1)
			return net.Dial("tcp", strings.TrimPrefix(srv.URL, "http://"))
		},
	}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}, dials
}

func TestPairAndFollowOverTLS(t *testing.T) {
	srv, ctx := relaytest.Start(t, t.TempDir()), t.Context()
	srv.SetShared(true)
	p, err := srv.Owner().StartPairing(ctx, admin.PairingRequest{Access: admin.AccessRead})
	if err != nil {
		t.Fatal(err)
	}
	code, _ := pairing.ParseCode(p.Code)
	addr := strings.TrimPrefix(srv.URL, "http://")
	grant, err := pairing.Pair(ctx, addr, code, pairing.Request{Name: "laptop"})
	info, _ := srv.Owner().ShareInfo(ctx)
	want := pairing.Grant{Key: grant.Key, Name: "laptop", Space: "default", Access: "read", RelayID: srv.ID(), RelayName: "Test", CA: info.CA}
	if grant != want {
		t.Fatalf("grant %+v, %v", grant, err)
	}
	if p, _ = srv.Owner().Pairing(ctx, p.ID); p.State != admin.PairingDone || p.Device != "laptop" {
		t.Errorf("pairing %+v", p)
	}
	_, err = pairing.Pair(ctx, addr, code, pairing.Request{Name: "second"})
	if refused, ok := errors.AsType[*pairing.RefusedError](err); !ok || refused.Code != "unauthorized" {
		t.Errorf("second use: %v", err)
	}

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(grant.CA))
	client, _ := tlsClient(t, srv, &tls.Config{RootCAs: roots})
	srv.Publish(t, "home", "door.opened")
	ws, _, err := websocket.Dial(ctx, "wss://"+srv.ServerName()+"/reflex/v1/streams/home/live", &websocket.DialOptions{
		HTTPClient: client, Subprotocols: []string{"reflexr.v1"}, HTTPHeader: http.Header{"Authorization": {"Bearer " + grant.Key}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer ws.CloseNow()
	ws.Write(ctx, websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1","resume_after_seq":0}`))
	for frame := []byte(nil); !strings.Contains(string(frame), "door.opened"); {
		if _, frame, err = ws.Read(ctx); err != nil {
			t.Fatal(err)
		}
	}
	keys, _ := srv.Owner().Keys(ctx)
	for err = srv.Owner().RevokeKey(ctx, keys[0].ID); err == nil; {
		_, _, err = ws.Read(ctx)
	}
	if websocket.CloseStatus(err) != 4401 {
		t.Errorf("after revocation: %v", err)
	}
}

// The identity name is a valid Host only over TLS, so each poll also shows that the
// reused connection has kept its TLS state.
func TestLongPollsOverTLS(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	client, dials := tlsClient(t, srv, certs.Pinned(srv.ID()))
	get := func(url string) int {
		resp, err := client.Get(url)
		if err != nil {
			t.Error(err)
			return 0
		}
		defer resp.Body.Close()
		io.Copy(io.Discard, resp.Body)
		return resp.StatusCode
	}
	srv.Append(t, "notes", 1, []byte("first"))
	for i := range 3 {
		url, status := "https://"+certs.IdentityName+"/v1/wait?timeout=60&watch=notes:"+srv.Cursor(t, "notes"), make(chan int, 1)
		go func() { status <- get(url) }()
		relaytest.Eventually(t, "the poll waits", func() bool {
			o, _ := srv.Owner().Overview(t.Context())
			return o.Waiting == 1
		})
		srv.Append(t, "notes", 1, []byte("next"))
		if got := <-status; got != http.StatusOK || dials.Load() != 1 {
			t.Fatalf("poll %d: status %d after %d dials", i, got, dials.Load())
		}
	}
	if got := get("http://" + certs.IdentityName + "/health"); got != http.StatusForbidden {
		t.Errorf("identity name without TLS: status %d", got)
	}
}

func TestCertificateByServerName(t *testing.T) {
	own := filepath.Join(t.TempDir(), "own.pem")
	text, _ := certs.GenerateCA("example.com") // any certificate with its key
	os.WriteFile(own, text, 0o600)
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{TLSCert: own, TLSKey: own})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Shutdown(t.Context())
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go r.Serve(l)
	local := certs.HostName(r.ID())
	for name, want := range map[string]string{
		certs.IdentityName: certs.IdentityName, strings.ToUpper(local): local, "example.com": "example.com", "": "example.com",
	} {
		conn, err := tls.Dial("tcp", l.Addr().String(), &tls.Config{ServerName: name, InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		if got := conn.ConnectionState().PeerCertificates[0].Subject.CommonName; !strings.HasSuffix(got, want) {
			t.Errorf("%q: certificate %q, want %q", name, got, want)
		}
		conn.Close()
	}
}
