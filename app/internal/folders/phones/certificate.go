package phones

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"hearth/internal/base/durable"
)

// selfSigned returns the data folder's certificate for host, and creates it if necessary. It names
// no address and does not expire, because each new certificate costs each phone a warning.
func selfSigned(data, host string) (tls.Certificate, error) {
	path := filepath.Join(data, certFile)
	text, err := durable.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return tls.Certificate{}, err
	}

	saved, err := tls.X509KeyPair(text, text)
	if err == nil && saved.Leaf.VerifyHostname(host) == nil { // a copied data folder has another name
		return saved, nil
	}

	text, err = generateCertificate(host)
	if err != nil {
		return tls.Certificate{}, err
	}
	if err := durable.WriteFile(path, text); err != nil {
		return tls.Certificate{}, fmt.Errorf("cannot save the certificate: %w", err)
	}
	return tls.X509KeyPair(text, text)
}

// generateCertificate returns a certificate and its key as PEM. Browsers do not support Ed25519.
func generateCertificate(host string) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}

	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: host},
		DNSNames:    []string{host},
		NotBefore:   time.Unix(0, 0),
		NotAfter:    time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), // RFC 5280, section 4.1.2.5
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}

	private, err := x509.MarshalPKCS8PrivateKey(key)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})
	return append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...), err
}
