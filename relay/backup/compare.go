package backup

import (
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

const (
	// maxCheapComparison is the number of blobs up to which each recheck compares all: a list of
	// 500 kB, and five pages of a bucket's listing.
	maxCheapComparison = 5000

	// comparisonInterval is the time between two complete comparisons of a larger backup.
	comparisonInterval = 24 * time.Hour

	// sampleSize is the number of blobs that a recheck looks for in between, at one request each.
	sampleSize = 16
)

// Loss is what a backup has lost since it was made.
type Loss string

// The kinds of loss. Each completes "the backup has lost".
const (
	lostBlobs Loss = "some of its files in " + BlobsFolder
	lostList  Loss = "its list of blobs"

	lostToDamage Loss = "data, as a check or a restore has found"
	lostRecord   Loss = "its record, because the list of backups is damaged or missing"
)

func lostFile(name string) Loss { return Loss("data, because the file " + name + " is damaged") }

// comparison is the result of comparing a backup's file with its hash, and its blob list with the copies that exist.
type comparison struct {
	backup  string
	loss    Loss
	missing *blobstore.Key  // one of the lost blobs
	sample  []blobstore.Key // random blobs of the list
	expires time.Time       // on the monotonic clock

	damagedFile bool
}

// compareNewest updates the comparison of the newest backup. It skips one that is known to be
// incomplete or at risk.
func (mgr *Manager) compareNewest(ctx context.Context) {
	mgr.mu.Lock()
	p := mgr.plan
	newest := mgr.listing.newest
	last := mgr.newestComparison
	listed := mgr.listing.Unlisted == nil
	mgr.mu.Unlock()

	if !listed || newest.Name == "" || newest.LostBlobs > 0 || newest.Risk != "" {
		return
	}

	// Listing a large directory shows no progress, so the watchdog has to probe.
	w := &watchdog{mgr: mgr, plan: p, writes: true}
	result, err := watch(ctx, w, func(ctx context.Context) (comparison, error) {
		return mgr.confirmedComparison(ctx, p, newest, last)
	})

	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	switch {
	case ctx.Err() != nil, !mgr.plan.sameDestination(p), mgr.listing.newest.Name != newest.Name:
	case err != nil:
		mgr.setUnlisted(err)
	default:
		mgr.newestComparison = result
		mgr.saveListing()
	}
}

// confirmedComparison reports a loss only if the backup is still the newest afterwards. An
// unplugged disk and a pruned backup have no copies either.
func (mgr *Manager) confirmedComparison(ctx context.Context, p Plan, newest entry, last comparison) (comparison, error) {
	d, err := mgr.open(p)
	if err != nil {
		return comparison{}, err
	}
	defer d.close()

	name := newest.Name
	cheap := !p.remote() && newest.Bytes <= scrubBytes
	if cheap && newest.SHA256 != "" {
		intact, err := matchesHash(ctx, d, newest)
		if err == nil && !intact {
			return comparison{backup: name, loss: lostFile(name), damagedFile: true}, nil
		}
		if err != nil && !isGone(err) {
			return comparison{}, err
		}
	}
	if !newest.Incremental {
		return comparison{}, nil
	}

	wasRunning := mgr.State().Running
	result, err := compare(ctx, d, name, last)
	if err != nil || result.loss == "" {
		return result, err
	}
	if result.loss == lostList && wasRunning { // a bucket gets the list after the backup
		return last, nil
	}

	m, err := d.readMarker(ctx)
	if err != nil && !errors.Is(err, bucket.ErrOtherCopy) {
		return comparison{}, err
	}
	if m.lastOwn().Name != name {
		return comparison{}, nil
	}
	return result, nil
}

// compare looks for the blobs of a backup, up to the first one that is missing. It returns last
// if a few requests show that it still holds.
func compare(ctx context.Context, d destination, name string, last comparison) (c comparison, err error) {
	copies := d.copies()
	switch {
	case last.missing != nil:
		if missing, err := firstMissing(ctx, copies, *last.missing); err != nil || missing != nil {
			return last, err
		}
	case time.Now().Before(last.expires):
		last.missing, err = firstMissing(ctx, copies, last.sample...)
		if last.missing != nil {
			last.loss = lostBlobs
		}
		return last, err
	}

	c.backup = name
	data, err := d.readFile(ctx, name+listSuffix)
	if err != nil && !isGone(err) {
		return c, err
	}

	keys, sound := parseList(data)
	if !sound {
		c.loss = lostList
		return c, nil
	}

	// The sample goes first, because a command may not wait for the listings.
	if len(keys) > maxCheapComparison {
		for range sampleSize {
			c.sample = append(c.sample, keys[rand.IntN(len(keys))]) //nolint:gosec // any sample will do
		}
	}
	c.missing, err = firstMissing(ctx, copies, c.sample...)
	if err == nil && c.missing == nil {
		c.missing, err = firstUnlisted(ctx, copies, keys)
	}

	switch {
	case c.missing != nil:
		c.loss = lostBlobs
	case len(c.sample) > 0:
		c.expires = time.Now().Add(comparisonInterval)
	}
	return c, err
}

// parseList returns the blobs of a list, and whether it is sound.
func parseList(data []byte) (keys []blobstore.Key, sound bool) {
	sound = true
	err := readList(data, func(line []byte) {
		dir, rest, _ := strings.Cut(strings.TrimSpace(string(line)), "/")
		_, name, _ := strings.Cut(rest, "/")

		key := blobstore.Key{Dir: dir}
		if key.ID.UnmarshalText([]byte(name)) != nil || strings.Trim(dir, "0123456789abcdef") != "" {
			sound = false
		}
		keys = append(keys, key)
	})
	return keys, sound && err == nil
}

// firstUnlisted is like firstMissing with one listing per directory.
func firstUnlisted(ctx context.Context, copies blobstore.Store, keys []blobstore.Key) (*blobstore.Key, error) {
	var ids []protocol.BlobID
	for i, key := range keys {
		if i == 0 || key.Dir != keys[i-1].Dir {
			var err error
			if ids, err = copies.List(ctx, key.Dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
		}
		if _, listed := slices.BinarySearchFunc(ids, key.ID, blobstore.CompareIDs); listed {
			continue
		}

		// Some servers list new objects late.
		if missing, err := firstMissing(ctx, copies, key); err != nil || missing != nil {
			return missing, err
		}
	}
	return nil, nil //nolint:nilnil // none is missing
}

// firstMissing returns the first blob that has no copy, or nil.
func firstMissing(ctx context.Context, copies blobstore.Store, keys ...blobstore.Key) (*blobstore.Key, error) {
	for _, key := range keys {
		_, err := copies.Size(ctx, key.Dir, key.ID)
		if errors.Is(err, blobstore.ErrNotFound) || errors.Is(err, fs.ErrNotExist) { // the blob, or the whole store
			return &key, nil
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, nil //nolint:nilnil // none is missing
}
