package config

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"hearth/internal/base/cause"
)

// TLSFiles returns the paths of the owner's certificate and key, or empty strings.
func (s Settings) TLSFiles() (cert, key string) {
	saved := func(path *string) string { return resolve(Override[string]{}, path, "").Value }
	return cmp.Or(s.tlsCert, saved(s.Saved.TLSCert)), cmp.Or(s.tlsKey, saved(s.Saved.TLSKey))
}

// anchorPath makes a path absolute, so that a reload does not depend on the working directory.
// An empty path stays empty.
func anchorPath(path string) (string, error) {
	if path == "" || filepath.IsAbs(path) {
		return path, nil
	}
	if runtime.GOOS == "windows" {
		return filepath.Abs(path)
	}

	// Abs would remove "..", which names another directory after a symbolic link.
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("resolve %s: %w", path, err)
	}
	return strings.TrimSuffix(dir, "/") + "/" + path, nil
}

func checkTLSFiles(cert, key string) error {
	if (cert == "") == (key == "") {
		return nil
	}
	return cause.New(
		"a TLS certificate and its key must be given together",
		"use both --tls-cert and --tls-key, or both tls_cert and tls_key in "+FileName,
	)
}

// SecureURL returns the HTTPS form of a relay's HTTP URL. Both use the same port.
func SecureURL(url string) string { return "https://" + strings.TrimPrefix(url, URLPrefix) }

// NamedURL returns the HTTPS URL for a name in a relay's certificate.
func NamedURL(host string, port uint16) string {
	return "https://" + net.JoinHostPort(host, strconv.Itoa(int(port)))
}
