package certs

import (
	"crypto/x509"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

// Mbed TLS cannot parse a certificate with critical name constraints.
func TestConstraintsAreNotCritical(t *testing.T) {
	ca := must(ParseCA(must(GenerateCA(host))))
	for _, c := range []*x509.Certificate{ca.root, ca.issuer.Leaf} {
		if c.PermittedDNSDomainsCritical || len(c.PermittedDNSDomains) != 1 {
			t.Errorf("%s permits %q, critical: %t", c.Subject, c.PermittedDNSDomains, c.PermittedDNSDomainsCritical)
		}
	}
}

// TestCACannotCertifyOtherHosts checks the same for Go.
func TestOpenSSLEnforcesConstraints(t *testing.T) {
	openssl := needtest.Program(t, "openssl")
	ca := must(ParseCA(must(GenerateCA(host))))
	save := func(c *x509.Certificate) string {
		path := filepath.Join(t.TempDir(), "certificate.pem")
		if err := os.WriteFile(path, encodePEM(c), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	for _, test := range []struct {
		template x509.Certificate
		want     string
	}{
		{x509.Certificate{DNSNames: []string{host}}, ": OK"},
		{x509.Certificate{DNSNames: []string{"router.local"}}, "permitted subtree violation"},
		{x509.Certificate{IPAddresses: []net.IP{net.ParseIP("192.0.2.1")}}, "excluded subtree violation"},
	} {
		test.template.Subject.CommonName = "leaf"
		test.template.NotBefore = caNotBefore
		test.template.NotAfter = caNotAfter
		leaf := must(issue(&test.template, &ca.issuer)).Leaf

		verify := exec.CommandContext(t.Context(), openssl, "verify", "-CAfile", save(ca.root), "-untrusted", save(ca.issuer.Leaf), save(leaf))
		out, _ := verify.CombinedOutput() // the output has the verdict
		if !strings.Contains(string(out), test.want) {
			t.Errorf("%v %v: got %q, want %q", leaf.DNSNames, leaf.IPAddresses, out, test.want)
		}
	}
}
