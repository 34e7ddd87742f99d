package phones

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/porttest"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/computer"
)

func listens(url string) bool {
	_, address, _ := strings.Cut(url, "://")
	conn, err := net.Dial("tcp", address)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

func (h *home) wantProblem(part string) {
	h.t.Helper()
	p, err := h.store.Phone("Anna")
	check(h.t, err)
	if !strings.Contains(p.Problem, part) || part == "" && p.Problem != "" {
		h.t.Errorf("problem %q, want %q", p.Problem, part)
	}
}

// followServer points the phone at the port of a new listener.
func (h *home) followServer() {
	h.t.Helper()
	waittest.Eventually(h.t, time.Millisecond, "the listener", func() bool {
		p, _ := h.store.Phone("Anna")
		h.url = strings.TrimSuffix(p.URL, "/")
		return p.Problem == "" && listens(h.url)
	})
	h.phone.url = h.url
}

// startTransfers starts a download and an upload that do not end by themselves. ended waits
// until the server has cut both.
func (h *home) startTransfers(p *testPhone) (ended func()) {
	const size = 256 << 20 // more than the sockets hold
	h.write("video.mp4", "")
	check(h.t, os.Truncate(filepath.Join(h.dir, "video.mp4"), size))
	download, err := testClient.Do(p.request("GET", "/photos/video.mp4", nil))
	check(h.t, err)

	body, sender := io.Pipe()
	uploaded := make(chan error, 1)
	go func() {
		response, err := testClient.Do(p.request("PUT", "/photos/upload.mp4", body))
		if err == nil {
			response.Body.Close()
		}
		uploaded <- err
	}()
	_, err = sender.Write(make([]byte, 64<<10))
	check(h.t, err)

	files := func(want int) func() bool {
		return func() bool {
			entries, _ := os.ReadDir(h.dir)
			return len(entries) == want
		}
	}
	waittest.Eventually(h.t, time.Millisecond, "the temporary file", files(3))

	return func() {
		h.t.Helper()
		defer download.Body.Close()
		if n, err := io.Copy(io.Discard, download.Body); err == nil {
			h.t.Errorf("the download has ended with all %d bytes", n)
		}

		waittest.Eventually(h.t, time.Millisecond, "the end of the upload", files(2))
		sender.Close()
		if <-uploaded == nil {
			h.t.Error("the upload has got an answer")
		}
	}
}

func TestRevocationEndsOpenRequests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.stops[h.dir]()
	notes := h.addFolder("notes")
	command := NewStore(h.data) // shares only files with the server

	change := func(r computer.PhoneRequest) error {
		_, err := command.AddPhone(r)
		return err
	}
	for name, end := range map[string]func(computer.PhoneRequest) error{
		"revoked": func(r computer.PhoneRequest) error { return command.RevokePhone(r.Name) },
		"read-only": func(r computer.PhoneRequest) error {
			r.ReadOnly = true
			return change(r)
		},
		"other folder": func(r computer.PhoneRequest) error {
			r.Dirs = []string{notes}
			return change(r)
		},
	} {
		p := h.addPhone(computer.PhoneRequest{Name: name, Dirs: []string{h.dir}})
		ended := h.startTransfers(p)
		check(t, end(p.rights))
		ended()
	}

	// A download survives more rights and another phone's revocation.
	download, err := testClient.Do(h.phone.request("GET", "/photos/video.mp4", nil))
	check(t, err)
	defer download.Body.Close()

	check(t, change(computer.PhoneRequest{Name: "Anna", Dirs: []string{h.dir, notes}, HTTP: true}))
	check(t, command.RevokePhone("read-only"))
	_, err = io.Copy(io.Discard, download.Body)
	check(t, err)
}

func TestListensUntilLastRevocationExpires(t *testing.T) {
	h := newHome(t)
	var picture strings.Builder
	check(t, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 8, 8))))
	h.write("a.png", picture.String())
	h.phone.wantGet("/.hearth/thumbnail/photos/a.png", http.StatusOK)
	_, err := os.Stat(filepath.Join(h.data, thumbnailsDir))
	check(t, err)

	check(t, NewStore(h.data).RevokePhone("anna"))
	if _, err := os.Stat(filepath.Join(h.data, thumbnailsDir)); err == nil {
		t.Error("the thumbnails remain after the last revocation")
	}
	for _, path := range []string{"/", "/photos/a.png", pairPath, pingPath} {
		got := h.phone.do("GET", path, "")
		if got.status != http.StatusUnauthorized || got.header.Get("WWW-Authenticate") != "" {
			t.Errorf("after the last revocation, %s gets %+v", path, got)
		}
	}

	h.server.mu.Lock()
	if left := time.Until(h.server.revocations[0].expires); left.Round(time.Hour) != 24*time.Hour {
		t.Errorf("the revocation expires in %v", left)
	}
	h.server.revocations[0].expires = time.Time{}
	h.server.mu.Unlock()
	waittest.Eventually(t, time.Millisecond, "the port to close", func() bool { return !listens(h.url) })

	// A new server knows no revocation.
	h.configure(fmt.Sprintf(`{"phone_listen": %q}`, strings.TrimPrefix(h.url, "http://")))
	h.addPhone(h.phone.rights)
	check(t, h.store.RevokePhone("anna"))
	h.server.Close()
	startServer(t, h.data)
	if listens(h.url) {
		t.Error("the port is open without a phone")
	}

	if got := h.addPhone(h.phone.rights).do("GET", "/", ""); got.status != http.StatusOK {
		t.Errorf("a new phone gets %+v", got)
	}
}

func TestSecondProcessTakesOver(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	first := h.certificate(&tls.Config{InsecureSkipVerify: true})
	h.phone.do("GET", "/", "")

	second := startServer(t, h.data)
	h.server.Close()
	h.followServer()
	if p, _ := h.store.Phone("Anna"); time.Since(p.LastRequest) > time.Hour {
		t.Errorf("the last request was at %v", p.LastRequest)
	}
	if got := h.phone.do("GET", "/", ""); got.status != http.StatusOK {
		t.Errorf("got %+v", got)
	}
	if !bytes.Equal(first.Raw, h.certificate(&tls.Config{InsecureSkipVerify: true}).Raw) {
		t.Error("the certificate has changed")
	}

	second.Close()
	h.wantProblem("only while the window")
}

func (h *home) certificate(c *tls.Config) *x509.Certificate {
	conn, err := tls.Dial("tcp", strings.TrimPrefix(h.url, "http://"), c)
	check(h.t, err)
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0]
}

func TestBusyPortIsReportedAndRetried(t *testing.T) {
	h := newHome(t)
	busy, err := net.Listen("tcp", porttest.ReserveAddr(t).String())
	check(t, err)
	defer busy.Close()

	h.configure(fmt.Sprintf(`{"phone_listen": %q}`, busy.Addr()))
	h.pairingURL()
	h.wantProblem("is in use by")
	h.wantProblem("selects another address.") // the relay's flags are no remedy

	check(t, busy.Close())
	h.followServer()
	if h.url != "http://"+busy.Addr().String() {
		t.Errorf("the server is at %s", h.url)
	}
}

func TestOwnersCertificate(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	text, err := generateCertificate("nas.example.net")
	check(t, err)
	file := filepath.Join(t.TempDir(), "nas.pem")

	h.configure(fmt.Sprintf(`{"phone_tls_cert": %q}`, file))
	h.wantProblem("must be given together")
	h.configure(fmt.Sprintf(`{"phone_listen": "127.0.0.1:0", "phone_tls_cert": %q, "phone_tls_key": %[1]q}`, file))
	h.wantProblem("cannot load TLS certificate")

	check(t, os.WriteFile(file, text, 0o600))
	code, err := h.store.AddPhone(computer.PhoneRequest{Name: "secure", Dirs: []string{h.dir}})
	check(t, err)
	if !strings.HasPrefix(code.URL, "https://nas.example.net:") {
		t.Errorf("the code has the address %s", code.URL)
	}

	h.followServer()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(text)
	h.certificate(&tls.Config{RootCAs: roots, ServerName: "nas.example.net"})

	r := h.phone.request("GET", "/", nil)
	r.Host = "nas.example.net"
	if got := roundTrip(t, r); got.status != http.StatusOK {
		t.Errorf("got %+v", got)
	}
}

func TestCorruptFileServesNobody(t *testing.T) {
	h := newHome(t)
	for _, text := range []string{"", "{", `{"phones": [null]}`} {
		check(t, os.WriteFile(filepath.Join(h.data, phonesFile), []byte(text), 0o600))
		waittest.Eventually(t, time.Millisecond, "the port to close", func() bool { return !listens(h.url) })

		_, listErr := h.store.Phones()
		_, addErr := h.store.AddPhone(h.phone.rights)
		if err := errors.Join(listErr, addErr); strings.Count(fmt.Sprint(err), "is corrupt") != 2 {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestAdmits(t *testing.T) {
	networks := []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24"), netip.MustParsePrefix("100.101.1.1/10")}
	for _, c := range []struct {
		local, remote string
		want          bool
	}{
		{"127.0.0.1", "127.0.0.1", true},
		{"192.168.1.2", "192.168.1.9", true},
		{"100.101.1.1", "100.70.0.1", true},
		{"10.0.0.2", "10.0.0.9", false},       // a café
		{"100.101.1.1", "10.0.0.9", false},    // a café's guest asks for the VPN address
		{"10.0.0.2", "192.168.1.9", false},    // or claims an address from home
		{"192.168.1.2", "203.0.113.9", false}, // a forwarded port
	} {
		if got := admits(networks, netip.MustParseAddr(c.local), netip.MustParseAddr(c.remote)); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
