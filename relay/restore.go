package relay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/archive"
	"hearth/relay/backup"
	"hearth/relay/durable"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Restore describes a restore from the backup in File.
type Restore struct {
	File string

	// Identities is the content of an age identity file that decrypts the backup.
	Identities []byte

	// Force allows replacing data that is not in the backup. The old data is moved aside.
	Force bool

	// Progress, if not nil, receives progress updates.
	Progress func(done, total uint64)
}

// Restored is the result of a restore.
type Restored struct {
	Made    time.Time // when the backup was made
	Streams []RestoredStream
	Lacking []string // streams omitted from the backup because they were corrupt

	// Aside is the folder that holds the previous data, or "" if there was none.
	Aside string

	ID    string // the relay ID now; empty if the next start generates one
	OldID string // the previous relay ID, if any
}

// Run restores the backup into the data folder dir, creating it if needed. It verifies
// and stages the backup before it replaces anything, so a crash leaves either the old or
// the new data.
//
// Errors include [*archive.DamagedError], [*backup.LockedError], [*NewerError],
// [*InUseError], [*FolderError], and file system and context errors.
func (o Restore) Run(ctx context.Context, dir string) (done Restored, err error) {
	var lock *flock.Flock
	if _, err := os.Stat(dir); err == nil { // a missing folder is created only for a valid backup
		if lock, err = openFolder(ctx, dir); err != nil {
			return Restored{}, err
		}
	}
	defer func() {
		if lock != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	if lock != nil {
		if _, err := finishRestore(dir); err != nil {
			return Restored{}, err
		}
	}
	r, err := o.begin(ctx, dir)
	if err != nil {
		return Restored{}, err
	}
	if err := r.verify(ctx); err != nil {
		return Restored{}, errors.Join(err, r.live.close())
	}
	if err := errors.Join(r.allowed(), r.live.close()); err != nil {
		return Restored{}, err
	}
	if lock == nil {
		if lock, err = openFolder(ctx, dir); err != nil {
			return Restored{}, err
		}
	}
	if err := r.stage(ctx); err != nil {
		return Restored{}, errors.Join(err, os.RemoveAll(r.stagingDir()))
	}
	return r.replace()
}

// restoring is a restore under way.
type restoring struct {
	Restore
	dir      string
	name     string // of this restore: the time at which it began, and a number if need be
	live     *currentData
	contents backup.Contents
	streams  []RestoredStream
	size     uint64 // of the file, the measure of each of the three walks through it
	passes   uint64 // walks that are over
}

// begin looks at what is there.
func (o Restore) begin(ctx context.Context, dir string) (*restoring, error) {
	info, err := os.Stat(o.File)
	if err != nil {
		return nil, err
	}
	return &restoring{
		Restore: o, dir: dir, name: uniqueName(dir, time.Now()), size: uint64(info.Size()),
		live: openCurrent(ctx, filepath.Join(dir, databaseFile)),
	}, nil
}

// reportProgress reports the bytes processed in the current pass.
func (r *restoring) reportProgress(bytes uint64) {
	if r.Progress != nil {
		r.Progress(r.passes*r.size+min(bytes, r.size), 3*r.size)
	}
}

// verify reads the whole backup and compares it with the current data.
func (r *restoring) verify(ctx context.Context) error {
	in, err := backup.Open(r.File, r.Identities)
	if err != nil {
		return err
	}
	defer in.Close()
	var c comparison
	var bytes uint64
	r.contents, err = in.Prove(ctx, func(record archive.Record) error {
		if record.Run != nil {
			bytes += uint64(record.Run.Bytes)
			r.reportProgress(bytes)
		}
		return r.live.observe(ctx, &c, record)
	})
	if err != nil {
		return err
	}
	r.streams, err = r.live.diff(ctx, c)
	r.passes++
	return err
}

// allowed says whether what is there may be replaced.
func (r *restoring) allowed() error {
	if r.Force {
		return nil
	}
	if r.live.unreadable != nil {
		return &NewerError{Dir: r.dir, Unreadable: r.live.unreadable}
	}
	for _, s := range r.streams {
		if s.Lost() {
			return &NewerError{Dir: r.dir, Streams: r.streams}
		}
	}
	return nil
}

// stage builds and verifies the new data in the staging folder.
func (r *restoring) stage(ctx context.Context) error {
	if err := removeStaged(r.dir); err != nil {
		return err
	}
	if err := durable.MakeFolder(r.stagingDir()); err != nil {
		return err
	}
	path := filepath.Join(r.stagingDir(), databaseFile)
	if err := r.load(ctx, path); err != nil {
		return err
	}
	r.passes++
	staged, err := sqlite.OpenReader(path)
	if err != nil {
		return err
	}
	v, err := staged.Verify(ctx, store.Verify{Workers: runtime.GOMAXPROCS(0), Progress: func(done, total uint64) {
		r.reportProgress(uint64(float64(r.size) * float64(done) / float64(max(total, 1))))
	}})
	if err := errors.Join(err, staged.Close()); err != nil {
		return err
	}
	if !v.Sound() || v.Streams != len(r.contents.Streams) || v.Entries != r.contents.Entries() {
		return fmt.Errorf("the data restored to %s does not match the backup: check the disk", path)
	}
	return r.stageFiles()
}

// load fills the new database.
func (r *restoring) load(ctx context.Context, path string) (err error) {
	in, err := backup.Open(r.File, r.Identities) // this second read verifies the file again
	if err != nil {
		return err
	}
	defer in.Close()
	loader, err := sqlite.Load(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, loader.Close()) }()
	var last *store.Stream
	end := func() error {
		if last == nil {
			return nil
		}
		return loader.End(*last)
	}
	var bytes uint64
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
		case record.Carried != nil:
			if err := end(); err != nil {
				return err
			}
			last = nil
			err = loader.Carried(*record.Carried)
		case record.Stream != nil:
			if err := end(); err != nil {
				return err
			}
			last = record.Stream
			err = loader.Stream(*last)
		case record.Run != nil:
			err = loader.Run(*record.Run, record.Keyed)
			bytes += uint64(record.Run.Bytes)
			r.reportProgress(bytes)
		}
		if err != nil {
			return err
		}
	}
}

// stageFiles stages the identity key and the settings. Existing settings are kept,
// because they are specific to the machine.
func (r *restoring) stageFiles() error {
	for _, f := range r.contents.Files {
		switch f.Name {
		case identityFile:
			if id, err := idIn(r.dir); err == nil && id == r.contents.Relay {
				continue // already in place
			}
		case settingsFile:
			if _, err := os.Lstat(filepath.Join(r.dir, settingsFile)); !errors.Is(err, fs.ErrNotExist) {
				continue
			}
		default:
			continue // from a newer version; never write unknown files
		}
		if err := durable.WriteFile(filepath.Join(r.stagingDir(), f.Name), f.Data); err != nil {
			return err
		}
	}
	id, err := idIn(r.stagingDir())
	if err == nil && id != "" && id != r.contents.Relay {
		err = &archive.DamagedError{Reason: "its identity key belongs to a different relay"}
	}
	return errors.Join(err, durable.SyncFolder(r.stagingDir()))
}

// replace puts the new data into the place of the old.
func (r *restoring) replace() (Restored, error) {
	done := Restored{Made: r.contents.Made, Streams: r.streams, Lacking: r.contents.Lacking}
	var err error
	if done.OldID, err = idIn(r.dir); err != nil {
		done.OldID = "" // the old key may be what is damaged
	}
	if err := os.Rename(r.stagingDir(), filepath.Join(r.dir, readyPrefix+r.name)); err != nil {
		return Restored{}, err
	}
	if done.Aside, err = finishRestore(r.dir); err != nil {
		return Restored{}, err
	}
	done.ID, err = idIn(r.dir)
	return done, err
}

// linkAt returns the link at a position in a segment.
func linkAt(segment store.Run, seq uint64) (protocol.Link, error) {
	for e, err := range (store.Page{Wire: [][]byte{segment.Wire}}).All() {
		if err != nil || e.Seq == seq {
			return e.Link, err
		}
	}
	return protocol.Link{}, fmt.Errorf("segment has no entry %d", seq)
}
