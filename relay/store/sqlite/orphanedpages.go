package sqlite

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

const (
	// maxOrphans limits the report of the integrity check, which SQLite builds in memory, to 25 MB.
	maxOrphans = 1 << 20

	// orphansPerSchema is the number of pages that share the cost of loading the schema.
	orphansPerSchema = 256
)

// uncommittedPragmas keep the changes of a transaction in memory until its rollback.
var uncommittedPragmas = []string{
	"PRAGMA writable_schema = ON",
	"PRAGMA cache_spill = OFF",
	"PRAGMA trusted_schema = OFF",
	"PRAGMA cell_size_check = ON",
	"PRAGMA temp_store = MEMORY",
}

// findOrphans lists the pages that are neither free nor reachable, such as the pages below a
// damaged interior page. It lists none if the list of free pages is damaged, because free pages
// can hold batches that were never acknowledged.
func (f *damagedFile) findOrphans(table string) (pages []uint32, err error) {
	freeKnown := true
	_, err = f.query(fmt.Sprintf("PRAGMA quick_check(%d)", maxOrphans), func(row *sqlite.Stmt) error {
		for line := range strings.Lines(row.ColumnText(0)) {
			if strings.HasPrefix(line, "Freelist") {
				freeKnown = false
			}

			var page uint32
			if _, err := fmt.Sscanf(line, "Page %d: never used", &page); err == nil {
				pages = append(pages, page)
			}
		}
		return nil
	})
	if !freeKnown || err != nil {
		return nil, err
	}

	// The check reaches the last child of an interior page without cells, but no query does.
	hidden := false
	_, err = f.query("SELECT pageno, pagetype = 'internal' AND ncell = 0 FROM dbstat WHERE name = ?", func(row *sqlite.Stmt) error {
		if hidden {
			pages = append(pages, uint32(row.ColumnInt64(0)))
		}
		hidden = row.ColumnBool(1)
		return nil
	}, table)
	return pages, err
}

// scanOrphans visits the rows on orphaned pages, with the given columns after the row ID. The rows
// come in any order, can repeat, and may belong to another table.
//
// SQLite reads each page as the root of a table that exists only in an uncommitted transaction.
// That needs a writable connection, but writes nothing. Closing it does not checkpoint the WAL,
// because f.conn still has the WAL open.
func (f *damagedFile) scanOrphans(table, columns string, visit rowFunc) (err error) {
	pages, err := f.findOrphans(table)
	if err != nil || len(pages) == 0 {
		return err
	}

	conn, err := connect(f.path, sqlite.OpenReadWrite, uncommittedPragmas)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	conn.SetInterrupt(f.done)

	for chunk := range slices.Chunk(pages, orphansPerSchema) {
		if err := scanAsTables(conn, chunk, columns, visit); err != nil {
			return err
		}
	}
	return nil
}

func scanAsTables(conn *sqlite.Conn, pages []uint32, columns string, visit rowFunc) error {
	var tables []string
	for i, page := range pages {
		tables = append(tables, fmt.Sprintf("('table', 'orphan%[1]d', 'orphan%[1]d', %d, 'CREATE TABLE orphan%[1]d (row_id INTEGER PRIMARY KEY, %[3]s)')", i, page, columns))
	}

	statements := []string{"BEGIN", "INSERT INTO sqlite_schema VALUES " + strings.Join(tables, ", "), "PRAGMA writable_schema = RESET", "PRAGMA writable_schema = ON"}
	for _, statement := range statements {
		err := sqlitex.ExecuteTransient(conn, statement, nil)
		if isUnreadable(err) {
			return rollBackIfOpen(conn)
		}
		if err != nil {
			return err
		}
	}

	file := damagedFile{conn: conn}
	for i := range pages {
		if _, err := file.query(fmt.Sprint("SELECT * FROM orphan", i), visit); err != nil {
			return err
		}
	}
	return rollBackIfOpen(conn)
}

// rollBackIfOpen ends the transaction, unless an error has done so.
func rollBackIfOpen(conn *sqlite.Conn) error {
	if conn.AutocommitEnabled() {
		return nil
	}
	return sqlitex.ExecuteTransient(conn, "ROLLBACK", nil)
}
