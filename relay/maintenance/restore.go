package maintenance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// RestorePasses is the number of equal parts of a restore's progress. Preparing is the first.
const RestorePasses = 3

// Backup is the source of a restore.
type Backup struct {
	File       *os.File
	Identities []byte                   // decrypt the file
	Progress   func(done, total uint64) // may be nil

	// AsCaller calls read with the rights to read the blobs beside the file.
	AsCaller func(read func() error) error

	// Packs reads the entries beside the file.
	Packs *backup.PackSource

	// Blobs is set for a backup from a bucket. Force accepts that some turn out to be corrupt.
	Blobs blobstore.Store
	Force bool
}

// RestoreJob is a verified backup that is ready to replace a relay's data.
type RestoreJob struct {
	Contents   backup.Contents
	Encrypted  bool
	Streams    []StreamDiff // sorted by space and name
	Keys       KeyDiff
	Hooks      HookDiff
	Rules      RestoredRules
	Unreadable error // set if the current data could not be read for comparison

	LackingBlobs []store.Ref // streams with blobs that neither the backup nor the relay has
	UnreadBlobs  bool        // preparing has not read the content of some blobs beside the file

	OmittedSettings []string // paths of the backup's settings that do not apply
	UnreadSettings  string   // the file that gets the backup's settings unchanged, if they are not text

	settings []byte // the new settings file; nil keeps the existing one

	dir    string
	backup Backup
	blobs  blobRestore
	erased map[store.Ref]time.Time // blocked names of the current data, which stay blocked
	name   string                  // suffix of the restore's folders
	size   uint64                  // of the expanded file and the blobs beside it; each of the three passes counts this much progress
	passes uint64                  // completed passes
	done   uint64                  // progress so far
}

// PrepareRestore verifies a backup and compares it with the data in dir, which need not
// exist. It changes nothing. The caller must close the job.
func PrepareRestore(ctx context.Context, dir string, b Backup) (*RestoreJob, error) {
	if err := datafolder.CheckLinks(dir); err != nil {
		return nil, err
	}
	current := openCurrent(ctx, filepath.Join(dir, datafolder.DatabaseFile))
	r, err := prepareRestore(ctx, dir, current, b)
	return r, errors.Join(err, current.close())
}

// PreviewRestore is like PrepareRestore for the data of a running relay. It uses the
// relay's reader, because closing a second descriptor of the database would release the
// process's file locks. The job must not be applied.
func PreviewRestore(ctx context.Context, dir string, live *sqlite.Reader, b Backup) (*RestoreJob, error) {
	current := &currentData{reader: live}
	current.unreadable = current.listStreams(ctx)
	return prepareRestore(ctx, dir, current, b)
}

func prepareRestore(ctx context.Context, dir string, current *currentData, b Backup) (*RestoreJob, error) {
	info, err := b.File.Stat()
	if err != nil {
		return nil, err
	}

	r := &RestoreJob{
		Unreadable: current.unreadable,
		dir:        dir,
		backup:     b,
		blobs:      blobRestore{actions: make(map[blobstore.Key]blobAction), names: make(map[string]store.Ref), seen: make(map[string]bool)},
		name:       uniqueName(dir, time.Now()),
		size:       uint64(info.Size()),
	}
	r.blobs.inBackup = blobstore.NewListing(b.Blobs)
	for _, s := range current.streams {
		r.blobs.names[blobstore.StreamOf(s).Dir()] = s.Ref
	}

	if err := r.chooseStore(ctx, current); err != nil {
		return nil, err
	}

	if err := r.verify(ctx, current); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Apply stages the backup and swaps it in. It returns the folder that holds the
// old data, if any. The caller holds the lock on the data folder.
func (r *RestoreJob) Apply(ctx context.Context) (aside string, err error) {
	if err := r.stage(ctx); err != nil {
		return "", errors.Join(err, removeStaged(r.dir), r.removeAddedBlobs(ctx))
	}
	return r.commit()
}

// commit renames the staging folder, which is the commit point, and swaps its files in.
func (r *RestoreJob) commit() (aside string, err error) {
	ready := filepath.Join(r.dir, readyPrefix+r.name)
	if err := robustio.Rename(r.stagingDir(), ready); err != nil {
		return "", err
	}
	return FinishRestore(r.dir)
}

// reportProgress reports the bytes processed in the current pass.
func (r *RestoreJob) reportProgress(bytes uint64) {
	if r.backup.Progress != nil {
		r.done = max(r.done, r.passes*r.size+min(bytes, r.size))
		r.backup.Progress(r.done, RestorePasses*r.size)
	}
}

// verify reads the whole backup and compares it with the current data.
func (r *RestoreJob) verify(ctx context.Context, current *currentData) error {
	in, err := r.newReader()
	if err != nil {
		return err
	}

	m := in.Manifest()
	if m.Compressed {
		r.size = max(r.size, m.EntryBytes)
	}
	if m.Incremental {
		r.size += m.BlobBytes
	}

	var c comparison
	var bytes uint64
	r.Encrypted = in.Encrypted
	r.Contents, err = in.Prove(ctx, func(record archive.Record) error {
		if record.File != nil && record.File.Name == datafolder.SettingsFile && !r.hasSettings() {
			if err := r.useSettings(ctx, record.File.Data); err != nil {
				return err
			}
		}
		if record.Automation != nil {
			r.Rules.add(*record.Automation)
		}
		if record.Segment != nil {
			bytes += uint64(record.Segment.Bytes)
			r.reportProgress(bytes)
		}
		if record.Blob != nil {
			bytes += uint64(record.Blob.Size)
			r.reportProgress(bytes)
			return r.planBlob(ctx, current, c.streams[len(c.streams)-1], *record.Blob)
		}
		return current.observe(&c, record)
	})
	if err != nil {
		return err
	}

	var keys []store.AccessKey
	var hooks []store.Hook
	if current.reader != nil {
		keys, err = current.reader.AccessKeys(ctx)
		r.Unreadable = cmp.Or(r.Unreadable, err)
		r.erased, err = current.reader.ErasedNames(ctx)
		r.Unreadable = cmp.Or(r.Unreadable, err)
		hooks, err = current.reader.Hooks(ctx)
		r.Unreadable = cmp.Or(r.Unreadable, err)
		r.Rules.replacedRules, _, _ = current.reader.Rules(ctx, "") // they only add names to a warning
	}

	if r.Keys, err = diffKeys(r.Contents.Files, keys); err != nil {
		return err
	}

	if r.Hooks, err = diffHooks(r.Contents.Files, hooks); err != nil {
		return err
	}

	r.planSettings(current)
	r.Rules.hold = r.needsHold()

	r.Streams, err = current.diff(ctx, c)
	r.passes++
	return err
}

// stage builds and verifies the new data in the staging folder.
func (r *RestoreJob) stage(ctx context.Context) error {
	if err := removeStaged(r.dir); err != nil {
		return err
	}

	if err := durable.MakeFolder(r.stagingDir()); err != nil {
		return err
	}

	path, err := r.stagingPath(datafolder.DatabaseFile)
	if err != nil {
		return err
	}

	if err := r.prepareBlobs(ctx); err != nil {
		return err
	}

	if err := r.fetchBlobs(ctx); err != nil {
		return err
	}

	if err := r.load(ctx, path); err != nil {
		return err
	}

	if err := r.stageAdopted(ctx); err != nil {
		return err
	}

	r.passes++

	if err := r.verifyStaged(ctx, path); err != nil {
		return err
	}

	r.Rules.restored = clock.Now()
	if err := datafolder.RecordRestore(r.stagingDir(), r.Rules.restored, r.Rules.hold); err != nil {
		return err
	}

	return r.stageFiles()
}

// verifyStaged reads the new database back and compares it with the backup.
func (r *RestoreJob) verifyStaged(ctx context.Context, path string) error {
	v, err := verifyDatabase(ctx, path, func(done, total uint64) {
		r.reportProgress(uint64(float64(r.size) * float64(done) / float64(max(total, 1))))
	})
	if err != nil {
		return err
	}

	if !v.Sound() || v.Streams != len(r.Contents.Streams) || v.Entries != r.Contents.Entries() {
		return fmt.Errorf("the data restored to %s does not match the backup: check the disk", path)
	}
	return nil
}

// verifyDatabase reads a staged database back. progress may be nil.
func verifyDatabase(ctx context.Context, path string, progress func(done, total uint64)) (store.Verified, error) {
	staged, err := sqlite.OpenReader(path)
	if err != nil {
		return store.Verified{}, err
	}

	v, err := staged.Verify(ctx, store.Verify{Workers: runtime.GOMAXPROCS(0), Progress: progress})
	closeErr := staged.Close()
	return v, errors.Join(err, closeErr)
}

// load fills the new database.
func (r *RestoreJob) load(ctx context.Context, path string) (err error) {
	in, err := r.newReader() // this second read verifies the file again
	if err != nil {
		return err
	}

	loader, err := sqlite.Load(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, loader.Close()) }()

	if err := loader.AccessKeys(r.Keys.toStore); err != nil {
		return err
	}

	if err := loader.Hooks(r.Hooks.toStore); err != nil {
		return err
	}

	if err := loader.ErasedNames(r.erased); err != nil {
		return err
	}

	if err := loader.Lineage(r.Contents.Lineage()); err != nil {
		return err
	}

	var last *store.Stream
	var blobs []blobstore.Blob // of last
	var blobsEnabled bool
	end := func() error {
		if last == nil {
			return nil
		}
		if err := loader.End(*last); err != nil {
			return err
		}

		adopted, err := r.adopt(ctx, blobstore.StreamOf(*last).Dir(), blobs)
		if err != nil || !blobsEnabled && len(adopted) == 0 {
			return err
		}
		return loader.Blobs(append(blobs, adopted...)...)
	}

	var bytes uint64
	var space string // of the latest stream, which precedes its runs
	for {
		record, err := in.Next()
		if errors.Is(err, io.EOF) {
			return end()
		}

		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}

		switch {
		case record.Type != nil:
			err = loader.Type(*record.Type)
		case record.Command != nil:
			err = loader.Command(*record.Command)
		case record.Automation != nil:
			if err := end(); err != nil {
				return err
			}
			last = nil
			r.Rules.unblock(record.Automation.Run, space)
			err = loader.Automation(*record.Automation)
		case record.Stream != nil:
			if err := end(); err != nil {
				return err
			}
			last = record.Stream
			space = last.Space
			blobs = nil
			blobsEnabled = record.BlobsEnabled
			r.blobs.names[blobstore.StreamOf(*last).Dir()] = last.Ref
			err = loader.Stream(*last)
		case record.Blob != nil:
			var b blobstore.Blob
			b, err = r.loadBlob(ctx, *last, *record.Blob)
			blobs = append(blobs, b)
			bytes += uint64(b.Size)
			r.reportProgress(bytes)
		case record.Segment != nil:
			err = loader.Segment(*record.Segment, record.Keyed)
			bytes += uint64(record.Segment.Bytes)
			r.reportProgress(bytes)
		}
		if err != nil {
			return err
		}
	}
}

// stageFiles stages the identity key, the CA and the settings.
func (r *RestoreJob) stageFiles() error {
	for _, f := range r.Contents.Files {
		switch f.Name {
		case datafolder.IdentityFile:
			if id, err := access.RelayID(r.dir); err == nil && id == r.Contents.Relay {
				continue // already in place
			}
		case datafolder.CAFile:
		case datafolder.SettingsFile:
			if r.settings == nil {
				continue
			}
			f.Name = cmp.Or(r.UnreadSettings, f.Name)
			f.Data = r.settings
		default:
			continue // from a newer version; never write unknown files
		}

		path, err := r.stagingPath(f.Name)
		if err != nil {
			return err
		}

		if err := durable.WriteFile(path, f.Data); err != nil {
			return err
		}
	}

	id, err := access.RelayID(r.stagingDir())
	if err == nil && id != "" && id != r.Contents.Relay {
		err = &archive.CorruptError{Reason: "its identity key belongs to a different relay"}
	}
	if err == nil {
		err = r.stageAcceptedID(id)
	}

	syncErr := durable.SyncFolder(r.stagingDir())
	return errors.Join(err, syncErr)
}

// stageAcceptedID accepts the identity that the relay has after the restore. id is the ID of the
// staged key, or "" if the current key stays.
func (r *RestoreJob) stageAcceptedID(id string) error {
	if id == "" {
		id, _ = access.RelayID(r.dir) // without a usable key, the next start adopts a new key
	}
	if id == access.AcceptedID(r.dir) {
		return nil
	}
	return access.AcceptID(r.stagingDir(), id)
}
