package pairing

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha512"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"golang.org/x/crypto/chacha20poly1305"
)

// CodeLifetime is how long a short code and its long code are valid.
const CodeLifetime = 10 * time.Minute

const (
	shortLen       = 8           // digits
	shortCodes     = 100_000_000 // possible values
	sessionIDBytes = 16
)

// These labels separate this use of CPace, and its key, from any other.
const (
	channelLabel = "hearth short code v1 "
	keyLabel     = "hearth short code v1 key"
)

// nonce is constant, because each key seals one message.
var nonce [chacha20poly1305.NonceSize]byte

// ErrWrongCode means that a relay answered, but did not issue the code.
var ErrWrongCode = errors.New("the pairing code is wrong")

// ShortCode is eight digits with which a device fetches a [Code] from the relay.
type ShortCode struct {
	digits [shortLen]byte
}

// NewShortCode returns random digits.
func NewShortCode() ShortCode {
	n, _ := rand.Int(rand.Reader, big.NewInt(shortCodes)) // never fails
	return ShortCode{[shortLen]byte(fmt.Appendf(nil, "%0*d", shortLen, n))}
}

// ParseShortCode parses eight digits by the rules of [ParseCode]. For other text it reports
// false, and [CheckCode] gives the reason.
func ParseShortCode(text string) (ShortCode, bool) {
	symbols, err := normalize(text)
	if err != nil || len(symbols) != shortLen || !isDigits(symbols) {
		return ShortCode{}, false
	}
	return ShortCode{[shortLen]byte([]byte(symbols))}, true
}

func isDigits(s string) bool { return strings.Trim(s, "0123456789") == "" }

// String returns the digits in groups of four.
func (c ShortCode) String() string {
	return string(c.digits[:groupLen]) + "-" + string(c.digits[groupLen:])
}

// Validate returns an error unless a relay can answer the request.
func (r ShortRequest) Validate() error {
	if len(r.SessionID) != sessionIDBytes {
		return fmt.Errorf("the session ID must have %d bytes", sessionIDBytes)
	}
	_, err := parseShare(r.Share)
	return err
}

// Seal is the relay's side of the exchange: it encrypts code for a device that has the same
// digits. Each response lets the device test one guess, so the caller must limit them.
func (c ShortCode) Seal(relayID string, request ShortRequest, code Code) (ShortResponse, error) {
	relay := c.newParty(relayID, request.SessionID)
	aead, err := relay.newAEAD(request.Share, transcript(request.Share, relay.share))
	if err != nil {
		return ShortResponse{}, err
	}
	sealed := aead.Seal(nil, nonce[:], []byte(code.String()), nil) //nolint:gosec // each exchange has a new key
	return ShortResponse{Share: relay.share, SealedCode: sealed}, nil
}

// An initiator is the device's side of one exchange.
type initiator struct {
	party
	relayID string
}

func (c ShortCode) initiate(relayID string) initiator {
	sessionID := make([]byte, sessionIDBytes)
	_, _ = rand.Read(sessionID) // never fails
	return initiator{c.newParty(relayID, sessionID), relayID}
}

func (i initiator) request() ShortRequest {
	return ShortRequest{SessionID: i.sessionID, Share: i.share}
}

// open decrypts the long code. It returns [ErrWrongCode] if the relay has other digits or another ID.
func (i initiator) open(response ShortResponse) (Code, error) {
	aead, err := i.newAEAD(response.Share, transcript(i.share, response.Share))
	if err != nil {
		return Code{}, fmt.Errorf("invalid pairing response: %w", err)
	}
	text, err := aead.Open(nil, nonce[:], response.SealedCode, nil)
	if err != nil {
		return Code{}, ErrWrongCode
	}

	code, err := ParseCode(string(text))
	if err != nil || !code.Matches(i.relayID) {
		return Code{}, errors.New("invalid pairing response: the long code is not for this relay")
	}
	return code, nil
}

// newParty binds the exchange to the relay's ID, so that another server cannot forward it.
func (c ShortCode) newParty(relayID string, sessionID []byte) party {
	return newParty(c.digits[:], []byte(channelLabel+relayID), sessionID, randomScalar())
}

// transcript encodes both messages of an exchange. Neither has associated data.
func transcript(deviceShare, relayShare []byte) []byte {
	return lengthPrefixed(deviceShare, nil, relayShare, nil)
}

// newAEAD returns the cipher for the long code.
func (p party) newAEAD(peerShare, transcript []byte) (cipher.AEAD, error) {
	sessionKey, err := p.sessionKey(peerShare, transcript)
	if err != nil {
		return nil, err
	}
	key, err := hkdf.Key(sha512.New, sessionKey, nil, keyLabel, chacha20poly1305.KeySize)
	if err != nil {
		return nil, err
	}
	return chacha20poly1305.New(key)
}
