package bucket

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/lifecycle"
)

// SelfTest lists, writes, reads and deletes a small object, whoever owns the prefix. It returns a
// sentence for each finding that does not prevent the bucket's use.
func (c *Client) SelfTest(ctx context.Context) (notes []string, err error) {
	name := "hearth-test-" + rand.Text()
	if _, err := c.List(ctx, name+"/", false); err != nil {
		return nil, err
	}

	if err := c.put(ctx, name, []byte(name)); err != nil {
		return nil, err
	}

	data, readErr := c.Read(ctx, name, maxOwnerSize)
	deleteErr := c.delete(ctx, name)
	switch {
	case readErr != nil:
		return nil, readErr
	case string(data) != name:
		return nil, fmt.Errorf("%s returns other data than was stored", c)
	case Retained(deleteErr):
		notes = append(notes, RetainedNote)
	case deleteErr != nil:
		return nil, deleteErr
	}

	if risk := c.Risk(); risk != "" {
		notes = append(notes, risk.Advice())
	}
	if c.KeepsVersions(ctx) {
		notes = append(notes, VersionsNote)
	}
	return notes, nil
}

// Notes about a bucket that does not give space back.
const (
	RetainedNote = "A retention lock or the key's rights refuse deletions, so old backups stay. Hearth tries again after each backup."
	VersionsNote = "The bucket keeps deleted files as earlier versions, which cost money. Add a lifecycle rule that removes them after some days."
)

// KeepsVersions reports whether the bucket is known to keep deleted objects for ever. Many keys
// may not read these settings.
func (c *Client) KeepsVersions(ctx context.Context) bool {
	versioning, err := c.core.GetBucketVersioning(ctx, c.name)
	if err != nil || !versioning.Enabled() {
		return false
	}

	config, err := c.core.GetBucketLifecycle(ctx, c.name)
	if err != nil {
		return minio.ToErrorResponse(err).Code == "NoSuchLifecycleConfiguration"
	}
	return !slices.ContainsFunc(config.Rules, func(r lifecycle.Rule) bool {
		prefix := cmp.Or(r.RuleFilter.Prefix, r.RuleFilter.And.Prefix, r.Prefix)
		return r.Status == "Enabled" && strings.HasPrefix(c.prefix, prefix) && !r.NoncurrentVersionExpiration.IsDaysNull()
	})
}
