package relay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/console"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Reader is the read-only part of a store that a StoreView needs.
type reader interface {
	Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Back(ctx context.Context, ref store.Ref, before uint64, limit int) ([]store.Record, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	Find(ctx context.Context, ref store.Ref, id string) (store.Record, error)
	Epochs(ctx context.Context, ref store.Ref, limit int) ([]store.EpochStart, error)
	Page(ctx context.Context, r store.Read) (store.Page, error)
	Totals(ctx context.Context) (store.Totals, error)
	Damaged() []*store.DamagedError
	Verify(ctx context.Context, v store.Verify) (store.Verified, error)
	Runs(ctx context.Context, ref store.Ref, after, head uint64) ([]store.Run, error)
}

// StoreView implements the console methods that do not need a running relay.
type look struct {
	dir     string
	store   reader
	workers int // hashing goroutines for Verify, in addition to the reader
	backups *backup.Keeper
}

// Streams implements [console.Relay].
func (l look) Streams(ctx context.Context, after console.StreamRef, limit int) ([]console.Stream, error) {
	list, err := l.store.Streams(ctx, store.Ref(after), limit)
	if err != nil {
		return nil, err
	}
	streams := make([]console.Stream, len(list))
	for i, s := range list {
		streams[i] = toStream(s)
	}
	return streams, nil
}

// Stream implements [console.Relay].
func (l look) Stream(ctx context.Context, ref console.StreamRef) (console.Stream, error) {
	s, err := l.store.Stream(ctx, store.Ref(ref))
	if err != nil {
		return console.Stream{}, mapNotFound(err)
	}
	return toStream(s), nil
}

// Entries implements [console.Relay].
func (l look) Entries(ctx context.Context, ref console.StreamRef, before uint64, limit int) ([]console.Entry, error) {
	entries := []console.Entry{}
	for len(entries) < limit {
		// The store returns large entries a few at a time, which bounds memory.
		list, err := l.store.Back(ctx, store.Ref(ref), before, limit-len(entries))
		if err != nil {
			return nil, mapNotFound(err)
		}
		for _, r := range list {
			entries = append(entries, console.Entry{
				Position: r.Seq, Epoch: r.Epoch, Size: len(r.Data), Link: r.Link.String(),
				EndsBatch: r.EndsBatch, WrittenAt: r.WrittenAt, Writer: r.Writer,
			})
		}
		if len(list) == 0 || list[len(list)-1].Seq == 1 {
			break
		}
		before = list[len(list)-1].Seq
	}
	return entries, nil
}

// EntryData implements [console.Relay].
func (l look) EntryData(ctx context.Context, ref console.StreamRef, position uint64) ([]byte, error) {
	r, err := l.store.Record(ctx, store.Ref(ref), position)
	if err != nil {
		return nil, mapNotFound(err)
	}
	return r.Data, nil
}

// Epochs implements [console.Relay].
func (l look) Epochs(ctx context.Context, ref console.StreamRef, limit int) ([]console.EpochStart, error) {
	list, err := l.store.Epochs(ctx, store.Ref(ref), limit)
	if err != nil {
		return nil, mapNotFound(err)
	}
	starts := make([]console.EpochStart, len(list))
	for i, e := range list {
		starts[i] = console.EpochStart{Epoch: e.Epoch, Position: e.Seq}
	}
	return starts, nil
}

// Check implements [console.Relay]. It performs the read that a client with this cursor
// would.
func (l look) Check(ctx context.Context, ref console.StreamRef, cursor string) (console.Verdict, error) {
	after, err := protocol.ParseCursor(cursor)
	if err != nil {
		return console.Verdict{}, err
	}
	v := console.Verdict{Position: after.Seq, Identity: after.Stream.String()}
	page, err := l.store.Page(ctx, store.Read{Ref: store.Ref(ref), After: &after, Entries: 1, Bytes: 1})
	if err == nil {
		v.Answer, v.Head, v.Behind = console.AnswerEntries, page.Head, page.Head-after.Seq
		return v, nil
	}
	switch {
	case isA[*store.ReplacedError](err):
		v.Answer = console.AnswerReplaced
	case isA[*store.AheadError](err):
		v.Answer = console.AnswerAhead
	case isA[*store.DivergedError](err):
		v.Answer = console.AnswerDiverged
	default:
		return console.Verdict{}, mapNotFound(err)
	}
	s, err := l.store.Stream(ctx, store.Ref(ref))
	v.Head = s.Head
	return v, mapNotFound(err)
}

func isA[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// Overview implements [console.Relay]. Fields that describe a running relay are zero.
func (l look) overview(ctx context.Context) (console.Overview, error) {
	t, err := l.store.Totals(ctx)
	if err != nil {
		return console.Overview{}, err
	}
	return console.Overview{
		Streams: t.Streams, Entries: t.Entries, Bytes: t.Bytes, DiskUsed: t.Disk, DiskFree: diskFree(l.dir),
		Damaged: toDamage(l.store.Damaged()),
	}, nil
}

func toDamage(list []*store.DamagedError) []console.Damage {
	var out []console.Damage
	for _, d := range list {
		out = append(out, console.Damage{StreamRef: console.StreamRef(d.Ref), Position: d.Seq, Reason: d.Reason})
	}
	return out
}

func toStream(s store.Stream) console.Stream {
	out := console.Stream{
		StreamRef: console.StreamRef(s.Ref), Kind: console.KindEntries,
		Identity: s.Identity.String(), Head: s.Head, Epoch: s.Epoch, Link: s.Link.String(),
		Bytes: s.Bytes, CreatedAt: s.CreatedAt, WrittenAt: s.WrittenAt,
	}
	if s.Kind == store.Events {
		out.Kind = console.KindEvents
	}
	if s.Damage != nil {
		out.Damage = s.Damage.Error()
	}
	return out
}

// mapNotFound wraps a *store.NotFoundError in console.ErrNotFound.
func mapNotFound(err error) error {
	if missing, ok := errors.AsType[*store.NotFoundError](err); ok {
		return fmt.Errorf("%w: %w", console.ErrNotFound, missing)
	}
	return err
}

// ReadOnlyRelay gives access to the data of a relay that is not running. It implements
// [console.Relay] and the Export method of [console.Archives].
type ReadOnlyRelay struct {
	look
	reader *sqlite.Reader
	lock   *flock.Flock
	id     string
}

// OpenReadOnly opens a data folder for reading. No relay can start on the folder until
// Close, so call it promptly.
//
// In addition to the errors of [Open], it returns [*InUseError] if a relay is running,
// [*UnfinishedError] after an interrupted restore, and fs.ErrNotExist if the folder has
// no database.
func OpenReadOnly(ctx context.Context, dir string) (_ *ReadOnlyRelay, err error) {
	if unfinished(dir) {
		return nil, &UnfinishedError{Dir: dir}
	}
	path, err := database(dir)
	if err != nil {
		return nil, err
	}
	lock, err := watchFolder(ctx, dir)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	r, err := sqlite.OpenReader(path)
	if err != nil {
		return nil, err
	}
	s := &ReadOnlyRelay{look: look{dir: dir, store: r, workers: runtime.GOMAXPROCS(0)}, reader: r, lock: lock}
	if s.id, err = idIn(dir); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	s.backups = newBackupManager(dir, r, s.id, Options{}, nil)
	return s, nil
}

// RelayID returns the ID of the relay in dir, or "" if there is no identity file.
func idIn(dir string) (string, error) {
	key := filepath.Join(dir, identityFile)
	if _, err := os.Stat(key); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	identity, err := access.OpenIdentity(key)
	if err != nil {
		return "", err
	}
	return identity.RelayID(), nil
}

// Overview implements [console.Relay], with what can be known of a relay that
// does not run.
func (s *ReadOnlyRelay) Overview(ctx context.Context) (console.Overview, error) {
	o, err := s.overview(ctx)
	o.ID = s.id
	return o, err
}

// Activity implements [console.Relay]. All counts are zero.
func (s *ReadOnlyRelay) Activity(context.Context) (console.Activity, error) {
	return new(activity).snapshot(time.Now()), nil
}

// Refusals implements [console.Relay]. The list is empty.
func (s *ReadOnlyRelay) Refusals(context.Context) ([]console.Refusal, error) { return nil, nil }

// Changes implements [console.Relay]. The channel never receives a value.
func (s *ReadOnlyRelay) Changes() (changed <-chan struct{}, stop func()) {
	return make(chan struct{}), func() {}
}

// Close closes the database and unlocks the data folder.
func (s *ReadOnlyRelay) Close() error { return errors.Join(s.reader.Close(), s.lock.Close()) }

var _ console.Relay = (*ReadOnlyRelay)(nil)
