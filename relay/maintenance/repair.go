package maintenance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/automation/rules"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// losslessSuffix ends the name of the ready folder of a repair that has lost nothing.
const losslessSuffix = "-lossless"

// repairJob is a restore whose data comes from the damaged database. Its three passes verify that
// database, copy it, and verify the copy.
type repairJob struct {
	RestoreJob
	damagedPath string
	sources     iter.Seq[backup.RepairSource]
	request     admin.DatabaseRepairRequest
	report      admin.DatabaseRepair

	damagedBackups []string                 // have lost copies of packs
	definitions    []admin.SavedDefinitions // with the names of their files in the staging folder
}

// Repair replaces a damaged database in dir with one that is built from its readable rows and the
// backups. The caller holds the lock on dir. After a crash, [FinishRestore] completes or discards
// the repair.
func Repair(ctx context.Context, dir string, backups iter.Seq[backup.RepairSource], request admin.DatabaseRepairRequest) (admin.DatabaseRepair, error) {
	path, err := datafolder.FindDatabase(dir)
	if err != nil {
		return admin.DatabaseRepair{}, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return admin.DatabaseRepair{}, err
	}

	r := &repairJob{damagedPath: path, sources: backups, request: request}
	r.RestoreJob = RestoreJob{dir: dir, name: uniqueName(dir, time.Now()), size: uint64(info.Size()), backup: Backup{Progress: request.Progress}}
	v, err := r.verifyFile(ctx, path)
	sound := err == nil
	intact := admin.DatabaseRepair{Intact: true, Streams: v.Streams, Entries: v.Entries}
	switch {
	case sound && !r.lacksRevocation(ctx):
		return intact, nil
	case ctx.Err() != nil:
		return admin.DatabaseRepair{}, ctx.Err()
	case cause.Has[*sqlite.NewerError](err), errors.Is(err, fs.ErrPermission):
		return admin.DatabaseRepair{}, err
	}

	err = r.stageRepair(ctx)
	if durable.DiskFull(err) || cause.Has[*store.FullError](err) {
		err = fmt.Errorf("nothing was changed, because the disk needs room for a copy of the database: %w", err)
	}
	if err == nil && sound && len(r.report.KeysRevokedAgain)+len(r.report.DeletedAgain) == 0 {
		return intact, removeStaged(dir) // the database does not continue that backup
	}
	if err == nil {
		err = r.confirm(ctx)
	}
	if err != nil {
		return r.report, errors.Join(err, removeStaged(dir))
	}

	err = r.commitRepair()
	return r.report, err
}

// verifyFile returns an error unless the database at path is sound, and has keys, hooks and rules
// that a relay can load.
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

	rules, _, err := db.Rules(ctx, "")
	if err != nil {
		return v, err
	}
	if i := slices.IndexFunc(rules, func(r store.Rule) bool { return !json.Valid(r.Spec) }); i >= 0 {
		return v, fmt.Errorf("rule %q is not valid JSON", rules[i].Name)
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
	staged, err := r.stagingPath(datafolder.DatabaseFile)
	if err != nil {
		return err
	}

	live := OpenBlobs(r.dir, nil)
	defer live.Close()
	r.blobs.local = live.Store

	r.passes++
	entries := &savedFile{path: filepath.Join(r.stagingDir(), savedEntriesFile)}
	var definitions bytes.Buffer
	r.report, err = sqlite.Repair{
		From:      r.damagedPath,
		To:        staged,
		Backups:   r.readers(ctx),
		BlobSizes: r.blobLister(ctx),
		FiresEnds: firesEnds,
		ValidHook: validHook,
		Entries:   entries,
		Rules:     &definitions,
		Only:      store.Ref(r.request.Only),
		Progress:  r.reportProgress,
	}.Run(ctx)
	r.report.Places = r.request.Places
	r.report.DamagedBackups = r.damagedBackups
	if cause.Has[*store.NotFoundError](err) {
		err = admin.ErrNotFound
	}
	if err := errors.Join(err, entries.close()); err != nil {
		return err
	}

	if err := r.stageDefinitions(&definitions); err != nil {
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

// confirm returns nil if the repair loses nothing, or only what the owner accepts.
func (r *repairJob) confirm(ctx context.Context) error {
	accepted := !r.report.Loses()
	if !accepted && r.request.AcceptLoss != nil {
		accepted = r.request.AcceptLoss(r.report)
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
	for _, d := range r.definitions {
		d.File = filepath.Join(aside, d.File)
		d.Command = addCommand(r.dir, d)
		r.report.Definitions = append(r.report.Definitions, d)
	}

	_ = appstate.Remove(filepath.Join(r.dir, datafolder.SuspectsFile)) // otherwise the next start verifies them again
	return nil
}

func firesEnds(spec []byte) bool {
	rule, err := rules.Parse(spec)
	return err == nil && rule.FiresEnds() // an invalid rule does not run
}
