// Package pairing implements the exchange that gives a new device its access key: the long and
// the short code, the messages and the client. docs/protocol/pairing.md specifies the protocol.
package pairing

import (
	"crypto/rand"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode"

	"hearth/internal/connect/certs"
)

// Lengths in base32 symbols.
const (
	pinLen    = 20 // 100 bits
	secretLen = 8  // 40 bits
	codeLen   = pinLen + secretLen
	groupLen  = 4
)

// maxCodeBytes limits the text of a code, including separators.
const maxCodeBytes = 256

const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"

var crockford = base32.NewEncoding(alphabet).WithPadding(base32.NoPadding)

// Code is a long pairing code: a prefix of the relay ID and a one-time secret. The zero Code
// matches no relay.
type Code struct {
	pin, secret string // canonical base32
}

// NewCode returns a code with a random secret for the given relay ID.
func NewCode(relayID string) (Code, error) {
	id, err := hex.DecodeString(relayID)
	if err != nil || len(relayID) < certs.MinPinDigits {
		return Code{}, fmt.Errorf("invalid relay ID %q", relayID)
	}
	var secret [secretLen * 5 / 8]byte
	_, _ = rand.Read(secret[:]) // never fails
	return Code{crockford.EncodeToString(id)[:pinLen], crockford.EncodeToString(secret[:])}, nil
}

// CheckCode returns an error unless text has the form of a [ShortCode] or a [Code]. Errors do
// not repeat the code.
func CheckCode(text string) error {
	symbols, err := normalize(text)
	switch {
	case err != nil:
		return err
	case len(symbols) > codeLen/2:
		_, err = ParseCode(text)
		return err
	case !isDigits(symbols):
		return fmt.Errorf("invalid pairing code: expected %d digits, or a long code of %d letters and digits", shortLen, codeLen)
	case len(symbols) != shortLen:
		return fmt.Errorf("invalid pairing code: expected %d digits, found %d", shortLen, len(symbols))
	}
	return nil
}

// ParseCode parses a long code. It ignores case, spaces and dashes, and reads O as 0, and I and
// L as 1. Errors do not repeat the code.
func ParseCode(text string) (Code, error) {
	symbols, err := normalize(text)
	if err != nil {
		return Code{}, err
	}
	if len(symbols) != codeLen {
		return Code{}, fmt.Errorf("invalid pairing code: expected %d letters and digits, found %d", codeLen, len(symbols))
	}
	return Code{symbols[:pinLen], symbols[pinLen:]}, nil
}

// normalize returns the canonical symbols of a code of either form.
func normalize(text string) (string, error) {
	if len(text) > maxCodeBytes {
		return "", fmt.Errorf("invalid pairing code: longer than %d bytes", maxCodeBytes)
	}
	var symbols []rune
	for _, r := range strings.ToUpper(text) {
		switch {
		case unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf), r == 'ー':
			// Messengers, word processors and Japanese keyboards substitute dashes or add invisible marks.
		case unicode.IsDigit(r):
			symbols = append(symbols, asciiDigit(r))
		case r == 'O':
			symbols = append(symbols, '0')
		case r == 'I', r == 'L':
			symbols = append(symbols, '1')
		case strings.ContainsRune(alphabet, r):
			symbols = append(symbols, r)
		default:
			return "", fmt.Errorf("invalid pairing code: unexpected character %q", r)
		}
	}
	return string(symbols), nil
}

// asciiDigit converts a digit of any script. Unicode lists each script's digits from 0 to 9.
func asciiDigit(r rune) rune {
	first := r
	for unicode.IsDigit(first - 1) {
		first--
	}
	return '0' + (r-first)%10
}

// String returns the code in groups of four. It includes the secret.
func (c Code) String() string {
	var groups []string
	for rest := c.pin + c.secret; rest != ""; rest = rest[groupLen:] {
		groups = append(groups, rest[:groupLen])
	}
	return strings.Join(groups, "-")
}

// Pin returns the first 25 hexadecimal digits of the relay ID, for [certs.Pinned].
func (c Code) Pin() string {
	if c.pin == "" {
		return ""
	}
	id, _ := crockford.DecodeString(c.pin + "0000") // padded to whole bytes; the symbols are valid
	return hex.EncodeToString(id)[:certs.MinPinDigits]
}

// Matches reports whether the code belongs to the relay with the given ID.
func (c Code) Matches(relayID string) bool {
	return c.pin != "" && strings.HasPrefix(relayID, c.Pin())
}

// Secret returns the one-time secret as it is sent in a [Request].
func (c Code) Secret() string { return c.secret }
