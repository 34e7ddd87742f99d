package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/durable"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// Repair builds a new database from the readable rows of a damaged database, and from backups.
// All fields but Only are required.
type Repair struct {
	From string // the damaged database, which has no writer and stays unchanged
	To   string // the new database

	// Backups yields the name of each backup, newest first, and a function that passes its records
	// to visit and verifies it.
	Backups iter.Seq2[string, func(visit func(archive.Record) error) (RepairBackup, error)]

	// Only, if set, is the only stream that may lose anything.
	Only store.Ref

	// BlobSizes lists a stream's blobs in the store. It is called only if the inventory may not fit
	// the stream's entries. expected reports that the stream is known to have blobs.
	BlobSizes func(s blobstore.Stream, expected bool) (map[protocol.BlobID]int64, error)

	// ValidHook reports whether a relay can start with a hook.
	ValidHook func(store.Hook) bool

	// FiresEnds reports whether spec is a valid rule that fires at the end of a state.
	FiresEnds func(spec []byte) bool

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

	// Undated means that the backup's place in the order is unknown, so the next one may be newer.
	Undated bool

	// Guest means that another copy of the relay has made the backup. That copy has the same
	// timeline, but its changes were never in this database.
	Guest bool
}

// repairPragmas turn the journal off, because a failed repair discards the file. The commit still syncs it.
var repairPragmas = []string{"PRAGMA journal_mode = OFF", "PRAGMA fullfsync = ON", "PRAGMA temp_store = MEMORY", "PRAGMA cache_size = -16384"}

// repairJob is the state of one repair.
type repairJob struct {
	Repair
	old           *damagedFile
	conn          *connection // the connection to the new database
	stmts         writerStatements
	segmentBuffer []byte
	report        admin.DatabaseRepair

	damaged     map[string]bool // the tables that may have lost rows
	lostCommits bool            // the WAL is corrupt
	rolledBack  bool            // a backup has changes that the database had and now lacks
	spaces      map[int64]string
	streams     map[int64]*salvagedStream
	lostRules   []definition

	newInventory bool // the records of some blobs were unreliable
	lostBesides  bool // something is lost that no cut explains

	lineage store.Lineage // empty if it is lost
	backups []*backupPass // the verified backups of this database, newest first
}

// Run creates the new database, and reports what it lacks. The caller verifies it, or deletes it
// after an error. The error wraps [admin.ErrRestoreOnly] if the schema is unreadable. If Only is
// set, it may also be [admin.ErrOtherStreams] or a [*store.NotFoundError].
func (r Repair) Run(ctx context.Context) (_ admin.DatabaseRepair, err error) {
	from, err := durable.Resolve(r.From) // SQLite keeps the WAL beside a link's target
	if err != nil {
		return admin.DatabaseRepair{}, err
	}

	j := &repairJob{
		Repair:        r,
		segmentBuffer: make([]byte, 0, readChunkSize+maxSegment),
		damaged:       make(map[string]bool),
		lostCommits:   verifyWAL(from) != nil,
		spaces:        make(map[int64]string),
		streams:       make(map[int64]*salvagedStream),
	}
	j.old, err = openDamaged(from, r.To+".damaged")
	if err != nil {
		return admin.DatabaseRepair{}, err
	}
	defer func() { err = errors.Join(err, j.old.close()) }()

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
	if err != nil {
		return admin.DatabaseRepair{}, wrapError("building the new database", err)
	}
	return j.checkOnly()
}

func (j *repairJob) run() (err error) {
	defer recoverPrepareError(&err)
	triggers, err := j.begin()
	if err != nil {
		return err
	}

	for _, step := range []struct {
		action string
		do     func() error
	}{
		{"copying the tables", j.copyTables},
		{"listing the streams", j.readStreams},
		{"copying the entries", j.copySegments},
		{"verifying the entries", j.verifyStreams},
		{"reading the lineage", j.readLineage},
		{"reading the backups", j.readBackups},
		{"identifying the streams", j.recoverIdentities},
		{"ending the streams", j.endStreams},
		{"listing the blobs", j.mendInventory},
		{"comparing the keys", j.mendKeys},
		{"comparing the hooks", j.mendHooks},
		{"comparing the rules", j.mendRules},
		{"mending the state of the rules", j.mendAutomations},
		{"writing the lineage", j.writeLineage},
	} {
		if err := step.do(); err != nil {
			return fmt.Errorf("%s: %w", step.action, err)
		}
	}

	if err := j.execAll(triggers...); err != nil {
		return err
	}
	if err := j.execAll("DROP TABLE patch", "PRAGMA incremental_vacuum", "COMMIT"); err != nil {
		return err
	}
	return enableWAL(j.conn.Conn)
}

// checkOnly returns the report, with an error if the repair is for a stream that does not exist,
// or loses more than entries of that stream.
func (j *repairJob) checkOnly() (admin.DatabaseRepair, error) {
	if j.Only == (store.Ref{}) {
		return j.report, nil
	}

	otherCut := slices.ContainsFunc(j.report.Cut, func(c admin.CutStream) bool {
		return c.Space != j.Only.Space || c.Stream != j.Only.Name
	})
	lostNames := slices.ContainsFunc(j.report.Cut, func(c admin.CutStream) bool { return c.Stream == "" })
	switch {
	case !j.hasStream(j.Only) && !lostNames:
		return admin.DatabaseRepair{}, &store.NotFoundError{Ref: j.Only}
	case otherCut, j.lostBesides, j.report.Loses() && len(j.report.Cut) == 0:
		return j.report, admin.ErrOtherStreams
	}
	return j.report, nil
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
