package accesstest

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/relaytest"
	"hearth/relay/store/sqlite"
)

// pinned returns a fixture whose requests use TLS with the relay's identity certificate.
func (f fixture) pinned() fixture {
	transport := &http.Transport{TLSClientConfig: certs.Pinned(f.ID())}
	f.t.Cleanup(transport.CloseIdleConnections)
	f.URL = strings.Replace(f.Server.URL, "http:", "https:", 1)
	f.Client = &http.Client{Transport: transport}
	return f
}

func (f fixture) redeem(code string, request pairing.Request) (pairing.Grant, error) {
	parsed, err := pairing.ParseCode(code)
	f.check(err)
	return pairing.Pair(f.ctx, strings.TrimPrefix(f.Server.URL, "http://"), parsed, request)
}

func (f fixture) code(request admin.PairingRequest) string {
	f.SetShared(true)
	p, err := f.Owner().StartPairing(f.ctx, request)
	f.check(err)
	return p.Code
}

// linked is a paired link.
type linked struct {
	pairing.Grant
	id string
}

func (f fixture) link(request admin.PairingRequest, previous string) linked {
	grant, err := f.redeem(f.code(request), pairing.Request{Name: "laptop", Link: true, Previous: previous})
	f.check(err)
	keys := f.keys()
	return linked{grant, keys[len(keys)-1].ID}
}

func (f fixture) setAdmin(id string, on bool) error {
	return f.Owner().SetAdmin(f.ctx, id, on)
}

func (f fixture) wantError(err error, text string) {
	f.t.Helper()
	if err == nil || !strings.Contains(cause.Text(err), text) {
		f.t.Errorf("got %v, want %q", err, text)
	}
}

var asAdmin = admin.PairingRequest{Admin: true}

func TestSecondKeyNeedsPinnedConnection(t *testing.T) {
	const local, lan, proxy = "127.0.0.1", "192.0.2.7", "192.0.2.2"
	f := start(t, t.TempDir(), relay.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix(proxy + "/32")}})
	laptop := f.link(asAdmin, "")
	forwarded := []string{"X-Forwarded-For", lan, "X-Forwarded-Proto", "https"}
	for _, open := range []bool{false, true} {
		f.SetOpen(open)
		for _, tt := range []struct {
			peer    string
			tls     *tls.ConnectionState
			headers []string
			want    bool
		}{
			{lan, &tls.ConnectionState{ServerName: certs.IdentityName}, nil, true},
			{local, &tls.ConnectionState{ServerName: certs.IdentityName}, nil, true},
			{lan, nil, nil, false},
			{local, nil, nil, false},
			{lan, &tls.ConnectionState{ServerName: f.ServerName()}, nil, false},
			{lan, &tls.ConnectionState{ServerName: "relay.example"}, nil, false},
			{lan, &tls.ConnectionState{}, nil, false},
			{proxy, nil, forwarded, false},
			{proxy, &tls.ConnectionState{ServerName: certs.IdentityName}, forwarded, false},
		} {
			for _, path := range []string{"/admin/keys", "/v1/limits", "/reflex/v1/rules"} {
				r := httptest.NewRequest(http.MethodGet, "http://localhost"+path, http.NoBody)
				adminhttp.SetRevision(r)
				r.RemoteAddr, r.TLS, r.Header = tt.peer+":1", tt.tls, header(laptop.AdminKey, tt.headers...)
				w := httptest.NewRecorder()
				f.ServeHTTP(w, r)
				if (w.Code == http.StatusOK) != tt.want {
					t.Errorf("open %t, %s, %+v: got %d %q", open, path, tt, w.Code, w.Body)
				}
			}
		}
	}
	f.want(f.readUntil(f.follow(nil, laptop.AdminKey), "welcome"), 4401, "only through the link")
}

func TestAdministratorReachesEverySpace(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{}).pinned()
	laptop := f.link(admin.PairingRequest{Space: "family", Admin: true}, "")
	f.want(f.do(laptop.AdminKey, "POST "+house+"/commands", installRule, "Hearth-Space", "work"), 200, `"ok":true`)
	f.want(f.do("", "GET /reflex/v1/rules", "", "Hearth-Space", "work"), 200, private)
	f.want(f.do(laptop.Key, "GET /reflex/v1/rules", "", "Hearth-Space", "work"), 403, "valid only in space")
	f.want(f.do(laptop.AdminKey, "POST "+house+"/events", `{"type":"mine"}`), 200, "")
	f.want(f.do(laptop.Key, "GET "+house+"/events", ""), 200, "mine")
}

func TestAdministratorLosesRightsAtOnce(t *testing.T) {
	for route, status := range map[string]int{"admin": 403, "revoke": 401} {
		f := start(t, t.TempDir(), relay.Options{}).pinned()
		laptop := f.link(asAdmin, "")
		socket := f.follow(header(laptop.AdminKey), "")
		f.want(f.readUntil(socket, "replay_complete"), 200, "")
		changes, err := f.open(laptop.AdminKey, "GET /admin/changes", nil)
		f.check(err)
		_, rest, _ := strings.Cut(f.want(f.do(laptop.AdminKey, "POST /admin/pairing", `{"admin":true}`), 200, "").body, `"code":"`)
		code, _, _ := strings.Cut(rest, `"`)

		f.want(f.do(laptop.AdminKey, "POST /admin/keys/"+route, `{"id":"`+laptop.id+`"}`), 200, "{}")

		f.want(f.readUntil(socket, "no such frame"), 4000+status, "")
		_, err = io.Copy(io.Discard, changes.Body)
		f.check(err)
		changes.Body.Close()
		f.want(f.do(laptop.AdminKey, "GET /admin/keys", ""), status, "")
		_, err = f.redeem(code, pairing.Request{Name: "thief", Link: true})
		f.wantError(err, "expired")
		if r := f.do(laptop.Key, "GET /v1/limits", ""); (r.status == 200) != (route == "admin") {
			t.Errorf("after %s, the first key got %d", route, r.status)
		}
	}
}

// onRead calls a function when the relay reads a body.
type onRead func()

func (o onRead) Read([]byte) (int, error) {
	o()
	return 0, io.EOF
}

func TestDemotionDuringUpload(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	laptop := f.link(asAdmin, "")
	for target, body := range map[string]string{
		"POST /admin/keys/admin":      `{"id":"` + laptop.id + `","admin":true}`,
		"PUT /reflex/v1/types/a":      `{}`,
		"POST " + house + "/commands": installRule,
	} {
		f.check(f.setAdmin(laptop.id, true))
		demote := onRead(func() { f.check(f.setAdmin(laptop.id, false)) })
		method, path, _ := strings.Cut(target, " ")
		r := httptest.NewRequest(method, "http://localhost"+path, io.MultiReader(demote, strings.NewReader(body)))
		adminhttp.SetRevision(r)
		r.TLS = &tls.ConnectionState{ServerName: certs.IdentityName}
		r.Header = header(laptop.AdminKey, "Content-Type", "application/json")
		w := httptest.NewRecorder()
		f.ServeHTTP(w, r)
		f.want(response{status: w.Code, body: w.Body.String()}, 403, "not an administrator")
	}
}

func TestWhoCanBeAdministrator(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{}).pinned()
	code := f.code(asAdmin)
	_, err := f.redeem(code, pairing.Request{Name: "app"})
	f.wantError(err, "for an administrator")
	_, err = f.redeem(code, pairing.Request{Name: "first", Link: true})
	f.check(err)
	_, err = f.Owner().StartPairing(f.ctx, admin.PairingRequest{Admin: true, Access: admin.AccessRead})
	f.wantError(err, "read-only")
	f.wantError(f.setAdmin(f.link(admin.PairingRequest{Access: admin.AccessRead}, "").id, true), "read-only")
	f.wantError(f.setAdmin("00000000", true), "not found")

	old, err := f.redeem(f.code(admin.PairingRequest{}), pairing.Request{Name: "attic"})
	f.check(err)
	oldID := f.keys()[2].ID
	f.wantError(f.setAdmin(oldID, true), "pair it again")
	f.check(f.setAdmin(oldID, false))

	// A key alone yields nothing. With a code, the new key replaces it.
	_, err = f.redeem(code, pairing.Request{Name: "attic", Link: true, Previous: old.Key})
	f.wantError(err, "already used")
	f.want(f.do(old.Key, "GET /v1/limits", ""), 200, "")
	again := f.link(asAdmin, old.Key)
	if old.AdminKey != "" || again.Name != "attic" {
		t.Errorf("got the second key %q, and then the name %q", old.AdminKey, again.Name)
	}
	f.want(f.do(old.Key, "GET /v1/limits", ""), 401, "revoked")
	f.want(f.do(again.AdminKey, "GET /admin/keys", ""), 200, `"linked":true,"admin":true`)
	f.wantError(f.setAdmin(oldID, true), "revoked")
}

func TestFirstKeyCannotReplaceLink(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{}).pinned()
	laptop := f.link(asAdmin, "")
	guest := f.link(admin.PairingRequest{Space: "guests", Access: admin.AccessRead}, laptop.Key)
	if guest.Name == laptop.Name {
		t.Errorf("the guest took the name %q", guest.Name)
	}
	f.want(f.do(laptop.AdminKey, "GET /admin/keys", ""), 200, "")

	if again := f.link(asAdmin, laptop.AdminKey); again.Name != laptop.Name {
		t.Errorf("name = %q, want %q", again.Name, laptop.Name)
	}
	f.want(f.do(laptop.AdminKey, "GET /admin/keys", ""), 401, "revoked")
}

func TestSecondKeyExpiresWithDevice(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	laptop := f.link(asAdmin, "")
	f.Stop(t)
	before, err := sqlite.Open(f.ctx, dir+"/hearth.db", sqlite.Options{})
	f.check(err)
	keys, err := before.AccessKeys(f.ctx)
	f.check(err)
	f.check(before.Close())

	dir = t.TempDir()
	after, err := sqlite.Open(f.ctx, dir+"/hearth.db", sqlite.Options{})
	f.check(err)
	keys[0].Expires = time.Now().Add(-time.Hour)
	f.check(after.PutAccessKeys(f.ctx, keys...))
	f.check(after.Close())
	f = start(t, dir, relay.Options{}).pinned()
	f.want(f.do(laptop.AdminKey, "GET /admin/keys", ""), 401, "expired")
}

func TestRestoreMakesNoAdministrator(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	empty := f.BackUp(t)
	kept, demoted := f.link(asAdmin, ""), f.link(asAdmin, "")
	full := f.BackUp(t)
	f.check(f.setAdmin(demoted.id, false))
	f.Stop(t)

	for _, step := range []struct {
		file          string
		kept, demoted int
		reported      int
	}{{full, 200, 403, 1}, {empty, 401, 401, 0}, {full, 403, 403, 2}} {
		done := relaytest.Restore(t, relay.Restore{File: step.file}, dir)
		if len(done.DemotedKeys) != step.reported {
			t.Errorf("demoted keys = %v, want %d", done.DemotedKeys, step.reported)
		}

		f = start(t, dir, relay.Options{}).pinned()
		f.want(f.do(kept.AdminKey, "GET /admin/keys", ""), step.kept, "")
		f.want(f.do(demoted.AdminKey, "GET /admin/keys", ""), step.demoted, "")
		f.Stop(t)
	}

	f = start(t, dir, relay.Options{})
	f.check(f.setAdmin(kept.id, true))
	f.Stop(t)
	f = start(t, dir, relay.Options{}).pinned()
	f.want(f.do(kept.AdminKey, "GET /admin/keys", ""), 200, "")
}
