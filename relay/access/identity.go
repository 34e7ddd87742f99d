package access

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"

	"hearth/internal/base/durable"
)

// Identity is the key pair that identifies a relay.
type Identity struct {
	Key ed25519.PrivateKey
}

// RelayID returns the SHA-256 of the raw 32-byte public key, in lowercase hexadecimal.
func (i Identity) RelayID() string {
	public, ok := i.Key.Public().(ed25519.PublicKey)
	if !ok {
		panic("access: unexpected public key type")
	}
	sum := sha256.Sum256(public)
	return hex.EncodeToString(sum[:])
}

// pemType is the PEM label of a PKCS #8 key (RFC 7468, section 10).
const pemType = "PRIVATE KEY"

// OpenIdentity loads the key at path, generating it if the file does not exist. It never
// modifies an existing file and returns an [*IdentityError] if that file is unusable. The
// caller must exclude other processes.
func OpenIdentity(path string) (Identity, error) {
	text, err := durable.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return createIdentity(path)
	}
	if err != nil {
		return Identity{}, &IdentityError{path, err}
	}
	key, err := decodeKey(text)
	if err != nil {
		return Identity{}, &IdentityError{path, err}
	}
	return Identity{key}, nil
}

// ParseIdentity parses the content of an identity file.
func ParseIdentity(text []byte) (Identity, error) {
	key, err := decodeKey(text)
	return Identity{key}, err
}

func decodeKey(text []byte) (ed25519.PrivateKey, error) {
	block, rest := pem.Decode(text)
	if block == nil || block.Type != pemType || len(bytes.TrimSpace(rest)) > 0 {
		return nil, errors.New("expected exactly one PEM private key")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, err
	}
	key, ok := parsed.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("expected an Ed25519 key, found %T", parsed)
	}
	return key, nil
}

func createIdentity(path string) (Identity, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return Identity{}, fmt.Errorf("generating identity key: %w", err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return Identity{}, fmt.Errorf("encoding identity key: %w", err)
	}
	if err := durable.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: der})); err != nil {
		return Identity{}, fmt.Errorf("saving identity key: %w", err)
	}
	return Identity{key}, nil
}
