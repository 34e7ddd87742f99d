package accesstest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/relaytest"
)

const foreignOrigin = "https://page.example"

// originTransport adds a browser's headers to each request.
type originTransport struct {
	http.RoundTripper
	origin string
}

func (t originTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Origin", t.origin)
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	return t.RoundTripper.RoundTrip(r)
}

// page returns a fixture that acts as a web page.
func (f fixture) page(origin string) fixture {
	f.Client = &http.Client{Transport: originTransport{f.Client.Transport, origin}}
	return f
}

// A page's rights do not depend on what the relay allows other clients without a key.
func TestForeignOriginAccess(t *testing.T) {
	for _, mode := range []string{"local", "open", "keys required"} {
		t.Run(mode, func(t *testing.T) {
			f := start(t, t.TempDir(), relay.Options{RequireKeys: mode == "keys required"})
			f.SetOpen(mode == "open")
			checkForeignRoutes(f)
		})
	}
}

func checkForeignRoutes(f fixture) {
	revoked := f.addKey(admin.KeyRequest{Name: "revoked"})
	f.check(f.Owner().RevokeKey(f.ctx, revoked.ID))
	administrator := f.link(asAdmin, "")
	page, pinned := f.page(foreignOrigin), f.pinned().page(foreignOrigin)
	fill := strings.NewReplacer("{stream_id}/{identity}", f.seedBlob(), "{blob_id}", privateBlob, "{stream_id}", "house",
		"{name}", private, "{run_id}", "run", "/wait", "/wait?watch=notes&timeout=0", "/hooks/{token}", f.addHook(admin.HookSpec{Name: "hook"}))

	for _, c := range []struct {
		name   string
		via    fixture
		key    string
		column int // of the policy
	}{
		{"no key", page, "", 0},
		{"read", page, f.addKey(admin.KeyRequest{Name: "read", Access: admin.AccessRead}).Secret, 1},
		{"write", page, f.addKey(admin.KeyRequest{Name: "write"}).Secret, 2},
		{"owner", page, f.OwnerToken(), 0},
		{"revoked", page, revoked.Secret, 4},
		{"other space", page, f.addKey(admin.KeyRequest{Name: "other", Space: "other"}).Secret, 5},
		{"first key", pinned, administrator.Key, 2},
		{"second key", pinned, administrator.AdminKey, 0},
	} {
		for p, list := range routes {
			for _, route := range list {
				target := fill.Replace(route)
				live := strings.HasSuffix(route, "/live")
				served := live || strings.Contains(route, " /v1/") || strings.Contains(route, " /blobs/v1/")
				want := http.StatusForbidden
				if served {
					want = p[c.column]
				}

				var r response
				if live {
					r = f.readUntil(c.via.follow(nil, c.key), "replay_complete")
					r.status %= 4000
				} else {
					r = c.via.try(c.key, target)
				}
				if !r.matches(want) {
					f.t.Errorf("%s with %s: got %d %.200q, want %d", route, c.name, r.status, r.body, want)
				}
				if c.name == "other space" && r.status == http.StatusOK && strings.Contains(r.body, private) {
					f.t.Errorf("%s reveals the default space: %.200q", route, r.body)
				}
				readable := r.header.Get("Access-Control-Allow-Origin") == foreignOrigin
				if !live && readable != served || r.header.Get("Access-Control-Allow-Credentials") != "" {
					f.t.Errorf("%s with %s: headers %v", route, c.name, r.header)
				}
			}
		}
	}
}

func TestForeignOriginHeaders(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{Origins: []string{"https://listed.example"}})
	f.SetOpen(true)
	key := f.addKey(admin.KeyRequest{Name: "page"}).Secret
	page := f.page(foreignOrigin)
	blob := " /blobs/v1/streams/" + f.seedBlob() + "/" + privateBlob

	preflight := f.want(page.do("", "OPTIONS"+blob, "", "Access-Control-Request-Method", "GET"), 204, "")
	if got := preflight.header.Get("Access-Control-Allow-Headers"); got != "Authorization, Content-Type, Range, Hearth-Stuck" {
		t.Errorf("allowed headers: %q", got)
	}
	part := f.want(page.do(key, "GET"+blob, "", "Range", "bytes=-4"), 206, "tial")
	if got := part.header.Get("Access-Control-Expose-Headers"); !strings.Contains(got, "Content-Range") {
		t.Errorf("exposed headers: %q", got)
	}

	for _, path := range []string{"/mcp", "/mcp/", "/admin/keys", "/health", house + "/events", house + "/live", "/v1%2Flimits"} {
		f.want(page.do("", "OPTIONS "+path, "", "Access-Control-Request-Method", "GET"), 403, "")
	}
	f.want(page.do(key, "GET /v1/../admin/keys", ""), 404, "not_found")
	f.want(page.do(key, "GET /v1/limits", "", "Hearth-Space", "other"), 403, "only in space")
	f.want(f.page("null").do(key, "GET /v1/limits", ""), 403, "origin_refused")
	f.want(f.serveFrom("127.0.0.1", "http://page.example/v1/limits", nil, "Origin", foreignOrigin, "Authorization", "Bearer "+key), 403, "host_refused")
	f.want(f.serveFrom("192.168.1.7", "http://localhost/v1/limits", nil, "Origin", foreignOrigin), 401, "needs an access key")
	f.want(f.page("https://listed.example").do("", "GET "+house+"/events", ""), 200, "[]")
}

func TestForeignOriginFollowsOnlyOpaqueStreams(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	page := f.page(foreignOrigin)
	key := f.addKey(admin.KeyRequest{Name: "page"}).Secret
	follow := func(key string) *websocket.Conn {
		c := page.follow(nil, key)
		f.want(f.readUntil(c, "replay_complete"), 200, "")
		return c
	}

	f.want(f.command(follow(key), publishCommand), 4403, "may only follow")

	early := follow(key)
	f.want(f.do("", "POST "+house+"/events", `{"type":"entry"}`), 200, "")
	f.want(f.readUntil(early, "event"), 4403, "only opaque streams")
	f.want(f.readUntil(page.follow(nil, key), "welcome"), 4403, "only opaque streams")

	app := f.addKey(admin.KeyRequest{Name: "app", Space: "app"})
	c := follow(app.Secret)
	f.want(page.do(app.Secret, "POST /v1/streams/house/entries", batch("abc")), 200, "")
	f.want(f.readUntil(c, "YWJj"), 200, "")
	f.check(f.Owner().RevokeKey(f.ctx, app.ID))
	f.want(f.readUntil(c, "never"), 4401, "revoked")
}

func TestKeylessPagesDisturbNobody(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	page := f.page(foreignOrigin)
	key := f.addKey(admin.KeyRequest{Name: "page"}).Secret
	f.want(f.do("wrong", "GET "+notes, ""), 401, "")

	for i := range 100 {
		path := fmt.Sprintf("GET /v1/streams/s%d/entries", i)
		f.want(page.do("", path, ""), 401, "needs an access key")
		f.want(page.do("guess", path, ""), 401, "unknown key")
		f.want(f.do("", path, "", "Sec-Fetch-Site", "cross-site"), 403, "origin_refused")
	}
	f.want(f.readUntil(page.follow(nil, ""), "welcome"), 4401, "needs an access key")

	list, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	if len(list) != 2 || list[0].Times != 301 || list[0].Space != "" || !refusal.Explain(list[0]).Routine {
		t.Errorf("got %+v, want one routine item without a space, and the real refusal", list)
	}

	// Silent sockets give way to each other, and to a page with a key.
	const silent, limit = 20, 16
	closed := make(chan response, silent)
	for range silent {
		c, _, err := websocket.Dial(f.ctx, f.URL+house+"/live", &websocket.DialOptions{HTTPClient: page.Client})
		f.check(err)
		defer c.CloseNow()
		go func() { closed <- f.readUntil(c, "never") }()
	}
	relaytest.Eventually(t, "evictions", func() bool { return len(closed) >= silent-limit })
	f.want(<-closed, int(websocket.StatusTryAgainLater), "too many")
	f.want(f.readUntil(page.follow(nil, key), "replay_complete"), 200, "")
}
