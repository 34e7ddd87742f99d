package accesstest

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// policy holds the refusal status for no key, a read key, a write key, the owner token, a
// revoked key and a write key of another space. Zero means that the request is admitted.
type policy [6]int

var (
	anyone      = policy{}
	keyOptional = policy{0, 0, 0, 0, 401, 0}
	readers     = policy{401, 0, 0, 0, 401, 0}
	deviceKeys  = policy{401, 0, 0, 401, 401, 0}
	writers     = policy{401, 403, 0, 0, 401, 0}
	owner       = policy{401, 403, 403, 0, 401, 403}
	adminOnly   = policy{401, 401, 401, 0, 401, 401}
	pairingCode = policy{403, 403, 403, 403, 403, 403} // no key replaces the code and TLS
)

const (
	stream = " /reflex/v1/streams/{stream_id}"
	blobs  = " /blobs/v1/streams/{stream_id}/{identity}"
)

var routes = map[policy][]string{
	anyone:      {"GET /", "POST /hooks/{token}"},
	pairingCode: {"POST /pair", "POST /pair/short"},
	keyOptional: {"GET /health"},
	deviceKeys:  {"GET /device", "DELETE /device"},
	readers: {
		"GET /v1/streams/{stream_id}/entries", "GET /v1/wait", "GET /v1/limits", "GET /metrics", "GET /recovery/v1",
		"GET /blobs/v1/streams", "GET" + blobs, "GET" + blobs + "/{blob_id}", "GET /blobs/v1/checks/{stream_id}/{identity}",
		"GET" + stream + "/live", "GET" + stream + "/events", "GET" + stream + "/dead-letters",
		"GET" + stream + "/rules", "POST" + stream + "/rules/test", "GET" + stream + "/rules/{name}/explain",
		"GET" + stream + "/runs", "GET" + stream + "/runs/{run_id}",
		"GET /reflex/v1/rules", "GET /reflex/v1/rules/{name}", "GET /reflex/v1/rules/{name}/history", "GET /reflex/v1/rules/{name}/backlog",
		"GET /reflex/v1/runs", "GET /reflex/v1/dead-letters",
		"GET /reflex/v1/watched-streams", "GET /reflex/v1/schedules", "GET /reflex/v1/types", "GET /reflex/v1/types/{name}",
		"GET /reflex/v1/schemas", "GET /reflex/v1/schemas/{name}", "GET /reflex/v1/openapi.json",
		"GET /mcp", "POST /mcp", "DELETE /mcp",
	},
	writers: {
		"POST /problems",
		"PUT" + blobs, "PUT" + blobs + "/{blob_id}",
		"POST /v1/streams/{stream_id}/entries", "POST" + stream + "/events", "POST" + stream + "/commands",
		"POST" + stream + "/claims", "POST" + stream + "/runs/{run_id}/heartbeat", "POST" + stream + "/runs/{run_id}/checkpoint",
		"POST" + stream + "/runs/{run_id}/complete", "POST" + stream + "/runs/{run_id}/fail",
	},
	owner: {"PUT /reflex/v1/types/{name}", "DELETE /reflex/v1/types/{name}", "POST /reflex/v1/definitions", "DELETE /problems"},
	adminOnly: slices.Concat(
		operationRoutes(),
		prefixed("GET /admin/", "streams entry refusals changes export"),
		prefixed("POST /admin/", "verify backup import"),
	),
}

// operationRoutes returns the routes that package admin declares. All are the owner's.
func operationRoutes() (list []string) {
	for _, e := range admin.Endpoints() {
		list = append(list, strings.Replace(e.Pattern, " /", " /admin/", 1))
	}
	return list
}

func prefixed(prefix, words string) (list []string) {
	for word := range strings.FieldsSeq(words) {
		list = append(list, prefix+word)
	}
	return list
}

// declaredRoutes returns the keys of all route tables in the source, and the endpoints
// that have no router.
func declaredRoutes(t *testing.T) []string {
	list := []string{"GET /", "POST /hooks/{token}", "POST /pair", "POST /pair/short", "GET /device", "DELETE /device", "POST /problems", "DELETE /problems", "GET /recovery/v1", "GET /mcp", "POST /mcp", "DELETE /mcp"}
	list = append(list, operationRoutes()...)
	prefixes := map[string]string{"eventhttp": "/reflex/v1", "adminhttp": "/admin"}
	pattern := regexp.MustCompile(`"([A-Z]+) (/[^" ]*)"[:\]]`)
	err := filepath.WalkDir("../..", func(path string, _ os.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, m := range pattern.FindAllStringSubmatch(string(source), -1) {
			list = append(list, m[1]+" "+prefixes[filepath.Base(filepath.Dir(path))]+m[2])
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// private marks the data of the default space.
const private = "confidential"

const installRule = `{"type":"command","command_id":"r","command":{"type":"install_rule","rule":
	{"name":"confidential","when":{"filter":{"kind":"on","types":["confidential"]}},"then":{"action":"worker"}}}}`

// seed creates one item of each kind in the default space and returns the ID of its run.
func (f fixture) seed() (runID string) {
	token := f.OwnerToken()
	f.want(f.do(token, "POST "+notes, batch(private)), 200, "")
	f.want(f.do(token, "PUT /reflex/v1/types/"+private, `{}`), 200, "")
	f.want(f.do(token, "POST "+house+"/commands", installRule), 200, "")
	f.want(f.do(token, "POST "+house+"/commands", `{"command_id":"s","command":{"type":"put_schedule","schedule":{"name":"confidential","every":3600}}}`), 200, "")
	f.want(f.do(token, "POST "+house+"/events", `{"type":"confidential"}`), 200, "")
	var m []string
	relaytest.Eventually(f.t, "a run", func() bool {
		m = regexp.MustCompile(`"id":"([^"]+)"`).FindStringSubmatch(f.do(token, "GET "+house+"/runs", "").body)
		return m != nil
	})
	return m[1]
}

var privateBlob = fmt.Sprintf("%x", sha256.Sum256([]byte(private)))

// seedBlob stores a blob in the default space and returns the name and identity of its stream.
func (f fixture) seedBlob() string {
	f.want(f.do(f.OwnerToken(), "POST /v1/streams/"+private+"/entries", batch("x")), 200, "")
	s, err := f.Owner().Stream(f.ctx, admin.StreamRef{Space: "default", Name: private})
	f.check(err)
	path := private + "/" + s.Identity
	f.want(f.do(f.OwnerToken(), "PUT /blobs/v1/streams/"+path+"/"+privateBlob, private), 200, "")
	return path
}

// Every route admits only the credentials of its policy. The test fails if a route table gains a
// route without a policy.
func TestRouteAccess(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{RequireKeys: true})
	declared, listed := declaredRoutes(t), slices.Concat(slices.Collect(maps.Values(routes))...)
	for _, route := range slices.Concat(declared, listed) {
		if !slices.Contains(listed, route) || !slices.Contains(declared, route) {
			t.Errorf("%s must be both served and listed with its access policy", route)
		}
	}
	revoked := f.addKey(admin.KeyRequest{Name: "revoked"})
	f.check(f.Owner().RevokeKey(f.ctx, revoked.ID))
	credentials := []struct{ name, key string }{
		{"no key", ""},
		{"read", f.addKey(admin.KeyRequest{Name: "read", Access: admin.AccessRead}).Secret},
		{"write", f.addKey(admin.KeyRequest{Name: "write"}).Secret},
		{"owner", f.OwnerToken()},
		{"revoked", revoked.Secret},
		{"other space", f.addKey(admin.KeyRequest{Name: "other", Space: "other"}).Secret},
	}
	administrator, dormant := f.link(asAdmin, ""), f.link(admin.PairingRequest{}, "")
	demoted, stolen := f.link(asAdmin, ""), f.link(asAdmin, "")
	f.check(f.setAdmin(demoted.id, false))
	f.check(f.Owner().RevokeKey(f.ctx, stolen.id))
	fill := strings.NewReplacer("{stream_id}/{identity}", f.seedBlob(), "{blob_id}", privateBlob,
		"{stream_id}/entries", "notes/entries", "{stream_id}", "house", "{name}", private, "{run_id}", f.seed(),
		"/wait", "/wait?watch=notes&timeout=0", "/explain", "/explain?seq=1", "/hooks/{token}", f.addHook(admin.HookSpec{Name: "hook"}))
	// The other space goes first, while the seeded data is unchanged.
	for i, c := range slices.Backward(credentials) {
		for p, list := range routes {
			for _, route := range list {
				if route == "DELETE /device" && p[i] == 0 {
					continue // it would revoke the key; see TestDeviceRoute
				}
				r := f.try(c.key, fill.Replace(route))
				if !r.matches(p[i]) {
					t.Errorf("%s with %s: got %d %.200q, want %d", route, c.name, r.status, r.body, p[i])
				}
				if c.name == "other space" && r.status == 200 && (strings.Contains(r.body, private) || strings.Contains(route, "{run_id}") || strings.Contains(route, "{identity}")) {
					t.Errorf("%s reveals the default space: %.200q", route, r.body)
				}
			}
		}
	}

	pinned := f.pinned()
	for p, list := range routes {
		administrators := p[3]
		if p == deviceKeys {
			administrators = 0
		}
		refused := func(status int) int { // for a key that is valid nowhere
			if p == anyone || p == pairingCode {
				return p[0]
			}
			return status
		}
		for _, c := range []struct {
			name string
			via  fixture
			key  string
			want int
		}{
			{"an administrator's second key", pinned, administrator.AdminKey, administrators},
			{"an administrator's first key", pinned, administrator.Key, p[2]},
			{"a second key over plain HTTP", f, administrator.AdminKey, refused(401)},
			{"a dormant second key", pinned, dormant.AdminKey, refused(403)},
			{"a demoted second key", pinned, demoted.AdminKey, refused(403)},
			{"a revoked second key", pinned, stolen.AdminKey, refused(401)},
		} {
			for _, route := range list {
				if route == "DELETE /device" && c.want == 0 {
					continue
				}
				if p == pairingCode && c.via.URL == pinned.URL {
					c.want = 400 // the connection is right, but no key replaces the code
				}
				if r := c.via.try(c.key, fill.Replace(route)); !r.matches(c.want) {
					t.Errorf("%s with %s: got %d %.200q, want %d", route, c.name, r.status, r.body, c.want)
				}
			}
		}
	}
}

// matches reports whether r has the status of a policy.
func (r response) matches(status int) bool {
	if status != 0 {
		return r.status == status
	}
	return r.status >= 200 && r.status < 500 && r.status != 401 && r.status != 403
}

// try sends a request with a body that suits the route.
func (f fixture) try(key, target string) response {
	body := `{}`
	switch last := target[strings.LastIndex(target, "/"):]; {
	case last == "/":
		return f.do(key, target, "", "Accept", "text/html")
	case last == "/live":
		c := f.follow(header(key), "")
		defer c.CloseNow()
		r := f.readUntil(c, "replay_complete")
		r.status %= 4000 // close codes mirror HTTP statuses
		return r
	case strings.HasPrefix(target, "GET"):
		body = ""
	case last == "/"+privateBlob:
		body = private
	case last == "/entries":
		body = batch("x")
	case last == "/events":
		body = `{"type":"a"}`
	case last == "/commands":
		body = publishCommand
	case last == "/claims":
		body = `{"worker":"w"}`
	case last == "/mcp":
		body = mcpInitialize
	case strings.Contains(target, "/runs/"):
		body = `{"epoch":1}`
	}
	return f.do(key, target, body)
}

// WebSockets and MCP carry reads and writes on one route.
func TestCommandsNeedWriteAccess(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	reader := f.addKey(admin.KeyRequest{Name: "reader", Access: admin.AccessRead}).Secret
	writer := f.addKey(admin.KeyRequest{Name: "writer", Space: "home"})

	f.want(f.command(f.follow(header(reader), ""), publishCommand), 200, "read-only")
	f.want(f.command(f.follow(nil, reader), publishCommand), 200, "read-only")
	f.want(f.do(reader, "POST /mcp/", mcpPublish, f.session(reader)...), 200, "read-only")
	f.want(f.do(reader, "POST /mcp", mcpPublish, f.session(reader)...), 200, "read-only")
	f.want(f.do(reader, "POST /mcp", mcpPublish, f.session(writer.Secret)...), 404, "session")
	f.want(f.command(f.follow(header(f.OwnerToken()), writer.Secret), installRule), 200, "only the relay's owner")

	f.want(f.command(f.follow(nil, writer.Secret), publishCommand), 200, `"ok":true`)
	f.do(writer.Secret, "POST /mcp", mcpPublish, f.session(writer.Secret)...)
	events := f.do("", "GET "+house+"/events", "", "Hearth-Space", "home")
	f.want(events, 200, `{"kind":"source","name":"`+writer.ID+`"}`)
	f.want(events, 200, `"client_id":"`+writer.ID+`"`)
	f.want(f.do("", "GET "+house+"/events", ""), 200, "[]")
}
