package backup

import (
	"io"
	"os"

	"filippo.io/age"
)

// NewDecrypter gives random access to the archive in an encrypted backup.
func NewDecrypter(file *os.File, identities []byte) (io.ReaderAt, error) {
	keys, err := optionalIdentities(identities)
	if err != nil {
		return nil, err
	}

	info, err := file.Stat()
	if err != nil {
		return nil, err
	}

	plaintext, _, err := age.DecryptReaderAt(file, info.Size(), keys...)
	return plaintext, err
}
