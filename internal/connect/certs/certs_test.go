package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/discovery"
)

const host = "hearth-01234567.local"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func verify(ca *CA, c *tls.Certificate, name string, now time.Time) error {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(ca.PEM()))
	return verifyChain(roots, c, name, now)
}

func verifyChain(roots *x509.CertPool, c *tls.Certificate, name string, now time.Time) error {
	intermediates := x509.NewCertPool()
	for _, der := range c.Certificate[1:] {
		intermediates.AddCert(must(x509.ParseCertificate(der)))
	}
	_, err := c.Leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates, DNSName: name, CurrentTime: now})
	return err
}

// rootOnlyCA returns a CA file as the second release wrote it.
func rootOnlyCA() []byte {
	root := must(issue(caTemplate("Hearth CA for "+host, host, 0), nil))
	return append(encodePEM(root.Leaf), keyPEM(root)...)
}

func keyPEM(c *tls.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(c.PrivateKey))})
}

func TestHostNameIsAnnounced(t *testing.T) {
	if id := "0123456789abcdef"; HostName(id) != host || discovery.HostName(id) != host {
		t.Errorf("certified %s, announced %s", HostName(id), discovery.HostName(id))
	}
}

func TestCACannotCertifyOtherHosts(t *testing.T) {
	text := must(GenerateCA(host))
	ca := must(ParseCA(text))
	if strings.Count(string(text), "BEGIN PRIVATE KEY") != 1 || ca.issuer.PrivateKey.(*ecdsa.PrivateKey).PublicKey.Equal(ca.root.PublicKey) {
		t.Error("the root's key was kept")
	}

	// Like Java, this client ignores the constraints of the root.
	anchor := *ca.root
	anchor.PermittedDNSDomains = nil
	anchor.ExcludedIPRanges = nil
	anchor.Extensions = nil
	roots := x509.NewCertPool()
	roots.AddCert(&anchor)

	for _, name := range []string{"router.local", "example.com", "x" + host, "192.0.2.1", "127.0.0.1", "2001:db8::1"} {
		template := &x509.Certificate{NotBefore: caNotBefore, NotAfter: caNotAfter, DNSNames: []string{name}}
		if ip := net.ParseIP(name); ip != nil {
			template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
		}
		c := must(issue(template, &ca.issuer))
		c.Certificate = append(c.Certificate, ca.issuer.Certificate...)

		err := verifyChain(roots, c, name, time.Now())
		if invalid, _ := errors.AsType[x509.CertificateInvalidError](err); invalid.Reason != x509.CANotAuthorizedForThisName {
			t.Errorf("%s: %v, want a name constraint violation", name, err)
		}
	}
	if strings.Contains(ca.PEM(), "PRIVATE") {
		t.Error("PEM includes the key")
	}
	loose := must(issue(&x509.Certificate{IsCA: true, PermittedDNSDomains: []string{host}}, nil))
	if _, err := ParseCA(append(encodePEM(loose.Leaf), keyPEM(loose)...)); err == nil {
		t.Error("accepted a CA that can certify addresses")
	}
}

func TestCAWithoutIntermediateStaysValid(t *testing.T) {
	text := rootOnlyCA()
	ca := must(ParseCA(text))
	if !strings.HasPrefix(string(text), ca.PEM()) {
		t.Error("the certificate to install has changed")
	}

	c := must(ca.Certificate(time.Now()))
	if err := verify(ca, c, host, time.Now()); err != nil || len(c.Certificate) != 1 {
		t.Errorf("chain of %d certificates: %v", len(c.Certificate), err)
	}
}

func TestCANeedsItsRoot(t *testing.T) {
	ca := must(ParseCA(must(GenerateCA(host))))
	other := must(ParseCA(must(GenerateCA(host))))
	for _, root := range []string{"", other.PEM()} {
		text := slices.Concat(encodePEM(ca.issuer.Leaf), []byte(root), keyPEM(&ca.issuer))
		if _, err := ParseCA(text); err == nil || !strings.Contains(err.Error(), "root certificate") {
			t.Errorf("root %q: %v, want an error about the root", root, err)
		}
	}
}

func TestCertificateRenewal(t *testing.T) {
	ca := must(ParseCA(must(GenerateCA(host))))
	var last *tls.Certificate
	for _, step := range []struct {
		day     int
		renewed bool
	}{{0, true}, {364, false}, {365, true}, {1000, true}, {0, true}} {
		now := time.Date(2030, 1, 1+step.day, 0, 0, 0, 0, time.UTC)
		c := must(ca.Certificate(now))
		if err := verify(ca, c, host, now); err != nil || (c != last) != step.renewed {
			t.Errorf("day %d: renewed %t, error %v", step.day, c != last, err)
		}
		last = c
	}
}

func TestCertificateSurvivesRestart(t *testing.T) {
	first := time.Date(2032, 1, 1, 0, 0, 0, 0, time.UTC)
	last := first.AddDate(1, 0, 0).Add(-time.Second).In(time.FixedZone("east", 3600))
	start := func(text []byte, now time.Time) *tls.Certificate { return must(must(ParseCA(text)).Certificate(now)) }

	for _, text := range [][]byte{must(GenerateCA(host)), rootOnlyCA()} {
		c := start(text, first)
		if !start(text, last).Leaf.Equal(c.Leaf) {
			t.Error("the certificate changed within a year")
		}
		for _, now := range []time.Time{first.Add(-clockLag), last.Add(clockLead)} {
			if err := verify(must(ParseCA(text)), c, host, now); err != nil {
				t.Error(err)
			}
		}

		for name, other := range map[string]*tls.Certificate{
			"the next year": start(text, last.Add(time.Second)),
			"another CA":    start(must(GenerateCA(host)), first),
		} {
			sameKey := c.PrivateKey.(*ecdsa.PrivateKey).Equal(other.PrivateKey)
			if sameKey || c.Leaf.SerialNumber.Cmp(other.Leaf.SerialNumber) == 0 {
				t.Errorf("%s has the same key or serial number", name)
			}
		}
	}
}

// A new version of Go could encode the same template differently.
func TestCertificateSurvivesUpgrade(t *testing.T) {
	key := must(ecdsa.ParseRawPrivateKey(elliptic.P256(), slices.Repeat([]byte{1}, 32)))
	template := caTemplate("test", host, 0)
	template.SubjectKeyId = []byte{1}
	ca := &CA{issuer: *must(certify(rand.Reader, key, template, nil))}

	const want = "45ecf408c6378b2e6fac9a30272823f08eb90cc786e5241729e508dacac09247"
	if got := fmt.Sprintf("%x", sha256.Sum256(must(ca.deriveLeaf(2030)).Leaf.Raw)); got != want {
		t.Errorf("the certificate has changed to %s, so deriveLeaf needs a new label", got)
	}
}

func TestFilesReload(t *testing.T) {
	dir := t.TempDir()
	certPath, keyPath := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, nil))
	for _, path := range []string{certPath, dir} {
		if _, err := OpenFiles(path, keyPath, log); err == nil {
			t.Fatalf("loaded %s", path)
		}
	}
	old := must(issue(&x509.Certificate{DNSNames: []string{"old.example.com"}}, nil))
	renewed := must(issue(&x509.Certificate{DNSNames: []string{"new.example.com"}}, nil))
	os.WriteFile(certPath, encodePEM(old.Leaf), 0o600)
	os.WriteFile(keyPath, keyPEM(old), 0o600)
	f := must(OpenFiles(certPath, keyPath, log))

	os.WriteFile(certPath, encodePEM(renewed.Leaf), 0o600)
	for range 2 {
		if !f.Certificate().Leaf.Equal(old.Leaf) || strings.Count(logged.String(), "\n") != 1 {
			t.Errorf("want the old certificate and one warning during a renewal, got %q", &logged)
		}
	}
	os.WriteFile(keyPath, keyPEM(renewed), 0o600)
	if !f.Certificate().Leaf.Equal(renewed.Leaf) || f.Names()[0] != "new.example.com" {
		t.Error("the renewed certificate was not loaded")
	}
}
