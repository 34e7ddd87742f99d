package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"

	"hearth/internal/base/lazyregexp"
	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
)

const (
	offsiteNote = "This file lists the backups of a Hearth relay. The one with the highest number counts."

	// maxListSize is the read limit of a blob list in bytes: ten million blobs.
	maxListSize = 1 << 30
)

// A bucket's marker has a number, because a retention lock may forbid replacing an object. A
// copy of a backup folder has one without.
var markerPatternInBucket = lazyregexp.New(`^hearth-backups(?:\.(\d{1,18}))?\.json$`)

// offsite is one relay's prefix in a bucket. It has the layout of a backup folder.
type offsite struct {
	client *bucket.Client
	maker  *Maker

	progress    Progress
	done, total uint64 // bytes to upload
}

func (m *Maker) openBucket(c bucket.Config) (*offsite, error) {
	id, err := m.FolderID()
	if err != nil {
		return nil, err
	}

	client, err := bucket.Open(c, bucket.Owner{Purpose: bucket.Backups, Relay: m.Relay, Folder: id})
	if err != nil {
		return nil, err
	}
	return &offsite{client: client, maker: m}, nil
}

func (o *offsite) close() { o.client.Close() }

func (o *offsite) workFolder() folder { return folder{path: o.maker.Dir, maker: o.maker} }

func (o *offsite) setLimit(limit int64) { o.client.SetLimit(limit) }

func (*offsite) isFull(err error) bool { return errors.Is(err, bucket.ErrFull) }

// lockCopies has nothing to do, because a bucket has no guests.
func (*offsite) lockCopies(context.Context) (release func(), err error) { return func() {}, nil }

func (o *offsite) risk() bucket.Risk { return o.client.Risk() }

func (o *offsite) note(ctx context.Context) string {
	if o.client.KeepsVersions(ctx) {
		return bucket.VersionsNote
	}
	return ""
}

func (o *offsite) copies() blobstore.Store { return blobstore.NewBucket(o.client, BlobsFolder) }

// prepare claims the prefix unless it has an owner.
func (o *offsite) prepare(ctx context.Context) error {
	err := o.client.CheckOwner(ctx)
	switch {
	case errors.Is(err, bucket.ErrUnclaimed):
		return o.takeOver(ctx)
	case errors.Is(err, bucket.ErrOtherRelay): // or this one before it got a new ID
		_, err = o.readMarker(ctx)
	}
	return err
}

// takeOver claims the prefix unless it holds something other than the relay's backups.
func (o *offsite) takeOver(ctx context.Context) error {
	if _, err := o.readMarker(ctx); err != nil && !errors.Is(err, bucket.ErrOtherCopy) {
		return err
	}
	return o.client.Claim(ctx)
}

func (o *offsite) readMarker(ctx context.Context) (marker, error) {
	ownerErr := o.client.CheckOwner(ctx)
	if errors.Is(ownerErr, bucket.ErrUnclaimed) {
		ownerErr = nil
	}
	otherRelay := errors.Is(ownerErr, bucket.ErrOtherRelay)
	if ownerErr != nil && !otherRelay && !errors.Is(ownerErr, bucket.ErrOtherCopy) {
		return marker{}, ownerErr
	}

	m, sizes, err := readBucketMarker(ctx, o.client)
	if err != nil {
		return m, err
	}
	if m.damaged && !otherRelay {
		m = o.maker.cachedMarker(o.client.String())
	}
	m.reconcile(sizes)

	if !otherRelay {
		m.Relay = cmp.Or(m.Relay, o.maker.Relay)
	}

	related, err := o.maker.classify(ctx, &m)
	switch {
	case err != nil:
		return m, err
	case !related:
		return m, fmt.Errorf("%s: %w", o.client, bucket.ErrOtherRelay)
	case otherRelay: // a restore has given this relay a new ID
		ownerErr = fmt.Errorf("%s: %w", o.client, bucket.ErrOtherCopy)
	}

	m.Relay = o.maker.Relay
	return m, ownerErr
}

// readBucketMarker returns the newest marker of any relay, or an empty one, and the sizes of the files.
func readBucketMarker(ctx context.Context, client *bucket.Client) (marker, map[string]int64, error) {
	sizes, err := client.List(ctx, "", false)
	if err != nil {
		return marker{}, nil, err
	}
	if _, found := sizes[blobstore.MarkerFile]; found {
		return marker{}, nil, fmt.Errorf("%s holds a relay's content, not its backups: choose another prefix", client)
	}

	markers := markerNames(sizes)
	if len(markers) == 0 {
		return marker{damaged: hasBackups(sizes)}, sizes, nil
	}

	data, err := client.Read(ctx, markers[len(markers)-1], maxMarkerSize)
	if err != nil {
		return marker{}, nil, err
	}
	return decodeMarker(data), sizes, nil
}

// markerNames returns the markers of a listing, oldest first.
func markerNames(sizes map[string]int64) []string {
	names := slices.DeleteFunc(slices.Collect(maps.Keys(sizes)), func(name string) bool { return !markerPatternInBucket().MatchString(name) })
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(markerNumber(a), markerNumber(b)) })
	return names
}

func markerNumber(name string) uint64 {
	n, _ := strconv.ParseUint(markerPatternInBucket().FindStringSubmatch(name)[1], 10, 64) // 0 without a number
	return n
}

func (o *offsite) writeMarker(ctx context.Context, m marker) error {
	data, err := m.encode(offsiteNote)
	if err != nil {
		return err
	}
	sizes, err := o.client.List(ctx, "", false)
	if err != nil {
		return err
	}

	older := markerNames(sizes)
	number := uint64(1)
	if len(older) > 0 {
		number += markerNumber(older[len(older)-1])
	}
	if err := o.client.Put(ctx, fmt.Sprintf("hearth-backups.%d.json", number), data); err != nil {
		return err
	}

	_ = o.client.Delete(ctx, older...) // the next marker tries again
	return nil
}

func (o *offsite) names(ctx context.Context) ([]string, error) {
	sizes, err := o.client.List(ctx, "", false)
	return slices.Collect(maps.Keys(sizes)), err
}

func (o *offsite) readFile(ctx context.Context, name string) ([]byte, error) {
	return o.client.Read(ctx, name, maxListSize)
}

func (o *offsite) openFile(ctx context.Context, name string) (io.ReadCloser, error) {
	return o.client.Get(ctx, name, 0, -1)
}

func (o *offsite) writeFile(ctx context.Context, name string, data []byte) error {
	return o.client.Put(ctx, name, data)
}

func (o *offsite) remove(ctx context.Context, name string) error { return o.client.Delete(ctx, name) }

// removeTempFiles also removes unfinished uploads, if the key may.
func (o *offsite) removeTempFiles(ctx context.Context) error {
	_ = o.client.AbortUploads(ctx, isBackupName)
	return o.workFolder().removeTempFiles(ctx)
}

// upload copies the blobs that the bucket lacks. It can take weeks, so it does not hold off
// deletions. Only uploads count as progress.
func (o *offsite) upload(ctx context.Context, copies *blobstore.Listing, progress Progress) (uint64, Progress, error) {
	totals, err := o.maker.Source.Totals(ctx)
	if err != nil {
		return 0, nil, err
	}
	o.progress = progress
	o.done = 0
	o.total = totals.Bytes

	if o.maker.Blobs == nil {
		return 0, nil, nil
	}
	keys, size, err := missingCopies(ctx, copies, o.maker.Source)
	if err != nil || len(keys) == 0 {
		return 0, nil, err
	}

	o.total += size
	err = blobstore.CopyAll(ctx, copies.Store, o.maker.Blobs, keys, func(k blobstore.Key, size int, lost bool) {
		if !lost { // or deleted meanwhile; the backup finds out
			copies.Add(k.Dir, k.ID, int64(size))
			o.advance(size)
		}
	})
	return o.done, nil, err
}

func (o *offsite) advance(size int) {
	o.done += uint64(size)
	o.progress(min(o.done, o.total), o.total)
}

// commit uploads the blob list last. A backup without its list can be restored, and keeps all
// blobs until it is pruned. A list without its backup could not be told from that of a renamed one.
func (o *offsite) commit(ctx context.Context, part string, e entry, list []byte, runs uint64) (err error) {
	file, err := os.Open(part)
	if err != nil {
		return err
	}
	defer func() {
		_ = file.Close() // it was only read
		if err == nil {  // or the caller removes it
			_ = os.Remove(part) // the next backup tries again
		}
	}()

	e.Lacking = make([]Lacking, min(len(e.Lacking), 1)) // the marker is not encrypted
	if err := addToMarker(ctx, o, e, runs); err != nil {
		return err
	}

	o.total = o.done + uint64(e.Bytes) // upload could not know how well the entries compress
	err = o.client.Upload(ctx, e.Name, io.NewSectionReader(file, 0, e.Bytes), o.advance)
	if err != nil || !e.Incremental {
		return err
	}

	if err = o.client.Put(ctx, e.Name+listSuffix, list); err != nil {
		_ = o.client.Delete(ctx, e.Name, e.Name+listSuffix) // or repeated attempts would displace the older backups
	}
	return err
}

// TestBucket checks that a bucket can take the relay's backups, and leaves it unchanged. It
// returns a sentence for each finding that does not prevent that.
func (mgr *Manager) TestBucket(ctx context.Context, c bucket.Config) (notes []string, err error) {
	o, err := mgr.maker.openBucket(c)
	if err != nil {
		return nil, err
	}
	defer o.close()

	_, err = o.readMarker(ctx)
	if errors.Is(err, bucket.ErrOtherCopy) {
		return []string{"Another copy of this relay backs up there. Backups start after you take the bucket over."}, nil
	}
	if err != nil {
		return nil, err
	}
	return o.client.SelfTest(ctx)
}
