package certs

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"

	"hearth/internal/base/input"
)

// maxFileBytes limits a PEM file. A long chain has about 10 kB.
const maxFileBytes = 1 << 20

// Files is a certificate in PEM files that another program renews. It is safe for
// concurrent use.
type Files struct {
	certPath, keyPath string
	log               *slog.Logger

	mu      sync.Mutex
	current *tls.Certificate
	chain   []byte // the text that current was parsed from
	failing bool   // the last reload failed and was logged
}

// OpenFiles loads a certificate chain and its private key.
func OpenFiles(certPath, keyPath string, log *slog.Logger) (*Files, error) {
	f := &Files{certPath: certPath, keyPath: keyPath, log: log}
	if err := f.reload(); err != nil {
		return nil, err
	}
	return f, nil
}

// Certificate rereads the files, which costs less than a handshake. While they are
// unusable, as in the middle of a renewal, it returns the previous certificate.
func (f *Files) Certificate() *tls.Certificate {
	f.mu.Lock()
	defer f.mu.Unlock()
	err := f.reload()
	if err != nil && !f.failing {
		f.log.Warn("keeping the previous TLS certificate", "error", err)
	}
	f.failing = err != nil
	return f.current
}

// Names returns the host names and addresses in the certificate.
func (f *Files) Names() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	names := slices.Clone(f.current.Leaf.DNSNames)
	for _, ip := range f.current.Leaf.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

func (f *Files) reload() error {
	chain, chainErr := readPEM(f.certPath)
	if f.current != nil && bytes.Equal(chain, f.chain) {
		return nil
	}
	key, keyErr := readPEM(f.keyPath)
	pair, pairErr := tls.X509KeyPair(chain, key)
	if err := cmp.Or(chainErr, keyErr, pairErr); err != nil {
		return fmt.Errorf("cannot load TLS certificate %s with key %s: %w", f.certPath, f.keyPath, err)
	}
	f.current, f.chain = &pair, chain
	return nil
}

func readPEM(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", path, maxFileBytes)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return input.Text(text)
}
