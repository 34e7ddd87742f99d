package phones

import (
	"encoding/json"
	"image"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"hearth/relay/admin/computer"
)

type policy int

const (
	public       policy = iota // needs no secret
	anyPhone                   // names no folder
	anyBrowser                 // as anyPhone, but needs the cookie
	anyWriter                  // as anyPhone, but needs the right to write
	readsFolder                // needs the folder
	writesFolder               // needs the folder and the right to write
)

// accessRoutes lists every route except POST /.hearth/pair, which takes a code.
// In this order, each succeeds for a phone with all rights.
var accessRoutes = []struct {
	method, path, destination string
	policy                    policy
}{
	{"GET", "/.hearth/pair", "", public},
	{"GET", "/.hearth/ping", "", public},
	{"GET", "/.hearth/page.css", "", public},
	{"GET", "/.hearth/page.js", "", public},
	{"GET", "/.hearth/common.js", "", public},
	{"GET", "/.hearth/list.js", "", public},
	{"GET", "/.hearth/upload.js", "", public},
	{"GET", "/.hearth/viewer.js", "", public},
	{"GET", "/.hearth/icon.svg", "", public},
	{"GET", "/.hearth/icons.svg", "", public},
	{"GET", "/.hearth/connect", "", anyPhone},
	{"GET", "/.hearth/check/", "", anyPhone},
	{"POST", "/.hearth/password", "", anyBrowser},
	{"GET", "/", "", anyPhone},
	{"HEAD", "/", "", anyPhone},
	{"OPTIONS", "/", "", anyPhone},
	{"PROPFIND", "/", "", anyPhone},
	{"GET", "/photos/", "", readsFolder},
	{"GET", "/photos/private.txt", "", readsFolder},
	{"GET", "//photos/./private.txt", "", readsFolder},
	{"HEAD", "/photos/private.txt", "", readsFolder},
	{"OPTIONS", "/photos/", "", readsFolder},
	{"PROPFIND", "/photos/", "", readsFolder},
	{"GET", "/.hearth/thumbnail/photos/private.png", "", readsFolder},
	{"GET", "/.hearth/check/photos/", "", readsFolder},
	{"PUT", "/photos/new.txt", "", writesFolder},
	{"MKCOL", "/photos/new", "", writesFolder},
	{"COPY", "/photos/private.txt", "/photos/new/copy.txt", writesFolder},
	{"MOVE", "/photos/new.txt", "/photos/new/moved.txt", writesFolder},
	{"DELETE", "/photos/new", "", writesFolder},
	{"PATCH", "/.hearth/upload/photos/sent.txt?id=1&size=0&offset=0&modified=0", "", writesFolder},
	{"DELETE", "/.hearth/upload/photos/sent.txt?id=2", "", anyWriter},
}

// sendAs sends a request over TLS with a phone's cookie or password, or with no secret if p is nil.
func (h *home) sendAs(p *testPhone, byCookie bool, method, path string, header ...string) response {
	h.t.Helper()
	r, err := http.NewRequestWithContext(h.t.Context(), method, h.secureURL()+path, http.NoBody)
	check(h.t, err)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}

	switch {
	case p == nil:
	case byCookie:
		r.AddCookie(p.cookie)
	default:
		r.SetBasicAuth(p.user, p.password)
	}
	return roundTrip(h.t, r)
}

func (h *home) secureURL() string { return strings.Replace(h.url, "http:", "https:", 1) }

func TestPhoneAccess(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("private.txt", "private words")
	var picture strings.Builder
	check(t, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 8, 8))))
	h.write("private.png", picture.String())

	writer := h.addPhone(computer.PhoneRequest{Name: "writer", Dirs: []string{h.dir}})
	reader := h.addPhone(computer.PhoneRequest{Name: "reader", Dirs: []string{h.dir}, ReadOnly: true})
	other := h.addPhone(computer.PhoneRequest{Name: "other", Dirs: []string{h.addFolder("notes")}})
	revoked := h.addPhone(computer.PhoneRequest{Name: "revoked", Dirs: []string{h.dir}})
	check(t, h.store.RevokePhone("revoked"))
	h.addPhone(revoked.rights) // a new phone with the name revives no secret

	// The other phone's secrets under the writer's name, and each in the place of the other kind.
	borrowed := &testPhone{user: writer.user, password: other.password, cookie: &http.Cookie{Name: writer.cookie.Name, Value: writer.password}}

	callers := []struct {
		name    string
		phone   *testPhone
		upTo    policy
		refusal int
	}{
		{"no secret", nil, public, http.StatusUnauthorized},
		{"revoked", revoked, public, http.StatusUnauthorized},
		{"borrowed", borrowed, public, http.StatusUnauthorized},
		{"another phone", other, anyWriter, http.StatusForbidden},
		{"read-only", reader, readsFolder, http.StatusForbidden},
		{"writer", writer, writesFolder, http.StatusForbidden},
	}
	for _, c := range callers {
		if c.phone == writer {
			if entries, _ := os.ReadDir(h.dir); len(entries) != 3 { // with the marker
				t.Errorf("refused requests have left %v", entries)
			}
		}

		for _, byCookie := range []bool{false, true} {
			for _, route := range accessRoutes {
				got := h.sendAs(c.phone, byCookie, route.method, route.path, "Depth", "1", "Destination", route.destination)
				needsCookie := route.policy == anyBrowser && !byCookie
				needsWriting := route.policy == anyWriter && c.phone == reader
				allowed := route.policy <= c.upTo && !needsCookie && !needsWriting
				if allowed && got.status/100 != 2 || !allowed && got.status != c.refusal {
					t.Errorf("%s, cookie %t: %s %s = %d, allowed %t: %.200s", c.name, byCookie, route.method, route.path, got.status, allowed, got.body)
				}

				leaks := strings.Contains(got.body, "private") || strings.Contains(got.body, "/photos")
				if c.upTo < readsFolder && route.policy != public && leaks {
					t.Errorf("%s: %s %s shows %.200s", c.name, route.method, route.path, got.body)
				}
			}
		}
	}
}

func TestOtherFolderIsOutOfReach(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("private.txt", "private words")
	other := h.addPhone(computer.PhoneRequest{Name: "other", Dirs: []string{h.addFolder("notes")}})
	other.do("PUT", "/notes/a.txt", "a")

	for _, path := range []string{"/notes/../photos/private.txt", "/notes/%2e%2e/photos/private.txt", "/.hearth/../photos/private.txt", "/Photos/private.txt"} {
		if got := other.do("GET", path, ""); got.status < 400 {
			t.Errorf("GET %s = %+v", path, got)
		}
	}
	for _, method := range []string{"COPY", "MOVE"} {
		if got := other.do(method, "/notes/a.txt", "", "Destination", other.url+"/photos/a.txt"); got.status != http.StatusForbidden {
			t.Errorf("%s into another phone's folder = %+v", method, got)
		}
	}
}

func TestForeignRequestsAreRefused(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	for _, header := range [][]string{
		{"Origin", "http://example.com"},
		{"Origin", "http://127.0.0.1:1"},
		{"Origin", "null"},
		{"Sec-Fetch-Site", "cross-site"},
		{"Sec-Fetch-Site", "same-site"},
		{"X-Forwarded-For", "192.168.1.2"},
	} {
		for _, method := range []string{"GET", "OPTIONS", "PUT"} {
			got := h.phone.do(method, "/photos/a.txt", "", header...)
			if got.status != http.StatusForbidden || got.header.Get("Access-Control-Allow-Origin") != "" {
				t.Errorf("%s with %q = %+v", method, header, got)
			}
		}
	}

	for host, want := range map[string]int{"example.com": 403, "192.168.1.2:2452": 200, h.localName(): 200} {
		r := h.phone.request("GET", "/", nil)
		r.Host = host
		if got := roundTrip(t, r); got.status != want {
			t.Errorf("Host %s = %d, want %d", host, got.status, want)
		}
	}

	for path, dest := range map[string]string{pairPath: "document", pingPath: "empty"} {
		if got := h.sendAs(nil, false, "GET", path, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", dest); got.status/100 != 2 {
			t.Errorf("%s from another site = %d", path, got.status)
		}
	}
}

func TestOtherSitesCanOnlyLink(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("private.txt", "private words")
	h.write("private.png", string(quarteredPhoto(t, 1)))
	before := contentsOf(h.dir)
	p := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}})

	for _, route := range accessRoutes {
		for _, site := range []string{"cross-site", "same-site"} {
			for _, dest := range []string{"document", "iframe", "frame", "object", "embed", "image", "video", "script", "empty", ""} {
				got := h.sendAs(p, true, route.method, route.path, "Sec-Fetch-Site", site, "Sec-Fetch-Dest", dest, "Destination", route.destination)
				allowed := route.method == "GET" && dest == "document" || route.path == pingPath
				if allowed && got.status/100 != 2 || !allowed && got.status != http.StatusForbidden {
					t.Errorf("%s %s as a %s %q = %d, allowed %t", route.method, route.path, site, dest, got.status, allowed)
				}
			}
		}
	}
	wantContents(t, h.dir, before)

	if got := h.sendAs(nil, false, "GET", "/photos/", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "document"); got.status != http.StatusUnauthorized {
		t.Errorf("a link without a cookie = %d", got.status)
	}
	if got := h.sendAs(p, true, "GET", "/photos/", "Origin", "http://example.com", "Sec-Fetch-Dest", "document"); got.status != http.StatusForbidden {
		t.Errorf("a link with a foreign Origin = %d", got.status)
	}
}

func TestUsedCodeOpensAPairedBrowser(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	p := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}})
	want := func(byCookie bool, status int) {
		t.Helper()
		if got := h.sendAs(p, byCookie, "POST", pairPath); got.status != status || got.header.Get("Set-Cookie") != "" {
			t.Errorf("got %+v, want %d and no new cookie", got, status)
		}
	}

	want(true, http.StatusNoContent)
	want(false, http.StatusForbidden)
	check(t, h.store.RevokePhone("Ben"))
	want(true, http.StatusForbidden)
}

// localName returns the host in the .local address that the page offers.
func (h *home) localName() string {
	r, err := http.NewRequestWithContext(h.t.Context(), http.MethodPost, h.url+passwordPath, http.NoBody)
	check(h.t, err)
	r.AddCookie(h.phone.cookie)

	var login map[string]string
	check(h.t, json.Unmarshal([]byte(roundTrip(h.t, r).body), &login))
	app := &testPhone{t: h.t, url: login["url"], user: login["user"], password: login["password"]}
	if got := app.do("GET", "", ""); got.status != http.StatusOK {
		h.t.Fatalf("the page's password gets %+v", got)
	}
	return strings.Trim(strings.TrimPrefix(login["local_url"], "http:"), "/")
}

func TestPlainHTTPNeedsConsent(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	code, err := h.store.AddPhone(computer.PhoneRequest{Name: "strict", Dirs: []string{h.dir}})
	check(t, err)
	if got := postCode(t, strings.Replace(code.URL, "https:", "http:", 1)); got.status != http.StatusForbidden {
		t.Errorf("pairing over HTTP = %+v", got)
	}

	strict := h.addPhone(computer.PhoneRequest{Name: "strict", Dirs: []string{h.dir}})
	strict.url = h.url
	if got := strict.do("GET", "/", ""); got.status != http.StatusForbidden {
		t.Errorf("a password over HTTP = %+v", got)
	}

	challenged := func() bool {
		return h.phone.do("PROPFIND", "/", "", "Authorization", "").header.Get("WWW-Authenticate") != ""
	}
	if !challenged() {
		t.Error("no challenge, although a phone may use HTTP")
	}
	check(t, h.store.RevokePhone("Anna"))
	if challenged() {
		t.Error("a challenge, although no phone may use HTTP")
	}

	app := h.sendAs(nil, false, "GET", "/")
	browser := h.sendAs(nil, false, "GET", "/", "Accept", "text/html,application/xhtml+xml")
	if app.header.Get("WWW-Authenticate") == "" || browser.header.Get("WWW-Authenticate") != "" {
		t.Errorf("over TLS, an app got %v and a browser %v", app.header, browser.header)
	}
}

func TestCodeWorksOnceAndExpires(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	address := h.pairingURL()
	if p, _ := h.store.Phone("anna"); !p.CodeUnused {
		t.Error("a new code counts as used")
	}

	statuses := make(chan int, 8)
	var phones sync.WaitGroup
	for range cap(statuses) {
		phones.Go(func() { statuses <- postCode(t, address).status })
	}
	phones.Wait()

	count := make(map[int]int)
	for range cap(statuses) {
		count[<-statuses]++
	}
	if p, _ := h.store.Phone("anna"); count[204] != 1 || count[403] != 7 || p.CodeUnused {
		t.Errorf("statuses %v, phone %+v", count, p)
	}

	replaced := h.pairingURL()
	expired := h.pairingURL()
	_, err := h.store.edit(func(reg *registry) error {
		reg.Phones[0].CodeExpires = reg.Phones[0].CodeExpires.Add(-codeLifetime)
		return nil
	})
	check(t, err)

	page := h.url + pairPath + "#"
	for _, address := range []string{replaced, expired, page, page + h.phone.password, page + strings.Repeat("a", 2*maxPairBody)} {
		if got := postCode(t, address); got.status != http.StatusForbidden {
			t.Errorf("%.80s = %+v", address, got)
		}
	}
}

func TestSecretsAreStoredAsDigests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	secure := h.addPhone(computer.PhoneRequest{Name: "secure", Dirs: []string{h.dir}})
	_, code, _ := strings.Cut(h.pairingURL(), "#")

	text, err := os.ReadFile(filepath.Join(h.data, phonesFile))
	check(t, err)
	for _, secret := range []string{code, h.phone.password, h.phone.cookie.Value, secure.cookie.Value} {
		if len(secret) < 26 || strings.Contains(string(text), secret) || !strings.Contains(string(text), digest(secret)) {
			t.Errorf("%q is short, or not stored as its digest", secret)
		}
	}

	for c, wantTLS := range map[*http.Cookie]bool{h.phone.cookie: false, secure.cookie: true} {
		guarded := c.HttpOnly && c.SameSite == http.SameSiteLaxMode && c.Path == "/"
		if !guarded || c.Secure != wantTLS || strings.HasPrefix(c.Name, "__Host-") != wantTLS {
			t.Errorf("cookie %s", c)
		}
	}
	if got := h.sendAs(secure, true, "GET", "/"); got.header.Get("Set-Cookie") != secure.cookie.Raw {
		t.Errorf("a visit does not renew the cookie: %v", got.header)
	}
}
