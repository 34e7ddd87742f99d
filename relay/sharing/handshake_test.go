package sharing

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/httpkit"
)

// selfSigned returns a certificate and its key as PEM.
func selfSigned(template *x509.Certificate) []byte {
	if template.NotAfter.IsZero() {
		template.NotAfter = time.Now().AddDate(1, 0, 0)
	}
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	certificate := &pem.Block{Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))}
	private := &pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))}
	return slices.Concat(pem.EncodeToMemory(certificate), pem.EncodeToMemory(private))
}

// The advice fits the certificate that the client has rejected.
func TestDiagnoseKnowsTheCertificate(t *testing.T) {
	host := sampleCA.Host()
	oldCA := must(certs.ParseCA(selfSigned(&x509.Certificate{
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: []string{host},
		ExcludedIPRanges: []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)}, {IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}},
	})))

	file := filepath.Join(t.TempDir(), "own.pem")
	if err := os.WriteFile(file, selfSigned(&x509.Certificate{DNSNames: []string{"nas.lan"}, IPAddresses: []net.IP{{192, 0, 2, 1}}}), 0o600); err != nil {
		t.Fatal(err)
	}
	own := must(certs.OpenFiles(file, file, slog.Default()))

	for _, test := range []struct {
		certificates *Certificates
		handshake    httpkit.Handshake
		advice       string
		routine      bool
	}{
		{&Certificates{ca: sampleCA}, httpkit.Handshake{ServerName: host}, "hearth link", false},
		{&Certificates{ca: oldCA}, httpkit.Handshake{ServerName: host}, "hearth ca --replace", false},
		{&Certificates{ca: oldCA}, httpkit.Handshake{}, "hearth ca --replace", false},
		{&Certificates{ca: oldCA}, httpkit.Handshake{Browser: true}, "your page", true},
		{&Certificates{ca: oldCA, custom: own}, httpkit.Handshake{ServerName: "nas.lan"}, "whole chain", false},
		{&Certificates{ca: oldCA, custom: own}, httpkit.Handshake{Local: netip.MustParseAddr("192.0.2.1")}, "whole chain", false},
		{&Certificates{ca: oldCA, custom: own}, httpkit.Handshake{ServerName: "nas"}, "certificate's name", false},
	} {
		test.certificates.host = host
		test.handshake.Err = &net.OpError{Op: "remote error", Err: errors.New("tls: bad certificate")}
		code, _ := test.certificates.Diagnose(test.handshake)
		e := refusal.Explain(admin.Refusal{Code: cause.TLSFailed, Cause: code})
		if !strings.Contains(e.Advice, test.advice) || e.Routine != test.routine {
			t.Errorf("%+v: got %+v, want %q and routine %t", test.handshake, e, test.advice, test.routine)
		}
	}
}

func TestDiagnoseNoticesExpiredCertificate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "own.pem")
	expired := selfSigned(&x509.Certificate{DNSNames: []string{"nas.lan"}, NotAfter: time.Now().AddDate(0, 0, -1)})
	if err := os.WriteFile(file, expired, 0o600); err != nil {
		t.Fatal(err)
	}
	c := &Certificates{ca: sampleCA, host: sampleCA.Host(), custom: must(certs.OpenFiles(file, file, slog.Default()))}

	for _, err := range []error{io.EOF, &net.OpError{Op: "local error", Err: errors.New("tls: " + unreadableAlert)}} {
		code, reason := c.Diagnose(httpkit.Handshake{ServerName: "nas.lan", Err: err})
		e := refusal.Explain(admin.Refusal{Code: cause.TLSFailed, Cause: code, Message: reason})
		if !strings.Contains(e.What, "renew it") || e.Routine {
			t.Errorf("%v: got %+v", err, e)
		}
	}
}
