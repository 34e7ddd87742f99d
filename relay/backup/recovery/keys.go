package recovery

import (
	"fmt"
	"strings"

	"filippo.io/age"

	"hearth/internal/base/cause"
)

const (
	publicKeyPrefix = "age1"
	secretKeyPrefix = "AGE-SECRET-KEY-" //nolint:gosec // a prefix, not a key

	// keyIDLength is that of a key's checksum: 30 bits, enough to tell a household's files apart.
	keyIDLength = 6
)

// ParseRecipient parses an X25519 or post-quantum public key. Errors never quote text,
// which may be a secret key or a password.
func ParseRecipient(text string) (age.Recipient, error) {
	text = trimKey(text)
	if key, err := age.ParseX25519Recipient(text); err == nil {
		return key, nil
	}
	if key, err := age.ParseHybridRecipient(text); err == nil {
		return key, nil
	}

	hint := `create one with "hearth recovery create FILE"; passwords and SSH keys are not supported`
	switch {
	case strings.Contains(text, secretKeyPrefix):
		hint = `this is the secret key; its file names the public key, and "hearth recovery add FILE" reads it`
	case strings.Contains(text, publicKeyPrefix):
		hint = "copy one whole key and nothing else; plugin keys are not supported"
	}
	return nil, cause.New("must be an age public key (age1… or age1pq1…)", hint)
}

// CleanPublicKey is like [ParseRecipient], but returns the key's text, in the form that can be compared.
func CleanPublicKey(text string) (string, error) {
	key, err := ParseRecipient(text)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(key), nil
}

// KeyID abbreviates a public key. The suggested name of a recovery file contains it.
func KeyID(publicKey string) string {
	publicKey = trimKey(publicKey)
	return publicKey[max(0, len(publicKey)-keyIDLength):]
}

// Abbreviate shortens a post-quantum public key, which has two thousand characters, to one line.
func Abbreviate(publicKey string) string {
	const x25519Length = 62
	if len(publicKey) <= x25519Length {
		return publicKey
	}
	return publicKey[:x25519Length/2] + "…" + KeyID(publicKey)
}

// parseIdentity parses a secret key, and also returns its public key.
func parseIdentity(text string) (identity age.Identity, publicKey string, ok bool) {
	if key, err := age.ParseX25519Identity(text); err == nil {
		return key, key.Recipient().String(), true
	}
	if key, err := age.ParseHybridIdentity(text); err == nil {
		return key, key.Recipient().String(), true
	}
	return nil, "", false
}

// trimKey removes the white space, invisible characters and quotes that pasting can add.
func trimKey(text string) string { return strings.Trim(text, " \t\r\n\u00a0\u200b\ufeff\"'") }
