package backup

import (
	"context"
	"errors"
	"path"
	"path/filepath"

	"filippo.io/age"

	"hearth/relay/backup/recovery"
)

// recipientOf returns the public key that the marker records for a backup, or "".
func (m marker) recipientOf(name string) string {
	for _, e := range m.Backups {
		if e.Name == name {
			key, _ := recovery.CleanPublicKey(e.Recipient) // earlier versions record none
			return key
		}
	}
	return ""
}

// newDecryptError describes a backup file that no key opens, with the help of its folder's marker.
func newDecryptError(file string, err error) *DecryptError {
	m, _, _ := readFolderMarker(filepath.Dir(file)) // a copied file has none
	return &DecryptError{Path: file, Recipient: m.recipientOf(filepath.Base(file)), Err: err}
}

// Explain makes a [*DecryptError] in err describe the backup in the bucket instead of its local copy.
func (d *Download) Explain(ctx context.Context, err error) {
	locked, ok := errors.AsType[*DecryptError](err)
	if !ok {
		return
	}

	m, _, _ := readBucketMarker(ctx, d.client) // the error is of use without the key
	locked.Path = d.URL
	locked.Recipient = m.recipientOf(path.Base(d.URL))
}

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
