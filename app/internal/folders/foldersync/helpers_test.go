package foldersync

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/fasttest"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/client"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func needLinux(t *testing.T) {
	t.Helper()
	needtest.Platform(t, "linux")
}

func randomText(size int) string { return seededText(0, size) }

func seededText(seed byte, size int) string {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{seed}).Read(data)
	return string(data)
}

// world is a relay with one stream, and the computers that use it.
type world struct {
	t        *testing.T
	dir      string
	options  relay.Options
	relay    atomic.Pointer[relay.Relay]
	key      []byte
	stream   string       // if it has moved
	format   int          // of the stream; 0 is the newest
	uploaded atomic.Int64 // bytes
}

// template holds what is slow to create, and so is copied into each world.
var template struct {
	once     sync.Once
	database []byte // of a relay without streams
	key      []byte // locked with the passphrase "secret"
}

const databaseFile = "hearth.db"

func createTemplate(t *testing.T) {
	w := &world{t: t}
	w.start(t.TempDir())
	w.stop()

	var err error
	template.database, err = os.ReadFile(filepath.Join(w.dir, databaseFile))
	check(t, err)

	w.start(w.dir)
	defer w.stop()

	c := w.computer("a")
	defer c.close()
	template.key = c.Key()
}

// newWorld returns a world whose first computer creates the stream with the template's key.
// For a new key, set w.key to nil.
func newWorld(t *testing.T) *world {
	template.once.Do(func() { createTemplate(t) })

	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, databaseFile), template.database, 0o600))

	w := &world{t: t, key: template.key}
	w.start(dir)
	return w
}

// inBothFormats runs a test in a new world for each format.
func inBothFormats(t *testing.T, test func(*testing.T, *world)) {
	t.Parallel()
	for _, format := range []int{1, 2} {
		t.Run(fmt.Sprint("format=", format), func(t *testing.T) {
			t.Parallel()
			if format == 1 {
				needtest.Long(t, "repeats the test in the earlier format")
			}

			w := newWorld(t)
			w.format = format
			test(t, w)
		})
	}
}

func (w *world) owner() admin.Service { return w.relay.Load().Owner() }

func (w *world) Cutoff(ctx context.Context, stream string, age time.Duration) (time.Time, uint64, error) {
	c, err := w.owner().StreamCutoff(ctx, admin.CutoffRequest{Space: "default", Stream: stream, Age: age})
	return c.Now, c.Position, err
}

func (w *world) DeleteBlobs(ctx context.Context, stream string, retirement client.Cursor, ids []client.BlobID) (int64, error) {
	return w.owner().DeleteBlobs(ctx, admin.BlobDeletion{Space: "default", Stream: stream, Retirement: retirement.String(), IDs: ids})
}

func (w *world) LostBlobs(ctx context.Context, stream string) ([]client.BlobID, error) {
	return w.owner().LostBlobs(ctx, admin.StreamRef{Space: "default", Name: stream})
}

// blobFiles returns the files of the relay's blobs and their total size.
func (w *world) blobFiles() (names []string, size int64) {
	filepath.WalkDir(filepath.Join(w.dir, "blobs"), func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && len(d.Name()) >= 60 {
			info, err := d.Info()
			check(w.t, err)
			names = append(names, name)
			size += info.Size()
		}
		return nil
	})
	return names, size
}

func (w *world) blobBytes() int64 {
	_, size := w.blobFiles()
	return size
}

// verify makes the relay notice missing and corrupt blobs, as it does in its daily share.
func (w *world) verify() {
	_, err := w.owner().Verify(w.t.Context(), admin.StreamRef{}, func(_, _ uint64) {})
	check(w.t, err)
}

func (w *world) start(dir string) {
	w.options.LocalUsers = []string{"*"} // hooks pass requests on after their client has gone, and a lookup is slow under Wine
	r, err := relay.Open(w.t.Context(), dir, w.options)
	check(w.t, err)
	w.dir = dir
	w.relay.Store(r)
	w.t.Cleanup(w.stop)
}

func (w *world) stop() {
	if r := w.relay.Swap(nil); r != nil {
		check(w.t, r.Shutdown(context.Background()))
	}
}

func (w *world) backUp() string {
	w.stop()
	backup := w.t.TempDir()
	check(w.t, os.CopyFS(backup, os.DirFS(w.dir)))
	w.start(w.dir)
	return backup
}

func (w *world) restore(backup string) {
	w.stop()
	w.start(backup)
}

// machine is a folder with its own state and its own connection to the relay.
type machine struct {
	*Folder
	t *testing.T
	o Options

	// failAfter counts down with each request. The response to the request that reaches
	// zero is lost, and later requests are refused.
	failAfter atomic.Int64

	readOnly atomic.Bool // writes are refused

	downloaded atomic.Int64 // bytes

	hook  atomic.Pointer[func(http.ResponseWriter, *http.Request) bool] // see intercept
	brake *brake                                                        // if set, all content moves in transfers
}

// intercept shows serve each request of c first. The relay gets those that serve declines.
func (c *machine) intercept(serve func(http.ResponseWriter, *http.Request) bool) {
	c.hook.Store(&serve)
}

type countingWriter struct {
	http.ResponseWriter
	bytes *atomic.Int64
}

func (w countingWriter) Write(p []byte) (int, error) {
	w.bytes.Add(int64(len(p)))
	return w.ResponseWriter.Write(p)
}

func (w countingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

const never = 1 << 62

func (w *world) computer(name string) *machine {
	c := &machine{t: w.t}
	c.failAfter.Store(never)
	server := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, req *http.Request) {
		if hook := c.hook.Load(); hook != nil && (*hook)(rw, req) {
			return
		}
		if c.readOnly.Load() && req.Method != http.MethodGet {
			io.Copy(io.Discard, req.Body)
			rw.WriteHeader(http.StatusForbidden)
			return
		}
		r, left := w.relay.Load(), c.failAfter.Add(-1)
		if r != nil && left > 0 {
			w.uploaded.Add(req.ContentLength)
			r.ServeHTTP(countingWriter{rw, &c.downloaded}, req)
			return
		}
		if r != nil && left == 0 {
			r.ServeHTTP(httptest.NewRecorder(), req)
		}
		rw.WriteHeader(http.StatusBadGateway)
	}))
	w.t.Cleanup(server.Close)
	connections.Store(server.URL, newConnection(never)) // so that the load of the machine does not shape the blobs
	c.o = Options{
		Dir: w.t.TempDir(), Data: w.t.TempDir(), Stream: cmp.Or(w.stream, "notes"), Computer: func() string { return name },
		Relay:      func() (client.Relay, error) { return client.Relay{URL: server.URL}, nil },
		Passphrase: "secret", Key: w.key, Create: true, KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1},
		quietTime: time.Millisecond, closeAtOnce: true, dateUnit: time.Nanosecond,
	}
	if w.format == 1 { // as an earlier release has created the stream: without a format entry
		o := c.o.clientOptions(client.Relay{URL: server.URL}, c.o.Stream, nil)
		o.Create = true
		stream, err := client.Open(w.t.Context(), o)
		check(w.t, err)
		check(w.t, stream.Close())
	}

	c.reopen()
	w.t.Cleanup(c.close)
	w.key = c.Key()
	c.o.Key, c.o.Passphrase, c.o.Create = w.key, "", false
	return c
}

// pair returns two computers that have synced the initial files.
func pair(t *testing.T, initial files) (w *world, a, b *machine) {
	w = newWorld(t)
	a, b = w.pair(initial)
	return w, a, b
}

func (w *world) pair(initial files) (a, b *machine) {
	a, b = w.computer("a"), w.computer("b")
	a.apply(initial)
	syncAll(a, b)
	return a, b
}

func (c *machine) close() {
	if c.Folder != nil {
		check(c.t, c.Close())
		c.Folder = nil
	}
}

func (c *machine) reopen() {
	c.t.Helper()
	c.close()
	var err error
	c.Folder, err = Open(c.t.Context(), c.o)
	check(c.t, err)
	if c.brake != nil {
		c.transfers.smallFile = 0
		c.transfers.delay = c.brake.delay
	}
}

func (c *machine) mustSync() Status {
	c.t.Helper()
	c.brake.release()
	s, err := c.Sync(c.t.Context())
	check(c.t, err)
	return s
}

// dismiss keeps a long test from looking for mass changes in its whole history at each sync.
func dismiss(computers ...*machine) {
	for _, c := range computers {
		cursor, err := c.db.cursor()
		check(c.t, cmp.Or(err, c.db.setAnnounced(cursor.Seq)))
	}
}

func syncAll(computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		if s := c.mustSync(); len(s.Problems) > 0 {
			c.t.Fatalf("%s has problems: %v", c.o.Computer(), s.Problems)
		}
	}
}

// syncWith syncs, calls do at the nth crash point, and reports whether there was one.
func (c *machine) syncWith(n int, do func()) bool {
	c.crashPoint = func() {
		n--
		if n == 0 {
			do()
		}
	}
	c.mustSync()
	c.crashPoint = func() {}
	return n <= 0
}

// killAt aborts a sync at its nth crash point, without cleanup, and opens the folder again.
func (c *machine) killAt(n int) (killed bool) {
	defer func() {
		if killed {
			recover()
			c.reopen()
		}
	}()
	return c.syncWith(n, func() { killed = true; panic("killed") })
}

// files maps paths to contents, or to one of the following values.
type files map[string]string

const (
	emptyDir = "<dir>"
	gone     = "<gone>"
)

func (c *machine) path(name string) string { return filepath.Join(c.o.Dir, name) }

// apply makes the removals in changes, then the writes.
func (c *machine) apply(changes files) {
	c.t.Helper()
	for name, content := range changes {
		if info, err := os.Lstat(c.path(name)); err == nil && (content == gone || info.IsDir() != (content == emptyDir)) {
			check(c.t, removeAll(c.path(name)))
		}
	}
	for name, content := range changes {
		if content == emptyDir {
			check(c.t, os.MkdirAll(c.path(name), 0o755))
		} else if content != gone {
			check(c.t, os.MkdirAll(filepath.Dir(c.path(name)), 0o755))
			check(c.t, os.WriteFile(c.path(name), []byte(content), 0o644))
		}
	}
}

// removeAll tries again, as a user would, if a running download adds a temporary file meanwhile.
func removeAll(name string) error {
	err := os.RemoveAll(name)
	for retries := 10; os.IsExist(err) && retries > 0; retries-- { // the directory is not empty
		err = os.RemoveAll(name)
	}
	return err
}

// files returns the regular files and empty directories. It tolerates a concurrent sync.
func (c *machine) files() files {
	found := make(files)
	fs.WalkDir(os.DirFS(c.o.Dir), ".", func(name string, d fs.DirEntry, _ error) error {
		delete(found, filepath.ToSlash(filepath.Dir(name)))
		switch {
		case name == "." || name == markerName:
		case d.IsDir():
			found[name] = emptyDir
		case d.Type().IsRegular():
			data, _ := os.ReadFile(c.path(name))
			found[name] = string(data)
		}
		return nil
	})
	return found
}

var conflictSuffix = regexp.MustCompile(` \(conflict from (\w+) [-\d]+ [.\d]+`)

// wantFiles checks each folder. In want, a conflict copy from b is written as "name(b).ext".
func wantFiles(want files, computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		got := make(files)
		for name, content := range c.files() {
			got[conflictSuffix.ReplaceAllString(name, "($1")] += content
		}
		if diff := gocmp.Diff(want, got); diff != "" {
			c.t.Fatalf("files of %s (-want +got):\n%.2000s", c.o.Computer(), diff)
		}
	}
}

// wantProblems syncs and checks the problems, given as parts of their messages by path.
func (c *machine) wantProblems(want map[string]string) {
	c.t.Helper()
	got := make(map[string]string)
	for _, p := range c.mustSync().Problems {
		if got[p.Path] = p.Message; want[p.Path] != "" && strings.Contains(p.Message, want[p.Path]) {
			got[p.Path] = want[p.Path]
		}
	}
	if diff := gocmp.Diff(want, got); diff != "" {
		c.t.Fatalf("problems (-want +got):\n%s", diff)
	}
}

// stored downloads every version that the relay can deliver, and returns the set of their contents.
func (c *machine) stored() map[string]bool {
	contents := make(map[string]bool)
	r := newReplica(c.db, c.client)
	check(c.t, c.db.versionsAfter(0, func(v record, _ uint64) error {
		var content strings.Builder
		for _, part := range v.Chunks {
			check(c.t, r.fetch(c.t.Context(), []hash{part.Hash}, func(_ hash, data []byte) error {
				content.Write(data)
				return nil
			}))
		}
		if int64(content.Len()) == v.size() {
			contents[content.String()] = true
		}
		return nil
	}))
	return contents
}

// wantTraffic checks that a counter is within a limit, and resets it.
func wantTraffic(t *testing.T, what string, counter *atomic.Int64, limit int) {
	t.Helper()
	if n := counter.Swap(0); n > int64(limit) {
		t.Errorf("%s: %d bytes, want at most %d", what, n, limit)
	}
}

// push appends raw entries to the stream.
func (c *machine) push(entries ...[]byte) {
	check(c.t, c.client.Push(entries...))
	check(c.t, c.client.Flush(c.t.Context()))
}
