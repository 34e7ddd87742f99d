package adminservice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/telemetry/fetches"
)

// Reader is the read-only part of a store that a StoreView needs.
type Reader interface {
	blobstore.Inventory
	Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Back(ctx context.Context, ref store.Ref, before uint64, limit int) ([]store.Record, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	Scan(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) bool) error
	ScanAt(ctx context.Context, ref store.Ref, positions []uint64, visit func(*store.Record)) error
	Search(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) (matched, more bool)) error
	Find(ctx context.Context, ref store.Ref, id string) (store.Record, error)
	Epochs(ctx context.Context, ref store.Ref, limit int) ([]store.EpochStart, error)
	Page(ctx context.Context, r store.Read) (store.Page, error)
	Heads(ctx context.Context, space string, names []string) ([]store.State, error)
	Totals(ctx context.Context) (store.Totals, error)
	Damaged() []*store.CorruptError
	Verify(ctx context.Context, v store.Verify) (store.Verified, error)
	Segments(ctx context.Context, ref store.Ref, after, head uint64) ([]store.Segment, error)
	Rules(ctx context.Context, space string) ([]store.Rule, uint64, error)
	Schedules(ctx context.Context, space string) ([]store.Schedule, error)
	AccessKeys(ctx context.Context) ([]store.AccessKey, error)
	Hooks(ctx context.Context) ([]store.Hook, error)
	ErasedNames(ctx context.Context) (map[store.Ref]time.Time, error)
}

// StoreView implements the owner's operations that do not need a running relay.
type StoreView struct {
	id, version string
	dir         string
	store       Reader
	workers     int // hashing goroutines for Verify, in addition to the reader
	blobs       *maintenance.LiveBlobs
	backups     *backup.Manager
	offsite     *backup.Manager
	fetches     *fetches.Table // nil for a stopped relay
	digests     *Digests       // likewise
	hold        *datafolder.Hold
	adopted     func() []maintenance.AdoptedBlobs
}

// NewStoreView returns a view of the stopped relay with the given ID and data
// folder.
func NewStoreView(id, dir string, r Reader, blobs *maintenance.LiveBlobs, backups, offsite *backup.Manager) StoreView {
	return StoreView{
		id: id, dir: dir, store: r, workers: runtime.GOMAXPROCS(0),
		blobs: blobs, backups: backups, offsite: offsite, adopted: readAdopted(dir),
		hold: datafolder.LoadHold(dir, slog.New(slog.DiscardHandler)),
	}
}

// Streams implements [admin.Relay].
func (sv StoreView) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	list, err := sv.store.Streams(ctx, store.Ref(after), limit)
	if err != nil {
		return nil, err
	}
	streams := make([]admin.Stream, len(list))
	for i, s := range list {
		streams[i] = toStream(s)
	}
	return streams, sv.addBlobTotals(ctx, streams)
}

// Stream implements [admin.Relay].
func (sv StoreView) Stream(ctx context.Context, ref admin.StreamRef) (admin.Stream, error) {
	s, err := sv.store.Stream(ctx, store.Ref(ref))
	if err != nil {
		return admin.Stream{}, mapNotFound(err)
	}
	streams := []admin.Stream{toStream(s)}
	err = sv.addBlobTotals(ctx, streams)
	return streams[0], err
}

// Entries implements [admin.Relay].
func (sv StoreView) Entries(ctx context.Context, ref admin.StreamRef, before uint64, limit int) ([]admin.Entry, error) {
	entries := []admin.Entry{}
	for len(entries) < limit {
		// The store returns large entries a few at a time, which bounds memory.
		list, err := sv.store.Back(ctx, store.Ref(ref), before, limit-len(entries))
		if err != nil {
			return nil, mapNotFound(err)
		}
		for _, r := range list {
			entries = append(entries, admin.Entry{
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

// EntryData implements [admin.Relay].
func (sv StoreView) EntryData(ctx context.Context, ref admin.StreamRef, position uint64) ([]byte, error) {
	r, err := sv.store.Record(ctx, store.Ref(ref), position)
	if err != nil {
		return nil, mapNotFound(err)
	}
	return r.Data, nil
}

// Epochs implements [admin.Relay].
func (sv StoreView) Epochs(ctx context.Context, ref admin.StreamRef, limit int) ([]admin.EpochStart, error) {
	list, err := sv.store.Epochs(ctx, store.Ref(ref), limit)
	if err != nil {
		return nil, mapNotFound(err)
	}
	starts := make([]admin.EpochStart, len(list))
	for i, e := range list {
		starts[i] = admin.EpochStart{Epoch: e.Epoch, Position: e.Seq}
	}
	return starts, nil
}

// Check implements [admin.Relay]. It performs the read that a client with this cursor
// would.
func (sv StoreView) Check(ctx context.Context, ref admin.StreamRef, cursor string) (admin.Verdict, error) {
	after, err := protocol.ParseCursor(cursor)
	if err != nil {
		return admin.Verdict{}, err
	}
	v := admin.Verdict{Position: after.Seq, Identity: after.Stream.String()}
	page, err := sv.store.Page(ctx, store.Read{Ref: store.Ref(ref), After: &after, Entries: 1, Bytes: 1})
	if err == nil {
		v.Answer, v.Head, v.Behind = admin.AnswerEntries, page.Head, page.Head-after.Seq
		return v, nil
	}
	switch {
	case cause.Has[*store.ReplacedError](err):
		v.Answer = protocol.StreamReplaced
	case cause.Has[*store.AheadError](err):
		v.Answer = protocol.CursorAhead
	case cause.Has[*store.DivergedError](err):
		v.Answer = protocol.CursorDiverged
	default:
		return admin.Verdict{}, mapNotFound(err)
	}
	s, err := sv.store.Stream(ctx, store.Ref(ref))
	v.Head = s.Head
	return v, mapNotFound(err)
}

// Overview implements [admin.Relay]. Fields that describe a running relay are zero.
func (sv StoreView) Overview(ctx context.Context) (admin.Overview, error) {
	t, err := sv.store.Totals(ctx)
	if err != nil {
		return admin.Overview{}, err
	}
	o := admin.Overview{
		ID: sv.id, Version: sv.version,
		Streams: t.Streams, Entries: t.Entries, Bytes: t.Bytes, DiskUsed: t.Disk,
		Damaged: toDamage(sv.store.Damaged()), Problems: sv.identityProblems(),
	}
	o.DiskFree, o.DiskSize = datafolder.DatabaseDisk(sv.dir)
	list, err := sv.store.BlobStreams(ctx)
	if err != nil {
		return o, err
	}
	sv.addBlobStatus(ctx, &o, list)
	sv.addAdopted(ctx, &o, list)
	for _, key := range sv.silentKeys(ctx) {
		o.Problems = append(o.Problems, silenceProblem(keyring.Describe(key)))
	}
	o.Problems = append(o.Problems, sv.holdProblems(ctx)...)
	return o, nil
}

func toDamage(list []*store.CorruptError) []admin.Damage {
	var out []admin.Damage
	for _, d := range list {
		out = append(out, admin.Damage{StreamRef: admin.StreamRef(d.Ref), Position: d.Seq, Reason: d.Reason})
	}
	return out
}

func toStream(s store.Stream) admin.Stream {
	out := admin.Stream{
		StreamRef: admin.StreamRef(s.Ref), Kind: admin.KindEntries,
		Identity: s.Identity.String(), Head: s.Head, Epoch: s.Epoch, Link: s.Link.String(),
		Bytes: s.Bytes, CreatedAt: s.CreatedAt, WrittenAt: s.WrittenAt,
	}
	if s.Kind == store.Events {
		out.Kind = admin.KindEvents
	}
	if s.Damage != nil {
		out.Damage = cause.Text(s.Damage)
	}
	return out
}

// mapNotFound wraps a *store.NotFoundError in admin.ErrNotFound.
func mapNotFound(err error) error {
	if missing, ok := errors.AsType[*store.NotFoundError](err); ok {
		return fmt.Errorf("%w: %w", admin.ErrNotFound, missing)
	}
	return err
}

// Verify implements [admin.Keeper].
func (sv StoreView) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return sv.verify(ctx, only, progress, nil)
}

// verify verifies the database and then the blobs. If running is set, it records the results.
func (sv StoreView) verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64), running *Relay) (admin.Verification, error) {
	if progress == nil {
		progress = func(_, _ uint64) {}
	}
	var blobBytes uint64
	checksBlobs := only == (admin.StreamRef{})
	list, _ := sv.store.BlobStreams(ctx) // Verify reports a corrupt database
	for _, u := range list {
		if only == (admin.StreamRef{}) || u.Ref == store.Ref(only) {
			blobBytes += u.Bytes
			checksBlobs = true
		}
	}

	start := time.Now()
	verified, err := sv.store.Verify(ctx, store.Verify{
		Only: store.Ref(only), Workers: sv.workers, Progress: func(done, total uint64) { progress(done, total+blobBytes) },
	})
	if err != nil {
		return admin.Verification{}, mapNotFound(err)
	}

	v := ToVerification(verified)
	blobs := blobstore.Verifier{
		Store: sv.blobs.Store, Inventory: sv.store, Only: store.Ref(only),
		Progress: func(done uint64) { progress(v.Bytes+min(done, blobBytes), v.Bytes+blobBytes) },
	}
	if running != nil {
		running.OnVerified(only, v)
		blobs.Service = running.Blobs
	}

	result, err := blobs.Run(ctx)
	if running != nil && (checksBlobs || err != nil) {
		running.OnBlobsVerified(result, err)
	}
	v.Blobs = result.Blobs
	v.BlobBytes = result.Bytes
	v.BlobFaults = blobFaults(result)
	v.Faults = slices.Concat(v.Faults, v.BlobFaults)
	v.Took = time.Since(start)
	if err != nil && v.Sound() { // corruption matters more than an outage
		return v, fmt.Errorf("the entries are intact, but the blobs cannot be checked: %w", err)
	}
	if err != nil && len(result.Lost) > 0 { // repairing those must not make the result look sound
		v.OutageFault = "Some blobs cannot be checked: " + cause.Text(err) + "."
		v.Faults = append(v.Faults, v.OutageFault)
	}
	return v, ctx.Err()
}

// ToVerification converts a verification result to the form that the owner gets.
func ToVerification(v store.Verified) admin.Verification {
	return admin.Verification{
		Streams: v.Streams, Entries: v.Entries, Bytes: v.Bytes, Took: v.Took, Whole: v.Whole,
		Damaged: toDamage(v.Damaged), Faults: v.Faults,
	}
}

// Export implements [admin.Archives].
func (sv StoreView) Export(ctx context.Context, to io.Writer, streams []admin.StreamRef) error {
	return mapNotFound(maintenance.Export(ctx, sv.store, sv.blobs.Store, to, streams, archive.Manifest{Relay: sv.id, Version: sv.version}))
}
