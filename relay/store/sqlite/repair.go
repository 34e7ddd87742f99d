package sqlite

import (
	"context"
	"errors"
	"io"
	"iter"
	"os"
	"strings"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/admin"
	"hearth/relay/archive"
	"hearth/relay/durable"
	"hearth/relay/internal/blobstore"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Repair builds a new database from the readable rows of a damaged database, and from backups.
// All fields are required.
type Repair struct {
	From string // the damaged database, which has no writer and stays unchanged
	To   string // the new database

	// Backups yields the name of each backup, newest first, and a function that passes its records
	// to visit and verifies it.
	Backups iter.Seq2[string, func(visit func(archive.Record) error) (RepairBackup, error)]

	// BlobSizes lists a stream's blobs in the store. It is called only if the inventory is damaged.
	// expected reports that the stream is known to have blobs.
	BlobSizes func(s blobstore.Stream, expected bool) (map[protocol.BlobID]int64, error)

	// ValidHook reports whether a relay can start with a hook.
	ValidHook func(store.Hook) bool

	// Entries receives the entries behind each cut, and Rules the lost definitions, as JSON lines.
	Entries, Rules io.Writer

	// Progress receives the bytes of the segments that were copied so far.
	Progress func(bytes uint64)
}

// RepairBackup is what a [Repair] needs from a backup besides its records. After an error, only
// the manifest is used.
type RepairBackup struct {
	archive.Manifest
	Lineage store.Lineage // empty if it is unknown
	Keys    []store.AccessKey
	Hooks   []store.Hook
}

// repairPragmas turn the journal off, because a failed repair discards the file. The commit still syncs it.
var repairPragmas = []string{"PRAGMA journal_mode = OFF", "PRAGMA fullfsync = ON", "PRAGMA temp_store = MEMORY", "PRAGMA cache_size = -16384"}

// repairJob is the state of one repair.
type repairJob struct {
	Repair
	old    *damagedFile
	conn   *connection // to the new database
	stmts  writerStatements
	buffer []byte // for segments
	report admin.DatabaseRepair

	damaged     map[string]bool // the tables that may have lost rows
	lostCommits bool            // the WAL is corrupt
	hasWAL      bool            // the WAL is not empty, so it may hide newer pages of the file
	spaces      map[int64]string
	streams     map[int64]*salvagedStream
	lostRules   []definition

	lineage store.Lineage // empty if it is lost
	backups []*backupPass // the verified backups of this database, newest first
}

// Run creates the new database, and reports what it lacks. The caller verifies it, or deletes it
// after an error. The error wraps [admin.ErrRestoreOnly] if the schema is unreadable.
func (r Repair) Run(ctx context.Context) (_ admin.DatabaseRepair, err error) {
	from, err := durable.Resolve(r.From) // SQLite keeps the WAL beside a link's target
	if err != nil {
		return admin.DatabaseRepair{}, err
	}

	wal, walErr := os.Stat(from + "-wal")
	j := &repairJob{
		Repair:      r,
		buffer:      make([]byte, 0, readChunkSize+maxSegment),
		damaged:     make(map[string]bool),
		lostCommits: verifyWAL(from) != nil,
		hasWAL:      walErr == nil && wal.Size() > 0,
		spaces:      make(map[int64]string),
		streams:     make(map[int64]*salvagedStream),
	}
	j.old, err = openDamaged(from)
	if err != nil {
		return admin.DatabaseRepair{}, err
	}
	defer func() { err = errors.Join(err, j.old.conn.Close()) }()

	err = create(r.To)
	if sqlite.ErrCode(err) == sqlite.ResultIOErrSHMSize { // the index of the WAL could not grow
		return admin.DatabaseRepair{}, &store.FullError{Err: err}
	}
	if err != nil {
		return admin.DatabaseRepair{}, wrapError("creating the new database", err)
	}
	conn, err := connect(r.To, sqlite.OpenReadWrite, repairPragmas)
	if err != nil {
		return admin.DatabaseRepair{}, openError(r.To, err)
	}
	defer func() { err = errors.Join(err, conn.Close()) }()

	j.conn = newConnection(conn, len(migrations))
	j.conn.SetInterrupt(ctx.Done())
	j.old.done = ctx.Done()
	j.old.conn.SetInterrupt(ctx.Done())
	err = j.run()
	if ctx.Err() != nil {
		return admin.DatabaseRepair{}, ctx.Err()
	}
	return j.report, wrapIfError("building the new database", err)
}

func (j *repairJob) run() (err error) {
	defer recoverPrepareError(&err)
	triggers, err := j.begin()
	if err != nil {
		return err
	}

	for _, step := range []func() error{
		j.copyTables, j.readStreams, j.copySegments, j.verifyStreams, j.readLineage,
		j.fillFromBackups, j.recoverIdentities, j.endStreams,
		j.rebuildInventory, j.revokeLostKeys, j.revokeLostHooks,
		j.dropLostRules, j.dropRevivedRuns, j.dropOrphans, j.saveLostDefinitions, j.mendRuns, j.mendProgress,
	} {
		if err := step(); err != nil {
			return err
		}
	}

	j.reportDamagedTables()
	j.reportRollback()
	j.compareWithBackups()
	if err := j.writeLineage(); err != nil {
		return err
	}

	if err := j.execAll(triggers...); err != nil {
		return err
	}
	if err := j.execAll("DROP TABLE patch", "PRAGMA incremental_vacuum", "COMMIT"); err != nil {
		return err
	}
	return enableWAL(j.conn.Conn)
}

// begin starts the only transaction. It drops the triggers, which accept rows only as the writer
// adds them, and returns their definitions.
func (j *repairJob) begin() (triggers []string, err error) {
	schema, err := readSchema(j.conn.Conn)
	if err != nil {
		return nil, err
	}

	statements := []string{"BEGIN", "DELETE FROM timeline", createPatchTable}
	for _, o := range schema {
		if o.kind == "trigger" {
			statements = append(statements, "DROP TRIGGER "+o.name)
			triggers = append(triggers, o.sql)
		}
	}
	if err := j.execAll(statements...); err != nil {
		return nil, err
	}

	j.stmts, err = prepareWriter(j.conn.Conn)
	return triggers, err
}

// exec runs a statement in the new database.
func (j *repairJob) exec(query string, args ...any) error {
	return sqlitex.Execute(j.conn.Conn, query, &sqlitex.ExecOptions{Args: args})
}

func (j *repairJob) execAll(queries ...string) error {
	for _, query := range queries {
		if err := sqlitex.ExecuteTransient(j.conn.Conn, query, nil); err != nil {
			return err
		}
	}
	return nil
}

// each visits the rows of a query in the new database.
func (j *repairJob) each(query string, visit func(*columns) error, args ...any) error {
	return sqlitex.Execute(j.conn.Conn, query, &sqlitex.ExecOptions{Args: args, ResultFunc: func(row *sqlite.Stmt) error {
		return visit(&columns{stmt: row})
	}})
}

// exists reports whether a query in the new database selects a row.
func (j *repairJob) exists(query string, args ...any) (found bool, err error) {
	err = j.each(query+" LIMIT 1", func(*columns) error {
		found = true
		return nil
	}, args...)
	return found, err
}

// placeholders returns a list of n parameters in parentheses.
func placeholders(n int) string { return "(?" + strings.Repeat(", ?", n-1) + ")" }
