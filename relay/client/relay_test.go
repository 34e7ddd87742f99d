package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/discovery"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

func TestPairAndRevoke(t *testing.T) {
	f := newFixture(t)
	server := f.relay.Load()
	server.SetShared(true)
	pairing, err := server.Owner().StartPairing(t.Context(), admin.PairingRequest{Space: "family"})
	check(t, err)
	o := f.options("p")
	o.Relay, err = Pair(t.Context(), pairing.Code, server.URL)
	if err != nil || o.Relay.ID != server.ID() || o.Relay.Space != "family" {
		t.Fatalf("Pair = %+v, %v", o.Relay, err)
	}
	impostor := o
	impostor.Relay.ID = strings.Repeat("0", 64)
	wantError(t, tryOpen(t, impostor), certs.ErrWrongRelay)

	s := open(t, o)
	send(t, s, "item")
	receive(t, s, "item")
	keys, err := server.Owner().Keys(t.Context())
	check(t, err)
	check(t, server.Owner().RevokeKey(t.Context(), keys[0].ID))
	wantError(t, s.Sync(t.Context(), nil), ErrRevoked)
}

func TestSyncRetriesWipedRelay(t *testing.T) {
	f := newFixture(t)
	pair := func() Relay {
		server := f.relay.Load()
		server.SetShared(true)
		pairing, err := server.Owner().StartPairing(t.Context(), admin.PairingRequest{})
		check(t, err)
		relay, err := Pair(t.Context(), pairing.Code, server.URL)
		check(t, err)
		return relay
	}
	o := f.options("p")
	o.Relay = pair()
	check(t, tryOpen(t, o))

	f.wipe()
	wiped := pair()
	o.Relay.URL = wiped.URL // as if it had the same address
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.OnRetry = func(err error) {
		wantError(t, err, ErrWrongRelay)
		wantError(t, err, ErrUnavailable)
		cancel()
	}
	s := open(t, o)
	wantError(t, s.Sync(ctx, nil), context.Canceled)
	check(t, s.Close())

	o.Relay = wiped
	wantError(t, open(t, o).Sync(t.Context(), nil), ErrNotFound)
}

func TestPairWithDigits(t *testing.T) {
	server := newFixture(t).relay.Load()
	server.SetShared(true)
	pairing, err := server.Owner().StartPairing(t.Context(), admin.PairingRequest{})
	check(t, err)

	typo := []byte(pairing.ShortCode)
	typo[0] ^= 1
	_, err = Pair(t.Context(), string(typo), server.URL)
	wantMessage(t, err, "code is wrong")

	relay, err := Pair(t.Context(), pairing.ShortCode, server.URL)
	if err != nil || relay.ID != server.ID() || relay.AccessKey == "" {
		t.Fatalf("Pair = %+v, %v", relay, err)
	}
}

func TestAccessKeyIsNotExposed(t *testing.T) {
	_, err := newRemote(Relay{URL: "http://example.com", AccessKey: "k"}, "notes") // does not connect
	wantMessage(t, err, "unencrypted")
	if _, err := newRemote(Relay{URL: "http://example.com"}, "notes"); err != nil {
		t.Errorf("plain HTTP without an access key: %v", err)
	}

	f := newFixture(t)
	f.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		http.Redirect(w, r, f.relay.Load().URL+r.RequestURI, http.StatusTemporaryRedirect)
	})
	o := f.options("p")
	wantMessage(t, tryOpen(t, o), "307")

	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	defer untrusted.Close()
	o.Relay.URL = untrusted.URL
	wantMessage(t, tryOpen(t, o), "trust its CA")
}

func TestAnnouncedRelays(t *testing.T) {
	id := strings.Repeat("a", 64)
	txt := map[string]string{"id": id}
	got := announcedRelays([]discovery.Found{
		{Instance: "Attic", Host: discovery.HostName(id), TXT: txt, Port: 1, Addresses: []netip.Addr{netip.MustParseAddr("fe80::1%eth0")}},
		{Instance: "No address"},
		{Instance: "Other", Host: "other.local", TXT: txt, Port: 2, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}},
	})
	want := []Relay{{Name: "Attic", URL: "https://[fe80::1%25eth0]:1", ID: id}, {Name: "Other", URL: "http://192.0.2.1:2"}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestStallTimeoutMeasuresProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		local, peer := net.Pipe()
		defer peer.Close()
		go func() {
			for range 3 {
				time.Sleep(stallTimeout - time.Second)
				peer.Write([]byte("x"))
			}
		}()
		if got, err := io.ReadAll(netkit.StallConn{Conn: local, Timeout: stallTimeout}); len(got) != 3 || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read %q, %v", got, err)
		}
	})
}

func TestLoopbackTimeoutAllowsForSlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const uploadSeconds = 200
		local, peer := net.Pipe()
		defer peer.Close()
		go io.Copy(io.Discard, peer)
		conn := &loopbackConn{Conn: local}
		if _, err := conn.Write(make([]byte, uploadSeconds*minBytesPerSecond)); err != nil {
			t.Fatal(err)
		}

		// The response ends the allowance.
		go func() {
			time.Sleep(uploadSeconds * time.Second)
			peer.Write([]byte("x"))
		}()
		start := time.Now()
		got, err := io.ReadAll(conn)
		if len(got) != 1 || !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(start) != uploadSeconds*time.Second+stallTimeout {
			t.Errorf("read %q, %v after %v", got, err, time.Since(start))
		}
	})
}
