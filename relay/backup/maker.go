package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"filippo.io/age"

	"hearth/internal/base/clock"
	"hearth/internal/bucket"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// Source is the read-only part of a store that a backup needs.
type Source interface {
	blobstore.Inventory

	Lineage(ctx context.Context) (store.Lineage, error)
	Page(ctx context.Context, req store.Read) (store.Page, error)
	Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
	Segments(ctx context.Context, ref store.Ref, after, head uint64) ([]store.Segment, error)
	Types(ctx context.Context, space string) ([]store.Type, error)
	Commands(ctx context.Context, after uint64, limit int) ([]store.SavedResult, error)
	AutomationRecords(ctx context.Context, ref store.Ref) (store.Stream, []store.AutomationRecord, error)
	Rules(ctx context.Context, space string) ([]store.Rule, uint64, error)
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
	Schedules(ctx context.Context, space string) ([]store.Schedule, error)
	Totals(ctx context.Context) (store.Totals, error)
	Damaged() []*store.CorruptError
	Verify(ctx context.Context, v store.Verify) (store.Verified, error)
}

// Maker configures how backups are written.
type Maker struct {
	Source  Source
	Relay   string // relay ID
	Version string // Hearth version

	// Dir is the data folder, and FolderID identifies it. Backups to a bucket need both, and are
	// written to Dir before their upload. Without them, a backup folder has no owner, and an
	// unplugged disk looks like a new one.
	Dir      string
	FolderID func() (string, error)

	// Blobs holds the content of the source's blobs, if it has any.
	Blobs blobstore.Store

	// PinBlobs, if not nil, postpones the deletion of blobs until release is called.
	PinBlobs func() (release func())

	// Files, if not nil, returns the data folder files to include. Unless encrypted is
	// true, anyone with the backup can read them.
	Files func(encrypted bool) ([]archive.File, error)

	// AcceptedID, if not nil, returns the relay ID that the owner has accepted, or "". While Relay
	// differs from it, one encrypted backup with the accepted identity key stays.
	AcceptedID func() string

	// Free, if not nil, returns the free bytes on the folder's disk, or math.MaxUint64 if unknown.
	// A backup calls it while it writes.
	Free func(folder string) uint64

	// Rest is the ratio of sleep time to work time. A backup pauses every few
	// milliseconds to limit its effect on clients.
	Rest int

	// Idle, if not nil, reports that no client needs the relay now. A backup then does not pause.
	Idle func() bool

	reread       bool              // checks the files of all earlier backups, and prunes nothing
	displacing   bool              // see entry.Displacing
	noNewPacks   bool              // room is short, and the file takes half as much as a pack's two copies
	packsOnly    bool              // uses the stored packs even if a self-contained backup is due
	suspectBlobs []protocol.BlobID // a check has found their copies damaged
	interim      bool              // the owner has not ordered this backup
	extra        bool              // see [Kept.Extra]
	unscheduled  bool              // see [Kept.Unscheduled]
}

// Progress receives the completed and total bytes. It may be nil.
type Progress func(done, total uint64)

// job is a backup in progress.
type job struct {
	Maker
	dest       destination
	guest      bool // another data folder owns dest
	folder     string
	lineage    store.Lineage
	throttle   throttle
	budget     *budget
	createdAt  time.Time
	recipients []age.Recipient
	progress   Progress
	done       uint64 // bytes of entries and blobs written, plus those verified
	total      uint64

	compressed bool
	entryBytes uint64 // of the entries' data when the backup starts

	streams int
	entries uint64
	latest  store.Stream // the one that was written last
	hasData bool         // the database has a rule, a schedule, or a stream besides the relay's own
	omitted []Lacking
	heads   map[string]uint64 // the heads of the synced folders and recovery streams, by headKey
	blobs   blobJob
	packs   packJob
}

// backUp writes, verifies and commits a backup in d. If mayVisit is set, it accepts a
// destination that another data folder owns, as a guest.
func (m Maker) backUp(ctx context.Context, d destination, p Plan, mayVisit bool, progress Progress) (Kept, error) {
	marker, err := d.readMarker(ctx)
	guest := mayVisit && errors.Is(err, bucket.ErrOtherCopy)
	if err != nil && !guest {
		return Kept{}, err
	}

	if m.lacksKey(p, &marker) {
		return Kept{}, ErrNoRecipient
	}
	if m.usesReplacedKey(p, marker) {
		return Kept{}, ErrReplacedRecipient
	}
	m.noteEncryption(p)

	if !guest {
		if err := d.removeTempFiles(ctx); err != nil {
			return Kept{}, err
		}
	}

	recipients, err := p.recipients()
	if err != nil {
		return Kept{}, err
	}

	var copies *blobstore.Listing
	if p.Incremental {
		copies = blobstore.NewListing(d.copies())
	}

	uploaded, progress, err := d.upload(ctx, copies, progress)
	if err != nil {
		return Kept{}, err
	}

	reread := m.reread || len(m.suspectBlobs) == MaxDamagedBlobs
	recheck := slices.Concat(marker.last().DamagedCopies, m.suspectBlobs)
	for {
		j := &job{
			Maker:      m,
			dest:       d,
			guest:      guest,
			folder:     d.workFolder().path,
			createdAt:  clock.Now().UTC().Truncate(time.Second),
			recipients: recipients,
			progress:   progress,
			compressed: p.Incremental,
			heads:      make(map[string]uint64),
			blobs:      blobJob{runs: marker.Runs, copied: uploaded, recheck: recheck, reread: reread},
		}
		j.packs.selfContained = !m.packsOnly && marker.needsSelfContained(j.createdAt)
		j.displacing = m.displacing && !j.packs.selfContained
		j.packs.rereadAll = j.displacing && !marker.lastOwn().Displacing

		k, err := j.attempt(ctx, copies)
		switch {
		case err == nil && marker.damaged && !guest:
			k.Findings = append(k.Findings, "the list of backups was damaged or missing, and is rebuilt; check its disk")
			return k, nil
		case err == nil || ctx.Err() != nil:
			return k, err
		case errors.Is(err, archive.ErrNoBlobs): // the relay has just received its first blob
		case !m.foundCorruptStream(ctx, err): // a retry would omit it
			return k, err
		}
	}
}

// foundCorruptStream reports whether err was caused by newly detected corruption in the
// source. The store then lists the stream as corrupt, so a retry omits it.
func (m Maker) foundCorruptStream(ctx context.Context, err error) bool {
	corruption, ok := errors.AsType[*store.CorruptError](err)
	if !ok {
		return false
	}
	if _, readBack := errors.AsType[*UnreadableError](err); !readBack {
		return true // reported by the store itself
	}
	v, err := m.Source.Verify(ctx, store.Verify{Only: corruption.Ref, Rest: m.Rest})
	return err == nil && !v.Sound()
}

// attempt backs up all streams that are not known to be corrupt.
func (j *job) attempt(ctx context.Context, copies *blobstore.Listing) (k Kept, err error) {
	f := j.dest.workFolder()
	var prefix string
	if j.guest {
		prefix = j.guestName()
	}
	name, err := unusedName(ctx, j.dest, prefix, j.createdAt, len(j.recipients) > 0)
	if err != nil {
		return Kept{}, err
	}

	file, err := os.CreateTemp(f.path, partPrefix+name+".*"+partSuffix) // with mode 0600
	if err != nil {
		return Kept{}, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.removePart(filepath.Base(file.Name())))
		}
	}()

	if j.guest && copies != nil {
		copies = blobstore.NewListing(j.dest.copies()) // only the partial file keeps a listing true
		if f.beingPruned() {
			copies = nil
		}
	}

	totals, err := j.plan(ctx, copies)
	if err != nil {
		return Kept{}, errors.Join(err, file.Close())
	}

	// A guest's backup is never pruned, so it would keep its packs for ever.
	if copies != nil && !j.guest {
		if err := j.storePacks(ctx, copies); err != nil {
			return Kept{}, errors.Join(err, file.Close())
		}
	}

	release := j.pinBlobs(ctx)
	defer release()

	part := &partFile{file: file, budget: j.budget, hash: sha256.New(), incremental: copies != nil}
	identity, err := j.write(ctx, part)
	closeErr := file.Close()
	if err := errors.Join(err, closeErr); err != nil {
		return Kept{}, err
	}

	info, err := os.Stat(file.Name())
	if err != nil {
		return Kept{}, err
	}

	if err := j.verify(ctx, file.Name(), identity); err != nil {
		if ctx.Err() == nil {
			err = &UnreadableError{Folder: f.path, Err: err}
		}
		return Kept{}, err
	}

	k = Kept{
		Name:      name,
		Made:      j.createdAt,
		Bytes:     info.Size(),
		Streams:   j.streams,
		Entries:   j.entries,
		Encrypted: len(j.recipients) > 0,
		Lacking:   j.omitted,
		Risk:      string(j.dest.risk()),
		Guest:     j.guest,
		Interim:   j.interim,

		Extra:       j.extra,
		Unscheduled: j.unscheduled,

		BlobBytes:   j.blobs.held,
		CopiedBytes: j.blobs.copied,
		Incremental: j.blobs.copies != nil,
		LostBlobs:   j.blobs.lost,
		PackBytes:   j.packs.neededSize(),
		Findings:    j.packs.findings(),
	}
	if j.packsOnly && k.PackBytes > 0 {
		k.Findings = append(k.Findings, noRoomForEntries)
	}
	if k.Encrypted {
		k.Recipient = fmt.Sprint(j.recipients[0])
	}
	if k.Incremental && !j.blobs.unrepaired {
		j.blobs.runs++
	}

	release() // an upload can take hours
	e := entry{
		Kept:          k,
		SHA256:        hex.EncodeToString(part.hash.Sum(nil)),
		Timeline:      j.lineage[len(j.lineage)-1].ID,
		Position:      max(totals.Entries, j.entries),
		Empty:         !j.hasData && len(j.omitted) == 0,
		Loss:          j.blobs.lossDigest,
		DamagedCopies: j.blobs.damaged,
		Displacing:    j.displacing,
		Heads:         j.heads,
	}
	if k.Encrypted {
		e.Identity = j.Relay
	}
	if j.latest.Head > 0 {
		e.Latest = protocol.Cursor{Stream: j.latest.Identity, Seq: j.latest.Head, Link: j.latest.Link}.String()
	}
	return k, j.dest.commit(ctx, file.Name(), e, append(j.blobs.list, listChecksum(j.blobs.list)...), j.blobs.runs)
}

// pinBlobs postpones the deletion of blobs until release is called, or ctx is done.
func (m Maker) pinBlobs(ctx context.Context) (release func()) {
	if m.PinBlobs == nil {
		return func() {}
	}

	release = sync.OnceFunc(m.PinBlobs())
	context.AfterFunc(ctx, release) // the work may hang on a share
	return release
}

// plan measures the source, and refuses a backup that cannot fit into the work folder.
func (j *job) plan(ctx context.Context, copies *blobstore.Listing) (totals store.Totals, err error) {
	if j.lineage, err = j.Maker.lineage(ctx); err != nil {
		return totals, err
	}

	if totals, err = j.Source.Totals(ctx); err != nil {
		return totals, err
	}

	blobBytes, err := j.planBlobs(ctx, copies)
	if err != nil {
		return totals, err
	}

	j.total = 2 * (totals.Bytes + blobBytes)
	j.entryBytes = totals.Bytes
	j.throttle = j.newThrottle()

	// A file with blobs stays uncompressed, so that a reader can seek to each blob.
	if j.blobs.count == 0 {
		j.compressed = true
	}

	need := blobBytes
	if !j.compressed {
		need += totals.Bytes
	}
	j.budget = j.newBudget(j.folder)
	return totals, j.budget.require(need)
}

// write writes the backup file. The relay does not have the owner's secret key, so an
// encrypted backup also gets an ephemeral recipient, whose identity is returned for
// verification.
func (j *job) write(ctx context.Context, out *partFile) (identity age.Identity, err error) {
	if len(j.recipients) == 0 {
		writeErr := j.writeArchive(ctx, out)
		flushErr := out.flush()
		return nil, errors.Join(writeErr, flushErr)
	}

	ephemeral, recipient, err := ephemeralKey(j.recipients[0])
	if err != nil {
		return nil, fmt.Errorf("generating ephemeral key: %w", err)
	}

	encrypted, err := age.Encrypt(out, append(slices.Clip(j.recipients), recipient)...)
	if err != nil {
		return nil, err
	}

	if err := j.writeArchive(ctx, encrypted); err != nil {
		return nil, err
	}

	closeErr := encrypted.Close() // writes the last chunk
	flushErr := out.flush()
	return ephemeral, errors.Join(closeErr, flushErr)
}

// step reports progress for one segment and throttles.
func (j *job) step(ctx context.Context, r store.Segment) error {
	j.advance(r.Bytes)
	return j.throttle.pause(ctx)
}

// advance reports that size more bytes are written or verified.
func (j *job) advance(size int) {
	j.done += uint64(size)
	if j.progress != nil {
		j.progress(min(j.done, j.total), j.total)
	}
}

// verify reads the backup back from disk and checks it.
func (j *job) verify(ctx context.Context, path string, identity age.Identity) error {
	r, err := open(path, identity)
	if err != nil {
		return err
	}
	defer r.Close()

	r.SkipPacks() // each was proved when it was built
	j.advance(int(j.packs.entryBytes))

	dropPageCache(r.file)
	c, err := r.Prove(ctx, func(record archive.Record) error {
		if record.Blob != nil {
			j.advanceBlob(len(record.Blob.Data))
		}
		if record.Segment == nil {
			return nil
		}
		return j.step(ctx, *record.Segment)
	})
	if err == nil && (len(c.Streams) != j.streams || c.Entries() != j.entries) {
		err = fmt.Errorf("read %d entries, but wrote %d", c.Entries(), j.entries)
	}
	return err
}
