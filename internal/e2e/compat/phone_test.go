package compat

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// phone is a browser with a cookie, or a WebDAV app with a password.
type phone struct {
	scheme         string
	cookie         *http.Cookie
	user, password string
}

// phoneServer is the port on which a program serves phones.
type phoneServer struct {
	address string       // HOST:PORT
	client  *http.Client // trusts only the release's certificate
}

// servePhones runs "sync --all" until stop is called or the test ends, and returns its HOST:PORT for phones.
func (p *program) servePhones(t *testing.T) (address string, stop func()) {
	t.Helper()
	stop = background(t, p.command(t, "sync", "--all"))
	list := p.await(t, "127.0.0.1:0/", 0, "phones") // the port is 0 until the server listens
	return regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(list), stop
}

// pinnedClient returns a client that trusts only the first certificate in a PEM text.
func pinnedClient(t *testing.T, text string) *http.Client {
	t.Helper()
	block, _ := pem.Decode([]byte(text))
	cert, err := x509.ParseCertificate(block.Bytes)
	check(t, err)

	roots := x509.NewCertPool()
	roots.AddCert(cert)
	config := &tls.Config{RootCAs: roots, ServerName: cert.DNSNames[0]}
	return &http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
}

// send sends a request with the secret of a phone. The response is closed when the test ends.
func (s phoneServer) send(t *testing.T, from phone, method, path, body string) *http.Response {
	t.Helper()
	req, err := http.NewRequest(method, from.scheme+"://"+s.address+path, strings.NewReader(body))
	check(t, err)
	if method == http.MethodPost {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if from.cookie != nil {
		req.AddCookie(from.cookie)
	}
	if from.password != "" {
		req.SetBasicAuth(from.user, from.password)
	}

	resp, err := s.client.Do(req)
	check(t, err)
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// pair trades the code in the output of "phones add" for a cookie, and the cookie for a password.
func (s phoneServer) pair(t *testing.T, output string) (browser, app phone) {
	t.Helper()
	link := regexp.MustCompile(`(https?)://\S+#(\w+)`).FindStringSubmatch(output)
	browser.scheme = link[1]

	resp := s.send(t, browser, http.MethodPost, "/.hearth/pair", "code="+link[2])
	if len(resp.Cookies()) != 1 {
		t.Fatalf("pairing: got %s and cookies %v, want one cookie", resp.Status, resp.Cookies())
	}
	browser.cookie = resp.Cookies()[0]

	login := s.newPassword(t, browser)
	app = phone{scheme: browser.scheme, user: field(t, login, "user"), password: field(t, login, "password")}
	return browser, app
}

// newPassword returns the JSON with which the page creates a password.
func (s phoneServer) newPassword(t *testing.T, browser phone) string {
	t.Helper()
	login, err := io.ReadAll(s.send(t, browser, http.MethodPost, "/.hearth/password", "").Body)
	check(t, err)
	return string(login)
}

// Phones that the release paired keep their cookies, passwords and rights, and see the same certificate.
func TestReleasedPhones(t *testing.T) {
	t.Parallel()
	released, current := programsAfterThirdRelease(t)
	current.data = released.data
	notes, private := filepath.Join(t.TempDir(), "Notes"), filepath.Join(t.TempDir(), "Private")
	files := map[string]string{"todo.md": "shared"}

	writeFile(t, released.data, "settings.json", `{"phone_listen": "127.0.0.1:0"}`)
	stopRelay := released.serve(t)
	writeTree(t, notes, files)
	writeFile(t, private, "diary.md", "only for the tablet")
	released.join(t, notes)
	released.join(t, private, "--stream", "private")
	annaCode := released.run(t, "phones", "add", "Anna’s phone", notes)
	tabletCode := released.run(t, "phones", "add", "tablet", notes, private, "--read-only", "--http")
	lostCode := released.run(t, "phones", "add", "lost", notes)

	address, stopSync := released.servePhones(t)
	s := phoneServer{address: address, client: pinnedClient(t, readFile(t, released.data, "phones-tls.pem"))}
	annaBrowser, annaApp := s.pair(t, annaCode)
	tabletBrowser, tabletApp := s.pair(t, tabletCode)
	lostBrowser, lostApp := s.pair(t, lostCode)
	released.run(t, "phones", "revoke", "lost")

	pageLogin := s.newPassword(t, annaBrowser)
	password := []string{"phones", "password", "tablet", "--json"}
	commandLogin := released.run(t, password...)
	stopSync()
	stopRelay()

	// Otherwise "hearth phones" could print the release's port while the next server starts.
	check(t, os.Remove(filepath.Join(released.data, "phones-status.json")))

	current.serve(t)
	s.address, _ = current.servePhones(t)
	for _, test := range []struct {
		name                     string
		phone                    phone
		read, write, readPrivate int
	}{
		{"anna-browser", annaBrowser, http.StatusOK, http.StatusCreated, http.StatusForbidden},
		{"anna-app", annaApp, http.StatusOK, http.StatusCreated, http.StatusForbidden},
		{"tablet-browser", tabletBrowser, http.StatusOK, http.StatusForbidden, http.StatusOK},
		{"tablet-app", tabletApp, http.StatusOK, http.StatusForbidden, http.StatusOK},
		{"lost-browser", lostBrowser, http.StatusUnauthorized, http.StatusUnauthorized, http.StatusUnauthorized},
		{"lost-app", lostApp, http.StatusUnauthorized, http.StatusUnauthorized, http.StatusUnauthorized},
	} {
		wantStatus := func(method, path, body string, want int) {
			t.Helper()
			resp := s.send(t, test.phone, method, path, body)
			if resp.StatusCode != want {
				text, _ := io.ReadAll(resp.Body)
				t.Errorf("%s: %s %s: got status %d, want %d: %s", test.name, method, path, resp.StatusCode, want, text)
			}
		}
		wantStatus(http.MethodGet, "/notes/todo.md", "", test.read)
		wantStatus(http.MethodPut, "/notes/"+test.name, "uploaded", test.write)
		wantStatus(http.MethodGet, "/private/diary.md", "", test.readPrivate)
	}
	files["anna-browser"] = "uploaded"
	files["anna-app"] = "uploaded"
	wantTree(t, notes, files)

	annaApp.scheme = "http"
	if got := s.send(t, annaApp, http.MethodGet, "/notes/todo.md", "").StatusCode; got != http.StatusForbidden {
		t.Errorf("plain HTTP without the right: got status %d, want %d", got, http.StatusForbidden)
	}

	compareJSON(t, "/.hearth/password", pageLogin, s.newPassword(t, annaBrowser), "url", "local_url", "password")
	compareJSON(t, "phones password", commandLogin, current.run(t, password...), "url", "password")
}

// An app's save keeps an edit that came after its download from the release. A save over the
// downloaded version makes no conflict copy.
func TestReleasedSeenVersions(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	current.data = released.data
	dir := filepath.Join(t.TempDir(), "Notes")
	files := map[string]string{"edited.md": "first", "unchanged.md": "first"}

	writeFile(t, released.data, "settings.json", `{"phone_listen": "127.0.0.1:0"}`)
	stopRelay := released.serve(t)
	writeTree(t, dir, files)
	released.join(t, dir)
	code := released.run(t, "phones", "add", "tablet", dir)

	address, stopSync := released.servePhones(t)
	s := phoneServer{address: address, client: pinnedClient(t, readFile(t, released.data, "phones-tls.pem"))}
	_, app := s.pair(t, code)
	for name := range files {
		_, err := io.ReadAll(s.send(t, app, http.MethodGet, "/notes/"+name, "").Body)
		check(t, err)
	}
	stopSync()
	stopRelay()
	check(t, os.Remove(filepath.Join(released.data, "phones-status.json"))) // it has the release's port

	writeFile(t, dir, "edited.md", "from the computer")
	current.serve(t)
	s.address, _ = current.servePhones(t)
	for name := range files {
		files[name] = "from the app"
		s.send(t, app, http.MethodPut, "/notes/"+name, files[name])
	}

	copies, err := filepath.Glob(filepath.Join(dir, "edited (conflict*"))
	if err != nil || len(copies) != 1 {
		t.Fatalf("got conflict copies %q (%v), want one", copies, err)
	}
	files[filepath.Base(copies[0])] = "from the computer"
	wantTree(t, dir, files)
}
