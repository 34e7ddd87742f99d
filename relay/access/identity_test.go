package access

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The key is generated once and stored with mode 0600.
func TestIdentityPersists(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "identity.pem")
	first, err := OpenIdentity(path)
	if err != nil {
		t.Fatal(err)
	}
	second, err := OpenIdentity(path)
	if err != nil {
		t.Fatal(err)
	}
	if !first.Key.Equal(second.Key) || first.RelayID() != second.RelayID() {
		t.Error("key changed on reopen")
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != 0o600 {
		t.Errorf("mode = %v, want 0600", info.Mode())
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("ReadDir = %v, %v; want only the key file", entries, err)
	}
}

// The ID hashes the raw public key, not an encoding of it.
func TestRelayID(t *testing.T) {
	// Computed by an independent implementation for the all-zero seed.
	const want = "139e3940e64b5491722088d9a0d741628fc826e09475d341a780acde3c4b8070"
	id := Identity{ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	if got := id.RelayID(); got != want {
		t.Errorf("id %s, want %s", got, want)
	}
}

// The error names the file, which is left unchanged.
func TestCorruptIdentity(t *testing.T) {
	validPath := filepath.Join(t.TempDir(), "whole.pem")
	if _, err := OpenIdentity(validPath); err != nil {
		t.Fatal(err)
	}
	good, err := os.ReadFile(validPath)
	if err != nil {
		t.Fatal(err)
	}
	other, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(other)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{
		"empty":            {},
		"cut":              good[:len(good)/2],
		"text":             []byte("not a key"),
		"twice":            append(append([]byte{}, good...), good...),
		"trailing garbage": append(append([]byte{}, good...), "garbage"...),
		"wrong key type":   pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}),
		"wrong block type": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		"not DER":          pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("x")}),
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "identity.pem")
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := OpenIdentity(path)
			if e, ok := errors.AsType[*IdentityError](err); !ok || e.Path != path {
				t.Errorf("error %v, want an *IdentityError", err)
			}
			if left, err := os.ReadFile(path); err != nil || string(left) != string(content) {
				t.Errorf("file changed to %q (error %v)", left, err)
			}
		})
	}
}

func TestUnreadableIdentity(t *testing.T) {
	dir := t.TempDir()
	if _, err := OpenIdentity(dir); err == nil {
		t.Error("OpenIdentity on a folder succeeded, want error")
	}
	if _, err := OpenIdentity(filepath.Join(dir, "none", "identity.pem")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("error %v, want fs.ErrNotExist", err)
	}
}
