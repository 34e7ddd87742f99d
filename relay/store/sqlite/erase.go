package sqlite

import (
	"context"
	"errors"
	"fmt"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/relay/store"
)

const (
	erasedKey  = "(SELECT key FROM erased)"
	erasedRuns = "FROM old.firing WHERE stream = " + erasedKey
)

// keptRows holds the conditions that select the rows to copy from each table that has data
// of streams. Other tables are copied whole.
var keptRows = map[string][]string{
	"stream": {"key <> " + erasedKey},

	// Two ranges skip the erased segments, which may be corrupt.
	"run": {"id < " + erasedKey + " << 38", "id >= (" + erasedKey + " + 1) << 38"},

	"batch":       {"stream <> " + erasedKey},
	"recent":      {"false"}, // see copyBuffered
	"timeline":    {"false"}, // see forkAfterErasure
	"evaluation":  {"stream <> " + erasedKey},
	"progress":    {"stream <> " + erasedKey},
	"scope":       {"stream <> " + erasedKey},
	"firing":      {"stream <> " + erasedKey},
	"letter":      {"stream <> " + erasedKey},
	"blob_stream": {"stream <> " + erasedKey},
	"blob":        {"stream <> " + erasedKey},
	"attempt":     {"run NOT IN (SELECT number " + erasedRuns + ")"},
	"checkpoint":  {"run NOT IN (SELECT number " + erasedRuns + ")"},
	"tick":        {"(schedule, stream) NOT IN (SELECT s.key, e.name FROM erased e JOIN old.schedule s USING (space))"},

	// The result of a command on a run repeats the run, whose scope comes from events.
	"command": {`iif(json_valid(result), ifnull(result ->> '$.outcome.run.id', ''), '') NOT IN (SELECT id ` + erasedRuns + ")"},
}

// CopyWithout creates the database to, with every row of the database from except those of
// one stream, and blocks that stream's name. The stream need not exist. from must have the
// current schema and no writer. After an error, the caller deletes to.
//
// Deleting in place would need a database without its triggers, and freed pages could still hold
// their content. The rows are copied with SQL, because an archive omits data such as finished runs.
func CopyWithout(ctx context.Context, from, to string, ref store.Ref) (err error) {
	from, err = durable.EvalSymlinks(from) // SQLite keeps the WAL beside a link's target
	if err != nil {
		return err
	}
	if err := create(to); err != nil {
		return err
	}

	// A WAL would write each byte twice. The commit still syncs the file.
	conn, err := connect(to, sqlite.OpenReadWrite|sqlite.OpenURI, []string{"PRAGMA journal_mode = MEMORY", "PRAGMA fullfsync = ON"})
	if err != nil {
		return openError(to, err)
	}
	defer func() { err = errors.Join(ctx.Err(), err, conn.Close()) }()
	conn.SetInterrupt(ctx.Done())

	err = sqlitex.ExecuteTransient(conn, "ATTACH ? AS old", &sqlitex.ExecOptions{Args: []any{readOnlyURI(from)}})
	if err == nil {
		err = copyTables(conn, ref)
	}
	if err == nil {
		err = sqlitex.ExecuteTransient(conn, "PRAGMA main.journal_mode = WAL", nil)
	}
	return wrapIfError("copying the database", err)
}

// copyTables fills the empty main database from the attached one.
func copyTables(conn *sqlite.Conn, ref store.Ref) (err error) {
	schema, err := readSchema(conn)
	if err != nil {
		return err
	}

	// The triggers accept rows only as the writer adds them, so they come last.
	var drop, fill, triggers string
	for _, o := range schema {
		switch o.kind {
		case "trigger":
			drop += "DROP TRIGGER main." + o.name + ";\n"
			triggers += o.sql + ";\n"
		case "table":
			conditions := keptRows[o.name]
			if conditions == nil {
				conditions = []string{"true"}
			}
			for _, condition := range conditions {
				fill += fmt.Sprintf("INSERT INTO main.%[1]s SELECT * FROM old.%[1]s WHERE %s;\n", o.name, condition)
			}
		}
	}

	// A savepoint would panic, because its release commits, which SQLite refuses after it has met corruption.
	defer sqlitex.Transaction(conn)(&err)
	err = sqlitex.ExecuteScript(conn, `
		CREATE TEMP TABLE erased AS SELECT ifnull(s.key, 0) AS key, p.key AS space, :name AS name
			FROM (SELECT 1) LEFT JOIN old.space p ON p.name = :space LEFT JOIN old.stream s ON s.space = p.key AND s.name = :name;
		`+drop+fill+triggers+forkAfterErasure+`
		DELETE FROM main.sqlite_sequence;
		INSERT INTO main.sqlite_sequence SELECT * FROM old.sqlite_sequence;
		REPLACE INTO main.erased_stream VALUES (:space, :name, :now);`,
		&sqlitex.ExecOptions{Named: map[string]any{":space": ref.Space, ":name": ref.Name, ":now": clock.Now().UnixMicro()}})
	if err != nil {
		return err
	}
	return copyBuffered(conn)
}

// copyBuffered flushes the old dedup buffer, whose rows mix streams, into the new index.
func copyBuffered(conn *sqlite.Conn) (err error) {
	defer recoverPrepareError(&err)
	queries := newConnection(conn, len(migrations))
	insert := queries.Prep("INSERT OR IGNORE INTO main.batch SELECT ?1, ?2, ?3 WHERE ?1 <> " + erasedKey)

	readErr := eachBuffered(queries.Prep("SELECT stream, key, first, others FROM old.recent"), func(e dedupEntry) {
		if err == nil {
			err = bind(insert).int(e.stream).int(e.key).int(int64(e.first)).exec()
		}
	})
	return errors.Join(readErr, err)
}
