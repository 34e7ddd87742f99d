package accesstest

import (
	"crypto/tls"
	"crypto/x509"
	"strings"
	"testing"

	"hearth/relay"
)

// trusts reports whether a new handshake succeeds for a client that has installed ca.
func (f fixture) trusts(ca string) bool {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(ca))

	conn, err := tls.Dial("tcp", strings.TrimPrefix(f.Server.URL, "http://"), &tls.Config{RootCAs: roots, ServerName: f.ServerName()})
	if err != nil {
		return false
	}
	f.check(conn.Close())
	return true
}

func TestOnlyRelaysComputerReplacesCA(t *testing.T) {
	const replace = "POST /admin/ca/replace"
	f := start(t, t.TempDir(), relay.Options{})
	laptop := f.link(asAdmin, "")

	f.want(f.pinned().do(laptop.AdminKey, replace, "{}"), 409, "on the relay's computer")
	if !f.trusts(laptop.CA) {
		t.Fatal("an administrator has replaced the CA")
	}

	f.want(f.do(f.OwnerToken(), replace, "{}"), 200, "ca-key.pem.replaced-1")
	info, err := f.Owner().ShareInfo(f.ctx)
	f.check(err)
	if f.trusts(laptop.CA) || !f.trusts(info.CA) {
		t.Error("a new handshake does not use the new CA")
	}
	if f.link(asAdmin, "").CA != info.CA {
		t.Error("pairing does not return the new CA")
	}

	// A link pins the identity, so its next connection works too.
	f.want(f.pinned().do(laptop.AdminKey, "GET /admin/keys", ""), 200, "laptop")
}
