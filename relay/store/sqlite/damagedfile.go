package sqlite

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/admin"
)

// probeGrowth makes each seek past a bad page reach an eighth farther than the last. About 350
// seeks cover all row IDs, and few readable rows can hide between two of them.
const probeGrowth = 8

// resultBadBlock is SQLITE_IOERR_CORRUPTFS, the result of a read that fails with EIO.
const resultBadBlock = sqlite.ResultIOErr | 33<<8

// damagedFile reads what is left of a database, without changing it. It parses the file's header
// itself, but reads all rows through SQL, so that Hearth needs no second reader of SQLite's tables.
type damagedFile struct {
	conn   *sqlite.Conn
	path   string
	done   <-chan struct{} // interrupts the queries
	tables []string        // of its schema version

	isCopy   bool // path is a temporary copy
	skipsWAL bool // that copy lacks the WAL, which is older than the database
}

// rowFunc receives a row of a damaged file. Its error ends the scan.
type rowFunc func(row *sqlite.Stmt) error

// openDamaged opens a database whose tables have their expected definitions. Otherwise the error
// wraps [admin.ErrRestoreOnly]. It may need a temporary copy, which it puts at scratch.
func openDamaged(path, scratch string) (_ *damagedFile, err error) {
	stored, actual, err := countPages(path)
	if err != nil {
		return nil, err
	}

	f := &damagedFile{path: path}
	defer func() {
		if err != nil {
			_ = f.close() // nothing was written
		}
	}()

	// SQLite reads no page past the count in the header, and prefers the pages in the WAL.
	f.skipsWAL = hasOutdatedWAL(path, stored == actual)
	if f.skipsWAL || stored < actual {
		if err := f.switchToCopy(scratch); err != nil {
			return nil, err
		}
	}

	err = f.connect(readOnlyURI(f.path))
	if err == nil {
		err = f.findTables()
	}
	if err != nil {
		return nil, unreadableSchema(path, err)
	}
	return f, nil
}

func (f *damagedFile) connect(uri string) (err error) {
	// With writable_schema, SQLite accepts a shortened file, and skips malformed triggers and indexes.
	pragmas := append([]string{"PRAGMA writable_schema = ON"}, readerPragmas...)
	f.conn, err = connect(uri, sqlite.OpenReadOnly|sqlite.OpenURI, pragmas)
	return err
}

func (f *damagedFile) close() (err error) {
	if f.conn != nil {
		err = f.conn.Close()
	}
	if f.isCopy {
		removeCopy(f.path)
	}
	return err
}

// unreadableSchema advises a restore, unless the cause lies outside the file, as a full disk or a lock does.
func unreadableSchema(path string, err error) error {
	if isUnreadable(err) {
		return fmt.Errorf("%w: %w", admin.ErrRestoreOnly, err)
	}
	return openError(path, err)
}

func (f *damagedFile) findTables() error {
	have, err := readSchema(f.conn)
	if err != nil {
		return err
	}
	version, err := schemaVersion(f.conn)
	if err != nil {
		return err
	}
	if version < 1 || version > len(migrations) {
		return fmt.Errorf("its schema version is %d", version)
	}
	want, err := expectedSchema[version]()
	if err != nil {
		return err
	}

	for _, o := range want {
		if o.kind != "table" {
			continue
		}
		if !slices.Contains(have, o) {
			return fmt.Errorf("the definition of table %q is damaged", o.name)
		}
		f.tables = append(f.tables, o.name)
	}

	// A table with the root page of an empty table would seem intact.
	const sharedRoots = "SELECT min(name) FROM sqlite_schema WHERE type = 'table' GROUP BY rootpage HAVING count(*) > 1"
	return sqlitex.ExecuteTransient(f.conn, sharedRoots, &sqlitex.ExecOptions{ResultFunc: func(row *sqlite.Stmt) error {
		return fmt.Errorf("table %q shares its pages with another table", row.ColumnText(0))
	}})
}

// isUnreadable reports whether a valid query has failed because of the file's content or a bad block.
// An error without an SQLite code counts too.
func isUnreadable(err error) bool {
	switch sqlite.ErrCode(err).ToPrimary() {
	case sqlite.ResultCorrupt, sqlite.ResultNotADB, sqlite.ResultTooBig, sqlite.ResultError:
		return true
	case sqlite.ResultIOErr:
		return sqlite.ErrCode(err) == sqlite.ResultIOErrRead || sqlite.ErrCode(err) == resultBadBlock
	default:
		return false
	}
}

// query visits the rows of a query up to the first damage, and reports whether there was none.
func (f *damagedFile) query(query string, visit rowFunc, args ...any) (whole bool, err error) {
	var visitErr error
	err = sqlitex.Execute(f.conn, query, &sqlitex.ExecOptions{Args: args, ResultFunc: func(row *sqlite.Stmt) error {
		visitErr = visit(row)
		return visitErr
	}})
	if visitErr == nil && isUnreadable(err) {
		return false, nil
	}
	return err == nil, err
}

// scanEnds reads a table without row IDs from its start, and after damage from its end too.
func (f *damagedFile) scanEnds(table string, key []string, visit rowFunc) (whole bool, err error) {
	ordered := "SELECT * FROM " + table + " ORDER BY "
	whole, err = f.query(ordered+strings.Join(key, ", "), visit)
	if whole || err != nil {
		return whole, err
	}

	_, err = f.query(ordered+strings.Join(key, " DESC, ")+" DESC", visit)
	return false, err
}

// scan visits the readable rows of a table in order, and reports whether it met no damage. Each
// row has its row ID as an extra last column. starts lists the IDs, ascending, at which rows
// resume after a wide unused range.
func (f *damagedFile) scan(table string, starts []int64, visit rowFunc) (whole bool, err error) {
	var last int64
	track := func(row *sqlite.Stmt) error {
		last = rowID(row)
		return visit(row)
	}

	rows := "SELECT *, rowid AS row_id FROM " + table + " NOT INDEXED"
	whole, err = f.query(rows, track)
	if whole || err != nil {
		return whole, err
	}

	for {
		next, probe, err := f.seekPast(rows, last, starts)
		if probe == 0 || err != nil {
			return false, err
		}

		ended, err := f.query(rows+" WHERE rowid >= ? ORDER BY rowid", track, next)
		if ended || err != nil {
			return false, err
		}

		// A damaged interior page can misdirect the seek, although the rows are readable backward.
		if last < next && next < probe {
			if _, err := f.query(rows+" WHERE rowid >= ? AND rowid < ? ORDER BY rowid DESC", visit, next, probe); err != nil {
				return false, err
			}
			next = probe - 1
		}
		last = max(last, next) // a damaged ID must not lead back
	}
}

// seekPast returns the first readable row ID behind the damage that follows last. It seeks ever
// farther until it finds a readable page at the ID probe, and reads backward from there. probe is
// 0 if no seek succeeds.
func (f *damagedFile) seekPast(rows string, last int64, starts []int64) (next, probe int64, err error) {
	found := false
	next = max(last, 0)
	for origin := next; !found; {
		step := 1 + (next-origin)/probeGrowth
		if next > math.MaxInt64-step {
			return 0, 0, nil
		}

		i, _ := slices.BinarySearch(starts, next+1)
		next += step
		if i < len(starts) && starts[i] <= next {
			next = starts[i]
			origin = next
		}

		found, err = f.query(rows+" WHERE rowid >= ? ORDER BY rowid LIMIT 1", func(*sqlite.Stmt) error { return nil }, next)
		if err != nil {
			return 0, 0, err
		}
	}

	probe = next
	_, err = f.query(rows+" WHERE rowid > ? AND rowid < ? ORDER BY rowid DESC", func(row *sqlite.Stmt) error {
		next = min(next, rowID(row))
		return nil
	}, last, probe)
	return next, probe, err
}

func rowID(row *sqlite.Stmt) int64 { return row.ColumnInt64(row.ColumnCount() - 1) }

// checkPages reports whether the pages of a table and its indexes are sound. A damaged page can
// hide rows without failing a scan. SQLite reports its findings only as text.
func (f *damagedFile) checkPages(table string) (sound bool, err error) {
	sound = true
	whole, err := f.query("PRAGMA integrity_check("+table+")", func(row *sqlite.Stmt) error {
		for line := range strings.Lines(row.ColumnText(0)) {
			heading := strings.HasPrefix(line, "***")
			pointerMap := strings.Contains(line, "ptrmap") || strings.Contains(line, "ptr map") // it holds no rows
			if line != "ok" && !heading && !pointerMap {
				sound = false
			}
		}
		return nil
	})
	return sound && whole, err
}
