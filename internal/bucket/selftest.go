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
	VersionsNote = "The bucket keeps deleted files as earlier versions, which cost money. Add a lifecycle rule that removes all of them after some days, " +
		"with no filter by tag or size and no number of versions to keep."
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
	return !slices.ContainsFunc(config.Rules, c.removesAllVersions)
}

// removesAllVersions reports whether r removes every earlier version under the prefix after some
// days. Hearth writes most objects only once, so a rule that keeps the newest versions keeps them all.
func (c *Client) removesAllVersions(r lifecycle.Rule) bool {
	filter := r.RuleFilter
	prefix := cmp.Or(filter.Prefix, filter.And.Prefix, r.Prefix)
	byTag := !filter.Tag.IsEmpty() || len(filter.And.Tags) > 0
	bySize := max(filter.ObjectSizeLessThan, filter.ObjectSizeGreaterThan, filter.And.ObjectSizeLessThan, filter.And.ObjectSizeGreaterThan) > 0
	coversAll := strings.HasPrefix(c.prefix, prefix) && !byTag && !bySize

	expiration := r.NoncurrentVersionExpiration
	keepsNone := !expiration.IsDaysNull() && expiration.NewerNoncurrentVersions == 0
	return r.Status == "Enabled" && coversAll && keepsNone
}
