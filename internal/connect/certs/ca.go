package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"slices"
	"sync"
	"time"
)

// A server certificate is valid for a calendar year and these margins. That is at most 397 days.
// Safari refuses more than 825, also from a private CA.
const (
	clockLag  = 24 * time.Hour      // how far a client's clock may lag
	clockLead = 30 * 24 * time.Hour // how far it may lead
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
//
// Clients may ignore the constraints of a root (RFC 5280, section 6.2), as Java does, but
// not those of an intermediate. So an intermediate signs the server certificates, and the
// root's key is not kept.
type CA struct {
	root   *x509.Certificate // the certificate that clients install
	issuer tls.Certificate   // the intermediate, or the root if the CA has none

	mu       sync.Mutex
	leaf     *tls.Certificate
	leafYear int
}

// GenerateCA returns a new CA for host as PEM: the intermediate, the root and the
// intermediate's private key.
func GenerateCA(host string) ([]byte, error) {
	root, err := issue(caTemplate("Hearth CA for "+host, host, 1), nil)
	if err != nil {
		return nil, err
	}

	intermediate, err := issue(caTemplate("Hearth intermediate CA for "+host, host, 0), root)
	if err != nil {
		return nil, err
	}

	key, err := x509.MarshalPKCS8PrivateKey(intermediate.PrivateKey)
	if err != nil {
		return nil, err
	}
	keyText := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	return slices.Concat(encodePEM(intermediate.Leaf), encodePEM(root.Leaf), keyText), nil
}

// caTemplate describes a CA certificate that is constrained to host and allows maxPathLen
// intermediates below it.
//
// The constraints are not critical, although RFC 5280 requires that: Mbed TLS does not implement
// them, and cannot parse a certificate with an unknown critical extension. A client that implements
// them enforces them either way.
func caTemplate(name, host string, maxPathLen int) *x509.Certificate {
	return &x509.Certificate{
		Subject:   pkix.Name{CommonName: name},
		NotBefore: caNotBefore, NotAfter: caNotAfter,
		IsCA: true, MaxPathLen: maxPathLen, MaxPathLenZero: maxPathLen == 0, KeyUsage: x509.KeyUsageCertSign,
		PermittedDNSDomains: []string{host}, ExcludedIPRanges: allAddresses,
	}
}

// ParseCA parses the result of [GenerateCA], or a root with its own key, as the second
// release wrote it. It rejects a CA without the constraints.
func ParseCA(text []byte) (*CA, error) {
	issuer, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, err
	}

	sameRange := func(a, b *net.IPNet) bool { return a.String() == b.String() }
	if c := issuer.Leaf; !c.IsCA || len(c.PermittedDNSDomains) != 1 || !slices.EqualFunc(c.ExcludedIPRanges, allAddresses, sameRange) {
		return nil, errors.New("not a CA that is constrained to one host name")
	}

	root, err := x509.ParseCertificate(issuer.Certificate[len(issuer.Certificate)-1])
	if err != nil {
		return nil, err
	}
	if issuer.Leaf.CheckSignatureFrom(root) != nil {
		return nil, errors.New("the CA's root certificate is missing or belongs to another CA")
	}
	return &CA{root: root, issuer: issuer}, nil
}

// Host returns the name that the CA is constrained to.
func (ca *CA) Host() string { return ca.issuer.Leaf.PermittedDNSDomains[0] }

// HasCriticalConstraints reports whether the CA is of an earlier release, whose certificates Mbed TLS cannot parse.
func (ca *CA) HasCriticalConstraints() bool { return ca.issuer.Leaf.PermittedDNSDomainsCritical }

// PEM returns the root certificate, which clients install.
func (ca *CA) PEM() string { return string(encodePEM(ca.root)) }

// Certificate returns the server certificate for the year of now, in UTC. Its chain includes
// the intermediate.
//
// A browser ties an accepted warning to the certificate's bytes. So those depend only on the CA
// and the year: they are the same after a restart or a restore, and nothing is written to disk.
func (ca *CA) Certificate(now time.Time) (*tls.Certificate, error) {
	ca.mu.Lock()
	defer ca.mu.Unlock()

	year := now.UTC().Year()
	if ca.leaf != nil && ca.leafYear == year {
		return ca.leaf, nil
	}

	leaf, err := ca.deriveLeaf(year)
	if err != nil {
		return nil, err
	}

	if !ca.issuer.Leaf.Equal(ca.root) {
		leaf.Certificate = append(leaf.Certificate, ca.issuer.Leaf.Raw)
	}
	ca.leaf = leaf
	ca.leafYear = year
	return leaf, nil
}

// deriveLeaf derives a year's server certificate and its key from the issuer's private key.
func (ca *CA) deriveLeaf(year int) (*tls.Certificate, error) {
	const keySize, serialSize = 32, 16 // in bytes

	// A changed template needs a new label, because Firefox refuses a reused serial number.
	label := fmt.Sprintf("hearth/server-certificate/v1/%d", year)
	secret, err := x509.MarshalPKCS8PrivateKey(ca.issuer.PrivateKey)
	if err != nil {
		return nil, err
	}
	seed, err := hkdf.Key(sha256.New, secret, nil, label, keySize+serialSize)
	if err != nil {
		return nil, err
	}

	seed[0] &= 0x7f // keeps the key below the curve's order
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), seed[:keySize])
	if err != nil {
		return nil, err
	}

	start := time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
	template := &x509.Certificate{
		SerialNumber: new(big.Int).SetBytes(seed[keySize:]),
		Subject:      pkix.Name{CommonName: ca.Host()},
		DNSNames:     []string{ca.Host()},
		NotBefore:    start.Add(-clockLag),
		NotAfter:     start.AddDate(1, 0, 0).Add(clockLead),
		KeyUsage:     x509.KeyUsageDigitalSignature,
	}
	return certify(nil, key, template, &ca.issuer)
}

// issue certifies a new P-256 key for server authentication. If parent is nil, the
// certificate is self-signed.
func issue(template *x509.Certificate, parent *tls.Certificate) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return certify(rand.Reader, key, template, parent)
}

// certify is like issue for a given key. If random is nil, the template needs a serial number,
// and the signature is deterministic (RFC 6979).
func certify(random io.Reader, key *ecdsa.PrivateKey, template *x509.Certificate, parent *tls.Certificate) (*tls.Certificate, error) {
	template.BasicConstraintsValid = true
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	if parent == nil {
		parent = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(random, template, parent.Leaf, key.Public(), parent.PrivateKey)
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
