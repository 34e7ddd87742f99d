package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"time"

	"hearth/internal/base/durable"
	"hearth/internal/bucket"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// Download is a temporary file with a backup from a bucket, or from [Manager.Snapshot]. Its blobs stay in their store.
type Download struct {
	File  *os.File
	URL   string // of a backup in a bucket
	Blobs blobstore.Store

	client *bucket.Client
	spool  *os.File // holds the packs that were downloaded; may be nil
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

	if err := d.createFile(dirs); err != nil {
		return nil, err
	}

	if _, err := io.Copy(d.File, body); err != nil {
		return nil, fmt.Errorf("downloading %s: %w", name, err)
	}
	return d, nil
}

// Snapshot is like [NewDownload] for the manager's own data, which must not change. The backup is dated
// made, omits corrupt streams, and is not encrypted. It has the private keys and the secrets only if withKeys
// is set. The result takes over blobs, the store of the data's blobs.
func (mgr *Manager) Snapshot(ctx context.Context, made time.Time, blobs blobstore.Store, withKeys bool, dirs ...string) (_ *Download, err error) {
	d := &Download{Blobs: blobs}
	defer func() {
		if err != nil {
			d.Close()
		}
	}()

	// The data that a repair has replaced is corrupt, and the source omits only what it has found.
	if _, err := mgr.maker.Source.Verify(ctx, store.Verify{}); err != nil {
		return nil, err
	}

	j := &job{Maker: mgr.maker, createdAt: made, compressed: true, heads: make(map[string]uint64)}
	j.Free = nil
	j.Files = func(bool) ([]archive.File, error) { return mgr.maker.Files(withKeys) }
	if _, err := j.plan(ctx, nil); err != nil {
		return nil, err
	}
	if j.blobs.count > 0 {
		j.blobs.copies = blobstore.NewListing(blobs)
		j.blobs.inPlace = true
	}

	if err := d.createFile(dirs); err != nil {
		return nil, err
	}
	if err := j.writeArchive(ctx, d.File); err != nil {
		return nil, err
	}
	return d, nil
}

// createFile creates d.File with mode 0600 in the first of dirs that is writable.
func (d *Download) createFile(dirs []string) (err error) {
	for _, dir := range dirs {
		if d.File, err = createTemp(dir); err == nil {
			break
		}
	}
	return err
}

func createTemp(dir string) (*os.File, error) {
	return durable.CreateScratch(dir, partPrefix+"*"+partSuffix)
}

// Close removes the local copy.
func (d *Download) Close() {
	blobstore.Close(d.Blobs)
	for _, file := range []*os.File{d.File, d.spool} {
		if file != nil {
			_ = file.Close()
			_ = os.Remove(file.Name())
		}
	}
}
