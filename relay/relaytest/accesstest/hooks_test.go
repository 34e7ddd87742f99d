package accesstest

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/archivetest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/automation"
	"hearth/relay/relaytest"
)

// addHook returns the path of a new hook. The stream defaults to "house".
func (f fixture) addHook(spec admin.HookSpec) string {
	f.t.Helper()
	spec.Stream = cmp.Or(spec.Stream, "house")
	hook, err := f.Owner().AddHook(f.ctx, spec)
	f.check(err)
	return hook.URL
}

func (f fixture) hooks() []admin.Hook {
	f.t.Helper()
	list, err := f.Owner().ListHooks(f.ctx)
	f.check(err)
	return list
}

func (f fixture) compress(text string) string {
	var b strings.Builder
	w := gzip.NewWriter(&b)
	_, err := io.WriteString(w, text)
	f.check(cmp.Or(err, w.Close()))
	return b.String()
}

// serveFrom passes a POST to the relay's handler as if it came from addr.
func (f fixture) serveFrom(addr, url string, body io.Reader, headers ...string) response {
	r, w := httptest.NewRequestWithContext(f.ctx, http.MethodPost, url, body), httptest.NewRecorder()
	r.RemoteAddr, r.Header = addr+":1", header("", headers...)
	f.ServeHTTP(w, r)
	return response{w.Code, w.Header(), w.Body.String()}
}

func TestHookRefusalsPublishNothing(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "a"})
	f.want(f.do(f.OwnerToken(), "PUT /reflex/v1/types/strict", `{"required":["x"]}`), 200, "")
	gzipped, largest, empty := []string{"Content-Encoding", "gzip"}, `"`+strings.Repeat("a", 1<<20-2)+`"`, f.compress("")
	for _, c := range []struct {
		method, body string
		headers      []string
		status       int
		text         string
	}{
		{"HEAD", "", nil, 200, ""},
		{"DELETE", "", nil, 405, "POST, PUT"},
		{"POST", "", []string{"Origin", "https://example.com"}, 403, "origin"},
		{"GET", "", []string{"Sec-Fetch-Site", "cross-site"}, 403, "cross-site"},
		{"GET", "", []string{"Sec-Fetch-Site", "none", "Sec-Purpose", "prefetch"}, 403, "prefetch"},
		{"GET", "", []string{"Referer", "http://example.com/"}, 403, "web page"},
		{"GET", "", []string{"User-Agent", "Mozilla/5.0", "Accept-Language", "en"}, 403, "web page"},
		{"POST", "", []string{"X-Forwarded-For", "192.168.1.2"}, 403, "untrusted proxy"},
		{"POST", f.compress(largest + " "), gzipped, 413, "1 MiB"},
		{"POST", "{}", gzipped, 422, "gzip"},
		{"POST", empty[:len(empty)-1], gzipped, 422, "gzip"},
		{"POST", `[{"type":"a"},{"type":"strict"}]`, []string{"Content-Type", "application/cloudevents-batch+json"}, 422, "events.1.event.x"},
	} {
		f.want(f.do("", c.method+" "+path, c.body, c.headers...), c.status, c.text)
		if got := f.hooks()[0].LastRefusal.Message; !strings.Contains(got, c.text) {
			t.Errorf("the last refusal is %q, want %q", got, c.text)
		}
	}
	f.want(f.do("", "POST "+path+"/failed", ""), 404, "use /start, /fail")
	f.want(f.do("", "HEAD "+path+"/fail", "", "Referer", "http://example.com/"), 403, "")
	f.want(f.serveFrom("127.0.0.1", "http://example.com"+path, nil, "Origin", "http://example.com"), 403, "host")
	f.want(f.serveFrom("127.0.0.1", f.URL+path, strings.NewReader(largest+" ")), 413, "1 MiB")

	f.want(f.do("", "POST "+path, f.compress(largest), gzipped...), 200, `"seq":1,`)
	f.want(f.do("", "GET "+path, "", "Sec-Fetch-Site", "none", "User-Agent", "Mozilla/5.0", "Accept-Language", "en"), 200, `"seq":2,`)
	if h := f.hooks()[0]; h.LastEvent.Position != 2 || h.LastRefusal.Message != "" {
		t.Errorf("got %+v, want event 2 and no refusal", h)
	}
}

func TestHookRateAndQuota(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{Quotas: map[string]uint64{"small": 10}})
	slow := "POST " + f.addHook(admin.HookSpec{Name: "slow", Rate: 1})
	f.want(f.do("", slow, ""), 200, "")
	if r := f.want(f.do("", slow, ""), 429, "this hook is limited"); r.header.Get("Retry-After") == "" {
		t.Error("Retry-After is missing")
	}
	refusals, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	if title := refusal.Explain(refusals[0]).Title; !strings.Contains(title, "hook “slow”") {
		t.Errorf("%q does not name the hook", title)
	}
	f.want(f.do("", "POST "+f.addHook(admin.HookSpec{Name: "full", Space: "small"}), "", "Hearth-Space", "default"), 507, "quota_exceeded")
}

func TestHookNetworkAccess(t *testing.T) {
	const lan, public, proxy, ok, needsTLS = "192.168.1.2", "203.0.113.2", "10.0.0.1", "published", "https_required"
	for _, requireKeys := range []bool{false, true} {
		f := start(t, t.TempDir(), relay.Options{RequireKeys: requireKeys, TrustedProxies: []netip.Prefix{netip.MustParsePrefix(proxy + "/32")}})
		strict, lax := f.addHook(admin.HookSpec{Name: "strict"}), f.addHook(admin.HookSpec{Name: "lax", AllowHTTP: true})
		for _, c := range []struct{ mode, addr, scheme, path, want string }{
			{"local", lan, "https", lax, "forbidden"},
			{"shared", public, "https", strict, ok},
			{"shared", lan, "http", strict, needsTLS},
			{"shared", lan, "http", lax, ok},
			{"shared", public, "http", lax, needsTLS},
			{"open", lan, "http", strict, map[bool]string{false: ok, true: needsTLS}[requireKeys]},
			{"proxied", public, "https", strict, ok},
			{"proxied", public, "https", strict + "/fail", ok},
			{"proxied", public, "http", lax, needsTLS},
		} {
			f.SetShared(c.mode == "shared")
			f.SetOpen(c.mode == "open")
			var headers []string
			if c.mode == "proxied" {
				c.addr, headers = proxy, []string{"X-Forwarded-For", c.addr, "X-Forwarded-Proto", c.scheme}
			}
			if r := f.serveFrom(c.addr, c.scheme+"://localhost"+c.path, nil, headers...); !strings.Contains(r.body, c.want) {
				t.Errorf("%+v: got %s", c, r.body)
			}
		}
	}
}

// Containers name the relay's computer in their own way, and small devices send no Host.
func TestHookTokenReplacesHostCheck(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "a"})
	token := strings.TrimPrefix(path, admin.HookPrefix)

	for _, shared := range []bool{false, true} {
		f.SetShared(shared)
		for _, host := range []string{"", "Host: host.docker.internal\r\n", "Host: hearth:2451\r\n"} {
			for target, want := range map[string]string{
				path + "?t=4":         "200 OK",
				path + "0":            "403 Forbidden",
				"/" + token:           "403 Forbidden",
				"/health?" + path:     "403 Forbidden",
				path + "/../../admin": "404 Not Found",
			} {
				conn, err := net.Dial("tcp", strings.TrimPrefix(f.URL, "http://"))
				f.check(err)
				fmt.Fprintf(conn, "GET %s HTTP/1.0\r\n%s\r\n", target, host)
				got, err := io.ReadAll(conn)
				conn.Close()
				f.check(err)

				if !bytes.HasPrefix(got, []byte("HTTP/1.0 "+want)) {
					t.Errorf("shared = %t, %q, %s: got %s, want %s", shared, host, target, got, want)
				}
			}
		}
	}
}

func TestHookTokenStaysSecret(t *testing.T) {
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	f := start(t, dir, relay.Options{Logger: slog.New(slog.NewTextHandler(log, nil)), SystemEvents: []automation.SystemEventKind{automation.Refusals}})
	f.check(err)
	defer log.Close()
	path := f.addHook(admin.HookSpec{Name: "a"})
	token := strings.TrimPrefix(path, admin.HookPrefix)
	f.want(f.do(token, "GET "+house+"/events", ""), 401, "")
	f.want(f.do("", "POST "+path, "", "Origin", "https://example.com"), 403, "")
	f.want(f.do("", "DELETE "+path+"/fail", ""), 405, "")
	for _, target := range []string{
		path, path + "x", path + "/x", path + "/fail", path + "/1", path + "/" + token, path + "x/fail", "/" + path + "/start",
		"/" + path, "/hook/" + token, "/reflex/v1" + path, "/admin" + path,
		"/v1/streams/" + token + "/entries", "/reflex/v1/streams/" + token + "/events", house + "/events?" + token,
	} {
		f.do("", "GET "+target, "")
	}
	refusals, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	places := map[string][]byte{"the owner": fmt.Append(nil, refusals, f.hooks(), f.do("", "GET /metrics", ""))}
	backup := f.BackUp(t)
	f.Stop(t)
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	f.check(err)
	for _, file := range append(files, backup) {
		places[file], _ = archivetest.ReadFile(file) // skips folders
	}
	for place, content := range places {
		if bytes.Contains(content, []byte(token[5:25])) {
			t.Errorf("%s contains the token", place)
		}
	}
}

func TestHookDeletedDuringUpload(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "a"})
	body, upload := io.Pipe()
	go func() {
		_, err := io.WriteString(upload, "x") // returns when the relay reads it
		upload.CloseWithError(cmp.Or(err, f.Owner().DeleteHook(f.ctx, "A")))
	}()
	f.want(f.serveFrom("127.0.0.1", f.URL+path, body), 404, "deleted")
}

func TestHookSenderMayDisconnect(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "a"})
	ctx, cancel := context.WithCancel(f.ctx)
	cancel()
	f.ctx = ctx
	f.want(f.serveFrom("127.0.0.1", f.URL+path, nil), 200, "published")
}

func TestInvalidHooks(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.addHook(admin.HookSpec{Name: "taken"})
	f.want(f.do("", "POST "+notes, batch("x")), 200, "")
	for want, spec := range map[string]admin.HookSpec{
		"must not be empty":  {Name: " ", Stream: "s"},
		"already exists":     {Name: "Taken", Stream: "s"},
		"invalid stream":     {Name: "a", Stream: "_relay"},
		"not events":         {Name: "a", Stream: "notes"},
		"reserved":           {Name: "a", Stream: "s", Type: "tick"},
		"invalid event type": {Name: "a", Stream: "s", Type: "a\nb"},
		"invalid field":      {Name: "a", Stream: "s", IDField: ".id"},
		"invalid header":     {Name: "a", Stream: "s", TypeHeader: "X-Event:"},
		"credentials":        {Name: "a", Stream: "s", IDHeader: "Authorization"},
	} {
		if _, err := f.Owner().AddHook(f.ctx, spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", spec, err, want)
		}
	}
}

func TestRestoreKeepsHookDeletions(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	paths := make(map[string]string)
	add := func(name string) { paths[name] = f.addHook(admin.HookSpec{Name: name}) }
	empty := f.BackUp(t)
	add("kept")
	add("leaked")
	full := f.BackUp(t)
	add("newer")
	f.check(f.Owner().DeleteHook(f.ctx, "leaked"))
	f.Stop(t)

	named := func(list []admin.Hook, names string) bool {
		return slices.EqualFunc(list, strings.Fields(names), func(h admin.Hook, name string) bool { return h.Name == name })
	}
	for i, step := range []struct{ file, dir, activated, lost, valid string }{
		{full, dir, "", "newer", "kept"},
		{empty, dir, "", "kept", ""},
		{full, dir, "kept", "", "kept"},
		{full, t.TempDir(), "kept leaked", "", "kept leaked"},
	} {
		done := relaytest.Restore(t, relay.Restore{File: step.file}, step.dir)
		if !named(done.ActivatedHooks, step.activated) || !named(done.LostHooks, step.lost) {
			t.Errorf("step %d: got %+v, want %+v", i, done, step)
		}
		f = start(t, step.dir, relay.Options{})
		for name, path := range paths {
			if r := f.do("", "HEAD "+path, ""); (r.status == 200) != strings.Contains(step.valid, name) {
				t.Errorf("step %d: hook %s got status %d", i, name, r.status)
			}
		}
		f.Stop(t)
	}
}

func TestHookStatusSurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	target := "POST " + f.addHook(admin.HookSpec{Name: "a", IDField: "id"})
	f.want(f.do("", target, `{"id":1}`), 200, "")
	f.want(f.do("", target, `{`, "Content-Encoding", "gzip"), 422, "")
	before := f.hooks()
	f.Stop(t)
	f = start(t, dir, relay.Options{})
	if after := f.hooks(); !slices.Equal(before, after) {
		t.Errorf("got %+v, want %+v", after, before)
	}
	f.want(f.do("", target, `{"id":1}`), 200, `"duplicate":true`)
}
