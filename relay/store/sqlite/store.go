package sqlite

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// Options configures a Store.
type Options struct {
	// Publish, if set, receives new heads after they are synced and before the writes
	// return. Heads of one stream arrive in order. It runs on the writer goroutine and
	// must be fast.
	Publish func([]store.Moved)

	// Logger, if set, receives background errors.
	Logger *slog.Logger

	// Quotas limits the entry bytes of spaces. Append and Publish return a
	// *store.QuotaError rather than exceed one. Other writes count, but are never refused.
	Quotas map[string]uint64

	// DiskSpace, if set, returns the free and total bytes of the database's disk, or zeros if
	// they are unknown. Append, Publish and UpdateAutomation then return a *store.FullError rather than
	// take the last megabytes. It runs on the writer goroutine.
	DiskSpace func() (free, total uint64)

	flushThreshold int // for tests; 0 means defaultFlushThreshold
}

// Store is a [store.Store] in an SQLite file.
type Store struct {
	*Reader
	writer *writer
	totals *totals
	logger *slog.Logger
	file   pinnedFile

	close   func() error
	cleanup sync.WaitGroup
}

var _ store.Store = (*Store)(nil)

func newStore(conn *sqlite.Conn, reader *Reader, o Options) (*Store, error) {
	stmts, err := prepareWriter(conn)
	if err != nil {
		return nil, err
	}

	if err := scaleWAL(conn, o.DiskSpace); err != nil {
		return nil, err
	}

	if o.Publish == nil {
		o.Publish = func([]store.Moved) {}
	}

	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}

	s := &Store{Reader: reader, totals: new(totals), logger: o.Logger}
	s.writer = &writer{
		conn:           conn,
		stmts:          stmts,
		queries:        newConnection(conn, len(migrations)),
		chain:          protocol.NewChain(0, protocol.Link{}),
		states:         make(map[store.Ref]streamState),
		corruption:     &reader.corruption,
		totals:         s.totals,
		quotas:         newQuotas(o.Quotas),
		diskSpace:      o.DiskSpace,
		tails:          &reader.tails,
		cursors:        &reader.cursors,
		publish:        o.Publish,
		eventIDMark:    randomMark(),
		path:           reader.path,
		walLimit:       maxWALSize,
		flushThreshold: cmp.Or(o.flushThreshold, defaultFlushThreshold),
		logger:         o.Logger,
		queue:          make(chan *request, maxGroup),
		closing:        make(chan struct{}),
		done:           make(chan struct{}),
	}
	s.close = sync.OnceValue(s.shutdown)
	go s.writer.loop()
	return s, nil
}

// Close implements [store.Store].
func (s *Store) Close() error { return s.close() }

func (s *Store) shutdown() error {
	s.saveCursors()
	close(s.writer.closing)
	s.cleanup.Wait()
	<-s.writer.done

	if s.file.moved() {
		// As the last connection, the writer could delete the WAL of the database that is now at the path.
		s.finalCheckpoint()
		writerErr := s.writer.conn.Close()
		return errors.Join(writerErr, s.Reader.Close())
	}

	readerErr := s.Reader.Close() // the write connection must close last
	s.finalCheckpoint()
	return errors.Join(readerErr, s.writer.conn.Close())
}

func (s *Store) finalCheckpoint() {
	if err := sqlitex.ExecuteTransient(s.writer.conn, truncateWAL, nil); err != nil {
		// No data is lost: acknowledged writes are synced to the WAL.
		s.logger.Warn("final WAL checkpoint failed; keep the WAL file together with the database", "error", err)
	}
}

// abandon closes a store after Open failed. It closes the write connection first, because
// as the last connection it would checkpoint and modify the file.
func (s *Store) abandon() error {
	close(s.writer.closing)
	<-s.writer.done
	writerErr := s.writer.conn.Close()
	readerErr := s.Reader.Close()
	return errors.Join(writerErr, readerErr)
}

// Totals implements [store.Store] from in-memory counters.
func (s *Store) Totals(context.Context) (store.Totals, error) {
	select {
	case <-s.writer.closing:
		return store.Totals{}, store.ErrClosed
	default:
	}
	t := s.totals.get()
	t.Disk, t.Log = s.Reader.diskUsage()
	return t, nil
}

// totals holds counters that the writer keeps current.
type totals struct {
	mu sync.Mutex
	store.Totals
}

func (t *totals) get() store.Totals {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.Totals
}

func (t *totals) set(from store.Totals) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.Totals = from
}

// add counts the growth of a stream.
func (t *totals) add(before, after streamState) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if before.head == 0 {
		t.Streams++
	}
	t.Entries += after.head - before.head
	t.Bytes += after.bytes - before.bytes
}

// fileSize returns the size of a file, or 0 on error.
func fileSize(path string) uint64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return uint64(info.Size())
}
