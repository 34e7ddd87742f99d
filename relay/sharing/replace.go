package sharing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

var errRemoteReplace = cause.New(`an administrator cannot replace the CA`, `run "hearth ca --replace" on the relay's computer`)

// ReplaceCA implements [admin.CAReplacer].
func (c *Certificates) ReplaceCA(ctx context.Context) (admin.ReplacedCA, error) {
	// Only an administrator has a key ID here. The owner token works only on loopback.
	client, _ := access.FromContext(ctx)
	if client.Key != "" {
		return admin.ReplacedCA{}, errRemoteReplace
	}

	if err := datafolder.CheckUnshared(filepath.Dir(c.caPath), datafolder.CAFile); err != nil {
		return admin.ReplacedCA{}, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	oldFile, err := c.copyCA()
	if err != nil {
		return admin.ReplacedCA{}, fmt.Errorf("the CA was not replaced, because Hearth cannot keep a copy of the old CA: %w", err)
	}

	ca, err := c.createCA()
	if err != nil {
		c.discardCopy(oldFile)
		return admin.ReplacedCA{}, fmt.Errorf("cannot save the new CA: %w", err)
	}

	c.ca = ca
	return admin.ReplacedCA{OldFile: oldFile}, nil
}

// copyCA copies the CA's file to a new file, and returns its path. It returns "" if the relay has
// no CA. The copies are numbered, because each may be the last copy of a CA that devices trust.
func (c *Certificates) copyCA() (string, error) {
	_, err := os.Lstat(c.caPath)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}

	// If the file belongs to an earlier identity, loadCA moves it to where it finds the file again.
	_, _ = c.loadCA() // a corrupt file is replaced too

	text, err := durable.ReadFile(c.caPath)
	if err != nil {
		return "", err
	}

	for n := 1; ; n++ {
		path := fmt.Sprintf("%s.replaced-%d", c.caPath, n)
		_, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return path, durable.WriteFile(path, text)
		}
		if err != nil {
			return "", err
		}
	}
}

// discardCopy undoes copyCA after a failed write. A write can also fail after it has replaced the
// CA's file. The copy then stays, and the next handshake loads the new file.
func (c *Certificates) discardCopy(path string) {
	copied, err := durable.ReadFile(path)
	current, _ := durable.ReadFile(c.caPath) // an unreadable file differs from its copy
	if err != nil || !bytes.Equal(copied, current) {
		c.ca = nil
		return
	}
	_ = os.Remove(path) // a spare copy does no harm
}
