package actions

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"hearth/internal/base/input"
)

// maxCAFile limits a CA file, in bytes. A system's whole bundle has about 200 kB.
const maxCAFile = 1 << 20

var errFingerprint = errors.New("it does not match the fingerprint in the settings")

// parseFingerprint parses a SHA-256 fingerprint as Hearth, browsers and OpenSSL show it.
func parseFingerprint(text string) (sum []byte, ok bool) {
	digits := strings.NewReplacer(":", "", " ", "").Replace(strings.ToLower(text))
	sum, err := hex.DecodeString(strings.TrimPrefix(strings.TrimPrefix(digits, "sha256"), "fingerprint="))
	return sum, err == nil && len(sum) == sha256.Size
}

// tlsConfig returns the TLS configuration for a webhook host.
func (s Settings) tlsConfig(host, port string) (*tls.Config, error) {
	for target, trusted := range s.Certificates {
		if !matchesTarget(target, host, port) {
			continue
		}
		if sum, ok := parseFingerprint(trusted); ok {
			return pinnedConfig(sum), nil
		}
		roots, err := readCAFile(trusted)
		if err != nil {
			return nil, fmt.Errorf("cannot read the CA file for %s: %w", target, err)
		}
		return &tls.Config{RootCAs: roots}, nil
	}
	return new(tls.Config), nil
}

// pinnedConfig accepts exactly one certificate. It ignores names and dates, which are
// often wrong in the certificates of home devices.
func pinnedConfig(fingerprint []byte) *tls.Config {
	return &tls.Config{
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks the fingerprint.
		VerifyConnection: func(state tls.ConnectionState) error {
			if sum := sha256.Sum256(state.PeerCertificates[0].Raw); !bytes.Equal(sum[:], fingerprint) {
				return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: errFingerprint}
			}
			return nil
		},
	}
}

func readCAFile(path string) (*x509.CertPool, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxCAFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxCAFile {
		return nil, fmt.Errorf("%s is larger than %d bytes", path, maxCAFile)
	}
	roots := x509.NewCertPool()
	if text, err := input.Text(data); err != nil || !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s is not a PEM certificate file", path)
	}
	return roots, nil
}

// untrustedError explains a rejected certificate and how to trust it.
func untrustedError(host, port string, e *tls.CertificateVerificationError) error {
	return fmt.Errorf(`the certificate of %s is not trusted: %s; if the server shows the same fingerprint, add %q: "sha256:%x" to automations.certificates in the relay's settings`,
		host, oneLine(strings.TrimPrefix(e.Err.Error(), "x509: "), maxExcerpt), net.JoinHostPort(host, port), sha256.Sum256(e.UnverifiedCertificates[0].Raw))
}
