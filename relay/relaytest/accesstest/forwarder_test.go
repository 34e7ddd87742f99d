package accesstest

import (
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"hearth/internal/connect/certs"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// vpnHost is the relay's address in a VPN that forwards connections to loopback.
const vpnHost = "100.64.0.1:2451"

// forwarded returns a fixture that requests baseURL through a TCP forwarder to the relay.
func (f fixture) forwarded(baseURL string) fixture {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	f.check(err)
	var running sync.WaitGroup
	pipe := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	running.Go(func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", strings.TrimPrefix(f.Server.URL, "http://"))
			if err != nil {
				in.Close()
				continue
			}
			running.Go(func() { pipe(out, in) })
			running.Go(func() { pipe(in, out) })
		}
	})
	f.t.Cleanup(func() {
		l.Close()
		running.Wait()
	})

	transport := &http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", l.Addr().String()) },
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
		DisableKeepAlives: true,
	}
	f.URL = baseURL
	f.Client = &http.Client{Transport: transport}
	return f
}

func (f fixture) wantForwarderWarning(want bool) {
	f.t.Helper()
	o, err := f.Owner().Overview(f.ctx)
	f.check(err)
	got := slices.ContainsFunc(o.JSON().Warnings, func(w admin.WarningJSON) bool {
		return w.Code == problem.Forwarded && strings.Contains(w.Advice, "require_keys")
	})
	if got != want {
		f.t.Errorf("warning about a forwarder: got %t, want %t", got, want)
	}
}

func TestForwardedClientsAreNetworkClients(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	f := start(t, t.TempDir(), relay.Options{Logger: slog.New(slog.NewTextHandler(log, nil))})
	f.SetShared(true)
	key := f.addKey(admin.KeyRequest{Name: "laptop", Space: "home"})
	plain := f.forwarded("http://" + vpnHost)

	for _, target := range []string{"GET /v1/limits", "GET /reflex/v1/rules", "POST /mcp", "POST /mcp/", "GET /metrics", "GET /health", "GET /admin/overview"} {
		for _, credential := range []string{"", key.Secret, f.OwnerToken()} {
			f.want(plain.do(credential, target, "", "Hearth-Space", "home"), 403, "requires HTTPS")
		}
	}
	f.wantForwarderWarning(true)

	var devices []fixture
	for _, host := range []string{vpnHost, certs.HostName(f.ID()), certs.IdentityName} {
		device := f.forwarded("https://" + host)
		f.want(device.do("", "GET /v1/limits", ""), 401, "requires a key")
		f.want(device.do("", "POST /mcp", mcpInitialize), 401, "requires a key")
		f.want(device.do(f.OwnerToken(), "GET /admin/overview", ""), 401, "unknown key")
		f.want(device.do(key.Secret, "GET /metrics", ""), 403, "own computer")
		f.want(device.do(key.Secret, "POST "+notes, batch("secret")), 200, "")
		device.session(key.Secret)
		devices = append(devices, device)
	}

	// A revoked device gains nothing by leaving out its key.
	f.check(f.Owner().RevokeKey(f.ctx, key.ID))
	for _, device := range devices {
		f.want(device.do(key.Secret, "GET "+notes, ""), 401, "revoked")
		f.want(device.do("", "GET "+notes, "", "Hearth-Space", "home"), 401, "requires a key")
	}

	f.SetOpen(true)
	f.want(plain.do("", "GET /v1/limits", ""), 200, "")
	f.want(plain.do("", "GET "+notes, "", "Hearth-Space", "home"), 403, "only local clients")

	f.SetRequireKeys(true)
	f.wantForwarderWarning(false)

	logged, err := os.ReadFile(log.Name())
	f.check(err)
	if n := strings.Count(string(logged), "set require_keys"); n != 1 {
		t.Errorf("logged the warning %d times, want once", n)
	}
}

// Hosts that local apps use pass, which is also why a forged one needs RequireKeys.
func TestOnlyRequireKeysStopsForgedHost(t *testing.T) {
	hostname, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	for requireKeys, status := range map[bool]int{false: 200, true: 401} {
		f := start(t, t.TempDir(), relay.Options{RequireKeys: requireKeys, Hosts: []string{"listed.example"}})
		f.SetShared(true)
		for _, host := range []string{"localhost", "app.localhost:80", "127.0.0.2", "[::1]:2451", strings.ToUpper(hostname), "listed.example"} {
			f.want(f.forwarded("http://"+host).do("", "GET /v1/limits", ""), status, "")
		}
		f.wantForwarderWarning(false)

		f.want(f.forwarded("http://unlisted.example").do("", "GET /v1/limits", ""), 403, "host_refused")
		f.wantForwarderWarning(!requireKeys)
	}
}

func TestNoForwarderWarning(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}})
	f.want(f.forwarded("https://"+certs.HostName(f.ID())).do("", "GET /v1/limits", ""), 200, "") // not shared

	f.SetShared(true)
	proxied := []string{"X-Forwarded-For", "192.0.2.7", "X-Forwarded-Proto", "https"}
	f.want(f.forwarded("http://"+vpnHost).do("", "GET /health", "", proxied...), 200, "")
	f.want(f.forwarded("http://unlisted.example").do("", "GET /health", "", proxied...), 403, "host_refused")
	f.wantForwarderWarning(false)
}

func TestForwardedHooks(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.SetShared(true)
	strict := f.addHook(admin.HookSpec{Name: "strict"})
	lenient := f.addHook(admin.HookSpec{Name: "lenient", AllowHTTP: true})

	container := f.forwarded("http://host.docker.internal:2451")
	f.want(container.do("", "POST "+strict, "{}"), 200, "")
	f.wantForwarderWarning(false)
	f.want(container.do("", "GET /v1/limits", ""), 403, "host_refused")
	f.want(container.do("", "GET /v1/limits", ""), 403, "turn on require_keys first")

	plain := f.forwarded("http://" + vpnHost)
	f.want(plain.do("", "POST "+strict, "{}"), 403, "https_required")
	f.want(plain.do("", "POST "+lenient, "{}"), 200, "")
	f.want(f.forwarded("https://"+vpnHost).do("", "POST "+strict, "{}"), 200, "")
}
