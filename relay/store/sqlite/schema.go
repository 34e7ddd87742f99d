package sqlite

import (
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// applicationID identifies a Hearth database in the file header: "Hrth" in ASCII.
const applicationID = 0x48727468

//go:embed migrations/*.sql
var migrationFiles embed.FS

// migrations are the scripts that build the schema. A database's version is the number of
// scripts applied.
//
// Never edit a released statement. SQLite stores the text of each CREATE statement,
// including whitespace and comments inside it, and checkSchema compares that text. Only
// comments between statements may change.
var migrations = func() []string {
	names, err := fs.Glob(migrationFiles, "migrations/*.sql")
	if err != nil {
		panic(err) // only a malformed pattern
	}

	slices.Sort(names)
	steps := make([]string, len(names))
	for i, name := range names {
		if want := fmt.Sprintf("migrations/%04d_", i+1); !strings.HasPrefix(name, want) {
			panic(fmt.Sprintf("sqlite: migration %s should start with %s", name, want))
		}
		text, err := migrationFiles.ReadFile(name)
		if err != nil {
			panic(err) // embedded files are always readable
		}
		steps[i] = string(text)
	}
	return steps
}()

// migrate upgrades a database to the current version in one transaction.
func migrate(conn *sqlite.Conn, from int) (err error) {
	if from == len(migrations) {
		return nil
	}

	end, err := sqlitex.ImmediateTransaction(conn)
	if err != nil {
		return err
	}
	defer end(&err)

	for _, step := range migrations[from:] {
		if err := sqlitex.ExecuteScript(conn, step, nil); err != nil {
			return err
		}
	}

	return sqlitex.ExecuteTransient(conn, fmt.Sprintf("PRAGMA user_version = %d", len(migrations)), nil)
}

const (
	// eventsVersion added event types and command results.
	eventsVersion = 2

	// dedupBufferVersion added the dedup buffer.
	dedupBufferVersion = 3

	// automationsVersion added rules and schedules.
	automationsVersion = 4

	// keysVersion added access keys.
	keysVersion = 5

	// hooksVersion added incoming webhooks.
	hooksVersion = 6

	// blobsVersion added the inventory of blobs and the names of erased streams.
	blobsVersion = 7

	// adminsVersion added the administrator keys of linked computers.
	adminsVersion = 8

	// lineageVersion added the timelines.
	lineageVersion = 9

	// silenceVersion added how long each device has not synced.
	silenceVersion = 10

	// causesVersion added the cause of each run.
	causesVersion = 11
)

// schemaVersion returns the number of migrations applied to a database.
func schemaVersion(conn *sqlite.Conn) (int, error) {
	n, err := sqlitex.ResultInt(conn.Prep("PRAGMA user_version"))
	return n, err
}

// schemaObject is a table, index or trigger.
type schemaObject struct {
	kind, name, sql string
}

// readSchema lists a database's objects by name. It turns CRLF into LF, because a program built from
// a checkout with Windows line endings has stored them in its statements.
func readSchema(conn *sqlite.Conn) ([]schemaObject, error) {
	var list []schemaObject
	err := sqlitex.ExecuteTransient(conn, "SELECT type, name, coalesce(sql, '') FROM sqlite_schema WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\'",
		&sqlitex.ExecOptions{ResultFunc: func(stmt *sqlite.Stmt) error {
			sql := strings.ReplaceAll(stmt.ColumnText(2), "\r\n", "\n")
			list = append(list, schemaObject{stmt.ColumnText(0), stmt.ColumnText(1), sql})
			return nil
		}})
	slices.SortFunc(list, func(a, b schemaObject) int { return cmp.Compare(a.name, b.name) })
	return list, err
}

// currentSchemaHash is the hash of the schema that all migrations build. It spares a start from
// replaying them. After a new migration, TestCurrentSchemaHash prints the new value.
const currentSchemaHash = "62cddfe4cd4853f02fd04259a69dbc7a5bb7174c87a2e21b7347e511e85e7bfe"

// hashSchema returns the SHA-256 of a version and its objects, in hexadecimal.
func hashSchema(version int, objects []schemaObject) string {
	h := sha256.New()
	fmt.Fprintln(h, version)
	for _, o := range objects {
		fmt.Fprintln(h, len(o.kind), len(o.name), len(o.sql))
		fmt.Fprint(h, o.kind, o.name, o.sql)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// expectedSchema returns the objects of each schema version. Each is computed once, by
// migrating an in-memory database.
var expectedSchema = func() []func() ([]schemaObject, error) {
	all := make([]func() ([]schemaObject, error), len(migrations)+1)
	for version := range all {
		all[version] = sync.OnceValues(func() (list []schemaObject, err error) {
			fresh, err := sqlite.OpenConn(":memory:", sqlite.OpenReadWrite|sqlite.OpenCreate|sqlite.OpenMemory)
			if err != nil {
				return nil, err
			}
			defer func() {
				closeErr := fresh.Close()
				err = cmp.Or(err, closeErr)
			}()
			for _, step := range migrations[:version] {
				if err := sqlitex.ExecuteScript(fresh, step, nil); err != nil {
					return nil, err
				}
			}
			return readSchema(fresh)
		})
	}
	return all
}()

// checkSchema returns a *SchemaError if the schema differs from the expected one. An
// altered schema may not enforce the store's invariants.
func checkSchema(conn *sqlite.Conn, path string, version int) error {
	have, err := readSchema(conn)
	if err != nil {
		return err
	}
	if hashSchema(version, have) == currentSchemaHash {
		return nil
	}

	want, err := expectedSchema[version]()
	if err != nil {
		return err
	}

	for _, o := range want {
		if !slices.Contains(have, o) {
			return &SchemaError{Path: path, Reason: fmt.Sprintf("%s %q is missing or altered", o.kind, o.name)}
		}
	}

	for _, o := range have {
		if !slices.Contains(want, o) {
			return &SchemaError{Path: path, Reason: fmt.Sprintf("unknown %s %q", o.kind, o.name)}
		}
	}
	return nil
}
