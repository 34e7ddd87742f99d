package access

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"strings"
)

// ownerPrefix makes owner tokens recognizable to users and secret scanners.
const ownerPrefix = "hearth_owner_"

// NewOwnerToken generates a random owner token.
func NewOwnerToken() string {
	var secret [32]byte // 256 bits, so guesses need no rate limit
	rand.Read(secret[:])
	return ownerPrefix + hex.EncodeToString(secret[:])
}

// isOwner reports whether an Authorization header carries the owner token (RFC 6750,
// section 2.1).
func (d *Door) isOwner(authorization string) bool {
	scheme, token, _ := strings.Cut(authorization, " ")
	return strings.EqualFold(scheme, "Bearer") && d.isOwnerToken(token)
}

func (d *Door) isOwnerToken(token string) bool {
	return d.OwnerToken != "" && subtle.ConstantTimeCompare([]byte(token), []byte(d.OwnerToken)) == 1
}
