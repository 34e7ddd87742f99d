package link

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/discovery/locate"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/fasttest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startRelay starts a shared relay on a loopback port.
func startRelay(t *testing.T, folder string, port int) *server.Server {
	t.Helper()
	s := apptest.Settings(folder, config.File{Name: new("Shelf"), Share: new(true)})
	s.Listen.Value = &config.ListenAddr{Addr: config.Loopback, Port: uint16(port)}
	srv, err := server.Start(t.Context(), s, server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { check(t, srv.Close()) })
	return srv
}

func pairWith(t *testing.T, srv *server.Server) Credentials {
	t.Helper()
	p, err := srv.StartPairing(t.Context(), admin.PairingRequest{Space: "family"})
	check(t, err)
	c, err := Pair(t.Context(), t.TempDir(), p.Code, srv.State().URL, locate.OwnRelay{})
	check(t, err)
	return c
}

// startServer serves h with a new relay identity and returns credentials for it.
func startServer(t *testing.T, h http.HandlerFunc) Credentials {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	check(t, err)
	cert, err := certs.Identity(private)
	check(t, err)
	srv := httptest.NewUnstartedServer(h)
	srv.TLS = &tls.Config{Certificates: []tls.Certificate{*cert}}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	return Credentials{
		Key: "device-key", RelayID: fmt.Sprintf("%x", sha256.Sum256(public)),
		Address: srv.Listener.Addr().String(),
	}
}

func options(folder string, saved config.File) Options {
	return Options{Settings: apptest.Settings(folder, saved), Listen: config.ListenAddr{Addr: config.Loopback}, IPv6: true, Logger: apptest.DiscardLogger()}
}

func startLink(t *testing.T, c Credentials, saved config.File) *Link {
	t.Helper()
	l, err := Open(t.Context(), options(t.TempDir(), saved))
	check(t, err)
	t.Cleanup(func() { check(t, l.Close()) })
	check(t, l.Start(c))
	return l
}

func waitFor(t *testing.T, l *Link, want computer.LinkStatus) {
	t.Helper()
	apptest.Eventually(t, "the link is "+string(want), func() bool { return l.State().Status == want })
}

type response struct {
	status int
	header http.Header
	body   string
}

// do sends a GET request, or a POST request if body is not empty. header holds names and
// values in turn.
func do(t *testing.T, l *Link, path, body string, header ...string) response {
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, l.State().URL+path, strings.NewReader(body))
	if body != "" {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	req.Host = req.Header.Get("Host")
	transport := &http.Transport{ExpectContinueTimeout: apptest.Timeout}
	defer transport.CloseIdleConnections()
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return response{body: err.Error()}
	}
	defer resp.Body.Close()
	data, _ := io.ReadAll(resp.Body)
	return response{resp.StatusCode, resp.Header, string(data)}
}

func (r response) want(t *testing.T, status int, text string) {
	t.Helper()
	if r.status != status || !strings.Contains(r.body, text) {
		t.Errorf("got %d %q, want %d with %q", r.status, r.body, status, text)
	}
}
