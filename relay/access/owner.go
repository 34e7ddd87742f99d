package access

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
)

// ownerPrefix makes owner tokens recognizable to users and secret scanners.
const ownerPrefix = "hearth_owner_"

// NewOwnerToken generates a random owner token.
func NewOwnerToken() string {
	var secret [32]byte // 256 bits, so guesses need no rate limit
	rand.Read(secret[:])
	return ownerPrefix + hex.EncodeToString(secret[:])
}

func (d *Authenticator) isOwnerToken(token string) bool {
	return d.OwnerToken != "" && subtle.ConstantTimeCompare([]byte(token), []byte(d.OwnerToken)) == 1
}
