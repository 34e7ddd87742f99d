package accesstest

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
)

func TestNetworkPolicy(t *testing.T) {
	const local, lan, proxy = "127.0.0.1", "192.0.2.7", "192.0.2.2"
	via := func(client, proto string) []string {
		return []string{"X-Forwarded-For", client, "X-Forwarded-Proto", proto}
	}
	for _, requireKeys := range []bool{false, true} {
		f := start(t, t.TempDir(), relay.Options{RequireKeys: requireKeys, TrustedProxies: []netip.Prefix{netip.MustParsePrefix(proxy + "/32")}})
		key := f.addKey(admin.KeyRequest{Name: "laptop", Space: "home"}).Secret
		for i, tt := range []struct {
			mode, peer, scheme, key string
			headers                 []string
			want, wantIfRequired    string // refusal codes
		}{
			{"closed", local, "http", "", nil, "", "unauthorized"},
			{"closed", local, "http", key, nil, "", ""},
			{"closed", local, "http", f.OwnerToken(), nil, "", ""},
			{"closed", local, "http", key, []string{"Hearth-Space", "home"}, "", ""},
			{"closed", local, "http", key, []string{"Hearth-Space", "default"}, "forbidden", "forbidden"},
			{"closed", lan, "https", "", nil, "forbidden", "forbidden"},
			{"closed", lan, "https", key, nil, "forbidden", "forbidden"},
			{"shared", lan, "http", "", nil, "https_required", "https_required"},
			{"shared", lan, "http", key, nil, "https_required", "https_required"},
			{"shared", lan, "http", key, via(lan, "https"), "forbidden", "forbidden"},
			{"shared", lan, "https", "", nil, "unauthorized", "unauthorized"},
			{"shared", lan, "https", f.OwnerToken(), nil, "unauthorized", "unauthorized"},
			{"shared", lan, "https", key, nil, "", ""},
			{"open", lan, "http", "", nil, "", "https_required"},
			{"open", lan, "https", "", nil, "", "unauthorized"},
			{"open", lan, "http", key, nil, "", "https_required"},
			{"open", lan, "https", "efema_" + strings.Repeat("0", 64), nil, "unauthorized", "unauthorized"},
			{"open", proxy, "http", "", via(lan, "http"), "", "https_required"},
			{"closed", proxy, "http", key, via(lan, "https"), "", ""},
			{"closed", proxy, "http", "", via(lan, "https"), "unauthorized", "unauthorized"},
			{"closed", proxy, "http", "", via(local, "https"), "unauthorized", "unauthorized"},
			{"closed", proxy, "https", key, via(lan, "http"), "https_required", "https_required"},
			{"closed", proxy, "http", key, via(lan, "https, http"), "https_required", "https_required"},
			{"closed", proxy, "http", key, via(lan, "")[:2], "https_required", "https_required"},
		} {
			f.SetShared(tt.mode == "shared")
			f.SetOpen(tt.mode == "open")
			if requireKeys {
				tt.want = tt.wantIfRequired
			}
			for _, path := range []string{"/v1/limits", "/reflex/v1/rules"} {
				r := httptest.NewRequest(http.MethodGet, tt.scheme+"://localhost"+path, http.NoBody)
				r.RemoteAddr, r.Header = tt.peer+":1", header(tt.key, tt.headers...)
				w := httptest.NewRecorder()
				f.ServeHTTP(w, r)
				if (w.Code == http.StatusOK) != (tt.want == "") || !strings.Contains(w.Body.String(), tt.want) {
					t.Errorf("case %d, %s, RequireKeys %t: got %d %q, want %q", i, path, requireKeys, w.Code, w.Body, tt.want)
				}
			}
		}
	}
}

func TestLeavingOpenModeDisconnects(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}})
	remote := []string{"X-Forwarded-For", "192.0.2.7"}
	f.SetOpen(true)
	c := f.follow(header("", remote...), "")
	f.want(f.readUntil(c, "replay_complete"), 200, "")
	f.SetOpen(false)
	f.want(f.readUntil(c, "event"), 4403, "without a key")

	// A browser must not get the chance to send its key in an unencrypted hello.
	f.want(f.do("", "GET "+house+"/live", "", append(remote, "Upgrade", "websocket")...), 403, "https_required")
}
