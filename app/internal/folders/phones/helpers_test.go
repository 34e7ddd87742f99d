package phones

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/server"
	"hearth/internal/testutil/fasttest"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

const testPassphrase = "correct horse"

// testClient accepts any certificate and follows no redirect.
var testClient = &http.Client{
	Transport:     &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// home is a computer with a relay, a running folder at /photos/, the server and a phone.
type home struct {
	t         testing.TB
	data, dir string
	store     *Store
	server    *Server
	url       string     // with http and no slash; the port also speaks TLS
	phone     *testPhone // "Anna", who may write and use HTTP
	stops     map[string]func()
}

func newHome(t testing.TB) *home {
	h := &home{t: t, data: t.TempDir(), stops: make(map[string]func())}
	h.configure(`{"phone_listen": "127.0.0.1:0"}`)

	o := config.ForFolder(h.data)
	o.Listen.Value = &config.ListenAddr{Addr: config.Loopback}
	o.Listen.Origin = admin.OriginFlag
	settings, err := config.Load(o)
	check(t, err)
	relay, err := server.Start(t.Context(), settings, server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { check(t, relay.Close()) })

	h.dir = h.addFolder("photos")
	h.server = startServer(t, h.data)
	h.store = h.server.Store
	h.phone = h.addPhone(computer.PhoneRequest{Name: "Anna", Dirs: []string{h.dir}, HTTP: true})
	h.url = h.phone.url
	return h
}

// startServer returns a server that has the data folder's lock.
func startServer(t testing.TB, data string) *Server {
	s := Start(data, func(problem Problem) { t.Log(problem) })
	t.Cleanup(s.Close)
	waittest.Eventually(t, time.Millisecond, "the server's lock", func() bool { return s.status().running })
	return s
}

func (h *home) configure(settings string) {
	check(h.t, os.WriteFile(filepath.Join(h.data, config.FileName), []byte(settings), 0o600))
}

// addFolder starts to sync a new folder with a stream of its name.
func (h *home) addFolder(name string) (dir string) {
	dir = filepath.Join(foldersync.Resolve(h.t.TempDir()), name)
	check(h.t, os.Mkdir(dir, 0o700))
	h.sync(dir, foldersync.StreamName(dir))
	return dir
}

// sync runs a folder until the test ends or h.stops[dir] is called.
func (h *home) sync(dir, stream string) {
	folder, err := foldersync.Open(h.t.Context(), foldersync.Options{
		Dir: dir, Data: h.data, Stream: stream, Create: true, Passphrase: testPassphrase,
		KDF:   client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1},
		Relay: localrelay.LocalRelay(h.data, foldersync.StateDir(h.data, dir)),
	})
	check(h.t, err)
	_, err = folder.Sync(h.t.Context())
	check(h.t, err)

	ctx, cancel := context.WithCancel(h.t.Context())
	var running sync.WaitGroup
	running.Go(func() { folder.Run(ctx) })
	h.stops[dir] = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		check(h.t, folder.Close())
	})
	h.t.Cleanup(h.stops[dir])
}

// write creates a file in h.dir, with its parents.
func (h *home) write(name, content string) {
	path := filepath.Join(h.dir, filepath.FromSlash(name))
	check(h.t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(h.t, os.WriteFile(path, []byte(content), 0o600))
}

// pairingURL returns the address in a new QR code for h.phone.
func (h *home) pairingURL() string {
	code, err := h.store.AddPhone(h.phone.rights)
	check(h.t, err)
	return code.URL
}

// testPhone is a paired phone with a password.
type testPhone struct {
	t                   testing.TB
	rights              computer.PhoneRequest
	url, user, password string
	cookie              *http.Cookie
}

func (h *home) addPhone(r computer.PhoneRequest) *testPhone {
	code, err := h.store.AddPhone(r)
	check(h.t, err)
	login, err := h.store.NewPhonePassword(r.Name)
	check(h.t, err)

	paired := postCode(h.t, code.URL)
	cookie, err := http.ParseSetCookie(paired.header.Get("Set-Cookie"))
	if err != nil {
		h.t.Fatalf("pairing: %+v", paired)
	}
	return &testPhone{t: h.t, rights: r, url: strings.TrimSuffix(login.URL, "/"), user: login.User, password: login.Password, cookie: cookie}
}

// postCode does what the pairing page at the address does.
func postCode(t testing.TB, address string) response {
	page, code, _ := strings.Cut(address, "#")
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, page, strings.NewReader(url.Values{"code": {code}}.Encode()))
	check(t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return roundTrip(t, r)
}

// request returns a request with the phone's password.
func (p *testPhone) request(method, path string, body io.Reader) *http.Request {
	r, err := http.NewRequestWithContext(p.t.Context(), method, p.url+path, body)
	check(p.t, err)
	r.SetBasicAuth(p.user, p.password)
	return r
}

// do sends a request with the phone's password. header holds names and values in turn.
func (p *testPhone) do(method, path, body string, header ...string) response {
	p.t.Helper()
	r := p.request(method, path, strings.NewReader(body))
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	return roundTrip(p.t, r)
}

type response struct {
	status int
	header http.Header
	body   string
}

func roundTrip(t testing.TB, r *http.Request) response {
	t.Helper()
	resp, err := testClient.Do(r)
	check(t, err)
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	check(t, err)
	return response{resp.StatusCode, resp.Header, string(body)}
}
