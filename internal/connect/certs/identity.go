// Package certs provides the relay's TLS certificates. Hearth's own clients pin the
// relay's Ed25519 identity. Other clients get a certificate from a name-constrained local
// CA, or one that the owner supplies.
package certs

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"
)

// IdentityName is the TLS server name that selects the identity certificate.
const IdentityName = "identity.hearth.invalid"

// MinPinDigits is the length of the shortest relay ID prefix that can be pinned: 100 bits.
const MinPinDigits = 25

// ErrWrongRelay means that the server's key does not match the pinned relay ID.
var ErrWrongRelay = errors.New("the server is not the expected relay")

// noExpiry marks a certificate without an expiration date (RFC 5280, section 4.1.2.5).
var noExpiry = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)

// Identity returns a self-signed certificate for the relay's identity key.
func Identity(key ed25519.PrivateKey) (*tls.Certificate, error) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: IdentityName}, DNSNames: []string{IdentityName},
		NotBefore: time.Unix(0, 0), NotAfter: noExpiry,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("creating the identity certificate: %w", err)
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}

// Pinned returns a client configuration that accepts only the relay whose ID starts with
// pin. Other handshakes fail with [ErrWrongRelay]. A pin shorter than [MinPinDigits]
// matches no relay.
func Pinned(pin string) *tls.Config {
	return &tls.Config{
		ServerName:         IdentityName,
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks the key instead of a chain.
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(pin) < MinPinDigits || !strings.HasPrefix(PeerID(state), pin) {
				return ErrWrongRelay
			}
			return nil
		},
	}
}

// Unpinned is like [Pinned], but accepts any server. Use it only to learn a [PeerID].
func Unpinned() *tls.Config {
	c := Pinned("")
	c.VerifyConnection = nil
	return c
}

// PeerID returns the relay ID of a connection's server, or "" if it has no Ed25519 key.
// Only the first certificate counts, because the handshake proves only its key.
func PeerID(state tls.ConnectionState) string {
	if len(state.PeerCertificates) == 0 {
		return ""
	}
	key, ok := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
	if !ok {
		return ""
	}
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:])
}
