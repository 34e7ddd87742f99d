package accesstest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/internal/testutil/halfclosetest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// endWithClient lists the routes besides GET that end when their client leaves, because they change
// nothing, wait, or are slow.
func endWithClient() []string {
	list := []string{"POST" + stream + "/claims", "POST" + stream + "/rules/test", "POST /admin/verify", "POST /admin/backup"}
	for _, e := range admin.Endpoints() {
		if e.Slow || e.ReadOnly {
			list = append(list, strings.Replace(e.Pattern, " /", " /admin/", 1))
		}
	}
	return list
}

// halfClosing returns a fixture whose requests reach the relay after their client has shut its sending side.
func (f fixture) halfClosing() fixture {
	server := httptest.NewServer(halfclosetest.AfterClose(f.Relay))
	f.t.Cleanup(server.Close)
	f.URL = server.URL
	f.Client = &http.Client{Transport: halfclosetest.Transport{}}
	return f
}

// A write is a request, and the proof that the relay has stored it.
type write struct {
	route, body string
	key         string // the default is the owner token

	// The response to a GET of read gains text through the write, or loses it if gone is set.
	read, text string
	gone       bool
}

// Each write of a half-closed client succeeds, and is stored. The test sends every write in the table of routes.
func TestHalfClosedWrites(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.SetShared(true)
	half := f.halfClosing()
	token := f.OwnerToken()
	pending := slices.Concat(slices.Collect(maps.Values(routes))...)
	pending = slices.DeleteFunc(pending, func(route string) bool {
		return strings.HasPrefix(route, "GET ") || slices.Contains(endWithClient(), route)
	})

	run := f.seed()
	f.want(f.do(token, "POST "+house+"/claims", `{"worker":"w","wait":60,"lease":3600}`), 200, run)
	other := f.addKey(admin.KeyRequest{Name: "other"})
	leaving := f.addKey(admin.KeyRequest{Name: "leaving"})
	laptop := f.link(admin.PairingRequest{}, "")
	offer, err := f.Owner().StartPairing(f.ctx, admin.PairingRequest{})
	f.check(err)
	entries, err := f.Owner().Stream(f.ctx, relaytest.Ref("notes"))
	f.check(err)
	fill := strings.NewReplacer("{stream_id}/{identity}", "notes/"+entries.Identity, "{blob_id}", privateBlob, "{stream_id}/entries", "notes/entries",
		"{stream_id}", "house", "{name}", "door", "{run_id}", run, "/hooks/{token}", f.addHook(admin.HookSpec{Name: "bell"}))

	send := func(via fixture, w write, headers ...string) {
		t.Helper()
		pending = slices.DeleteFunc(pending, func(route string) bool { return route == w.route })
		isStored := func() bool {
			return strings.Contains(f.do(token, "GET "+fill.Replace(w.read), "").body, w.text) != w.gone
		}
		if isStored() {
			t.Errorf("%s: %s proves nothing", w.route, w.read)
		}

		r := via.do(cmp.Or(w.key, token), fill.Replace(w.route), w.body, headers...)
		if stored := isStored(); r.status/100 != 2 || !stored {
			t.Errorf("%s: got %d %.200q, stored: %t", w.route, r.status, r.body, stored)
		}
	}

	const (
		events   = house + "/events"
		oneRun   = house + "/runs/{run_id}"
		inHouse  = `"space":"default","name":"house"`
		lampRule = `"space":"default","name":"lamp"`
	)
	definition := func(name string) string {
		return `{"name":"` + name + `","streams":["house"],"when":{"filter":{"kind":"on","types":["x"]}},"then":{"action":"worker"}}`
	}
	for _, w := range []write{
		{route: "POST /v1/streams/{stream_id}/entries", body: batch("appended"), read: notes, text: "appended"},
		{route: "PUT" + blobs, read: "/blobs/v1/streams", text: "notes"},
		{route: "PUT" + blobs + "/{blob_id}", body: private, read: blobs[1:] + "/{blob_id}", text: private},
		{route: "POST /hooks/{token}", body: `{"by":"hooked"}`, read: events, text: "hooked"},
		{route: "POST" + stream + "/events", body: `{"type":"posted"}`, read: events, text: "posted"},
		{route: "POST" + stream + "/commands", body: strings.Replace(publishCommand, `"a"`, `"commanded"`, 1), read: events, text: "commanded"},
		{route: "PUT /reflex/v1/types/{name}", body: `{}`, read: "/reflex/v1/types", text: "door"},
		{route: "DELETE /reflex/v1/types/{name}", read: "/reflex/v1/types", text: "door", gone: true},
		{route: "POST /reflex/v1/definitions", body: `{"rules":[` + definition("defined") + `]}`, read: "/reflex/v1/rules", text: "defined"},
		{route: "POST" + stream + "/runs/{run_id}/checkpoint", body: `{"epoch":1,"step":"halfway","state":{}}`, read: oneRun, text: "halfway"},
		{route: "POST" + stream + "/runs/{run_id}/fail", body: `{"epoch":1,"error":"jammed","permanent":true}`, read: oneRun, text: "jammed"},
		{route: "DELETE /device", key: leaving.Secret, read: "/admin/keys", text: `"revoked"`},

		{route: "POST /admin/publish", body: `{` + inHouse + `,"event":"{\"type\":\"owned\"}"}`, read: events, text: "owned"},
		{route: "POST /admin/putrule", body: fmt.Sprintf(`{%s,"text":%q}`, inHouse, definition("lamp")), read: "/admin/rules", text: "lamp"},
		{route: "POST /admin/switchrule", body: `{` + lampRule + `,"on":false}`, read: "/admin/rules", text: `"on":false`},
		{route: "POST /admin/archiverule", body: `{` + lampRule + `}`, read: "/admin/rules", text: "lamp", gone: true},
		{route: "POST /admin/putschedule", body: `{` + inHouse + `,"text":"{name: hourly, every: 3600}"}`, read: "/admin/schedules", text: "hourly"},
		{route: "POST /admin/dropschedule", body: `{"space":"default","name":"hourly"}`, read: "/admin/schedules", text: "hourly", gone: true},
		{route: "POST /admin/keys", body: `{"name":"added"}`, read: "/admin/keys", text: "added"},
		{route: "POST /admin/keys/rename", body: `{"id":"` + other.ID + `","name":"renamed"}`, read: "/admin/keys", text: "renamed"},
		{route: "POST /admin/keys/admin", body: `{"id":"` + laptop.id + `","admin":true}`, read: "/admin/keys", text: `"admin":true`},
		{route: "POST /admin/hooks", body: `{"name":"doorbell","stream":"house"}`, read: "/admin/hooks", text: "doorbell"},
		{route: "POST /admin/hooks/delete", body: `{"name":"doorbell"}`, read: "/admin/hooks", text: "doorbell", gone: true},
		{route: "POST /admin/pairing/cancel", body: `{"id":"` + offer.ID + `"}`, read: "/admin/pairing?id=" + offer.ID, text: `"waiting"`, gone: true},
	} {
		send(half, w)
	}

	retry := `{` + inHouse + `,"id":"` + run + `","do":"retry"}`
	send(half, write{route: "POST /admin/operaterun", body: retry, read: oneRun, text: `"status":"dead`, gone: true})
	claim := f.want(f.do(token, "POST "+house+"/claims", `{"worker":"w","wait":60,"lease":3600}`), 200, run)
	epoch := regexp.MustCompile(`"epoch":\d+`).FindString(claim.body)
	f.want(half.do(token, "POST "+house+"/runs/"+run+"/heartbeat", "{"+epoch+"}"), 200, `"lease_until":"`)
	send(half, write{route: "POST" + stream + "/runs/{run_id}/complete", body: "{" + epoch + `,"output":"finished"}`, read: oneRun, text: "finished"})

	session := f.session(token)
	send(half, write{route: "POST /mcp", body: strings.Replace(mcpPublish, `"a"`, `"called"`, 1), read: events, text: "called"}, session...)
	f.want(half.do(token, "DELETE /mcp", "", session...), 204, "")
	f.want(f.do(token, "POST /mcp", mcpPublish, session...), 404, "")

	source := start(t, t.TempDir(), relay.Options{})
	source.want(source.do("", "POST /v1/streams/moved/entries", batch("imported")), 200, "")
	send(half, write{route: "POST /admin/import", body: string(source.Export(t, "moved")), read: "/v1/streams/moved/entries", text: "imported"})

	f.want(half.do(token, "POST /admin/keys/revoke", `{"id":"`+other.ID+`"}`), 200, "")
	f.want(f.do(other.Secret, "GET "+notes, ""), 401, "revoked")

	var started admin.Pairing
	f.check(json.Unmarshal([]byte(f.want(half.do(token, "POST /admin/pairing", `{}`), 200, "").body), &started))
	code, err := pairing.ParseCode(started.Code)
	f.check(err)
	pinned := f.pinned()
	pinned.Client = &http.Client{Transport: halfclosetest.Transport{TLS: certs.Pinned(f.ID())}}
	send(pinned, write{route: "POST /pair", body: `{"name":"tablet","secret":"` + code.Secret() + `"}`, read: "/admin/keys", text: "tablet"})

	// The remaining writes must get the response of a client that stays.
	for _, route := range pending {
		stays, leaves := f, half
		if route == "POST /pair/short" {
			stays, leaves = f.pinned(), pinned
		}

		want := stays.try(token, fill.Replace(route))
		got := leaves.try(token, fill.Replace(route))
		if got.status == 0 || got.status != want.status || want.status >= 400 && got.body != want.body {
			t.Errorf("%s: got %d %.200q, want %d %.200q", route, got.status, got.body, want.status, want.body)
		}
	}
}

// A request that waits or is slow ends with its client, and gets no response that could pass for a result.
func TestHalfClosedWaitsAreAborted(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.seed()
	half := f.halfClosing()

	for _, tt := range []struct{ target, body string }{
		{"GET /v1/wait?watch=absent&timeout=60", ""},
		{"GET " + notes, ""},
		{"GET " + house + "/events", ""},
		{"POST /reflex/v1/streams/idle/claims", `{"worker":"w","wait":60}`},
		{"POST /admin/verify", ""},
		{"POST /admin/blobs/repair", "{}"},
		{"GET /admin/export?space=default&names=notes", ""},
		{"GET /admin/entry?space=default&name=notes&position=1", ""},
	} {
		r := half.do(f.OwnerToken(), tt.target, tt.body)
		isTrue := r.status == 200 && strings.Contains(r.body, private) // the newest entries are in memory
		if !isTrue && !strings.Contains(r.body, "EOF") {
			t.Errorf("%s: got %d %.200q, want an aborted connection", tt.target, r.status, r.body)
		}
	}

	refusals, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	if len(refusals) > 0 {
		t.Errorf("refusals = %+v, want none", refusals)
	}
}

func TestIsWrite(t *testing.T) {
	for _, route := range slices.Concat(slices.Collect(maps.Values(routes))...) {
		method, path, _ := strings.Cut(route, " ")
		want := method != http.MethodGet && !slices.Contains(endWithClient(), route)
		if got := relay.IsWrite(httptest.NewRequest(method, path, http.NoBody)); got != want {
			t.Errorf("IsWrite(%s) = %t", route, got)
		}
	}

	if !relay.IsWrite(httptest.NewRequest(http.MethodGet, "/hooks/token", http.NoBody)) {
		t.Error("the GET of a hook is no write")
	}

	for _, tt := range []struct {
		method, tool string
		want         bool
	}{
		{"tools/call", "publish_event", true},
		{"tools/call", "read_events", false},
		{"subscriptions/listen", "", false},
	} {
		r := httptest.NewRequest(http.MethodPost, "/mcp", http.NoBody)
		r.Header = header("", "Mcp-Method", tt.method, "Mcp-Name", tt.tool)
		if got := relay.IsWrite(r); got != tt.want {
			t.Errorf("IsWrite(%s %s) = %t", tt.method, tt.tool, got)
		}
	}
}
