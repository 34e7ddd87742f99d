// Package sharing serves devices that have no key yet: it selects TLS certificates, redeems
// pairing codes and shows the welcome page.
package sharing

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/datafolder"
)

// Certificates holds a relay's TLS certificates. It is safe for concurrent use.
type Certificates struct {
	caPath, host string
	identity     *tls.Certificate
	custom       *certs.Files // may be nil
	log          *slog.Logger

	mu sync.Mutex
	ca *certs.CA // nil until first used
}

// OpenCertificates returns the certificates of the relay in dir, which the caller must
// have locked. certFile and keyFile are optional and name the owner's certificate.
func OpenCertificates(dir string, identity access.Identity, certFile, keyFile string, log *slog.Logger) (c *Certificates, err error) {
	c = &Certificates{caPath: filepath.Join(dir, datafolder.CAFile), host: certs.HostName(identity.RelayID()), log: log}
	if c.identity, err = certs.Identity(identity.Key); err != nil {
		return nil, err
	}
	if certFile != "" || keyFile != "" {
		if c.custom, err = certs.OpenFiles(certFile, keyFile, log); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// Config returns the server configuration. It offers only HTTP/1.1, because WebSockets
// hijack their connections.
func (c *Certificates) Config() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"}, GetCertificate: c.choose}
}

func (c *Certificates) choose(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if hello.ServerName == certs.IdentityName {
		return c.identity, nil
	}
	if c.custom != nil && !strings.EqualFold(hello.ServerName, c.host) {
		return c.custom.Certificate(), nil
	}
	ca, err := c.CA()
	if err != nil {
		return nil, err
	}
	return ca.Certificate(clock.Now())
}

// pin returns the digest of the identity certificate's key, as curl expects it.
func (c *Certificates) pin() string {
	sum := sha256.Sum256(c.identity.Leaf.RawSubjectPublicKeyInfo)
	return "sha256//" + base64.StdEncoding.EncodeToString(sum[:])
}

// Names returns the host names that the relay has certificates for, the owner's first. It
// omits wildcards.
func (c *Certificates) Names() (names []string) {
	if c.custom != nil {
		for _, name := range c.custom.Names() {
			if !strings.Contains(name, "*") {
				names = append(names, name)
			}
		}
	}
	return append(names, c.host)
}

// CA returns the local CA, creating it on first use. It never replaces a corrupt file.
func (c *Certificates) CA() (_ *certs.CA, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ca == nil {
		if c.ca, err = c.loadCA(); err != nil {
			return nil, fmt.Errorf("cannot use the local CA in %s: %w", c.caPath, err)
		}
	}
	return c.ca, nil
}

// withCA adds the CA to a grant if it can. The code is already spent, so the device must get its key
// even if the CA is unreadable, or too large for the limit that clients read.
func (c *Certificates) withCA(grant pairing.Grant) pairing.Grant {
	ca, err := c.CA()
	if err != nil {
		c.log.Warn("a device has paired without the CA", "error", err)
		return grant
	}

	grant.CA = ca.PEM()
	encoded, _ := json.Marshal(grant) // strings always encode
	if len(encoded) >= pairing.MaxMessageBytes {
		grant.CA = ""
	}
	return grant
}

func (c *Certificates) loadCA() (*certs.CA, error) {
	text, err := durable.ReadFile(c.caPath)
	if errors.Is(err, fs.ErrNotExist) {
		return c.createCA()
	}
	if err != nil {
		return nil, err
	}
	ca, err := certs.ParseCA(text)
	if err != nil {
		return nil, cause.WithHint(err, `restore the file, or run "hearth ca --replace" and install the new CA on your devices`)
	}
	if ca.Host() == c.host {
		return ca, nil
	}

	previous := c.caPath + ".old"
	earlier, _ := durable.ReadFile(previous) // most relays have none
	if ca, err := certs.ParseCA(earlier); err == nil && ca.Host() == c.host {
		// The earlier identity is back, and devices still trust its CA.
		if err := durable.WriteFile(c.caPath, earlier); err != nil {
			return nil, err
		}
		return ca, durable.WriteFile(previous, text)
	}

	if err := durable.WriteFile(previous, text); err != nil {
		return nil, err
	}
	c.log.Warn("the relay's identity has changed: install the new CA on your devices", "previous", previous)
	return c.createCA()
}

func (c *Certificates) createCA() (*certs.CA, error) {
	text, err := certs.GenerateCA(c.host)
	if err != nil {
		return nil, err
	}
	if err := durable.WriteFile(c.caPath, text); err != nil {
		return nil, err
	}
	return certs.ParseCA(text)
}
