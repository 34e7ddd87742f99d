package pairing

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/connect/certs"
)

func newIdentity(t *testing.T) (tls.Certificate, string) {
	public, key, _ := ed25519.GenerateKey(nil)
	cert, err := certs.Identity(key)
	if err != nil {
		t.Fatal(err)
	}
	return *cert, fmt.Sprintf("%x", sha256.Sum256(public))
}

func TestSecretGoesOnlyToPinnedRelay(t *testing.T) {
	relay, id := newIdentity(t)
	other, otherID := newIdentity(t)
	code, _ := NewCode(id)
	copied, appended := other, other
	copied.Certificate = relay.Certificate
	appended.Certificate = [][]byte{other.Certificate[0], relay.Certificate[0]}
	for name, c := range map[string]struct {
		cert    tls.Certificate
		code    Code
		claimed string
		sent    bool
		want    string
	}{
		"right relay":          {relay, code, id, true, "<nil>"},
		"wrong ID in response": {relay, code, otherID, true, "wrong relay ID"},
		"other relay":          {other, code, id, false, "not the expected relay"},
		"zero code":            {relay, Code{}, id, false, "not the expected relay"},
		"copied certificate":   {copied, code, id, false, "invalid signature"},
		"appended certificate": {appended, code, id, false, "not the expected relay"},
	} {
		var sent atomic.Bool
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			sent.Store(true)
			fmt.Fprintf(w, `{"key":"k","relay_id":%q}`, c.claimed)
		}))
		server.TLS = &tls.Config{Certificates: []tls.Certificate{c.cert}}
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		_, err := Pair(t.Context(), server.Listener.Addr().String(), c.code, Request{Name: "laptop"})
		server.Close()
		if sent.Load() != c.sent || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: sent %t, error %v; want %t, %q", name, sent.Load(), err, c.sent, c.want)
		}
	}
}

// A reverse proxy has no certificate for the name that pairing asks for.
func TestPairThroughProxy(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewUnstartedServer(nil)
	proxy.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return nil, io.EOF }}
	proxy.Config.ErrorLog = log.New(io.Discard, "", 0)
	proxy.StartTLS()
	defer proxy.Close()

	_, err := Pair(t.Context(), proxy.Listener.Addr().String(), Code{}, Request{Name: "laptop"})
	if !strings.Contains(fmt.Sprint(err), "reverse proxy") {
		t.Errorf("got %v, want advice about a reverse proxy", err)
	}
}
