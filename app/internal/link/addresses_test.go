package link

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/discovery/locate"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

func TestReportIsRemembered(t *testing.T) {
	t.Parallel()
	ctx, srv := t.Context(), startRelay(t, t.TempDir(), 0)
	l := startLink(t, pairWith(t, srv), config.File{})
	waitFor(t, l, computer.LinkConnected)
	s := l.DeviceStatus()
	if s.Time.IsZero() || s.Admin || s.Relay != "Shelf" || len(s.Addresses) > 0 {
		t.Fatalf("first report = %+v", s)
	}

	check(t, srv.RenameKey(ctx, s.KeyID, "Laptop"))
	check(t, srv.SetAdmin(ctx, s.KeyID, true))
	_, err := srv.Change(ctx, admin.Change{Name: new("Attic"), ExtraAddresses: new("relay.example:443")})
	check(t, err)
	apptest.Eventually(t, "the link has the new name", func() bool { return l.State().Relay == "Attic" })
	if got := l.State().Device; got != "Laptop" {
		t.Errorf("device = %q, want Laptop", got)
	}

	// A probe without news leaves the file alone.
	path := filepath.Join(l.folder, fileName)
	before, err := os.Stat(path)
	check(t, err)
	s = l.DeviceStatus()
	apptest.Eventually(t, "another report", func() bool { return l.DeviceStatus().Time.After(s.Time) })
	after, err := os.Stat(path)
	check(t, err)
	if !os.SameFile(before, after) {
		t.Error("the file was replaced")
	}

	check(t, srv.Close())
	saved, err := Load(l.folder)
	check(t, err)
	s = startLink(t, saved, config.File{}).DeviceStatus()
	if !s.Time.IsZero() || !s.Admin || s.Device != "Laptop" || s.Relay != "Attic" || !slices.Equal(s.Addresses, []string{"relay.example:443"}) {
		t.Errorf("remembered report = %+v", s)
	}
}

// An older relay would list each request for an unknown route as a refusal.
func TestOlderRelayIsNotAskedForReport(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/limits" {
			t.Errorf("request for %s", r.URL.Path)
		}
	}), config.File{})
	waitFor(t, l, computer.LinkConnected)
	if s := l.DeviceStatus(); !s.Time.IsZero() {
		t.Errorf("report = %+v, want none", s)
	}
}

func TestReportedAddressesAreLimited(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(admin.DeviceHeader, admin.DevicePath)
		json.NewEncoder(w).Encode(admin.DeviceStatus{Time: time.Now(), Addresses: slices.Repeat([]string{"127.0.0.1:1"}, 1000)})
	}), config.File{})
	waitFor(t, l, computer.LinkConnected)
	if got := len(l.saved.Load().Reported); got != maxReported {
		t.Errorf("the link keeps %d addresses, want %d", got, maxReported)
	}
}

func TestRevoke(t *testing.T) {
	t.Parallel()
	ctx, srv := t.Context(), startRelay(t, t.TempDir(), 0)
	c := pairWith(t, srv)
	l, other := startLink(t, c, config.File{}), startLink(t, pairWith(t, srv), config.File{})

	req, err := http.NewRequestWithContext(ctx, http.MethodDelete, l.State().URL+admin.DevicePath, http.NoBody)
	check(t, err)
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	check(t, err)
	check(t, resp.Body.Close())
	if resp.StatusCode != http.StatusForbidden {
		t.Errorf("an app's revocation: got %s, want 403", resp.Status)
	}
	do(t, l, "/v1/limits", "").want(t, http.StatusOK, "")

	check(t, l.Revoke(ctx))
	waitFor(t, l, computer.LinkRevoked)
	check(t, l.Revoke(ctx))
	do(t, other, "/v1/limits", "").want(t, http.StatusOK, "")

	check(t, srv.Close())
	if err := other.Revoke(ctx); err == nil || !strings.Contains(err.Error(), "under Devices") {
		t.Errorf("got %v, want advice to revoke the key on the relay", err)
	}
	folder := t.TempDir()
	check(t, c.save(folder))
	if revoked, err := Disconnect(ctx, folder); revoked || err != nil {
		t.Errorf("Disconnect = %t, %v; want false, nil", revoked, err)
	}
}

// The promotion may have happened while the link was stopped.
func TestDisconnectRevokesAdministrator(t *testing.T) {
	t.Parallel()
	ctx, srv, folder := t.Context(), startRelay(t, t.TempDir(), 0), t.TempDir()
	check(t, pairWith(t, srv).save(folder))
	keys, err := srv.Keys(ctx)
	check(t, err)
	check(t, srv.SetAdmin(ctx, keys[0].ID, true))
	if revoked, err := Disconnect(ctx, folder); !revoked || err != nil {
		t.Errorf("Disconnect = %t, %v; want true, nil", revoked, err)
	}
}

func TestPairingAgainStartsAfresh(t *testing.T) {
	t.Parallel()
	ctx, srv, folder := t.Context(), startRelay(t, t.TempDir(), 0), t.TempDir()
	old := pairWith(t, srv)
	old.MoreManual = []string{"127.0.0.1:1"}
	old.Reported = []string{"127.0.0.1:2"}
	old.Admin = true
	check(t, old.save(folder))

	p, err := srv.StartPairing(ctx, admin.PairingRequest{})
	check(t, err)
	c, err := Pair(ctx, folder, p.Code, old.Address, locate.OwnRelay{})
	check(t, err)
	if c.Name != old.Name || c.Admin || c.MoreManual != nil || c.Reported != nil {
		t.Errorf("got the name %q, admin %t and the addresses %q and %q", c.Name, c.Admin, c.MoreManual, c.Reported)
	}
}

// startTunnel forwards a loopback port to target, and returns its address.
func startTunnel(t *testing.T, target string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	pipe := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", target)
			if err != nil {
				in.Close()
				continue
			}
			go pipe(in, out)
			go pipe(out, in)
		}
	}()
	return listener.Addr().String()
}

func TestSetAddresses(t *testing.T) {
	t.Parallel()
	srv := startRelay(t, t.TempDir(), 0)
	c := pairWith(t, srv)
	l := startLink(t, c, config.File{})
	poll := make(chan response, 1)
	go func() { poll <- do(t, l, "/v1/wait?timeout=60&watch=door", "") }()
	apptest.Eventually(t, "the app waits", func() bool {
		keys, err := srv.Keys(t.Context())
		return err == nil && keys[0].Waiting == 1
	})

	var many []string
	for i := range locate.MaxAddresses + 1 {
		many = append(many, fmt.Sprintf("127.0.0.1:%d", i+1))
	}
	for want, list := range map[string][]string{"the limit is 8": many, `invalid relay address "a b"`: {c.Address, "a b"}} {
		if err := l.SetAddresses(list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	check(t, l.SetAddresses([]string{" 127.0.0.1", "", c.Address}))
	if got := l.Addresses(); !slices.Equal(got, []string{c.Address}) {
		t.Errorf("addresses = %q, want only %s", got, c.Address)
	}

	// The link leaves a removed address, but lets the requests there finish.
	old := l.status.Load().upstream
	tunnels := []string{startTunnel(t, c.Address), startTunnel(t, c.Address)}
	check(t, l.SetAddresses(tunnels))
	apptest.Eventually(t, "the link moves", func() bool { return slices.Contains(tunnels, l.State().Address) })
	moved := l.DeviceStatus().Time
	apptest.Eventually(t, "another probe", func() bool { return l.DeviceStatus().Time.After(moved) })
	do(t, l, eventsPath, event).want(t, http.StatusOK, `"seq":1`)
	(<-poll).want(t, http.StatusOK, "door")
	apptest.Eventually(t, "the old connections close", func() bool { return old.ctx.Err() != nil })

	saved, err := Load(l.folder)
	check(t, err)
	if saved.Manual != tunnels[0] || !slices.Equal(saved.entered(), tunnels) {
		t.Errorf("saved addresses = %q, want %q", saved.entered(), tunnels)
	}
}

func TestTunnelIsNotBypassed(t *testing.T) {
	const lan, vpn, tunnel = "192.0.2.1:1", "198.51.100.1:1", "127.0.0.1:1"
	for _, test := range []struct {
		last, manual string
		want         []string
	}{
		{lan, "", []string{lan, vpn}},
		{tunnel, "", []string{tunnel}},
		{tunnel, tunnel, []string{tunnel}},
		{lan, tunnel, []string{tunnel}},
	} {
		c := Credentials{Address: test.last, Manual: test.manual, Reported: []string{lan, vpn}}
		if got := c.candidates(); !slices.Equal(got, test.want) {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestProbesSlowDownAwayFromHome(t *testing.T) {
	const lan, vpn = "192.0.2.1:1", "198.51.100.1:1"
	c := Credentials{Reported: []string{lan, vpn}}
	if home, away := c.probeDelay(lan), c.probeDelay(vpn); home != 3*time.Second || away != 10*time.Second {
		t.Errorf("got %v at home and %v away, want 3s and 10s", home, away)
	}
}

func TestHomingBacksOff(t *testing.T) {
	var h homing
	now := time.Now()
	h.lost(now)
	for i, step := range []struct{ wait, stay int }{
		{10, 1}, {20, 1}, {40, 1}, {80, 1}, {160, 1}, {300, 1}, {300, 3600}, {10, 0},
	} {
		now = now.Add(time.Duration(step.wait) * time.Second)
		if h.due(now.Add(-time.Second)) || !h.due(now) {
			t.Fatalf("attempt %d is not due after %d s", i, step.wait)
		}
		h.returned = now
		now = now.Add(time.Duration(step.stay) * time.Second)
		h.lost(now)
	}
}
