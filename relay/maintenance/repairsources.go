package maintenance

import (
	"bytes"
	"context"
	"iter"
	"math"
	"slices"

	"hearth/internal/bucket"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/sqlite"
)

// backupReader passes the records of a backup to visit, and verifies it.
type backupReader = func(visit func(archive.Record) error) (sqlite.RepairBackup, error)

// readers yields the backups of all places, newest first. A renamed file and a place that cannot be
// listed come before them, because they may be newer than any.
func (r *repairJob) readers(ctx context.Context) iter.Seq2[string, backupReader] {
	return func(yield func(string, backupReader) bool) {
		if r.sources == nil {
			return
		}

		for _, source := range slices.SortedStableFunc(r.sources, compareSources) {
			read := func(visit func(archive.Record) error) (sqlite.RepairBackup, error) {
				return r.readSource(ctx, source, visit)
			}
			if !yield(source.Location, read) {
				return
			}
		}
	}
}

func compareSources(a, b backup.RepairSource) int {
	if a.Made.IsZero() || b.Made.IsZero() {
		return a.Made.Compare(b.Made)
	}
	return b.Made.Compare(a.Made)
}

func (r *repairJob) readSource(ctx context.Context, source backup.RepairSource, visit func(archive.Record) error) (b sqlite.RepairBackup, err error) {
	in, err := source.Open(ctx)
	if err != nil {
		return b, err
	}
	defer in.Close()
	defer func() { r.noteDamagedPacks(source, in.DamagedPacks()) }()

	b.Manifest = in.Manifest()
	b.Undated = source.Made.IsZero()
	b.Guest = source.Guest
	in.Salvage() // a damaged blob must not hide the entries behind it
	contents, err := in.Prove(ctx, visit)
	if err != nil {
		return b, err
	}

	b.Lacking = contents.Lacking // now with the streams that have lost a pack

	keyDiff, err := diffKeys(contents.Files, nil)
	if err != nil {
		return b, err
	}
	hookDiff, err := diffHooks(contents.Files, nil)
	b.Keys = keyDiff.toStore
	b.Hooks = hookDiff.toStore

	// A backup that omits corrupt streams has no known position, so only an open timeline includes it.
	contents.Lacking = nil
	b.Lineage = contents.Lineage()
	if len(b.Lacking) > 0 && len(b.Lineage) > 0 {
		b.Lineage[len(b.Lineage)-1].End = math.MaxInt64
	}
	return b, err
}

// noteDamagedPacks makes the next backup mend the copies that a source has lost.
func (r *repairJob) noteDamagedPacks(source backup.RepairSource, copies []protocol.BlobID) {
	if len(copies) == 0 || slices.Contains(r.damagedBackups, source.Location) {
		return
	}

	r.damagedBackups = append(r.damagedBackups, source.Location)
	_ = source.ReportToStopped(r.dir, copies) // the report advises --reread
}

// lacksRevocation reports whether the newest backup on a disk has removed a key or a hook that is
// active in a sound database. No verification finds a page that has missed such a write.
func (r *repairJob) lacksRevocation(ctx context.Context) bool {
	files := r.newestFiles(ctx)
	if len(files) == 0 {
		return false
	}

	db, err := sqlite.OpenReader(r.damagedPath)
	if err != nil {
		return false
	}
	defer db.Close()

	// The verification has read both tables, and an invalid backup shows nothing.
	keys, _ := db.AccessKeys(ctx)
	hooks, _ := db.Hooks(ctx)
	savedKeys, _ := diffKeys(files, nil)
	savedHooks, _ := diffHooks(files, nil)

	saved := byDigest(savedKeys.toStore)
	revoked := func(k store.AccessKey) bool { return k.Revoked.IsZero() && !saved[string(k.Digest)].Revoked.IsZero() }
	deleted := func(h store.Hook) bool {
		return !h.Deleted() && slices.ContainsFunc(savedHooks.toStore, func(s store.Hook) bool { return s.Deleted() && bytes.Equal(s.Digest, h.Digest) })
	}
	return slices.ContainsFunc(keys, revoked) || slices.ContainsFunc(hooks, deleted)
}

// newestFiles returns the file records at the start of the newest backup on a disk, unverified.
// It passes over the backups of guests.
func (r *repairJob) newestFiles(ctx context.Context) (files []archive.File) {
	if r.sources == nil {
		return nil
	}

	var source backup.RepairSource
	for s := range r.sources {
		if !s.Guest {
			source = s
			break
		}
	}
	if source.Open == nil || bucket.IsURL(source.Location) {
		return nil
	}

	in, err := source.Open(ctx)
	if err != nil {
		return nil
	}
	defer in.Close()

	for {
		record, err := in.Next()
		if err != nil || record.File == nil {
			return files
		}
		files = append(files, *record.File)
	}
}
