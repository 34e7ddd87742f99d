package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// The key format and the digest are those of the published v1 clients.
const (
	keyPrefix    = "efema_"
	keySize      = 32
	digestDomain = "efema/access/v1"
)

// Digest is the hash under which a key is stored. Keys have 256 random bits, so they need
// no slow hash, and the timing of a lookup by digest reveals nothing useful.
type Digest [sha256.Size]byte

// ID returns the key's public ID.
func (d Digest) ID() string { return hex.EncodeToString(d[:4]) }

// NewKey generates a random access key.
func NewKey() (key string, digest Digest) {
	var secret [keySize]byte
	rand.Read(secret[:])
	key = keyPrefix + hex.EncodeToString(secret[:])
	digest, _ = DigestOf(key)
	return key, digest
}

// DigestOf returns the digest of key and reports whether key is well-formed.
func DigestOf(key string) (Digest, bool) {
	digits, ok := strings.CutPrefix(key, keyPrefix)
	if !ok || len(digits) != 2*keySize || digits != strings.ToLower(digits) {
		return Digest{}, false
	}
	var input [len(digestDomain) + keySize]byte
	n := copy(input[:], digestDomain)
	if _, err := hex.Decode(input[n:], []byte(digits)); err != nil {
		return Digest{}, false
	}
	return sha256.Sum256(input[:]), true
}

var credentialPattern = lazyregexp.New(`(` + keyPrefix + `|` + ownerPrefix + `|hook_)[0-9a-fA-F]{16,}`)

// Redact removes keys, owner tokens and hook tokens from text, even truncated ones. Errors
// quote client input, and a misconfigured client may send its key in the wrong place.
func Redact(text string) string { return credentialPattern().ReplaceAllString(text, "${1}…") }
