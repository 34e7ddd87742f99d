package actions

import (
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCertificates(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	file := func(data []byte) string {
		path := filepath.Join(t.TempDir(), "ca.pem")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	addr, der := server.Listener.Addr().String(), server.Certificate().Raw
	otherName := strings.Replace(addr, "127.0.0.1", "localhost", 1)
	ca := file(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	pin := fmt.Sprintf("sha256:%x", sha256.Sum256(der))
	p := newFixture(t, Settings{Webhooks: []string{addr}})
	run := p.newRun(`{"type":"t"}`)
	for _, c := range []struct{ call, target, trusted, wantErr string }{
		{addr, addr, pin, ""},
		{addr, addr, "sha256 Fingerprint=" + strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(der)), " ", ":"), ""},
		{addr, addr, ca, ""},
		{otherName, otherName, pin, ""},
		{otherName, otherName, ca, "is not trusted"},
		{addr, otherName, pin, fmt.Sprintf("add %q: %q to automations.certificates", addr, pin)},
		{addr, addr, strings.Repeat("0", 64), "does not match the fingerprint"},
		{addr, addr, ca + ".missing", "cannot read the CA file"},
		{addr, addr, file(der), "not a PEM certificate"},
		{addr, addr, file(make([]byte, maxCAFile+1)), "larger than"},
	} {
		p.settings.Certificates = map[string]string{c.target: c.trusted}
		if err := p.settings.Check(); err != nil {
			t.Fatal(err)
		}
		_, err := p.try(&run, "webhook", `{"url":"https://`+c.call+`"}`)
		if (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
	for _, invalid := range []map[string]string{{"nas.local": pin}, {addr: pin[:47]}, {addr: "ca.pem"}, {addr: ""}} {
		if (Settings{Certificates: invalid}).Check() == nil {
			t.Errorf("%v was accepted", invalid)
		}
	}
}
