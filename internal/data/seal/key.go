// Package seal implements the encrypted entry formats of efema 0.3 and later. All integers
// are big-endian.
package seal

import (
	"bytes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"slices"

	"golang.org/x/crypto/chacha20poly1305"
)

// KeySize is the size of a stream's secret in bytes.
const KeySize = chacha20poly1305.KeySize

// TagSize is the size in bytes of the authentication tag that ends every entry.
const TagSize = chacha20poly1305.Overhead

// A sealed blob is: magic, key ID, nonce, ciphertext, tag.
const (
	blobMagic    = "S\x01"
	keyIDSize    = 8
	nonceSize    = chacha20poly1305.NonceSizeX
	blobHeader   = len(blobMagic) + keyIDSize + nonceSize
	blobOverhead = blobHeader + TagSize

	keyIDLabel = "lacodda-seal/v1/key-id"
	blobLabel  = "lacodda-seal/v1/sealed"
)

var errFormat = errors.New("not encrypted in a supported format")

// Key is a stream key. It is safe for concurrent use.
type Key struct {
	secret [KeySize]byte
	id     []byte
	aead   cipher.AEAD
}

// NewKey returns the key with the given secret.
func NewKey(secret [KeySize]byte) *Key {
	sum := sha256.Sum256(append([]byte(keyIDLabel), secret[:]...))
	return &Key{secret: secret, id: sum[:keyIDSize], aead: newAEAD(secret[:])}
}

// GenerateKey returns a random key.
func GenerateKey() *Key { return NewKey([KeySize]byte(random(KeySize))) }

// Secret returns a copy of the key's secret.
func (k *Key) Secret() []byte { return bytes.Clone(k.secret[:]) }

// seal appends a sealed blob to dst.
func (k *Key) seal(dst, nonce, plaintext, context []byte) []byte {
	start := len(dst)
	dst = append(dst, blobMagic...)
	dst = append(dst, k.id...)
	dst = append(dst, nonce...)
	return k.aead.Seal(dst, nonce, plaintext, slices.Concat([]byte(blobLabel), dst[start:], context))
}

// open decrypts a sealed blob in place.
func (k *Key) open(blob, context []byte) ([]byte, error) {
	if len(blob) < blobOverhead || !bytes.HasPrefix(blob, []byte(blobMagic)) {
		return nil, errFormat
	}
	header, ciphertext := blob[:blobHeader], blob[blobHeader:]
	if !bytes.HasPrefix(header[len(blobMagic):], k.id) {
		return nil, errors.New("encrypted with another key")
	}
	plaintext, err := k.aead.Open(ciphertext[:0], header[blobHeader-nonceSize:], ciphertext, slices.Concat([]byte(blobLabel), header, context))
	if err != nil {
		return nil, errors.New("authentication failed")
	}
	return plaintext, nil
}

func newAEAD(secret []byte) cipher.AEAD {
	aead, err := chacha20poly1305.NewX(secret)
	if err != nil {
		panic(err) // all callers pass KeySize bytes
	}
	return aead
}

func random(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}
