package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/bucket"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// errUnstored means that a pack lacks a sound copy, and this backup cannot write it.
var errUnstored = errors.New("the pack is not stored")

// packJob is the part of a backup that handles packs.
//
// Before it writes its file, a backup makes sure that the destination has two sound copies of each
// stream's packs. Where that fails for a reason that need not stop a backup, the stream's packs end,
// and the file holds the remaining entries.
type packJob struct {
	copies *blobstore.Listing // nil if the backup has no packs
	cache  packCache
	packer *archive.Packer

	selfContained bool // the file holds all entries, and the packs serve the later backups

	stored     map[string][]archive.Pack // by directory
	storedSize uint64                    // of their copies, in bytes
	entryBytes uint64                    // of their entries' data
	damaged    int                       // copies that were found damaged or missing

	rereadAll  bool // the backup displaces the last self-contained backup
	rereadRest bool // the remaining packs of the current stream are due
}

// needed returns the packs of s that the backup's file refers to.
func (p *packJob) needed(s store.Stream) []archive.Pack {
	if p.selfContained {
		return nil
	}
	return p.stored[blobstore.StreamOf(s).Dir()]
}

// neededSize returns the bytes of the copies that a restore may need.
func (p *packJob) neededSize() uint64 {
	if p.selfContained {
		return 0
	}
	return p.storedSize
}

// findings describes the damage that the backup has found.
func (p *packJob) findings() []string {
	if p.damaged == 0 {
		return nil
	}

	count := english.Plural(p.damaged, "copy of a pack was", "copies of packs were")
	return []string{count + " damaged or missing, and this backup does not depend on the damaged data; check the disk or bucket"}
}

// storePacks stores the packs of all streams that are not known to be corrupt, and lists their copies.
func (j *job) storePacks(ctx context.Context, copies *blobstore.Listing) error {
	p := &j.packs
	p.copies = copies
	p.stored = make(map[string][]archive.Pack)
	p.cache = readPackCache(j.Dir, j.lineage[len(j.lineage)-1].ID)
	defer p.cache.save(j.Dir) // so that an interrupted first backup resumes

	j.blobs.packSize = p.cache.size()
	for s, err := range allStreams(ctx, j.Source) {
		if err != nil {
			return err
		}

		p.rereadRest = p.rereadAll
		if s.Damage == nil && archive.FillsPack(s, archive.Start(s)) {
			err = j.storeStreamPacks(ctx, s)
		}
		if err != nil && !errors.Is(err, errUnstored) && !errors.Is(err, archive.ErrUnpackable) {
			return err
		}
		j.postponeRereads(blobstore.StreamOf(s).Dir())
	}

	if j.dest.risk() != "" { // the bucket archives or expires old objects, and the packs are the oldest
		p.selfContained = true
	}
	if len(p.stored) > 0 {
		j.blobs.copies = copies
		j.compressed = true
	}
	return nil
}

func (j *job) storeStreamPacks(ctx context.Context, s store.Stream) error {
	if err := j.preparePacks(ctx); err != nil {
		return err
	}

	p := &j.packs
	dir := blobstore.StreamOf(s).Dir()
	if !j.hasPosition(ctx, s, archive.End(s, p.cache.packs[dir])) {
		if err := ctx.Err(); err != nil {
			return err
		}
		p.cache.forget(dir)
	}

	for i := 0; ; i++ {
		after := archive.End(s, p.stored[dir])
		isCached := i < len(p.cache.packs[dir])
		if !isCached && !archive.FillsPack(s, after) {
			return nil
		}

		err := errUnstored
		if isCached {
			err = j.reusePack(ctx, s, after, p.cache.packs[dir][i])
		}
		if errors.Is(err, errUnstored) && !j.noNewPacks {
			err = j.buildPack(ctx, s, after, i)
		}
		if err != nil {
			return err
		}

		j.addPack(dir, after, p.cache.packs[dir][i])
	}
}

// postponeRereads makes the next backup reread the packs of a stream that this backup has left out, if
// any of them is suspect. Otherwise the next backup would trust a pack that is known to be damaged.
// The marker needs only the first pack, because a backup rereads all packs after a suspect pack.
func (j *job) postponeRereads(dir string) {
	p := &j.packs
	rest := p.cache.packs[dir][len(p.stored[dir]):]
	if len(rest) == 0 {
		return
	}

	if j.blobs.reread || p.rereadRest || slices.ContainsFunc(rest, j.isSuspect) {
		j.blobs.keepDamagedCopy(rest[0].Copies[0])
	}
}

// isSuspect reports whether a check or a backup has asked to reread a copy of a pack.
func (j *job) isSuspect(pack archive.Pack) bool {
	return slices.Contains(j.blobs.recheck, pack.Copies[0]) || slices.Contains(j.blobs.recheck, pack.Copies[1])
}

// isPackDue reports whether this run rereads both copies of a pack.
func (j *job) isPackDue(pack archive.Pack) bool {
	return j.packs.rereadRest || j.isSuspect(pack) || j.blobs.isDue(j.packs.copies.Store, pack.Copies[0])
}

// preparePacks does what only a backup with packs needs, once.
func (j *job) preparePacks(ctx context.Context) (err error) {
	if j.packs.packer != nil {
		return nil
	}
	if j.packs.packer, err = archive.NewPacker(); err != nil {
		return err
	}
	return j.packs.copies.Store.Create(ctx)
}

// hasPosition reports whether s is known to have the entry at a position. An earlier copy of the
// database has the same timeline, but other entries.
func (j *job) hasPosition(ctx context.Context, s store.Stream, at archive.Position) bool {
	cursor := protocol.Cursor{Stream: s.Identity, Seq: at.Seq, Link: at.Link}
	_, err := j.Source.Page(ctx, store.Read{Ref: s.Ref, After: &cursor, Entries: 1, Bytes: 1})
	return at.Seq <= s.Head && err == nil
}

// addPack adds a stored pack, which follows a position, to the backup.
func (j *job) addPack(dir string, after archive.Position, pack archive.Pack) {
	p := &j.packs
	p.stored[dir] = append(p.stored[dir], pack)
	p.rereadRest = p.rereadRest || j.isSuspect(pack)
	for _, id := range pack.Copies {
		j.blobs.list = append(j.blobs.list, listLine(dir, id)...)
		p.storedSize += uint64(pack.Size)
	}

	size := pack.End.Bytes - after.Bytes
	p.entryBytes += size
	if p.selfContained {
		j.total += 2 * size
	}
	j.advance(int(size))
	j.dest.advance(int(size))
}

// reusePack checks the copies of a cached pack, and mends a copy from its twin. It reads them only
// if they are due or one is missing. It returns errUnstored if no copy is sound.
func (j *job) reusePack(ctx context.Context, s store.Stream, after archive.Position, pack archive.Pack) error {
	dir := blobstore.StreamOf(s).Dir()
	listed, err := j.listedCopies(ctx, dir, pack)
	switch {
	case err != nil:
		return err
	case listed == 0: // the destination may be new
		return errUnstored
	case listed == len(pack.Copies) && !j.isPackDue(pack):
		return nil
	}

	var sealed [len(pack.Copies)][]byte
	for i, id := range pack.Copies {
		if sealed[i], err = readCopy(ctx, j.packs.copies.Store, dir, id); err != nil {
			return err
		}
	}
	// The throttle sleeps in proportion to the time worked. Restart it, so that these reads do not count.
	j.advanceBlob(0)

	sound := slices.IndexFunc(sealed[:], func(data []byte) bool { return data != nil })
	if sound < 0 {
		j.packs.damaged += len(sealed)
		j.blobs.recheck = append(j.blobs.recheck, pack.Copies[:]...)
		return errUnstored
	}

	err = j.packs.packer.Prove(s, after, pack, sound, sealed[sound], func() error { return j.throttle.pause(ctx) })
	if errors.Is(err, archive.ErrUnpackable) { // the cache is wrong
		return errUnstored
	}
	if err != nil || sealed[1-sound] != nil {
		return err
	}

	j.packs.damaged++
	twin, err := pack.Twin(sound, sealed[sound])
	if err != nil {
		return err
	}
	return j.writePackCopy(ctx, blobstore.Key{Dir: dir, ID: pack.Copies[1-sound]}, twin)
}

// listedCopies counts the copies of a pack that exist, and have the right size.
func (j *job) listedCopies(ctx context.Context, dir string, pack archive.Pack) (count int, err error) {
	for _, id := range pack.Copies {
		found, err := j.packs.copies.Has(ctx, dir, id, int64(pack.Size))
		if err != nil {
			return 0, err
		}
		if found {
			count++
		}
	}
	return count, nil
}

// buildPack builds the pack with an index, puts it into the cache, and writes the copies that the
// destination lacks. After a restore, or without the cache, it has them already.
func (j *job) buildPack(ctx context.Context, s store.Stream, after archive.Position, index int) error {
	pack, sealed, err := j.packs.packer.Build(ctx, j.Source, s, after, func() error { return j.throttle.pause(ctx) })
	if err != nil {
		return err
	}

	copies := j.packs.copies
	dir := blobstore.StreamOf(s).Dir()
	trusted := blobstore.PropertiesOf(copies.Store).MeteredReads && !j.isPackDue(pack)
	for i, id := range pack.Copies {
		found, err := copies.Has(ctx, dir, id, int64(pack.Size))
		if err != nil {
			return err
		}
		if found && (trusted || checkCopy(ctx, copies.Store, dir, id) == nil) {
			continue
		}

		if err := j.writePackCopy(ctx, blobstore.Key{Dir: dir, ID: id}, sealed[i]); err != nil {
			return err
		}
	}

	j.packs.cache.put(dir, index, pack)
	return nil
}

// writePackCopy returns errUnstored if a retention lock protects a damaged copy.
func (j *job) writePackCopy(ctx context.Context, key blobstore.Key, sealed []byte) error {
	defer j.advanceBlob(0) // or the next pause would be a multiple of the upload

	if blobstore.PropertiesOf(j.packs.copies.Store).OnDisk {
		if err := j.budget.take(len(sealed)); err != nil {
			return err
		}
	}

	err := j.writeCopy(ctx, j.packs.copies, key, sealed)
	if bucket.Retained(err) {
		j.blobs.keepDamagedCopy(key.ID)
		return errUnstored
	}
	return err
}

// readCopy is like checkCopy, but returns the content. That is nil if the copy is not sound.
func readCopy(ctx context.Context, copies blobstore.Store, dir string, id protocol.BlobID) ([]byte, error) {
	var content bytes.Buffer
	err := copyTo(ctx, &content, copies, dir, id)
	switch {
	case err == nil:
		return content.Bytes(), nil
	case ctx.Err() != nil || errors.Is(err, bucket.ErrUnreachable):
		return nil, fmt.Errorf("rereading a pack: %w", err)
	}
	return nil, nil
}
