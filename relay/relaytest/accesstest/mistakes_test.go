package accesstest

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
)

// wantRow checks the status and the explanation of the newest refusal.
func (f fixture) wantRow(status int, text string) {
	f.t.Helper()
	list := f.refusals()
	if len(list) == 0 {
		f.t.Fatalf("got no refusal, want %q", text)
	}
	if e := refusal.Explain(list[0]); list[0].Status != status || e.Routine || !strings.Contains(e.Title+e.What+e.Advice, text) {
		f.t.Errorf("got %+v and %+v, want %d with %q", list[0], e, status, text)
	}
}

// wantHidden checks that neither the refusals nor the log have the end of secret.
func (f fixture) wantHidden(secret, log string) {
	f.t.Helper()
	if all := fmt.Sprint(f.refusals()) + log; strings.Contains(all, secret[len(secret)-12:]) {
		f.t.Errorf("%q is in %s", secret, all)
	}
}

func TestSSEClientGetsARow(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	client := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil)
	session, err := client.Connect(f.ctx, &mcp.StreamableClientTransport{Endpoint: f.URL + "/mcp", HTTPClient: f.Client}, nil)
	f.check(err)
	f.check(session.Close())
	f.do("", "GET /mcp", "", "Mcp-Protocol-Version", "2026-07-28")
	if list := f.refusals(); len(list) > 0 {
		t.Errorf("current clients: got %+v", list)
	}

	for path, status := range map[string]int{"/mcp": 400, "/mcp/": 400, "/sse": 404, "/mcp/sse": 404} {
		if _, err := client.Connect(f.ctx, &mcp.SSEClientTransport{Endpoint: f.URL + path, HTTPClient: f.Client}, nil); err == nil {
			t.Fatalf("%s serves the SSE transport", path)
		}
		f.wantRow(status, "Streamable HTTP with the path /mcp")
		f.want(f.do("", "GET "+path, ""), status, "")
	}
}

func TestRowNamesMistakeInHookPath(t *testing.T) {
	f, log := startWithLog(t, t.TempDir(), slog.LevelDebug)
	f.SetShared(true)
	token := strings.TrimPrefix(f.addHook(admin.HookSpec{Name: "weather", AllowHTTP: true}), admin.HookPrefix)

	for prefix, want := range map[string]string{"//hooks/": "second slash", "/hooks//": "second slash", "/hook/": "start with /hooks/"} {
		f.want(f.do("", "POST "+prefix+token, ""), 404, "")
		f.wantRow(404, want)

		for _, origin := range []string{"http://localhost", "https://localhost", "http://example.com"} {
			r := f.serveFrom("192.168.1.2", origin+prefix+token, nil)
			f.wantRow(r.status, want)
		}
	}
	f.wantHidden(token, log())

	f.do("", "GET //v1/limits", "")
	f.wantRow(404, "second slash")
}

func TestEventRoutesUnderV1NameTheirPrefix(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	for _, target := range []string{"GET /v1/rules", "POST /v1/streams/x/events", "GET /v1/streams/x/live"} {
		f.want(f.do("", target, ""), 404, "under /reflex/v1")
		f.wantRow(404, "replace /v1 with /reflex/v1")
	}
}

func TestMistypedRouteUnderV1ShowsRightOne(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.do("", "GET /v1/stream/shopping", "")
	f.wantRow(404, "/v1/streams/NAME/entries")
}

func TestMisplacedKeyNamesBearer(t *testing.T) {
	f, log := startWithLog(t, t.TempDir(), slog.LevelDebug)
	f.SetRequireKeys(true)
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

	for _, key := range []string{f.addKey(admin.KeyRequest{Name: "app"}).Secret, f.OwnerToken()} {
		for _, h := range [][]string{
			{"X-API-Key", key},
			{"X-Auth-Token", key},
			{"Authorization", "Basic " + encode("app:"+key)},
			{"Authorization", "Basic " + encode(key+":")},
		} {
			f.want(f.do("", "GET "+notes, "", h...), 401, "Authorization: Bearer")
			f.wantRow(401, "wrong place")
			f.want(f.readUntil(f.follow(header("", h...), ""), "welcome"), 4401, "Authorization: Bearer")
			f.wantHidden(h[1], log())
		}

		f.want(f.do("", "GET "+house+"/events?key="+key, ""), 401, "Authorization: Bearer")
		f.wantHidden(key, log())
	}
	f.want(f.do("", "GET "+notes, "", "Authorization", "Basic "+encode("me:password")), 401, "Authorization: Bearer")
}

// The newer clients of reflexr call a stream a workspace.
func TestWorkspacePathNamesStreams(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.want(f.do("", "POST /reflex/v1/workspaces/house/events", `{"type":"a"}`), 404, "use /reflex/v1/streams in place of /reflex/v1/workspaces")
}

func TestRowNamesWrongSpace(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	key := f.addKey(admin.KeyRequest{Name: "app", Space: "app"}).Secret
	for _, path := range []string{notes, house + "/events"} {
		f.do(key, "GET "+path, "", "Hearth-Space", "other")
		f.wantRow(403, "Remove the space")
	}
}

func TestRowNamesEndedRun(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	run := f.seed()
	f.do("", "POST "+house+"/runs/"+run+"/complete", `{"epoch":7}`)
	f.wantRow(409, "longer lease")

	f.do("", "POST "+house+"/events", `{"type":"a"}`, "Hearth-Run", "house/"+run)
	f.wantRow(404, "publish its events before")
}

func TestRowNamesWrongKindOfEvents(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.seed()
	f.do("", "POST /reflex/v1/streams/notes/events", `{"type":"a"}`)
	f.wantRow(409, "different stream name")
}
