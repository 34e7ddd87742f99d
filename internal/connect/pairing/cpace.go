package pairing

import (
	"crypto/rand"
	"crypto/sha512"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/gtank/ristretto255"
)

// This file implements CPace (draft-irtf-cfrg-cpace) with ristretto255 and SHA-512, in the
// setting with an initiator and a responder.

// domain is the suite's domain separation identifier, DSI in the draft.
const domain = "CPaceRistretto255"

var errInvalidShare = errors.New("the share is not a ristretto255 element, or is the neutral element")

// A party is one side of one exchange.
type party struct {
	sessionID []byte
	scalar    *ristretto255.Scalar
	share     []byte
}

func newParty(password, channelID, sessionID []byte, scalar *ristretto255.Scalar) party {
	g := generator(password, channelID, sessionID)
	share := ristretto255.NewIdentityElement().ScalarMult(scalar, g)
	return party{sessionID: sessionID, scalar: scalar, share: share.Bytes()}
}

// sessionKey returns the intermediate session key, ISK in the draft.
func (p party) sessionKey(peerShare, transcript []byte) ([]byte, error) {
	peer, err := parseShare(peerShare)
	if err != nil {
		return nil, err
	}
	secret := ristretto255.NewIdentityElement().ScalarMult(p.scalar, peer)
	input := lengthPrefixed([]byte(domain+"_ISK"), p.sessionID, secret.Bytes())
	key := sha512.Sum512(slices.Concat(input, transcript))
	return key[:], nil
}

// generator derives the exchange's generator from the password.
func generator(password, channelID, sessionID []byte) *ristretto255.Element {
	// The padding and its length byte fill the hash's first block.
	used := len(lengthPrefixed([]byte(domain), password))
	padding := make([]byte, max(0, sha512.BlockSize-used-1))

	sum := sha512.Sum512(lengthPrefixed([]byte(domain), password, padding, channelID, sessionID))
	g, _ := ristretto255.NewIdentityElement().SetUniformBytes(sum[:]) // fails only for another length
	return g
}

func randomScalar() *ristretto255.Scalar {
	var random [64]byte
	_, _ = rand.Read(random[:])                                      // never fails
	scalar, _ := ristretto255.NewScalar().SetUniformBytes(random[:]) // fails only for another length
	return scalar
}

// parseShare decodes the peer's share. It refuses the neutral element, which would yield the
// same secret for every password.
func parseShare(share []byte) (*ristretto255.Element, error) {
	element, err := ristretto255.NewIdentityElement().SetCanonicalBytes(share)
	if err != nil || element.Equal(ristretto255.NewIdentityElement()) == 1 {
		return nil, errInvalidShare
	}
	return element, nil
}

// lengthPrefixed concatenates the fields, each after its length in LEB128. It is lv_cat in the draft.
func lengthPrefixed(fields ...[]byte) []byte {
	var b []byte
	for _, field := range fields {
		b = binary.AppendUvarint(b, uint64(len(field)))
		b = append(b, field...)
	}
	return b
}
