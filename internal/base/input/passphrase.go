package input

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// minPassphrase is the length, in characters, of three short words. Anyone with a copy of
// the encrypted data can try shorter passphrases without a rate limit.
const minPassphrase = 12

// ErrShortPassphrase is the refusal of [CheckPassphrase].
var ErrShortPassphrase = fmt.Errorf("a new passphrase needs at least %d characters, because a shorter one can be guessed; use four or more random words", minPassphrase)

// PassphraseWarning describes a new passphrase that is easy to guess. It returns "" for
// longer ones and for empty text. The result has no "warning:" prefix.
func PassphraseWarning(text string) string {
	if n := utf8.RuneCountInString(strings.TrimSpace(text)); n == 0 || n >= minPassphrase {
		return ""
	}
	return "a short passphrase can be guessed from a copy of the relay's data; four or more random words are safer"
}

// CheckPassphrase refuses a folder's new passphrase if it is too short. Like the key derivation,
// it ignores surrounding spaces and the Unicode form.
func CheckPassphrase(text string) error {
	if utf8.RuneCountInString(norm.NFC.String(strings.TrimSpace(text))) >= minPassphrase {
		return nil
	}
	return ErrShortPassphrase
}
