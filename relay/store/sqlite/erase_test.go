package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	zombiezen "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/cause"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// sharedRows fills the tables that belong to no stream.
var sharedRows = []string{
	`INSERT INTO space VALUES (1, 'default', 1), (2, 'work', 2)`,
	`INSERT INTO event_type VALUES (1, 'door', x'7b7d', 3)`,
	`INSERT INTO command VALUES (1, zeroblob(16), 4, CAST('{"outcome":{"seq":1}}' AS BLOB)), (2, CAST('sixteen bytes ..' AS BLOB), 4, x'ff')`,
	`INSERT INTO rule VALUES (1, 1, 'rule')`,
	`INSERT INTO version VALUES (1, 1, 1, 1, 0, x'7b7d', x'', x'', 'why', 5)`,
	`INSERT INTO schedule VALUES (1, 1, 'daily', x'7b7d', 6), (2, 2, 'daily', x'7b7d', 6)`,
	`INSERT INTO access_key VALUES (zeroblob(32), 'phone', 'default', 1, 0, 1, 2, 3, 4, 5, zeroblob(32), 1, 6, 7, 8, 1, 1)`,
	`INSERT INTO hook VALUES (zeroblob(32), '{}')`,
	`INSERT INTO erased_stream VALUES ('default', 'earlier', 7)`,
}

// streamRows returns statements that add a stream to every table that can refer to one.
func streamRows(key, space int, name, content string) []string {
	script := strings.NewReplacer("$key", fmt.Sprint(key), "$space", fmt.Sprint(space), "$name", name, "$content", content).Replace(`
		INSERT INTO stream VALUES ($key, $space, '$name', 1, zeroblob(16), 0, 0, 0, zeroblob(32), 0, 1, 2);
		INSERT INTO run VALUES ($key << 38 | 1, 1, 9, 2, 'writer', CAST('$content' AS BLOB));
		UPDATE stream SET head = 1, bytes = 9 WHERE key = $key;
		INSERT INTO run VALUES ($key << 38 | 2, 1, 9, 2, NULL, CAST('$content, past the head' AS BLOB));
		INSERT INTO batch VALUES ($key, 1, 1);
		INSERT INTO evaluation VALUES ($key, 1);
		INSERT INTO progress VALUES ($key, 1, 1, 1, 0, 'definition', 0, 1);
		INSERT INTO scope VALUES ($key, 1, '$content', 8, x'01');
		INSERT INTO firing VALUES ($key, $key, 'run$key', 1, '$content', x'', 1, x'01', 'chain', 0, 1, 1, 0, 0, 4, 1, 1, 0, NULL, 0, 9, '', '', '', 1, x'02', 0, 7, 1);
		INSERT INTO attempt VALUES ($key, 1, 1, 2, '$content', '');
		INSERT INTO checkpoint VALUES ($key, CAST('$content' AS BLOB));
		INSERT INTO letter VALUES ($key, $key, 1, 1, NULL, '$content', '', 3);
		INSERT INTO command VALUES (2 + $key, CAST('sixteen bytes .$key' AS BLOB), 4, CAST('{"outcome":{"run":{"id":"run$key","scope":"$content"}}}' AS BLOB));
		INSERT INTO tick VALUES ($space, '$name', 10);
		INSERT INTO blob_stream (stream) VALUES ($key);
		INSERT INTO blob VALUES ($key, zeroblob(32), 100, 1, 0, 2)`)
	return strings.Split(script, ";")
}

// dumpTables returns the rows of every table, including the schema, in a fixed order.
func dumpTables(t *testing.T, path string) map[string][]string {
	t.Helper()
	conn, err := zombiezen.OpenConn(path, zombiezen.OpenReadWrite)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	query := func(sql string) (rows []string) {
		err := sqlitex.ExecuteTransient(conn, sql, &sqlitex.ExecOptions{ResultFunc: func(stmt *zombiezen.Stmt) error {
			var row []string
			for i := range stmt.ColumnCount() {
				row = append(row, stmt.ColumnText(i))
			}
			rows = append(rows, strings.Join(row, "|"))
			return nil
		}})
		if err != nil {
			t.Fatal(err)
		}
		slices.Sort(rows)
		return rows
	}

	tables := map[string][]string{
		"schema":  query(`SELECT type, name, sql FROM sqlite_schema`),
		"pragmas": query(`SELECT * FROM pragma_journal_mode, pragma_auto_vacuum, pragma_user_version, pragma_application_id`),
	}
	for _, name := range query(`SELECT name FROM sqlite_schema WHERE type = 'table'`) {
		tables[name] = query(`SELECT * FROM ` + name)
	}
	return tables
}

func newDatabase(t *testing.T, statements ...[]string) string {
	t.Helper()
	path := tempPath(t)
	closeStore(t, open(t, path, sqlite.Options{}))
	execSQL(t, path, slices.Concat(statements...)...)
	return path
}

// ignoreTimelines leaves the table with random IDs to wantFork.
var ignoreTimelines = cmpopts.IgnoreMapEntries(func(table string, _ []string) bool { return table == "timeline" })

// wantFork checks that the database to continues all of from, on a new timeline.
func wantFork(t *testing.T, from, to string) {
	t.Helper()
	lineage := func(path string) store.Lineage {
		r, err := sqlite.OpenReader(path)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()

		lineage, err := r.Lineage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return lineage
	}

	before, after := lineage(from), lineage(to)
	if len(before) != 1 || len(after) != 2 || after[0] != before[0] || after[1].ID == before[0].ID {
		t.Errorf("got the lineage %v from %v", after, before)
	}
}

// The copy equals a database that never had the stream, in every table.
func TestCopyWithoutKeepsEverythingElse(t *testing.T) {
	const secret = "the erased content"
	others := slices.Concat(sharedRows, streamRows(1, 1, "before", "kept"), streamRows(3, 2, "diary", "same name in another space"))
	from := newDatabase(t, others, streamRows(2, 1, "diary", secret), []string{
		fmt.Sprintf(`INSERT INTO recent VALUES (1, 3, 5, 1, x'%016x%016x%016x%016x%016x%016x')`, 1, 6, 1, 2, 7, 1),
		`UPDATE sqlite_sequence SET seq = 50`,
	})
	for table, rows := range dumpTables(t, from) {
		if len(rows) == 0 {
			t.Errorf("table %s is empty: add rows to this test, and check keptRows", table)
		}
	}

	to := tempPath(t)
	if err := sqlite.CopyWithout(t.Context(), from, to, named("diary")); err != nil {
		t.Fatal(err)
	}

	erasedAt := selectInt(t, to, `SELECT erased_at FROM erased_stream WHERE name = 'diary'`)
	want := newDatabase(t, others, []string{
		`INSERT INTO batch VALUES (1, 6, 1), (3, 5, 1)`, // from the dedup buffer
		`UPDATE sqlite_sequence SET seq = 50`,
		fmt.Sprintf(`INSERT INTO erased_stream VALUES ('default', 'diary', %d)`, erasedAt),
	})
	wantFork(t, from, to)
	if diff := cmp.Diff(dumpTables(t, want), dumpTables(t, to), ignoreTimelines); diff != "" {
		t.Errorf("tables differ (-want +got):\n%s", diff)
	}
	if data, err := os.ReadFile(to); err != nil || strings.Contains(string(data), secret) {
		t.Errorf("the copy holds the erased content, or is unreadable: %v", err)
	}
}

func TestCopyWithoutMissingStream(t *testing.T) {
	from := newDatabase(t, sharedRows, streamRows(1, 1, "diary", "kept"))
	to := tempPath(t)
	if err := sqlite.CopyWithout(t.Context(), from, to, store.Ref{Space: "nowhere", Name: "diary"}); err != nil {
		t.Fatal(err)
	}

	execSQL(t, to, `DELETE FROM erased_stream WHERE space = 'nowhere'`)
	wantFork(t, from, to)
	if diff := cmp.Diff(dumpTables(t, from), dumpTables(t, to), ignoreTimelines); diff != "" {
		t.Errorf("tables differ (-want +got):\n%s", diff)
	}
}

func TestCopyWithoutCorruptTable(t *testing.T) {
	for _, table := range []string{"run", "batch", "firing", "blob", "recent"} {
		from := newDatabase(t, sharedRows, streamRows(1, 1, "diary", "erased"), streamRows(2, 1, "notes", "kept"))
		page := rootPage(t, from, table)
		editFile(t, from, func(data []byte) []byte {
			clear(data[(page-1)*pageSize : page*pageSize])
			return data
		})

		err := sqlite.CopyWithout(t.Context(), from, tempPath(t), named("diary"))
		if !strings.Contains(cause.Hint(err), "hearth verify --repair") {
			t.Errorf("%s: got %v, want an error that advises a repair", table, err)
		}
	}
}

func TestCopyWithoutCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := sqlite.CopyWithout(ctx, newDatabase(t), tempPath(t), named("diary")); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
