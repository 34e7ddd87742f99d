package phones

import (
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/config"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/waittest"
)

func TestLocalName(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	address := strings.TrimPrefix(h.url, "http://")
	named := h.localName()
	name, port, err := net.SplitHostPort(named)
	check(t, err)

	send := func(method, host, path string, cookies ...*http.Cookie) response {
		r, err := http.NewRequestWithContext(t.Context(), method, h.url+path, http.NoBody)
		check(t, err)
		r.Host = net.JoinHostPort(host, port)
		for _, c := range cookies {
			r.AddCookie(c)
		}
		return roundTrip(t, r)
	}

	for host, want := range map[string]bool{"192.168.1.20": true, "100.101.102.103": false, "127.0.0.1": false, name: false} {
		got := send(http.MethodGet, host, pairPath)
		if got.status != http.StatusOK || strings.Contains(got.body, "http://"+named) != want {
			t.Errorf("the pairing page at %s: %+v, want an offer of the name: %t", host, got, want)
		}
	}
	if got := send(http.MethodGet, "192.168.1.20", pairPath, h.phone.cookie); strings.Contains(got.body, name) {
		t.Errorf("a paired browser is sent to the name: %+v", got)
	}

	var login map[string]string
	check(t, json.Unmarshal([]byte(send(http.MethodPost, name, passwordPath, h.phone.cookie).body), &login))
	if login["url"] != h.url+"/" || login["local_url"] != "http://"+named+"/" {
		t.Errorf("the page at the name gets %v, want both addresses", login)
	}

	reachedAfterHello := func(serverName string) bool {
		if _, err := tls.Dial("tcp", address, &tls.Config{ServerName: serverName}); err == nil {
			t.Fatal("the self-signed certificate was accepted")
		}
		return send(http.MethodGet, "127.0.0.1", pingPath).header.Get(reachedHeader) != ""
	}
	if reachedAfterHello("localhost") {
		t.Error("a ClientHello for another name counts")
	}

	// On a stalled machine, a ClientHello can expire before the ping.
	waittest.Eventually(t, time.Millisecond, "a ClientHello for the name counts", func() bool { return reachedAfterHello(name) })
}

func TestLocalURL(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		network     string
		cert        *certs.Files
		plain, want bool
	}{
		{network: "192.168.1.0/24", want: true},
		{network: "192.168.2.0/24"},
		{network: "192.168.1.0/24", cert: new(certs.Files)},
		{network: "192.168.1.0/24", cert: new(certs.Files), plain: true, want: true},
	} {
		e := endpoint{
			cert: c.cert, addrs: []netip.Addr{netip.MustParseAddr("192.168.1.20")},
			Listen: config.ListenAddr{Addr: netip.IPv4Unspecified(), Port: 1234},
		}
		p := &phone{HTTP: c.plain, Networks: []netip.Prefix{netip.MustParsePrefix(c.network)}}
		if got := e.localURL(p, status{}); strings.HasSuffix(got, ".local:1234/") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
