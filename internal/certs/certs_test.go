package certs

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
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
	_, err := c.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: name, CurrentTime: now})
	return err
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
	ca := must(ParseCA(must(GenerateCA(host))))
	for _, name := range []string{"router.local", "example.com", "x" + host, "192.0.2.1", "127.0.0.1", "2001:db8::1"} {
		template := &x509.Certificate{NotBefore: caNotBefore, NotAfter: caNotAfter, DNSNames: []string{name}}
		if ip := net.ParseIP(name); ip != nil {
			template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
		}
		err := verify(ca, must(issue(template, &ca.root)), name, time.Now())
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

func TestCertificateRenewal(t *testing.T) {
	ca := must(ParseCA(must(GenerateCA(host))))
	var last *tls.Certificate
	for _, step := range []struct {
		day     int
		renewed bool
	}{{0, true}, {59, false}, {61, true}, {1000, true}, {0, true}} {
		now := time.Date(2030, 1, 1+step.day, 0, 0, 0, 0, time.UTC)
		c := must(ca.Certificate(now))
		if err := verify(ca, c, host, now); err != nil || (c != last) != step.renewed {
			t.Errorf("day %d: renewed %t, error %v", step.day, c != last, err)
		}
		last = c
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
