package backup

import (
	"errors"
	"fmt"
	"strings"

	"filippo.io/age"

	"hearth/internal/input"
)

const (
	publicKeyPrefix = "age1"
	secretKeyPrefix = "AGE-SECRET-KEY-" //nolint:gosec // a prefix, not a key
)

// parseRecipient parses an X25519 or post-quantum public key. Errors never quote text,
// which may be a secret key or a password.
func parseRecipient(text string) (age.Recipient, error) {
	text = trimKey(text)
	if key, err := age.ParseX25519Recipient(text); err == nil {
		return key, nil
	}
	if key, err := age.ParseHybridRecipient(text); err == nil {
		return key, nil
	}
	cause := "create one with age-keygen; passwords and SSH keys are not supported"
	switch {
	case strings.Contains(text, secretKeyPrefix):
		cause = `this is the secret key; "age-keygen -y FILE" prints its public key`
	case strings.Contains(text, publicKeyPrefix):
		cause = "copy one whole key and nothing else; plugin keys are not supported"
	}
	return nil, errors.New("backup recipient must be an age public key (age1… or age1pq1…): " + cause)
}

// parseIdentities parses a secret key file. Errors never quote it.
func parseIdentities(data []byte) ([]age.Identity, error) {
	text, err := input.Text(data)
	if err != nil {
		text = data // keys are ASCII, so the encoding of comments does not matter
	}
	var keys []age.Identity
	missing := "it has no key"
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n") {
		switch line = trimKey(line); {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(strings.TrimPrefix(line, "Public key: "), publicKeyPrefix):
			missing = "it has only the public key"
		case strings.HasPrefix(line, secretKeyPrefix):
			key, err := age.ParseIdentities(strings.NewReader(line))
			if err != nil {
				return nil, fmt.Errorf("line %d: the key is incomplete or mistyped: copy it again, on one line", i+1)
			}
			keys = append(keys, key...)
		default:
			return nil, fmt.Errorf("line %d: expected a key that begins with %s, saved as plain UTF-8 text", i+1, secretKeyPrefix)
		}
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("%s: the secret key begins with %s", missing, secretKeyPrefix)
	}
	return keys, nil
}

// trimKey removes the white space, invisible characters and quotes that pasting can add.
func trimKey(text string) string { return strings.Trim(text, " \t\r\n\u00a0\u200b\ufeff\"'") }

// ephemeralKey generates a key pair of the same kind as owner, because age refuses to mix
// post-quantum and classic recipients.
func ephemeralKey(owner age.Recipient) (age.Identity, age.Recipient, error) {
	if _, ok := owner.(*age.HybridRecipient); ok {
		key, err := age.GenerateHybridIdentity()
		if err != nil {
			return nil, nil, err
		}
		recipient := key.Recipient()
		return key, recipient, nil
	}
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, nil, err
	}
	recipient := key.Recipient()
	return key, recipient, nil
}
