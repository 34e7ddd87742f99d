package guard

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"hearth/relay/protocol"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// serve sends a request from peer through g. It returns the refusal code, or the request
// that reached the next handler.
func serve(t *testing.T, g *Guard, peer string, change func(*http.Request)) (code protocol.Code, arrived *http.Request, resp *http.Response) {
	t.Helper()
	r := httptest.NewRequest(http.MethodGet, "/v1/wait", http.NoBody)
	r.RemoteAddr = peer
	r.Host = "localhost:2451"
	change(r)
	w := httptest.NewRecorder()
	g.Handler(
		http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { arrived = r }),
		func(_ http.ResponseWriter, _ *http.Request, refusal error) {
			refused, ok := errors.AsType[*RefusedError](refusal)
			if !ok || refused.Message == "" {
				t.Errorf("refused with %#v", refusal)
				return
			}
			code = refused.Code
		},
	).ServeHTTP(w, r)
	return code, arrived, w.Result()
}

func newGuard(t *testing.T, rules Rules) *Guard {
	t.Helper()
	g, err := New(rules)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// Only local and configured hosts are accepted, in any equivalent form.
func TestHosts(t *testing.T) {
	hostname, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	g := newGuard(t, Rules{
		Hosts:     []string{"Notes.Example.", "203.0.113.7"},
		HostNames: func() []string { return []string{"hearth-12ab.local.", "203.0.113.8"} },
	})
	for _, tt := range []struct {
		host string
		want protocol.Code
	}{
		{"localhost", ""},
		{"LocalHost.:2451", ""},
		{"notes.localhost:2451", ""},
		{"127.0.0.1:2451", ""},
		{"127.8.9.1", ""},
		{"203.0.113.8:2451", ""},
		{"[::1]:2451", ""},
		{"[::1]", ""},
		{"[::ffff:127.0.0.1]", ""},
		{hostname, ""},
		{hostname + ".local:2451", ""},
		{"notes.example:443", ""},
		{"NOTES.example.", ""},
		{"203.0.113.7:80", ""},
		{"hearth-12ab.local:2451", ""},
		{"198.51.100.4:2451", ""}, // the connection's local address

		{"", protocol.HostRefused},
		{".", protocol.HostRefused},
		{":2451", protocol.HostRefused},
		{"evil.example:2451", protocol.HostRefused},
		{"localhost.evil.example", protocol.HostRefused},
		{"notlocalhost", protocol.HostRefused},
		{"127.0.0.1.evil.example", protocol.HostRefused},
		{"198.51.100.5:2451", protocol.HostRefused},
		{"[2001:db8::1]:2451", protocol.HostRefused},
		{"0.0.0.0:2451", protocol.HostRefused},
		{"[::1", protocol.HostRefused},
		{"2130706433", protocol.HostRefused}, // 127.0.0.1 as a number: no browser sends it
	} {
		t.Run(tt.host, func(t *testing.T) {
			code, _, resp := serve(t, g, "198.51.100.9:5000", func(r *http.Request) {
				r.Host = tt.host
				*r = *r.WithContext(withLocalAddr(r, "198.51.100.4:2451"))
			})
			if code != tt.want {
				t.Errorf("refused with %q, want %q", code, tt.want)
			}
			if resp.Header.Get("X-Content-Type-Options") != "nosniff" ||
				resp.Header.Get("Cross-Origin-Resource-Policy") != "same-origin" {
				t.Errorf("headers %v", resp.Header)
			}
		})
	}
}

// All interface addresses are accepted as Host.
func TestInterfaceAddresses(t *testing.T) {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	g := newGuard(t, Rules{})
	for _, a := range addrs {
		addr := netip.MustParsePrefix(a.String()).Addr().Unmap()
		code, _, _ := serve(t, g, "198.51.100.9:5000", func(r *http.Request) {
			r.Host = netip.AddrPortFrom(addr, 2451).String()
		})
		if code != "" {
			t.Errorf("%s is refused with %q", addr, code)
		}
	}
}

// Cross-origin requests are refused unless the origin is configured.
func TestOrigins(t *testing.T) {
	g := newGuard(t, Rules{Origins: []string{"https://Notes.example", "http://app.example:8080"}})
	for name, tt := range map[string]struct {
		header http.Header
		want   protocol.Code
		cors   string
	}{
		"no browser":                {http.Header{}, "", ""},
		"same origin":               {http.Header{"Origin": {"http://localhost:2451"}, "Sec-Fetch-Site": {"same-origin"}}, "", ""},
		"typed address":             {http.Header{"Sec-Fetch-Site": {"none"}}, "", ""},
		"allowed":                   {http.Header{"Origin": {"https://notes.example"}, "Sec-Fetch-Site": {"cross-site"}}, "", "https://notes.example"},
		"allowed with default port": {http.Header{"Origin": {"https://notes.example:443"}}, "", "https://notes.example:443"},
		"allowed with port":         {http.Header{"Origin": {"http://app.example:8080"}}, "", "http://app.example:8080"},
		"other scheme":              {http.Header{"Origin": {"http://notes.example"}}, protocol.OriginRefused, ""},
		"other port":                {http.Header{"Origin": {"http://localhost:3000"}}, protocol.OriginRefused, ""},
		"own name over https":       {http.Header{"Origin": {"https://localhost:2451"}}, protocol.OriginRefused, ""},
		"other site":                {http.Header{"Origin": {"https://evil.example"}}, protocol.OriginRefused, ""},
		"null":                      {http.Header{"Origin": {"null"}}, protocol.OriginRefused, ""},
		"empty":                     {http.Header{"Origin": {""}}, protocol.OriginRefused, ""},
		"file":                      {http.Header{"Origin": {"file://"}}, protocol.OriginRefused, ""},
		"with a path":               {http.Header{"Origin": {"https://notes.example/x"}}, protocol.OriginRefused, ""},
		"two":                       {http.Header{"Origin": {"https://notes.example", "https://evil.example"}}, protocol.OriginRefused, ""},
		"cross site":                {http.Header{"Sec-Fetch-Site": {"cross-site"}}, protocol.OriginRefused, ""},
		"same site":                 {http.Header{"Sec-Fetch-Site": {"same-site"}}, protocol.OriginRefused, ""},
		"own origin, cross site":    {http.Header{"Origin": {"http://localhost:2451"}, "Sec-Fetch-Site": {"cross-site"}}, protocol.OriginRefused, ""},
		"fetch site twice":          {http.Header{"Sec-Fetch-Site": {"none", "cross-site"}}, protocol.OriginRefused, ""},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, resp := serve(t, g, "127.0.0.1:5000", func(r *http.Request) { r.Header = tt.header })
			if code != tt.want {
				t.Errorf("refused with %q, want %q", code, tt.want)
			}
			if got := resp.Header.Get("Access-Control-Allow-Origin"); got != tt.cors {
				t.Errorf("Access-Control-Allow-Origin %q, want %q", got, tt.cors)
			}
		})
	}
}

// CORS preflights succeed only for allowed origins. Other OPTIONS requests reach the next
// handler.
func TestPreflight(t *testing.T) {
	g := newGuard(t, Rules{Origins: []string{"https://notes.example"}})
	preflight := func(origin string) func(*http.Request) {
		return func(r *http.Request) {
			r.Method = http.MethodOptions
			r.Header = http.Header{"Origin": {origin}, "Access-Control-Request-Method": {"POST"}}
		}
	}
	code, arrived, resp := serve(t, g, "127.0.0.1:5000", preflight("https://notes.example"))
	if code != "" || arrived != nil || resp.StatusCode != http.StatusNoContent ||
		resp.Header.Get("Access-Control-Allow-Methods") != "GET, HEAD, POST, PUT, DELETE" {
		t.Errorf("allowed origin: code %q, status %d, headers %v", code, resp.StatusCode, resp.Header)
	}
	if code, _, _ := serve(t, g, "127.0.0.1:5000", preflight("https://evil.example")); code != protocol.OriginRefused {
		t.Errorf("foreign origin: code = %q, want origin_refused", code)
	}
	if _, arrived, _ := serve(t, g, "127.0.0.1:5000", func(r *http.Request) { r.Method = http.MethodOptions }); arrived == nil {
		t.Error("OPTIONS without Origin did not reach the handler")
	}
}

// Only trusted proxies may send forwarding headers, and these never make a remote client
// look like loopback.
func TestForwarding(t *testing.T) {
	g := newGuard(t, Rules{TrustedProxies: []netip.Prefix{
		netip.MustParsePrefix("127.0.0.1/32"),
		netip.MustParsePrefix("192.0.2.0/24"),
	}})
	for name, tt := range map[string]struct {
		peer   string
		header http.Header
		want   protocol.Code // refusal code
		client string        // RemoteAddr
	}{
		"no proxy":             {"198.51.100.9:5000", http.Header{}, "", "198.51.100.9:5000"},
		"untrusted":            {"198.51.100.9:5000", http.Header{"X-Forwarded-For": {"127.0.0.1"}}, protocol.Forbidden, ""},
		"untrusted, Forwarded": {"198.51.100.9:5000", http.Header{"Forwarded": {"for=127.0.0.1"}}, protocol.Forbidden, ""},
		"untrusted, real IP":   {"198.51.100.9:5000", http.Header{"X-Real-Ip": {"127.0.0.1"}}, protocol.Forbidden, ""},
		"untrusted, Via":       {"198.51.100.9:5000", http.Header{"Via": {"1.1 proxy"}}, protocol.Forbidden, ""},
		"untrusted, proto":     {"198.51.100.9:5000", http.Header{"X-Forwarded-Proto": {"https"}}, protocol.Forbidden, ""},
		"trusted":              {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"198.51.100.7"}}, "", "198.51.100.7:0"},
		"localhost as IPv6":    {"[::1]:5000", http.Header{"X-Forwarded-For": {"198.51.100.7"}}, "", "198.51.100.7:0"},
		"other loopback":       {"127.0.0.2:5000", http.Header{"X-Forwarded-For": {"198.51.100.7"}}, protocol.Forbidden, ""},
		"forged first hop":     {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"127.0.0.1, 198.51.100.7"}}, "", "198.51.100.7:0"},
		"two headers":          {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"10.9.9.9", "198.51.100.7"}}, "", "198.51.100.7:0"},
		"two proxies":          {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"198.51.100.7, 192.0.2.1"}}, "", "198.51.100.7:0"},
		"with port":            {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"[2001:db8::7]:99"}}, "", "[2001:db8::7]:0"},
		"IPv6":                 {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"2001:db8::7"}}, "", "[2001:db8::7]:0"},
		"only proxies":         {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"192.0.2.8"}}, "", "192.0.2.8:0"},
		"client on proxy host": {"192.0.2.1:5000", http.Header{"X-Forwarded-For": {"::1"}}, "", "192.0.2.1:5000"},
		"no client":            {"127.0.0.1:5000", http.Header{"X-Forwarded-Proto": {"https"}}, protocol.Forbidden, ""},
		"garbage":              {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"unknown"}}, protocol.Forbidden, ""},
		"garbage last":         {"127.0.0.1:5000", http.Header{"X-Forwarded-For": {"198.51.100.7, "}}, protocol.Forbidden, ""},
	} {
		t.Run(name, func(t *testing.T) {
			code, arrived, _ := serve(t, g, tt.peer, func(r *http.Request) { r.Header = tt.header })
			client := ""
			if arrived != nil {
				client = arrived.RemoteAddr
			}
			if diff := cmp.Diff([]string{string(tt.want), tt.client}, []string{string(code), client}); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// Behind a trusted TLS proxy, the relay's own origin uses https.
func TestOriginBehindProxy(t *testing.T) {
	g := newGuard(t, Rules{
		Hosts:          []string{"relay.example"},
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
	})
	code, _, _ := serve(t, g, "127.0.0.1:5000", func(r *http.Request) {
		r.Host = "relay.example"
		r.Header = http.Header{
			"X-Forwarded-For":   {"198.51.100.7"},
			"X-Forwarded-Proto": {"https"},
			"Origin":            {"https://relay.example"},
		}
	})
	if code != "" {
		t.Errorf("refused with %q", code)
	}
}

func TestInvalidRules(t *testing.T) {
	for _, rules := range []Rules{
		{Hosts: []string{""}},
		{Hosts: []string{"http://notes.example"}},
		{Hosts: []string{"notes.example:80"}},
		{Origins: []string{"null"}},
		{Origins: []string{"*"}},
		{Origins: []string{"notes.example"}},
		{Origins: []string{"https://notes.example/"}},
	} {
		if _, err := New(rules); err == nil {
			t.Errorf("New(%+v) succeeded, want error", rules)
		}
	}
}
