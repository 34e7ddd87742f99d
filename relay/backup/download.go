package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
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

	prefix, name := path.Split(c.URL)
	if strings.HasSuffix(prefix, "//") || !HasBackupSuffix(name) {
		choice, err := ChooseInBucket(ctx, c)
		if err != nil {
			return nil, err
		}
		if choice.Latest[0].Unrecorded { // the caller could not warn of that
			return nil, fmt.Errorf("the list of backups is damaged or incomplete; add a name to %s, such as %s", choice.Place, choice.Name)
		}
		prefix = choice.Place
		name = choice.Name
	}

	c.URL = prefix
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

	sizes, err := client.List(ctx, "", false)
	if err != nil {
		return nil, err
	}
	if _, found := sizes[name]; !found {
		return nil, needsName(client.String(), sizes, "that backup does not exist")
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

// Close removes the local copy.
func (d *Download) Close() {
	blobstore.Close(d.Blobs)
	if d.File != nil {
		_ = d.File.Close()
		_ = os.Remove(d.File.Name())
	}
}
