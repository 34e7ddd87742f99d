package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/admin"
	"hearth/internal/appstate"
	"hearth/internal/cause"
	"hearth/relay/archive"
	"hearth/relay/backup"
	"hearth/relay/durable"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/hooks"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// losslessSuffix ends the name of the ready folder of a repair that has lost nothing.
const losslessSuffix = "-lossless"

// repairJob is a restore whose data comes from the damaged database. Its three passes verify that
// database, copy it, and verify the copy.
type repairJob struct {
	RestoreJob
	path    string // of the damaged database
	sources iter.Seq[backup.RepairSource]
	report  admin.DatabaseRepair
}

// Repair replaces a damaged database in dir with one that is built from its readable rows and the
// backups. The caller holds the lock on dir. After a crash, [FinishRestore] completes or discards
// the repair.
func Repair(ctx context.Context, dir string, backups iter.Seq[backup.RepairSource], request admin.DatabaseRepairRequest) (admin.DatabaseRepair, error) {
	path, err := datadir.FindDatabase(dir)
	if err != nil {
		return admin.DatabaseRepair{}, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return admin.DatabaseRepair{}, err
	}

	r := &repairJob{path: path, sources: backups}
	r.RestoreJob = RestoreJob{dir: dir, name: uniqueName(dir, time.Now()), size: uint64(info.Size()), backup: Backup{Progress: request.Progress}}
	v, err := r.verifyFile(ctx, path)
	switch {
	case err == nil:
		return admin.DatabaseRepair{Intact: true, Streams: v.Streams, Entries: v.Entries}, nil
	case ctx.Err() != nil:
		return admin.DatabaseRepair{}, ctx.Err()
	case cause.Has[*sqlite.NewerError](err), errors.Is(err, fs.ErrPermission):
		return admin.DatabaseRepair{}, err
	}

	err = r.stageRepair(ctx)
	if isDiskFull(err) {
		err = fmt.Errorf("nothing was changed, because the disk needs room for a copy of the database: %w", err)
	}
	if err == nil {
		err = r.confirm(ctx, request)
	}
	if err != nil {
		return r.report, errors.Join(err, removeStaged(dir))
	}

	err = r.commitRepair()
	return r.report, err
}

// isDiskFull reports whether SQLite or a file operation has run out of space.
func isDiskFull(err error) bool {
	return cause.Has[*store.FullError](err) || errors.Is(err, syscall.ENOSPC)
}

// verifyFile returns an error unless the database at path is sound, and has keys and hooks that
// let a relay start.
func (r *repairJob) verifyFile(ctx context.Context, path string) (store.Verified, error) {
	db, err := sqlite.OpenReader(path)
	if err != nil {
		return store.Verified{}, err
	}
	defer db.Close()

	v, err := db.Verify(ctx, store.Verify{Workers: runtime.GOMAXPROCS(0), Progress: func(done, total uint64) {
		r.reportProgress(uint64(float64(r.size) * float64(done) / float64(max(total, 1))))
	}})
	switch {
	case err != nil:
		return v, err
	case len(v.Damaged) > 0:
		return v, fmt.Errorf("stream %q, position %d: %s", v.Damaged[0].Name, v.Damaged[0].Seq, v.Damaged[0].Reason)
	case len(v.Faults) > 0:
		return v, errors.New(v.Faults[0])
	}

	if _, err := db.AccessKeys(ctx); err != nil {
		return v, err
	}
	stored, err := db.Hooks(ctx)
	if err != nil {
		return v, err
	}
	_, err = hooks.Describe(stored)
	return v, err
}

func validHook(h store.Hook) bool {
	_, err := hooks.Describe([]store.Hook{h})
	return err == nil
}

// stageRepair builds and verifies the new database in the staging folder.
func (r *repairJob) stageRepair(ctx context.Context) error {
	if err := durable.MakeFolder(r.stagingDir()); err != nil {
		return err
	}
	staged, err := r.stagingPath(datadir.DatabaseFile)
	if err != nil {
		return err
	}

	live := OpenBlobs(r.dir, nil)
	defer live.Close()
	r.blobs.local = live.Store

	r.passes++
	entries := &savedFile{path: filepath.Join(r.stagingDir(), savedEntriesFile)}
	rules := &savedFile{path: filepath.Join(r.stagingDir(), savedRulesFile)}
	r.report, err = sqlite.Repair{
		From:      r.path,
		To:        staged,
		Backups:   r.readers(ctx),
		BlobSizes: r.blobLister(ctx),
		ValidHook: validHook,
		Entries:   entries,
		Rules:     rules,
		Progress:  r.reportProgress,
	}.Run(ctx)
	entriesErr := entries.close()
	rulesErr := rules.close()
	if err := errors.Join(err, entriesErr, rulesErr); err != nil {
		return err
	}

	r.passes++
	v, err := r.verifyFile(ctx, staged)
	if err == nil && v.Entries != r.report.Entries {
		err = fmt.Errorf("it has %d entries instead of %d", v.Entries, r.report.Entries)
	}
	if err != nil {
		return fmt.Errorf("nothing was changed, because the new database could not be verified; check the disk, or restore a backup: %w", err)
	}

	if err := r.protectBlobs(ctx, staged); err != nil {
		return err
	}
	return durable.SyncFolder(r.stagingDir())
}

// backupReader passes the records of a backup to visit, and verifies it.
type backupReader = func(visit func(archive.Record) error) (sqlite.RepairBackup, error)

func (r *repairJob) readers(ctx context.Context) iter.Seq2[string, backupReader] {
	return func(yield func(string, backupReader) bool) {
		if r.sources == nil {
			return
		}

		for source := range r.sources {
			read := func(visit func(archive.Record) error) (sqlite.RepairBackup, error) {
				return readSource(ctx, source, visit)
			}
			if !yield(source.Location, read) {
				return
			}
		}
	}
}

func readSource(ctx context.Context, source backup.RepairSource, visit func(archive.Record) error) (b sqlite.RepairBackup, err error) {
	in, err := source.Open(ctx)
	if err != nil {
		return b, err
	}
	defer in.Close()

	b.Manifest = in.Manifest()
	in.Salvage() // a damaged blob must not hide the entries behind it
	contents, err := in.Prove(ctx, visit)
	if err != nil {
		return b, err
	}

	keyDiff, err := diffKeys(contents.Files, nil)
	if err != nil {
		return b, err
	}
	hookDiff, err := diffHooks(contents.Files, nil)

	b.Lineage = contents.Lineage()
	b.Keys = keyDiff.keys
	b.Hooks = hookDiff.hooks
	return b, err
}

// confirm returns nil if the repair loses nothing, or only what the owner accepts.
func (r *repairJob) confirm(ctx context.Context, request admin.DatabaseRepairRequest) error {
	only := request.Only
	for _, cut := range r.report.Cut {
		if only.Name != "" && (cut.Space != only.Space || cut.Stream != only.Name) {
			return admin.ErrOtherStreams
		}
	}

	accepted := !r.report.Loses()
	if !accepted && request.AcceptLoss != nil {
		accepted = request.AcceptLoss(r.report)
	}
	if !accepted {
		return admin.ErrRepairLoses
	}
	return ctx.Err()
}

// commitRepair renames the staging folder, which is the commit point, and swaps its files in.
func (r *repairJob) commitRepair() error {
	ready := filepath.Join(r.dir, readyPrefix+r.name)
	if !r.report.Loses() {
		ready += losslessSuffix
	}
	if err := robustio.Rename(r.stagingDir(), ready); err != nil {
		return errors.Join(err, removeStaged(r.dir))
	}

	aside, err := FinishRestore(r.dir)
	if err != nil {
		return fmt.Errorf("the repaired database is not in place yet, and the next start tries again: %w", err)
	}

	r.report.Aside = aside
	r.report.EntriesFile = existingFile(aside, savedEntriesFile)
	r.report.RulesFile = existingFile(aside, savedRulesFile)
	_ = appstate.Remove(filepath.Join(r.dir, datadir.SuspectsFile)) // otherwise the next start verifies them again
	return nil
}
