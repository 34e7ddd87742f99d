package certs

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
	"net"
	"slices"
	"sync"
	"time"
)

const (
	leafLifetime = 90 * 24 * time.Hour
	renewBefore  = 30 * 24 * time.Hour
	clockSkew    = 24 * time.Hour // how far a client's clock may lag
)

// The CA's validity is fixed, because a computer without a real-time clock may create it
// before the time is set.
var (
	caNotBefore = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	caNotAfter  = time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)
)

// allAddresses holds 0.0.0.0/0 and ::/0.
var allAddresses = []*net.IPNet{
	{IP: make(net.IP, net.IPv4len), Mask: make(net.IPMask, net.IPv4len)},
	{IP: make(net.IP, net.IPv6len), Mask: make(net.IPMask, net.IPv6len)},
}

// HostName returns the stable name under which mDNS announces the relay with the given ID.
func HostName(relayID string) string { return fmt.Sprintf("hearth-%.8s.local", relayID) }

// CA is a certificate authority that is constrained to one host name and excludes all IP
// addresses. It is safe for concurrent use.
type CA struct {
	root tls.Certificate

	mu   sync.Mutex
	leaf *tls.Certificate
}

// GenerateCA returns the certificate and private key of a new CA for host, as PEM.
func GenerateCA(host string) ([]byte, error) {
	root, err := issue(&x509.Certificate{
		Subject:   pkix.Name{CommonName: "Hearth CA for " + host},
		NotBefore: caNotBefore, NotAfter: caNotAfter,
		IsCA: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: []string{host}, ExcludedIPRanges: allAddresses,
	}, nil)
	if err != nil {
		return nil, err
	}
	key, err := x509.MarshalPKCS8PrivateKey(root.PrivateKey)
	if err != nil {
		return nil, err
	}
	return append(encodePEM(root.Leaf), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), nil
}

// ParseCA parses the result of [GenerateCA]. It rejects a CA without the constraints.
func ParseCA(text []byte) (*CA, error) {
	root, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, err
	}
	sameRange := func(a, b *net.IPNet) bool { return a.String() == b.String() }
	if c := root.Leaf; !c.IsCA || len(c.PermittedDNSDomains) != 1 || !slices.EqualFunc(c.ExcludedIPRanges, allAddresses, sameRange) {
		return nil, errors.New("not a CA that is constrained to one host name")
	}
	return &CA{root: root}, nil
}

// Host returns the name that the CA is constrained to.
func (ca *CA) Host() string { return ca.root.Leaf.PermittedDNSDomains[0] }

// PEM returns the CA's certificate without its key.
func (ca *CA) PEM() string { return string(encodePEM(ca.root.Leaf)) }

// Certificate returns a server certificate that is valid at now and for 30 more days.
func (ca *CA) Certificate(now time.Time) (*tls.Certificate, error) {
	ca.mu.Lock()
	defer ca.mu.Unlock()
	if c := ca.leaf; c != nil && now.After(c.Leaf.NotBefore) && now.Add(renewBefore).Before(c.Leaf.NotAfter) {
		return c, nil
	}
	var err error
	ca.leaf, err = issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: ca.Host()}, DNSNames: []string{ca.Host()},
		NotBefore: now.Add(-clockSkew), NotAfter: now.Add(leafLifetime),
		KeyUsage: x509.KeyUsageDigitalSignature,
	}, &ca.root)
	return ca.leaf, err
}

// issue certifies a new P-256 key for server authentication. If parent is nil, the
// certificate is self-signed.
func issue(template *x509.Certificate, parent *tls.Certificate) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template.BasicConstraintsValid = true
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	if parent == nil {
		parent = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent.Leaf, key.Public(), parent.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("creating a certificate: %w", err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, nil
}

func encodePEM(c *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}
