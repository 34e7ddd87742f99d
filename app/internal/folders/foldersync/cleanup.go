package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

var errStalePlan = errors.New("the relay was restored or the folder has moved since this clean-up was planned, so nothing was removed; start it again")

// Owner is the operations of the relay's owner that a clean-up needs.
type Owner interface {
	// Cutoff returns the relay's date, and the last position that was written at least age before.
	Cutoff(ctx context.Context, stream string, age time.Duration) (now time.Time, position uint64, err error)

	// LostBlobs returns the missing and corrupt blobs.
	LostBlobs(ctx context.Context, stream string) ([]client.BlobID, error)

	// ProtectedBlobs returns the blobs that DeleteBlobs skips, because the data from before a restore needs them.
	ProtectedBlobs(ctx context.Context, stream string) ([]client.BlobID, error)

	// DeleteBlobs deletes blobs if the stream contains the cursor of their retirement.
	DeleteBlobs(ctx context.Context, stream string, retirement client.Cursor, ids []client.BlobID) (freed int64, err error)

	// BackupExpiry says in sentences how long the relay's backups keep what is deleted now.
	BackupExpiry(ctx context.Context) string
}

// Cleanup frees space on the relay. It works on a copy of the folder's index, so the folder
// can keep syncing. It is not safe for concurrent use.
type Cleanup struct {
	streamName string
	options    Options
	owner      Owner
	lock       *flock.Flock
	log        *replica

	folderRelay func() (client.Relay, error) // see RequireRelay; may be nil

	crashPoint func() // is called between the steps; tests abort there
}

// OpenCleanup prepares a clean-up of a synced folder. The caller must call Close.
func OpenCleanup(ctx context.Context, o Options, owner Owner) (*Cleanup, error) {
	o = o.withDefaults()
	x, m, err := openState(StateDir(o.Data, o.Dir), o.Dir)
	if err != nil {
		return nil, err
	}
	defer x.Close()

	if x.format() == format1 {
		return nil, ErrOldFormat
	}

	c := &Cleanup{streamName: m.Stream, options: o, owner: owner, crashPoint: func() {}}
	if c.lock, err = lockState(StateDir(o.Data, o.Dir), cleanupLock); err != nil {
		return nil, err
	}

	if c.log, err = openSnapshot(ctx, o); err != nil {
		return nil, errors.Join(err, c.lock.Unlock())
	}
	return c, nil
}

// Close deletes the copy of the index.
func (c *Cleanup) Close() error { return errors.Join(c.log.Close(), c.lock.Unlock()) }

// RequireRelay makes Run return [ErrNotOwner] unless the clean-up works on the relay at the folder's own address.
func (c *Cleanup) RequireRelay(relay func() (client.Relay, error)) { c.folderRelay = relay }

// BackupExpiry says in sentences how long the relay's backups keep what the clean-up removes.
func (c *Cleanup) BackupExpiry(ctx context.Context) string { return c.owner.BackupExpiry(ctx) }

// Deleted returns the deleted files whose content the relay still has, largest first. Time is
// that of the deletion. Size covers all versions, without what current files hold too.
func (c *Cleanup) Deleted() (files []computer.FileVersion, err error) {
	current := make(map[int64]bool)
	err = c.log.index.heads(func(head record) error {
		for _, c := range head.Chunks {
			current[prefix(c.Hash)] = true
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	err = eachHistory(c.log.index, func(head record, all []loggedVersion) error {
		chunks := make(map[chunk]bool)
		for _, v := range all {
			for _, c := range v.Chunks {
				chunks[c] = head.Kind == kindNone && !current[prefix(c.Hash)]
			}
		}

		file := computer.FileVersion{Path: head.Path, Time: time.Unix(head.Synced, 0), Computer: head.Computer, Deleted: true}
		for part, counts := range chunks {
			if !counts {
				continue
			}
			places, err := c.log.index.places(part.Hash)
			if err != nil {
				return err
			}
			if len(places) > 0 {
				file.Size += int64(part.Size)
			}
		}

		if file.Size > 0 {
			files = append(files, file)
		}
		return nil
	})

	slices.SortStableFunc(files, func(a, b computer.FileVersion) int { return cmp.Compare(b.Size, a.Size) })
	return files, err
}

// refresh pulls, and returns the relay's intact blobs. It forgets the damage that earlier reads
// have met, which may have been repaired.
func (c *Cleanup) refresh(ctx context.Context) (map[client.BlobID]client.Blob, error) {
	c.log = newReplica(c.log.index, c.log.stream)
	if err := c.log.update(ctx); err != nil {
		return nil, err
	}

	listed, err := c.log.listBlobs(ctx)
	if err != nil {
		return nil, err
	}

	lost, err := c.owner.LostBlobs(ctx, c.streamName)
	if err != nil {
		return nil, err
	}

	for _, id := range lost {
		c.log.damaged[id] = true
		delete(listed, id)
	}

	c.log.retired, err = c.log.index.retiredPlaces(func(id client.BlobID) bool {
		_, ok := listed[id]
		return ok || c.log.damaged[id]
	})
	return listed, err
}

// Run carries out a plan of this folder, except for the content that a version has come to need
// since. It returns the bytes that it has freed, also after an error. progress counts blobs, and
// may be nil. Only Close may follow Run. A new clean-up completes an interrupted run.
//
// Deleted history cannot be brought back, so Run may delete less than the plan has shown, but never
// more. It does not plan again, although other computers keep writing while the owner decides. It
// retires each blob in the log before the relay deletes it, so that no later version relies on that
// blob and an interruption leaves only unused blobs behind.
func (c *Cleanup) Run(ctx context.Context, plan Plan, progress func(done, total int64)) (freed int64, err error) {
	d := plan.decision
	if err := c.begin(ctx, d); err != nil {
		return 0, err
	}

	if err := c.logPurges(ctx, d); err != nil {
		return 0, err
	}

	var done int64
	removed := make(map[client.BlobID]bool)
	remove := func(ids []client.BlobID) error {
		gone, n, err := c.remove(ctx, d, ids)
		for _, id := range gone {
			removed[id] = true
		}

		freed += n
		done += int64(len(ids))
		if progress != nil {
			progress(done, int64(d.blobCount()))
		}
		return err
	}

	for ids := range slices.Chunk(d.drop, admin.MaxDeletion) {
		if err := remove(ids); err != nil {
			return freed, err
		}
	}

	for _, blobs := range d.repackSteps() {
		ids, added, err := c.repack(ctx, d, blobs)
		if err == nil {
			freed -= added
			err = remove(ids)
		}
		if err != nil {
			return max(freed, 0), err
		}
	}

	noticeErr := c.endMassChanges(d)
	purgeErr := c.checkPurged(ctx, d, removed)
	giveUpErr := c.checkGivenUp(ctx, d, removed)
	return max(freed, 0), errors.Join(purgeErr, giveUpErr, noticeErr)
}

// begin checks that the plan still describes the relay's log, and keeps what is newer.
func (c *Cleanup) begin(ctx context.Context, d *decision) error {
	found, err := hasCursor(ctx, c.log.stream, d.cursor)
	if err != nil {
		return err
	}
	if !found {
		return errStalePlan
	}

	if err := c.checkRelay(ctx); err != nil {
		return err
	}
	if _, err := c.refresh(ctx); err != nil {
		return err
	}

	if d.blobCount() > 0 {
		if err := c.checkPlan(ctx, d); err != nil {
			return err
		}
	}
	return c.keepNewVersions(d)
}

// checkRelay appends an empty entry to the log, and looks for it at the folder's own address. A
// restored copy of the relay has the same identities, so nothing else tells the two apart.
func (c *Cleanup) checkRelay(ctx context.Context) error {
	if c.folderRelay == nil {
		return nil
	}

	o := c.options
	o.Relay = c.folderRelay
	o.Space = ""
	stream, err := o.openStream(ctx, c.streamName)
	if err != nil {
		return err
	}
	defer stream.Close()

	if err := c.log.stream.Push(encodeEntry(entry{format: format2})); err != nil {
		return err
	}
	if err := c.log.stream.Flush(ctx); err != nil {
		return err
	}
	if err := c.log.update(ctx); err != nil {
		return err
	}

	cursor, err := c.log.index.cursor()
	if err != nil {
		return err
	}

	found, err := hasCursor(ctx, stream, cursor)
	if err == nil && !found {
		return fmt.Errorf("%w, and the relay here is only a copy of the one with which the folder syncs", ErrNotOwner)
	}
	return err
}

// hasCursor reports whether a stream's log leads through a cursor.
func hasCursor(ctx context.Context, stream *client.Stream, cursor client.Cursor) (bool, error) {
	for _, err := range stream.Read(ctx, cursor, 1) {
		if isDataLoss(err) {
			return false, nil
		}
		return true, err
	}
	return true, nil
}

// repack copies the readable pieces that stay into new blobs. It returns the IDs of the old blobs
// and the size of the copies.
func (c *Cleanup) repack(ctx context.Context, d *decision, blobs []announcement) (ids []client.BlobID, size int64, err error) {
	var hashes []hash
	lengths := make(map[hash]uint32)
	for _, rest := range blobs {
		whole, _, err := c.log.index.blob(rest.ID)
		if err != nil {
			return nil, 0, err
		}

		neededSince := slices.DeleteFunc(whole.Pieces, func(p piece) bool { return !d.has(p.Hash, chunkKept) || d.has(p.Hash, chunkPlaced) })
		for _, p := range slices.Concat(rest.Pieces, neededSince) {
			d.chunks[prefix(p.Hash)] |= chunkPlaced
			hashes = append(hashes, p.Hash)
			lengths[p.Hash] = p.Length
		}
		ids = append(ids, rest.ID)
	}

	c.crashPoint()
	c.log.connection = newConnection(math.MaxInt64) // full blobs, whatever the speed
	p := newPacker(c.log, blobSize)
	defer p.wait()
	err = c.log.fetch(ctx, hashes, func(h hash, data []byte) error {
		size += int64(lengths[h])
		d.chunks[prefix(h)] &^= chunkGivenUp // it has been repaired
		return p.add(ctx, h, data)
	})
	if err != nil {
		return nil, 0, err
	}
	return ids, size, p.finish(ctx)
}

// remove retires and deletes blobs, except those with the only good copy of a kept chunk. It
// returns the deleted ones.
func (c *Cleanup) remove(ctx context.Context, d *decision, ids []client.BlobID) (removed []client.BlobID, freed int64, err error) {
	// The remaining copy must be in another blob, which is neither damaged nor retired.
	others := newReplica(c.log.index, c.log.stream)
	maps.Copy(others.lost, c.log.damaged)
	for _, id := range ids {
		others.lost[id] = true
	}

	verified := make(map[hash]place)
	for range maxAttempts {
		if ids, err = c.removable(ctx, d, others, ids, verified); err != nil || len(ids) == 0 {
			return nil, 0, err
		}

		deletions, err := c.giveUp(ctx, d, ids)
		if err != nil {
			return nil, 0, err
		}

		c.crashPoint()
		retired, err := c.log.appendAtHead(ctx, func(after client.Cursor) entry {
			return entry{format: format2, Records: deletions, Retire: &retirement{After: after.String(), Blobs: ids}}
		})
		if err != nil {
			return nil, 0, err
		}
		if retired {
			freed, err := c.delete(ctx, ids)
			return ids, freed, err
		}
	}
	return nil, 0, errBusy
}

// removable pulls, and returns the blobs whose kept chunks all have a verified copy in others,
// or are given up. It keeps every version that is newer than the decision.
func (c *Cleanup) removable(ctx context.Context, d *decision, others *replica, ids []client.BlobID, verified map[hash]place) ([]client.BlobID, error) {
	if err := c.log.update(ctx); err != nil {
		return nil, err
	}

	if err := c.keepNewVersions(d); err != nil {
		return nil, err
	}

	holders := make(map[hash][]client.BlobID)
	var unverified []hash
	for _, id := range ids {
		a, _, err := c.log.index.blob(id)
		if err != nil {
			return nil, err
		}
		for _, p := range a.Pieces {
			if !d.has(p.Hash, chunkKept) || d.has(p.Hash, chunkGivenUp) && c.log.damaged[id] {
				continue
			}
			at, found, err := others.source(p.Hash)
			if err != nil {
				return nil, err
			}
			if !found || verified[p.Hash] != at {
				holders[p.Hash] = append(holders[p.Hash], id)
				unverified = append(unverified, p.Hash)
			}
		}
	}

	err := others.fetch(ctx, unverified, func(h hash, _ []byte) (err error) {
		delete(holders, h)
		verified[h], _, err = others.source(h)
		return err
	})

	needed := make(map[client.BlobID]bool)
	for _, blobs := range holders {
		for _, id := range blobs {
			needed[id] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id client.BlobID) bool { return needed[id] }), err
}

// keepNewVersions takes the content of the versions that the plan has not seen out of it.
func (c *Cleanup) keepNewVersions(d *decision) error {
	return c.log.index.versionsAfter(d.examined, func(v record, seq uint64) error {
		d.mark(v, chunkKept)
		for _, part := range v.Chunks {
			d.chunks[prefix(part.Hash)] &^= chunkGivenUp
		}
		d.examined = seq
		return nil
	})
}

// delete deletes blobs whose retirement has just been appended.
func (c *Cleanup) delete(ctx context.Context, ids []client.BlobID) (freed int64, err error) {
	c.crashPoint()
	if err := c.log.update(ctx); err != nil {
		return 0, err
	}

	for _, id := range ids {
		_, retired, err := c.log.index.blob(id)
		if err != nil {
			return 0, err
		}
		if !retired {
			return 0, errors.New("a current file needs content that the clean-up was about to remove; run it again")
		}
	}

	cursor, err := c.log.index.cursor()
	if err != nil {
		return 0, err
	}

	c.crashPoint()
	return c.owner.DeleteBlobs(ctx, c.streamName, cursor, ids)
}

// RunUnattended applies a saved period, which counts as confirmed. notice says what it has left
// for the user, which another attempt would not change.
func (c *Cleanup) RunUnattended(ctx context.Context, keep time.Duration) (freed int64, notice, err error) {
	plan, err := c.Plan(ctx, computer.CleanupPolicy{Keep: &keep})
	if err != nil {
		return 0, nil, err
	}

	if len(plan.Marked) > 0 {
		notice = cause.New("the weekly clean-up has kept versions that were marked for removal elsewhere, such as of "+escape.Quote(plan.Marked[0]),
			`review them with "hearth cleanup" or Delete earlier versions`)
	}

	plan.decision.EndsMassChanges = false // nobody has seen them
	freed, err = c.Run(ctx, plan, nil)
	if errors.Is(err, errPurgeIncomplete) {
		return freed, errors.Join(notice, err), nil
	}
	return freed, notice, err
}
