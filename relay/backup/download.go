package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"hearth/internal/bucket"
	"hearth/relay/internal/blobstore"
)

// Download is a local copy of a backup in a bucket. Its blobs stay there.
type Download struct {
	File  *os.File
	URL   string // of the backup
	Blobs blobstore.Store

	client *bucket.Client
}

// NewDownload copies the newest backup under c's prefix, or the one that c's URL names, into
// the first of dirs that is writable. It needs no data folder, and changes nothing in the
// bucket. The caller must close the result.
func NewDownload(ctx context.Context, c bucket.Config, dirs ...string) (_ *Download, err error) {
	if c, err = c.Clean(); err != nil {
		return nil, err
	}

	var name string
	prefix, last := path.Split(c.URL)
	if bucket.IsURL(prefix) && !strings.HasSuffix(prefix, "//") && (strings.HasSuffix(last, nameSuffix) || strings.HasSuffix(last, nameSuffix+encryptedSuffix)) {
		c.URL = prefix
		name = last
	}

	client, err := bucket.Open(c, bucket.Owner{})
	if err != nil {
		return nil, err
	}
	d := &Download{Blobs: blobstore.NewBucket(client, BlobsFolder), client: client}
	defer func() {
		if err != nil {
			d.Close()
		}
	}()

	if name, err = chooseBackup(ctx, client, name); err != nil {
		return nil, err
	}
	d.URL = client.String() + "/" + name

	body, err := client.Get(ctx, name, 0, -1)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	for _, dir := range dirs {
		if d.File, err = os.CreateTemp(dir, partPrefix+"*"+partSuffix); err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	_ = os.Remove(d.File.Name()) // so that a kill leaves nothing; on Windows, Close does it

	if _, err := io.Copy(d.File, body); err != nil {
		return nil, fmt.Errorf("downloading %s: %w", name, err)
	}
	return d, nil
}

// chooseBackup returns name if that backup exists, or the newest if name is empty.
func chooseBackup(ctx context.Context, client *bucket.Client, name string) (string, error) {
	sizes, err := client.List(ctx, "", false)
	if _, found := sizes[name]; found && name != "" || err != nil {
		return name, err
	}

	cause := errors.New("that backup does not exist")
	if name == "" {
		m, err := readBucketMarker(ctx, client)
		if err == nil && len(m.Backups) > 0 {
			return m.newest()
		}
		cause = cmp.Or(err, errors.New("the list of backups is missing"))
	}

	names := slices.DeleteFunc(slices.Sorted(maps.Keys(sizes)), func(name string) bool { return !isBackupName(name) })
	if len(names) == 0 {
		return "", fmt.Errorf("%s has no backups: check the prefix", client)
	}
	return "", fmt.Errorf("%w; add one of these names to %s/: %s", cause, client, strings.Join(names[max(0, len(names)-maxNamed):], ", "))
}

// Close removes the local copy.
func (d *Download) Close() {
	blobstore.Close(d.Blobs)
	if d.File != nil {
		_ = d.File.Close()
		_ = os.Remove(d.File.Name())
	}
}
