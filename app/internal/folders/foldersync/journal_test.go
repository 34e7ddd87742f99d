package foldersync

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
)

const databaseVariable = "HEARTH_TEST_DATABASE"

// program is a process that has a database open. SQLite's locks work only between processes.
type program struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Scanner
}

// serveDatabase runs each line of the input as SQL, and prints its result as one line.
func serveDatabase(t *testing.T, name string) {
	conn, err := sqlite.OpenConn(name, sqlite.OpenReadWrite, sqlite.OpenCreate)
	check(t, err)
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var result string
		check(t, sqlitex.ExecuteTransient(conn, in.Text(), &sqlitex.ExecOptions{
			ResultFunc: func(s *sqlite.Stmt) error { result += s.ColumnText(0); return nil },
		}))
		fmt.Println("=" + result)
	}
	check(t, conn.Close())
}

func (c *machine) openDatabase(name string, statements ...string) *program {
	c.t.Helper()
	p := &program{t: c.t, cmd: exec.CommandContext(c.t.Context(), os.Args[0], "-test.run=^TestOpenDatabaseWaits$")}
	p.cmd.Env = append(os.Environ(), databaseVariable+"="+c.path(name), "GORACE=atexit_sleep_ms=0")

	var err error
	p.in, err = p.cmd.StdinPipe()
	check(c.t, err)
	out, err := p.cmd.StdoutPipe()
	check(c.t, err)
	p.out = bufio.NewScanner(out)
	check(c.t, p.cmd.Start())

	for _, sql := range statements {
		p.run(sql)
	}
	return p
}

func (p *program) run(sql string) string {
	p.t.Helper()
	fmt.Fprintln(p.in, sql)
	p.out.Scan()
	result, ok := strings.CutPrefix(p.out.Text(), "=")
	if !ok {
		p.out.Scan()
		p.t.Fatalf("%s: %s", sql, p.out.Text())
	}
	return result
}

func (p *program) close() {
	p.t.Helper()
	check(p.t, p.in.Close())
	check(p.t, p.cmd.Wait())
}

// wantRows checks the rows of a database and its conflict copies, as "copy,original".
func (c *machine) wantRows(want string) {
	c.t.Helper()
	names, err := filepath.Glob(c.path("x*.db"))
	check(c.t, err)

	var rows []string
	for _, name := range names {
		p := c.openDatabase(filepath.Base(name))
		rows = append(rows, p.run("SELECT v FROM t"))
		p.close()
	}
	if got := strings.Join(rows, ","); got != want {
		c.t.Fatalf("rows on %s: got %q, want %q", c.o.Computer(), got, want)
	}
}

// pairWithDatabase returns two computers that have synced x.db, in WAL mode and with the row 0.
func pairWithDatabase(t *testing.T) (w *world, a, b *machine) {
	w, a, b = pair(t, nil)
	a.openDatabase("x.db", "PRAGMA journal_mode = WAL", "CREATE TABLE t (v)", "INSERT INTO t VALUES (0)").close()
	syncAll(a, b)
	return w, a, b
}

// sendAsEarlierRelease uploads files whatever the rules say.
func (c *machine) sendAsEarlierRelease(names ...string) {
	c.t.Helper()
	ctx := c.t.Context()
	tree, err := openTree(c.o.Dir, MaxFileSizeLimit, c.db.chunking)
	check(c.t, err)
	defer tree.root.Close()

	u := &uploader{queue: c.queue, progress: &c.progress, crashPoint: c.crashPoint, limit: MaxFileSizeLimit}
	u.begin(c.newReplica())
	for _, name := range names {
		f, err := c.db.file(name)
		check(c.t, err)
		l, err := tree.read(name)
		check(c.t, err)
		check(c.t, u.addChunks(ctx, tree, l))

		version := l.record
		version.Vector = successor(f.base.Vector, f.head.Vector, c.marker.Device)
		version.Previous = f.base.Vector[c.marker.Device]
		version.Computer = c.o.Computer()
		u.versions = append(u.versions, l.syncedAs(version))
	}

	check(c.t, u.flush(ctx))
	check(c.t, c.db.saveBases(u.complete))
	check(c.t, u.push(ctx, u.complete...))
}

func (c *machine) wantNoFile(names ...string) {
	c.t.Helper()
	for _, name := range names {
		if _, err := os.Lstat(c.path(name)); err == nil {
			c.t.Fatalf("%s has %s", c.o.Computer(), name)
		}
	}
}

var inUse = map[string]string{"x.db": "in use"}

func TestOpenDatabaseWaits(t *testing.T) {
	if name := os.Getenv(databaseVariable); name != "" {
		serveDatabase(t, name)
		return
	}
	t.Parallel()
	_, a, b := pairWithDatabase(t)

	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	b.openDatabase("x.db", "INSERT INTO t VALUES ('b')").close()
	a.wantNotices(inUse)
	syncAll(b)
	a.wantNotices(inUse)
	b.wantNoFile("x.db-wal", "x.db-shm")
	b.wantRows("0b")

	open.close()
	syncAll(a, b)
	a.wantRows("0a,0b")
	b.wantRows("0a,0b")
}

func TestCrashedDatabaseIsNotDeleted(t *testing.T) {
	t.Parallel()
	_, a, b := pairWithDatabase(t)
	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	check(t, open.cmd.Process.Kill())
	open.cmd.Wait()

	b.apply(files{"x.db": gone})
	syncAll(b)
	a.wantNotices(inUse)

	a.wantRows("0a") // opens and closes it
	syncAll(a, b)
	b.wantRows("0a")
}

func TestNoDatabaseArrivesBesideStrayJournal(t *testing.T) {
	t.Parallel()
	_, a, b := pairWithDatabase(t)
	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	check(t, open.cmd.Process.Kill())
	open.cmd.Wait()
	a.apply(files{"x.db": gone})

	b.openDatabase("x.db", "INSERT INTO t VALUES ('b')").close()
	syncAll(b)
	a.wantNotices(map[string]string{"x.db": "is left"})

	a.apply(files{"x.db-wal": gone})
	syncAll(a)
	a.wantRows("0b")
}

func TestIdleOpenDatabaseIsNotReplaced(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pairWithDatabase(t)
	b.openDatabase("x.db", "INSERT INTO t VALUES ('b')").close()
	syncAll(b)

	// The program starts after the download, just before the rename.
	var open *program
	a.crashPoint = func() {
		if temps, _ := filepath.Glob(a.path(tempPrefix + "*")); len(temps) > 0 && open == nil {
			open = a.openDatabase("x.db", "SELECT v FROM t")
		}
	}
	a.wantNotices(inUse)

	open.run("INSERT INTO t VALUES ('a')")
	open.close()
	syncAll(a)
	a.wantRows("0a,0b")
}

func TestRollbackJournals(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	_, a, b := pair(t, nil)
	want := ""
	for _, mode := range []string{"DELETE", "TRUNCATE", "PERSIST"} {
		open := a.openDatabase("x.db", "PRAGMA journal_mode = "+mode, "CREATE TABLE IF NOT EXISTS t (v)", "BEGIN", "INSERT INTO t VALUES (1)")
		a.wantNotices(inUse)

		open.run("COMMIT")
		syncAll(a, b)
		want += "1"
		b.wantNoFile("x.db-journal")
		b.wantRows(want)
		open.close()
	}
}

func TestClosingDatabaseNeedsNoFullScan(t *testing.T) {
	t.Parallel()
	_, a, _ := pairWithDatabase(t)
	problemsAfter := func(event string) int {
		check(t, a.sync(t.Context(), map[string]bool{event: true}, func(string) {}))
		return len(a.status.Problems)
	}

	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	if problemsAfter("x.db-wal") != 1 || problemsAfter("x.db") != 1 {
		t.Errorf("open: %+v", a.status.Problems)
	}
	open.close()
	if problemsAfter("x.db-wal") != 0 || a.status.Sent != 1 {
		t.Errorf("closed: %+v", a.status)
	}
}

func TestFilesNamedLikeJournalsSync(t *testing.T) {
	t.Parallel()
	want := files{"travel-journal": "0", "diary": "0", "diary-journal": "0", "-wal": "", "..-wal": "", "d/f": "0", "d-shm": "", "old-wal/f": "0"}
	_, a, b := pair(t, want)
	want["diary"] = "1"
	want["diary-journal"] = "1"
	b.apply(want)
	syncAll(b, a)
	wantFiles(want, a, b)
}

func TestJournalsOfEarlierRelease(t *testing.T) {
	t.Parallel()
	w, a, b := pairWithDatabase(t)
	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	a.sendAsEarlierRelease("x.db-wal", "x.db-shm")

	for _, c := range []*machine{b, w.computer("joining")} {
		c.wantNotices(map[string]string{"x.db-wal": "earlier Hearth"})
		c.wantNoFile("x.db-wal", "x.db-shm")
		c.wantRows("0")
	}

	// After an upgrade, the computer keeps its journals, and withdraws them once they are gone.
	a.wantNotices(inUse)
	open.close()
	syncAll(a, b)
	b.wantRows("0a")
	for _, name := range []string{"x.db-wal", "x.db-shm"} {
		if f, err := b.db.file(name); err != nil || f.head.Kind != kindNone {
			t.Errorf("head = %+v, %v", f.head, err)
		}
	}
}

func TestReceivedDeletionLeavesJournal(t *testing.T) {
	t.Parallel()
	_, a, b := pairWithDatabase(t)
	open := a.openDatabase("x.db", "INSERT INTO t VALUES ('a')")
	a.sendAsEarlierRelease("x.db-wal")
	b.mustSync()
	b.sendAsEarlierRelease("x.db-wal") // as deleted

	a.wantNotices(inUse)
	check(t, open.cmd.Process.Kill())
	open.cmd.Wait()
	a.wantRows("0a")
}

func TestJournalsOfEncryptedDatabase(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"x.db": randomText(4096)})
	open := a.openDatabase("plain", "PRAGMA journal_mode = WAL", "CREATE TABLE t (v)")
	wal := a.files()["plain-wal"]
	open.close()

	a.apply(files{"plain": gone, "x.db-wal": wal})
	a.wantNotices(inUse)
	syncAll(b)

	a.sendAsEarlierRelease("x.db-wal")
	b.wantNotices(map[string]string{"x.db-wal": "earlier Hearth"})
	wantFiles(files{"x.db": randomText(4096)}, b)
}
